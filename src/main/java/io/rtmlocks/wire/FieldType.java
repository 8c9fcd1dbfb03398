// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Metadata;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The values that a {@link Field} accepts. An error says what was expected and what was received. Each type that can occur in a frame also
 * has a function in {@code src/main/js/base/request-rules.js}.
 */
sealed interface FieldType {

    /** The largest integer that every client can hold exactly. */
    long SAFE_INTEGER_MAX = (1L << 53) - 1;

    /** A number with this many digits always fits a {@code long}. */
    Pattern DIGITS = Pattern.compile("[0-9]{1,18}");

    /** @param value the field's value, as {@link FrameReader} has parsed it */
    void check(FrameErrors errors, String name, Object value) throws BadFrameException;

    /** The error for a required field that is absent. */
    default BadFrameException missing(FrameErrors errors, String name) {
        return errors.malformed("'" + name + "' is missing");
    }

    /** Whether the value is a JSON object. An empty list counts too, because PHP encodes an empty object as {@code []}. */
    static boolean isObject(Object value) {
        return value instanceof Map || List.of().equals(value);
    }

    record Flag() implements FieldType {
        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (!(value instanceof Boolean)) {
                throw errors.wrongType("'" + name + "' must be true or false", value);
            }
        }
    }

    /** An integer. A value out of range is refused, but does not count as a protocol violation. */
    record Range(long min, long max) implements FieldType {
        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (!(value instanceof Long number && number >= min && number <= max)) {
                String range = isUnlimited() ? "" : " from " + min + " to " + max;
                String reason = FrameErrors.mismatch("'" + name + "' must be an integer" + range, value);
                throw value instanceof Long ? errors.refused(reason) : errors.malformed(reason);
            }
        }

        boolean isUnlimited() {
            return min == -SAFE_INTEGER_MAX;
        }
    }

    /**
     * A fencing token: a positive integer, or a string of digits. Strings are accepted because tokens arrive as text from forms and
     * headers, and from languages whose integers are too small.
     *
     * @param allowsNone whether it may be 0, with which a free lock is listed
     */
    record FencingToken(boolean allowsNone) implements FieldType {

        Range range() {
            return new Range(allowsNone ? 0 : 1, SAFE_INTEGER_MAX);
        }

        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            boolean isDigits =
                    value instanceof String text && DIGITS.matcher(text).matches();
            range().check(errors, name, isDigits ? Long.valueOf(value.toString()) : value);
        }
    }

    /** The revision that a storage or one of its keys must have. */
    record Revision() implements FieldType {
        static final Range RANGE = new Range(Metadata.ANY_REVISION, SAFE_INTEGER_MAX);

        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (!(value instanceof Long number && number >= RANGE.min() && number <= RANGE.max())) {
                throw errors.wrongType("'" + name + "' must be an integer of at least " + RANGE.min(), value);
            }
        }
    }

    /** The number of entries on a page. It occurs only in the query of a URL, and its value remains a string. */
    record PageSize(Range range) implements FieldType {
        private static final Text TEXT = new Text(UnicodeText.MESSAGE_LENGTH_MAX, false);

        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            TEXT.check(errors, name, value);
            long size = value.toString().matches("[0-9]{1,9}") ? Long.parseLong(value.toString()) : -1;
            if (size < range.min() || size > range.max()) {
                throw errors.refused(
                        "'" + name + "' must be a whole number from " + range.min() + " to " + range.max());
            }
        }
    }

    /** @param isIdentifier whether the field holds one of the application's ids. An integer is then accepted too, and read as its digits */
    record Text(int lengthMax, boolean isIdentifier) implements FieldType {
        static final int UNLIMITED = Integer.MAX_VALUE;

        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (value instanceof String text) {
                int length = UnicodeText.length(text);
                if (length > lengthMax) {
                    throw errors.refused("'" + name + "' has " + length + " characters, but the limit is " + lengthMax);
                }
            } else if (!(isIdentifier && value instanceof Number)) {
                throw errors.wrongType("'" + name + "' must be a string", value);
            }
        }
    }

    /** An enumeration: one of a fixed list of strings. */
    record Word(List<String> words) implements FieldType {
        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (!words.contains(value)) {
                throw errors.wrongType("'" + name + "' must be " + listed(), value);
            }
        }

        /** Lists the values for an error message, such as {@code "error", "keep" or "update"}. */
        String listed() {
            int last = words.size() - 1;
            return '"' + String.join("\", \"", words.subList(0, last)) + "\" or \"" + words.get(last) + '"';
        }
    }

    /** A type of channel, by its name or its number. */
    record ChannelKind() implements FieldType {
        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (!isStream(value) && !"MESSAGE".equals(value) && !Long.valueOf(1).equals(value)) {
                String reason = FrameErrors.mismatch("'" + name + "' must be 1, 2, \"MESSAGE\" or \"STREAM\"", value);
                throw errors.error(ErrorCode.CHANNEL_TYPE_NOT_LEGAL, reason, true);
            }
        }

        static boolean isStream(@Nullable Object value) {
            return "STREAM".equals(value) || Long.valueOf(2).equals(value);
        }
    }

    /** A name that follows {@link NameRules}, or an integer. An illegal name is never repaired, because two names could then collide. */
    record Name(ErrorCode code) implements FieldType {
        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (!isLegal(value)) {
                throw illegal(errors, "'" + name + "'", value);
            }
        }

        @Override
        public BadFrameException missing(FrameErrors errors, String name) {
            return errors.error(code, "'" + name + "' is missing", false);
        }

        private static boolean isLegal(Object value) {
            return hasText(value) && NameRules.isLegal(value.toString());
        }

        private static boolean hasText(Object value) {
            return value instanceof String || value instanceof Number;
        }

        private BadFrameException illegal(FrameErrors errors, String label, Object value) {
            return hasText(value)
                    ? errors.error(code, label + ' ' + NameRules.problem(value.toString()), false)
                    : errors.error(code, FrameErrors.mismatch(label + " must be a string or an integer", value), true);
        }
    }

    /** A list of distinct names of locks. */
    record Names(int sizeMax) implements FieldType {
        private static final Name LOCK_NAME = new Name(ErrorCode.LOCK_NAME_NOT_LEGAL);

        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (!(value instanceof List<?> list)) {
                throw errors.wrongType(expected(name), value);
            }
            if (list.isEmpty() || list.size() > sizeMax) {
                throw errors.refused(expected(name) + ", but has " + list.size());
            }
            Set<String> names = new HashSet<>();
            for (Object each : list) {
                if (!Name.isLegal(each)) {
                    throw LOCK_NAME.illegal(errors, "name " + (names.size() + 1) + " of '" + name + "'", each);
                }
                if (!names.add(each.toString())) {
                    throw errors.refused("'" + name + "' has '" + each + "' twice");
                }
            }
        }

        private String expected(String name) {
            return "'" + name + "' must be a list of 1 to " + sizeMax + " names";
        }
    }

    /**
     * An object whose members are listed in {@link Field#members}.
     *
     * @param outline how error messages describe the object
     */
    record Group(String outline) implements FieldType {
        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (!isObject(value)) {
                throw errors.wrongType("'" + name + "' must be an object " + outline, value);
            }
        }
    }

    /** A list of storage items. The members of each item are listed in {@link Field#members}. */
    record Items(boolean mayBeEmpty) implements FieldType {
        @Override
        public void check(FrameErrors errors, String name, Object value) throws BadFrameException {
            if (!(value instanceof List<?> items) || (items.isEmpty() && !mayBeEmpty)) {
                throw errors.wrongType(expected(name), value);
            }
        }

        @Override
        public BadFrameException missing(FrameErrors errors, String name) {
            return errors.refused(expected(name) + ", but is missing");
        }

        private static String expected(String name) {
            return "'" + name + "' must be a list of at least one item {key, value, revision?}";
        }
    }
}
