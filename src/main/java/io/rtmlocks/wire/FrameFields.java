// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Operation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a request, or of an object in it. Each is checked when it is asked for; others are ignored. An error says
 * what was expected and what came.
 *
 * @param id of the request, for errors; 0 when there is none that can be read
 * @param operation null when there is none that can be read
 */
record FrameFields(
        Map<String, Object> values, long id, @Nullable Operation operation) {

    private static final int LOCK_NAMES_MAX = 100;
    private static final int SHOWN_LENGTH_MAX = 40;
    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");

    /**
     * The fields of an object in this request. PHP writes an empty one as an empty list.
     *
     * @param expected for the error, if the value is no object
     */
    @SuppressWarnings("unchecked") // the reader makes no other maps
    FrameFields object(@Nullable Object value, String expected) throws BadFrameException {
        if (value instanceof Map<?, ?> object) {
            return new FrameFields((Map<String, Object>) object, id, operation);
        }
        if (List.of().equals(value)) {
            return new FrameFields(Map.of(), id, operation);
        }
        throw wrongType(expected, value);
    }

    boolean has(String field) {
        return values.containsKey(field);
    }

    @Nullable
    Object get(String field) {
        return values.get(field);
    }

    /** @return well-formed Unicode, or null for a missing field */
    @Nullable
    String text(String field) throws BadFrameException {
        Object value = values.get(field);
        if (value == null) {
            return null;
        }
        if (value instanceof String text) {
            return UnicodeText.wellFormed(text);
        }
        throw wrongType("'" + field + "' must be a string", value);
    }

    @Nullable
    String text(String field, int lengthMax) throws BadFrameException {
        String text = text(field);
        if (text != null && UnicodeText.length(text) > lengthMax) {
            throw refused(
                    "'" + field + "' has " + UnicodeText.length(text) + " characters, but the limit is " + lengthMax);
        }
        return text;
    }

    /** As {@link #text(String, int)}, for an id of the application, which may be a number there. */
    @Nullable
    String identifier(String field, int lengthMax) throws BadFrameException {
        return values.get(field) instanceof Number number ? number.toString() : text(field, lengthMax);
    }

    /** @param words the allowed values; the first is the default */
    String word(String field, String... words) throws BadFrameException {
        Object value = values.getOrDefault(field, words[0]);
        if (value instanceof String word && List.of(words).contains(word)) {
            return word;
        }
        String others = String.join("\", \"", List.of(words).subList(0, words.length - 1));
        throw wrongType("'" + field + "' must be \"" + others + "\" or \"" + words[words.length - 1] + '"', value);
    }

    /** @return a sentence for another person, an empty text when there is none */
    String message(String field) throws BadFrameException {
        String text = text(field, RequestFrame.MESSAGE_LENGTH_MAX);
        return text == null ? "" : text;
    }

    boolean flag(String field, boolean defaultValue) throws BadFrameException {
        Object value = values.get(field);
        if (value == null) {
            return defaultValue;
        }
        if (value instanceof Boolean flag) {
            return flag;
        }
        throw wrongType("'" + field + "' must be true or false", value);
    }

    /** @return 0 for a missing field */
    long number(String field, long min, long max) throws BadFrameException {
        return number(field, values.get(field), min, max);
    }

    /** Applications keep a fencing token as text where numbers have too few digits, and get it as text from forms and headers. */
    long fencingToken() throws BadFrameException {
        Object value = values.get("fencingToken");
        Object number = value instanceof String text && DIGITS.matcher(text).matches() ? Long.valueOf(text) : value;
        return number("fencingToken", number, 1, RequestFrame.SAFE_INTEGER_MAX);
    }

    private long number(String field, @Nullable Object value, long min, long max) throws BadFrameException {
        if (value == null) {
            return 0;
        }
        if (value instanceof Long number && number >= min && number <= max) {
            return number;
        }
        String range = min == -RequestFrame.SAFE_INTEGER_MAX ? "" : " from " + min + " to " + max;
        String reason = mismatch("'" + field + "' must be an integer" + range, value);
        throw value instanceof Long ? refused(reason) : malformed(reason);
    }

    /** @return -1 for the number 0, and 0 for a missing field */
    long limit(String field, long min, long max) throws BadFrameException {
        long limit = number(field, min, max);
        return limit == 0 && has(field) ? -1 : limit;
    }

    String legalName(String field, ErrorCode code) throws BadFrameException {
        return legalName(values.get(field), "'" + field + "'", code);
    }

    /** A whole number stands for its digits. A name is never repaired, because that could make two names one. */
    String legalName(@Nullable Object value, String label, ErrorCode code) throws BadFrameException {
        if (value == null) {
            throw error(code, label + " is missing", false);
        }
        if (!(value instanceof String || value instanceof Number)) {
            throw error(code, mismatch(label + " must be a string or an integer", value), true);
        }
        String name = value.toString();
        String problem = NameRules.problem(name);
        if (problem != null) {
            throw error(code, label + ' ' + problem, false);
        }
        return name;
    }

    List<String> lockNames(String field) throws BadFrameException {
        String expected = "'" + field + "' must be a list of 1 to " + LOCK_NAMES_MAX + " names";
        if (!(get(field) instanceof List<?> list)) {
            throw wrongType(expected, get(field));
        }
        if (list.isEmpty() || list.size() > LOCK_NAMES_MAX) {
            throw refused(expected + ", but has " + list.size());
        }
        Set<String> names = new LinkedHashSet<>();
        for (Object name : list) {
            String label = "name " + (names.size() + 1) + " of '" + field + "'";
            if (!names.add(legalName(name, label, ErrorCode.LOCK_NAME_NOT_LEGAL))) {
                throw refused("'" + field + "' has '" + name + "' twice");
            }
        }
        return List.copyOf(names);
    }

    /** @param expected such as "'ttl' must be an integer" */
    BadFrameException wrongType(String expected, @Nullable Object value) {
        return malformed(mismatch(expected, value));
    }

    private static String mismatch(String expected, @Nullable Object value) {
        return expected + ", but is " + describe(value);
    }

    private static String describe(@Nullable Object value) {
        if (value instanceof String text) {
            return text.length() > SHOWN_LENGTH_MAX ? "a long string" : "the string \"" + text + '"';
        }
        if (value instanceof List<?> list) {
            return list.isEmpty() ? "an empty list" : "a list";
        }
        if (value instanceof FrameReader.Unusable unusable) {
            return unusable.description();
        }
        return value instanceof Map ? "an object" : Objects.toString(value, "missing");
    }

    /** The client does not speak the protocol. */
    BadFrameException malformed(String reason) {
        return error(ErrorCode.MALFORMED, reason, true);
    }

    /** The client names something illegal, or leaves something out. */
    BadFrameException refused(String reason) {
        return error(ErrorCode.MALFORMED, reason, false);
    }

    BadFrameException error(ErrorCode code, String reason, boolean isProtocolViolation) {
        return new BadFrameException(code, reason, isProtocolViolation, id, operation);
    }

    /** @return 1 for true, -1 for false, and 0 if the field is absent */
    long choice(String name) throws BadFrameException {
        if (!has(name)) {
            return 0;
        }
        return flag(name, false) ? 1 : -1;
    }

    ChannelType channelType() throws BadFrameException {
        Object value = get("channelType");
        if (value == null || "MESSAGE".equals(value) || Long.valueOf(1).equals(value)) {
            return ChannelType.MESSAGE;
        }
        if ("STREAM".equals(value) || Long.valueOf(2).equals(value)) {
            return ChannelType.STREAM;
        }
        String reason = mismatch("'channelType' must be 1, 2, \"MESSAGE\" or \"STREAM\"", value);
        throw error(ErrorCode.CHANNEL_TYPE_NOT_LEGAL, reason, true);
    }
}
