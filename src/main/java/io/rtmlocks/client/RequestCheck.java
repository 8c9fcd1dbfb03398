// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks the values of a request by the rules of the service, and refuses them with its error codes. A call does this before it changes
 * anything, because a refusal by the service comes too late: the call may have queued for a lock or shortened a grant by then, and the
 * service disconnects a client that keeps sending malformed frames. Limits that depend on the service's settings are not checked here.
 */
final class RequestCheck {
    /** @param expected describes the valid values; follows the words "must be" in the error message */
    private record Rule(String field, int code, String expected, Predicate<Object> isValid) {}

    static final long SAFE_INTEGER_MAX = (1L << 53) - 1;

    private static final int MESSAGE_LENGTH_MAX = 200;
    private static final int TICKET_LENGTH_MAX = 8_192;
    private static final int LOCK_NAMES_MAX = 100;
    private static final long HOLD_SECONDS_MAX = 31_536_000;
    private static final long KEEP_SECONDS_MAX = 86_400;
    private static final long NOTICE_SECONDS_MAX = 60;
    private static final long HOLDERS_MAX = 1_000_000;
    private static final long POSITION_MAX = 1_000_000;

    private static final String NAME =
            "1 to " + LockNames.BYTES_MAX + " bytes of text without control characters, other than '_admin'";

    /** A field has the same rule in every operation that takes it. */
    private static final List<Rule> RULES = List.of(
            new Rule(
                    "channelType",
                    LocksException.CHANNEL_TYPE_NOT_LEGAL,
                    "1, 2, \"MESSAGE\" or \"STREAM\"",
                    List.<Object>of(1L, 2L, "MESSAGE", "STREAM")::contains),
            name("channel", LocksException.CHANNEL_NOT_LEGAL),
            name("lockName", LocksException.LOCK_NAME_NOT_LEGAL),
            name("only", LocksException.LOCK_NAME_NOT_LEGAL),
            name("to", LocksException.MALFORMED),
            name("userId", LocksException.MALFORMED),
            rule(
                    "lockNames",
                    "a list of 1 to " + LOCK_NAMES_MAX + " names",
                    value -> value instanceof List<?> names && !names.isEmpty() && names.size() <= LOCK_NAMES_MAX),
            new Rule(
                    "lockNames",
                    LocksException.LOCK_NAME_NOT_LEGAL,
                    "names of " + NAME,
                    value -> ((List<?>) value).stream().allMatch(RequestCheck::isName)),
            integer("ttl", -SAFE_INTEGER_MAX, SAFE_INTEGER_MAX),
            integer("maxHoldSeconds", 0, HOLD_SECONDS_MAX),
            integer("maxHolders", 0, HOLDERS_MAX),
            integer("keepSeconds", 1, KEEP_SECONDS_MAX),
            integer(AcquireOptions.MIN_HOLD, 1, KEEP_SECONDS_MAX),
            integer("noticeSeconds", 0, NOTICE_SECONDS_MAX),
            integer("position", 1, POSITION_MAX),
            integer("revision", -1, SAFE_INTEGER_MAX),
            integer("majorRevision", -1, SAFE_INTEGER_MAX),
            rule("fencingToken", "a positive integer", value -> value.toString().matches("[0-9]{1,18}")),
            text("note", MESSAGE_LENGTH_MAX),
            text("message", MESSAGE_LENGTH_MAX),
            text("reason", MESSAGE_LENGTH_MAX),
            text("ticket", TICKET_LENGTH_MAX),
            rule("owner", "a string or an integer", RequestCheck::isIdentifier),
            rule("key", "a string or an integer", RequestCheck::isIdentifier),
            rule("value", "a string", String.class::isInstance),
            rule("data", "a list of at least one item", value -> value instanceof List<?> items && !items.isEmpty()),
            rule("storage", "a list of items", List.class::isInstance),
            word("ifExists", "error", "keep", "update"),
            word("mode", "exclusive", "shared"),
            word("then", "release", "remove"),
            flag("renewable"),
            flag("temporary"),
            flag("moderated"),
            flag("whole"),
            flag("all"),
            flag("withQueue"),
            flag("afterAcquire"),
            flag("onlyIfFree"));

    private RequestCheck() {}

    /**
     * @param fields of the request, or of an object in it; integers are {@code Long}
     * @throws LocksException for the first value that the service would refuse
     */
    static void check(String operation, Map<?, ?> fields) {
        for (Rule rule : RULES) {
            Object value = fields.get(rule.field);
            if (value != null && !rule.isValid.test(value)) {
                throw LocksException.invalid(operation, rule.code, "'" + rule.field + "' must be " + rule.expected);
            }
        }
        boolean isKept = fields.containsKey("keepSeconds");
        boolean hasMinHold = fields.containsKey(AcquireOptions.MIN_HOLD);
        if ((isKept && hasMinHold) || ((isKept || hasMinHold) && "shared".equals(fields.get("mode")))) {
            String reason = "only one of 'keepSeconds', 'minHoldSeconds' and the mode \"shared\" can be used";
            throw LocksException.invalid(operation, LocksException.MALFORMED, reason);
        }
        String conflict = conflictIn(operation, fields);
        if (conflict != null) {
            throw LocksException.invalid(operation, LocksException.MALFORMED, conflict);
        }
        if (fields.get(AcquireOptions.TAKE_OVER) instanceof Map<?, ?> takeOver) {
            check(operation, takeOver);
        }
    }

    private static @Nullable String conflictIn(String operation, Map<?, ?> fields) {
        Predicate<String> isSet = field -> Boolean.TRUE.equals(fields.get(field));
        if (isSet.test("moderated") && isSet.test("temporary")) {
            return "'moderated' and 'temporary' cannot be used together";
        }
        if (isSet.test("whole") && !fields.containsKey("only")) {
            return "'whole' requires 'only'";
        }
        boolean isUnclearDrop = operation.equals("dropWaiter") && isSet.test("all") == fields.containsKey("userId");
        return isUnclearDrop ? "exactly one of 'userId' and 'all' is required" : null;
    }

    private static boolean isIdentifier(Object value) {
        return value instanceof String || value instanceof Long || value instanceof BigInteger;
    }

    private static boolean isName(Object value) {
        return isIdentifier(value) && LockNames.isValid(value.toString());
    }

    private static Rule rule(String field, String expected, Predicate<Object> isValid) {
        return new Rule(field, LocksException.MALFORMED, expected, isValid);
    }

    private static Rule name(String field, int code) {
        return new Rule(field, code, NAME, RequestCheck::isName);
    }

    private static Rule integer(String field, long min, long max) {
        String expected = "an integer from " + min + " to " + max;
        return rule(field, expected, value -> value instanceof Long number && number >= min && number <= max);
    }

    private static Rule text(String field, int lengthMax) {
        return rule(
                field,
                "a string of at most " + lengthMax + " characters",
                value -> value instanceof String text && text.codePointCount(0, text.length()) <= lengthMax);
    }

    private static Rule word(String field, Object... words) {
        return rule(field, "one of " + List.of(words), List.of(words)::contains);
    }

    private static Rule flag(String field) {
        return rule(field, "true or false", Boolean.class::isInstance);
    }
}
