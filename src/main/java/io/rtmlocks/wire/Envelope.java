// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The first line of an HTTP request that carries frames (protocol.md §1): to which connection they belong, and how many frames each side
 * has.
 *
 * @param connection the id of the connection, null to open one
 * @param sent how many frames the client sent before those of this request
 * @param received how many frames the client has got: the response goes on behind them. Null when it has no use for frames in the response
 * @param isStreamed whether the response goes on after its first frames
 * @param timeoutMillis after which the response ends at the latest
 * @param isPong whether the browser sends the request for a page whose code may stand still
 * @param closeCode with which the client closes the connection, 0 if it does not
 */
public record Envelope(
        @Nullable String connection,
        long sent,
        @Nullable Long received,
        boolean isStreamed,
        long timeoutMillis,
        boolean isPong,
        short closeCode) {

    /** Proxies cut responses that take longer. */
    private static final int TIMEOUT_MILLIS_MAX = 25_000;

    /** Longer than every id of a connection. */
    private static final int CONNECTION_LENGTH_MAX = 256;

    private static final int CLOSE_CODE_MIN = 1_000;
    private static final int CLOSE_CODE_MAX = 4_999;

    /** @throws BadFrameException with a reason for the author of the client */
    public static Envelope read(String line) throws BadFrameException {
        Map<String, Object> values = new HashMap<>();
        String problem = FrameReader.read(line, values);
        FrameFields fields = new FrameFields(values, 0, null);
        if (problem != null) {
            throw fields.malformed("invalid first line: " + problem);
        }
        return new Envelope(
                fields.text("connectionId", CONNECTION_LENGTH_MAX),
                fields.number("sent", 0, RequestFrame.SAFE_INTEGER_MAX),
                fields.has("received") ? (Long) fields.number("received", 0, RequestFrame.SAFE_INTEGER_MAX) : null,
                fields.flag("stream", false),
                fields.has("timeoutMs") ? fields.number("timeoutMs", 1, TIMEOUT_MILLIS_MAX) : TIMEOUT_MILLIS_MAX,
                fields.flag("pong", false),
                (short) fields.number("close", CLOSE_CODE_MIN, CLOSE_CODE_MAX));
    }

    /** The first line of a response with frames. */
    public static String opening(String connection) {
        return JsonText.of(out -> out.text("connectionId", connection));
    }

    /** The last line of a connection, which stands for a close frame. */
    public static String closing(short code, String reason) {
        return JsonText.of(out -> out.number("close", code).text("reason", reason));
    }
}
