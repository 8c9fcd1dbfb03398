// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

/** Every code with which the service closes a WebSocket, and what the client does next (protocol/errors.md). */
public enum CloseCode {
    DONE(1000, "done"),
    DRAINING(1001, "this node is draining: reconnect to another node now"),
    BINARY_FRAME(1003, "binary frames are not supported: send text frames"),
    FRAME_TOO_LARGE(1009, "the frame exceeds this server's size limit"),
    OVERLOADED(1013, "overloaded: reconnect later"),
    TOO_MANY_BAD_FRAMES(4400, "too many malformed frames: fix the client"),
    TOKEN_REFUSED(4401, "the token was refused or has expired: get a new one"),
    /** Sent after the upgrade, because browsers do not show a page the HTTP status of a failed upgrade. */
    ORIGIN_REFUSED(4403, "this origin is not allowed to connect: see http.allowedOrigins"),
    NO_LOGIN(4408, "login timed out"),
    TAKEN_OVER(4409, "the session was resumed on another connection"),
    RATE_LIMIT_IGNORED(4429, "the rate limit was exceeded for too long: reconnect later and send fewer requests");

    private final int number;
    private final String reason;

    CloseCode(int number, String reason) {
        this.number = number;
        this.reason = reason;
    }

    public short number() {
        return (short) number;
    }

    /** At most 123 bytes, as a close frame demands. */
    public String reason() {
        return reason;
    }
}
