// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

/**
 * Every code with which the service closes a WebSocket. As with {@link ErrorCode}, a table in reference/errors.md is generated from the
 * comments.
 */
public enum CloseCode {
    /**
     * {@code logout} has completed, or an operator has disconnected the session or signed its user out. The session is over and its locks
     * are released.
     *
     * <p>Connect again only to start a new session.
     */
    DONE(1000, "done"),
    /**
     * The node is draining in order to stop or restart.
     *
     * <p>Reconnect to another node immediately, and resume.
     */
    DRAINING(1001, "this node is draining: reconnect to another node now"),
    /**
     * The client sent a binary frame.
     *
     * <p>Fix the client.
     */
    BINARY_FRAME(1003, "binary frames are not supported: send text frames"),
    /**
     * A message exceeded the size limit. A client that is still writing may see a broken connection instead.
     *
     * <p>Send smaller messages.
     */
    FRAME_TOO_LARGE(1009, "the frame exceeds this server's size limit"),
    /**
     * The node has reached its connection limit, the client reads too slowly, the session to resume was not found in time, the node had an
     * internal error with this connection, or a shard that was down during the login has returned. The code is also used if a shard has
     * lost its state, and with it one of the session's locks. In that case the session is over.
     *
     * <p>Reconnect later, with backoff.
     */
    OVERLOADED(1013, "overloaded: reconnect later"),
    /**
     * The client sent too many malformed frames.
     *
     * <p>Fix the client. The preceding error replies say what is wrong.
     */
    TOO_MANY_BAD_FRAMES(4400, "too many malformed frames: fix the client"),
    /**
     * The login token was refused or has expired.
     *
     * <p>Get a new token, then resume.
     */
    TOKEN_REFUSED(4401, "the token was refused or has expired: get a new one"),
    /**
     * The page's origin is neither the node's own nor listed in {@code http.allowedOrigins}. The node closes after the upgrade, because
     * browsers do not show a page the HTTP status of a failed one.
     *
     * <p>Do not retry.
     */
    ORIGIN_REFUSED(4403, "this origin is not allowed to connect: see http.allowedOrigins"),
    /**
     * There was no successful login in time.
     *
     * <p>Log in first.
     */
    NO_LOGIN(4408, "login timed out"),
    /**
     * Another connection has resumed the session.
     *
     * <p>Do not reconnect, because the other connection now has the session. A client that is moving to another node continues there.
     */
    TAKEN_OVER(4409, "the session was resumed on another connection"),
    /**
     * The client ignored the rate limit. It had {@code refusalsInARow} requests refused over at least 5 s without pausing for 1 s, or 20
     * times as many in a shorter time.
     *
     * <p>Reconnect later and send less.
     */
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

    /** The reason in the close frame, where WebSocket allows at most 123 bytes. */
    public String reason() {
        return reason;
    }
}
