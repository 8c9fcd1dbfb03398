// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Operation;
import org.jspecify.annotations.Nullable;

/**
 * Reports a frame that is not a valid request. Such a frame has no effect.
 *
 * <p>Some of these errors are protocol violations, which show that the client does not implement the protocol: invalid JSON, a value of the
 * wrong type, or an unknown value of an enumeration. Too many violations close the connection. An illegal name or a missing field does not
 * count as a violation.
 */
public final class BadFrameException extends Exception {

    private final ErrorCode code;
    private final boolean isProtocolViolation;
    private final long id;
    private final @Nullable Operation operation;

    /** @param id the id of the request; 0 if the frame has no readable id */
    BadFrameException(
            ErrorCode code, String reason, boolean isProtocolViolation, long id, @Nullable Operation operation) {
        super(reason, null, false, false);
        this.code = code;
        this.isProtocolViolation = isProtocolViolation;
        this.id = id;
        this.operation = operation;
    }

    /** Creates the error for an HTTP request whose body cannot be read as frames. */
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
