// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Metadata;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The values that a {@link Field} may have. An error says what was expected and what came. Each type that a frame can have also has a
 * function in {@code src/main/js/base/request-rules.js}.
 */
sealed interface FieldType {

    /** A number with this many digits always fits a {@code long}. */
    Pattern DIGITS = Pattern.compile("[0-9]{1,18}");

    /** @param value as {@link FrameReader} has read it */
    void check(FrameFields fields, String name, Object value) throws BadFrameException;

    /** The error for a required field that is absent. */
    default BadFrameException missing(FrameFields fields, String name) {
        return fields.malformed("'" + name + "' is missing");
    }

    record Flag() implements FieldType {
        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (!(value instanceof Boolean)) {
                throw fields.wrongType("'" + name + "' must be true or false", value);
            }
        }
    }

    /** An integer. A value out of range is refused, but does not count as a protocol violation. */
    record Range(long min, long max) implements FieldType {
        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (!(value instanceof Long number && number >= min && number <= max)) {
                String range = isUnlimited() ? "" : " from " + min + " to " + max;
                String reason = FrameFields.mismatch("'" + name + "' must be an integer" + range, value);
                throw value instanceof Long ? fields.refused(reason) : fields.malformed(reason);
            }
        }

        boolean isUnlimited() {
            return min == -Field.SAFE_INTEGER_MAX;
        }
    }

    /** Also accepts a string of digits: tokens arrive as text from forms and headers, and from languages whose integers are too small. */
    record FencingToken() implements FieldType {
        static final Range RANGE = new Range(1, Field.SAFE_INTEGER_MAX);

        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            boolean isDigits =
                    value instanceof String text && DIGITS.matcher(text).matches();
            RANGE.check(fields, name, isDigits ? Long.valueOf(value.toString()) : value);
        }
    }

    /** The revision that a storage or one of its keys must have. */
    record Revision() implements FieldType {
        static final Range RANGE = new Range(Metadata.ANY_REVISION, Field.SAFE_INTEGER_MAX);

        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (!(value instanceof Long number && number >= RANGE.min() && number <= RANGE.max())) {
                throw fields.wrongType("'" + name + "' must be an integer of at least " + RANGE.min(), value);
            }
        }
    }

    /** The number of entries on a page, which only the query of a URL has. It stays a text. */
    record PageSize(Range range) implements FieldType {
        private static final Text TEXT = new Text(Field.MESSAGE_LENGTH_MAX, false);

        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            TEXT.check(fields, name, value);
            long size = value.toString().matches("[0-9]{1,9}") ? Long.parseLong(value.toString()) : -1;
            if (size < range.min() || size > range.max()) {
                throw fields.refused(
                        "'" + name + "' must be a whole number from " + range.min() + " to " + range.max());
            }
        }
    }

    /** @param isIdentifier whether it is an id of the application, for which an integer stands for its digits */
    record Text(int lengthMax, boolean isIdentifier) implements FieldType {
        static final int UNLIMITED = Integer.MAX_VALUE;

        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (value instanceof String text) {
                int length = UnicodeText.length(text);
                if (length > lengthMax) {
                    throw fields.refused("'" + name + "' has " + length + " characters, but the limit is " + lengthMax);
                }
            } else if (!(isIdentifier && value instanceof Number)) {
                throw fields.wrongType("'" + name + "' must be a string", value);
            }
        }
    }

    /** One of a few words. */
    record Word(List<String> words) implements FieldType {
        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (!words.contains(value)) {
                throw fields.wrongType("'" + name + "' must be " + listed(), value);
            }
        }

        /** Such as {@code "error", "keep" or "update"}. */
        String listed() {
            int last = words.size() - 1;
            return '"' + String.join("\", \"", words.subList(0, last)) + "\" or \"" + words.get(last) + '"';
        }
    }

    /** A type of channel, by its name or its number. */
    record ChannelKind() implements FieldType {
        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (!isStream(value) && !"MESSAGE".equals(value) && !Long.valueOf(1).equals(value)) {
                String reason = FrameFields.mismatch("'" + name + "' must be 1, 2, \"MESSAGE\" or \"STREAM\"", value);
                throw fields.error(ErrorCode.CHANNEL_TYPE_NOT_LEGAL, reason, true);
            }
        }

        static boolean isStream(@Nullable Object value) {
            return "STREAM".equals(value) || Long.valueOf(2).equals(value);
        }
    }

    /** A name that follows {@link NameRules}, or an integer. An illegal name is never repaired, because two names could then collide. */
    record Name(ErrorCode code) implements FieldType {
        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (!isLegal(value)) {
                throw illegal(fields, "'" + name + "'", value);
            }
        }

        @Override
        public BadFrameException missing(FrameFields fields, String name) {
            return fields.error(code, "'" + name + "' is missing", false);
        }

        private static boolean isLegal(Object value) {
            return hasText(value) && NameRules.isLegal(value.toString());
        }

        private static boolean hasText(Object value) {
            return value instanceof String || value instanceof Number;
        }

        private BadFrameException illegal(FrameFields fields, String label, Object value) {
            return hasText(value)
                    ? fields.error(code, label + ' ' + NameRules.problem(value.toString()), false)
                    : fields.error(code, FrameFields.mismatch(label + " must be a string or an integer", value), true);
        }
    }

    /** A list of distinct names of locks. */
    record Names(int sizeMax) implements FieldType {
        private static final Name LOCK_NAME = new Name(ErrorCode.LOCK_NAME_NOT_LEGAL);

        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (!(value instanceof List<?> list)) {
                throw fields.wrongType(expected(name), value);
            }
            if (list.isEmpty() || list.size() > sizeMax) {
                throw fields.refused(expected(name) + ", but has " + list.size());
            }
            Set<String> names = new HashSet<>();
            for (Object each : list) {
                if (!Name.isLegal(each)) {
                    throw LOCK_NAME.illegal(fields, "name " + (names.size() + 1) + " of '" + name + "'", each);
                }
                if (!names.add(each.toString())) {
                    throw fields.refused("'" + name + "' has '" + each + "' twice");
                }
            }
        }

        private String expected(String name) {
            return "'" + name + "' must be a list of 1 to " + sizeMax + " names";
        }
    }

    /**
     * An object.
     *
     * @param outline how an error shows it
     */
    record Group(String outline, List<Field> members) implements FieldType {
        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (!FrameFields.isObject(value)) {
                throw fields.wrongType("'" + name + "' must be an object " + outline, value);
            }
            fields.object(value).check(members);
        }
    }

    /** A list of items of a storage. */
    record Items(boolean mayBeEmpty, List<Field> members) implements FieldType {
        static final Field KEY = new Field("key", new Text(Text.UNLIMITED, true), false, null, "");
        static final Field VALUE = new Field("value", new Text(Text.UNLIMITED, false), false, null, "");

        @Override
        public void check(FrameFields fields, String name, Object value) throws BadFrameException {
            if (!(value instanceof List<?> items) || (items.isEmpty() && !mayBeEmpty)) {
                throw fields.wrongType(expected(name), value);
            }
            for (Object item : items) {
                if (!FrameFields.isObject(item)) {
                    throw fields.wrongType("an item of '" + name + "' must be an object", item);
                }
                checkItem(fields.object(item), name);
            }
        }

        /** A key or value of the wrong type is reported before one that is missing. */
        private void checkItem(FrameFields item, String name) throws BadFrameException {
            item.check(KEY);
            item.check(VALUE);
            for (Field member : members) {
                if (member.isRequired() && !item.has(member)) {
                    throw item.malformed("an item of '" + name + "' has no '" + member.name() + "'");
                }
                item.check(member);
            }
        }

        @Override
        public BadFrameException missing(FrameFields fields, String name) {
            return fields.refused(expected(name) + ", but is missing");
        }

        private static String expected(String name) {
            return "'" + name + "' must be a list of at least one item {key, value, revision?}";
        }
    }
}
