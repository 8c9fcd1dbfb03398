// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Operation;
import org.jspecify.annotations.Nullable;

/**
 * A frame that is not a valid request. It changed nothing.
 *
 * <p>A protocol violation is a frame of a client that does not speak the protocol: not JSON, a wrong type, an unknown word. Too many of
 * them end the connection. An illegal name or a missing field does not count as one.
 */
public final class BadFrameException extends Exception {

    private static final long serialVersionUID = 1L;

    private final transient ErrorCode code;
    private final boolean isProtocolViolation;
    private final long id;
    private final transient @Nullable Operation operation;

    /** @param id the id of the request, 0 when there was none that could be read */
    BadFrameException(
            ErrorCode code, String reason, boolean isProtocolViolation, long id, @Nullable Operation operation) {
        super(reason, null, false, false);
        this.code = code;
        this.isProtocolViolation = isProtocolViolation;
        this.id = id;
        this.operation = operation;
    }

    /** The body of an HTTP request cannot be read as frames. */
    public static BadFrameException ofRequest(String reason) {
        return new BadFrameException(ErrorCode.MALFORMED, reason, true, 0, null);
    }

    public ErrorCode code() {
        return code;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }

    public boolean isProtocolViolation() {
        return isProtocolViolation;
    }

    public long id() {
        return id;
    }

    public @Nullable Operation operation() {
        return operation;
    }
}
