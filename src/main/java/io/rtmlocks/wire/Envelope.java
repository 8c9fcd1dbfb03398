// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import static io.rtmlocks.wire.RequestFields.CLOSE;
import static io.rtmlocks.wire.RequestFields.CONNECTION_ID;
import static io.rtmlocks.wire.RequestFields.PONG;
import static io.rtmlocks.wire.RequestFields.RECEIVED;
import static io.rtmlocks.wire.RequestFields.RESPONSE_TIMEOUT_MS;
import static io.rtmlocks.wire.RequestFields.SENT;
import static io.rtmlocks.wire.RequestFields.STREAM;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The first line of an HTTP request that carries frames (protocol/http-transport.md). It says which connection the frames belong to, and
 * how many frames the client has sent and received.
 *
 * @param connection the id of the connection; null to open a new connection
 * @param sent how many frames the client sent before those of this request
 * @param received how many frames the client has received; the response starts with the next one. Null if the client wants no frames in the
 *     response
 * @param isStreamed whether the response stays open after its first frames
 * @param timeoutMillis the time after which the response ends at the latest
 * @param isPong whether the request only shows that the client is alive, like a WebSocket pong. The browser sends such requests for a page
 *     whose code may be suspended
 * @param closeCode the code with which the client closes the connection; 0 if the connection stays open
 */
public record Envelope(
        @Nullable String connection,
        long sent,
        @Nullable Long received,
        boolean isStreamed,
        long timeoutMillis,
        boolean isPong,
        short closeCode) {

    /** @throws BadFrameException with a reason for the author of the client */
    public static Envelope read(String line) throws BadFrameException {
        Map<String, Object> values = new HashMap<>();
        String problem = FrameReader.read(line, values);
        FrameFields fields = new FrameFields(values, 0, null);
        if (problem != null) {
            throw fields.malformed("invalid first line: " + problem);
        }
        fields.check(RequestFields.OF_ENVELOPE);
        return new Envelope(
                fields.textOrNull(CONNECTION_ID),
                fields.number(SENT),
                fields.has(RECEIVED) ? (Long) fields.number(RECEIVED) : null,
                fields.flag(STREAM),
                fields.number(RESPONSE_TIMEOUT_MS),
                fields.flag(PONG),
                (short) fields.number(CLOSE));
    }

    /** The first line of a response with frames. */
    public static String opening(String connection) {
        return JsonText.of(out -> out.text("connectionId", connection));
    }

    /** The last line that is sent on a connection. It is the equivalent of a WebSocket close frame. */
    public static String closing(short code, String reason) {
        return JsonText.of(out -> out.number("close", code).text("reason", reason));
    }
}
