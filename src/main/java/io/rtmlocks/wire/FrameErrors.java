// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates the errors for one request. Each error carries the request's id and operation. */
interface FrameErrors {

    /** A JSON value that no request field accepts. The description, such as "a list", is used in error messages. */
    record Unusable(String description) {}

    int SHOWN_LENGTH_MAX = 40;

    BadFrameException error(ErrorCode code, String reason, boolean isProtocolViolation);

    /** @param expected such as "'ttl' must be an integer" */
    default BadFrameException wrongType(String expected, @Nullable Object value) {
        return malformed(mismatch(expected, value));
    }

    static String mismatch(String expected, @Nullable Object value) {
        return expected + ", but is " + describe(value);
    }

    private static String describe(@Nullable Object value) {
        return switch (value) {
            case null -> "missing";
            case String text -> text.length() > SHOWN_LENGTH_MAX ? "a long string" : "the string \"" + text + '"';
            case List<?> list -> list.isEmpty() ? "an empty list" : "a list";
            case Map<?, ?> _ -> "an object";
            case Unusable unusable -> unusable.description();
            default -> value.toString();
        };
    }

    /** An error that counts as a protocol violation, such as a value of the wrong type. See {@link BadFrameException}. */
    default BadFrameException malformed(String reason) {
        return error(ErrorCode.MALFORMED, reason, true);
    }

    /** An error that does not count as a protocol violation, such as a value that is out of range or missing. */
    default BadFrameException refused(String reason) {
        return error(ErrorCode.MALFORMED, reason, false);
    }
}
