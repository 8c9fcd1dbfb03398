// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A reply or an event from the service. Its fields are described in {@code src/docs/protocol/README.md}.
 *
 * @param fields the fields by name; each value is a {@code String}, {@code Long}, {@code Double}, {@code Boolean}, list or map, and never
 *     null
 */
public record Frame(Map<String, Object> fields) {
    static final Pattern NUMBER = Pattern.compile("-?(?:0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");

    /** Returns a string field, or an empty string if it is missing. */
    public String text(String name) {
        return fields.get(name) instanceof String text ? text : "";
    }

    /** Returns a numeric field, or 0 if it is missing. */
    public long number(String name) {
        return fields.get(name) instanceof Number number ? number.longValue() : 0;
    }

    /** Returns a boolean field, or false if it is missing. */
    public boolean flag(String name) {
        return Boolean.TRUE.equals(fields.get(name));
    }

    /** Returns a nested object, or an empty frame if it is missing. */
    public Frame object(String name) {
        return of(fields.get(name));
    }

    /** Returns the objects in a list field such as {@code locks}, or an empty list if it is missing. */
    public List<Frame> objects(String name) {
        return fields.get(name) instanceof List<?> list
                ? list.stream().map(Frame::of).toList()
                : List.of();
    }

    @SuppressWarnings("unchecked") // the parser creates only maps with string keys
    private static Frame of(@Nullable Object value) {
        return new Frame(value instanceof Map<?, ?> object ? (Map<String, Object>) object : Map.of());
    }

    /** A deep copy, so that a listener that changes its frame affects nobody else. */
    Frame copy() {
        return of(copyOf(fields));
    }

    private static @Nullable Object copyOf(@Nullable Object value) {
        if (value instanceof Map<?, ?> object) {
            Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
            object.forEach((name, member) -> copy.put(name, copyOf(member)));
            return copy;
        }
        return value instanceof List<?> items
                ? items.stream().map(Frame::copyOf).collect(Collectors.toCollection(ArrayList::new))
                : value;
    }

    /** @throws IllegalArgumentException if the text is not a JSON object */
    static Frame parse(String text) {
        if (new Parser(text).parse() instanceof Map<?, ?> object) {
            return of(object);
        }
        throw new IllegalArgumentException("not a JSON object");
    }

    /** Writes a frame's fields, or a single value, as JSON. It supports strings, numbers, booleans, collections and maps. */
    static String write(Object value) {
        if (value instanceof Map<?, ?> object) {
            return object.entrySet().stream()
                    .map(field -> quoted(String.valueOf(field.getKey())) + ':' + write(field.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        if (value instanceof Collection<?> items) {
            return items.stream().map(Frame::write).collect(Collectors.joining(",", "[", "]"));
        }
        return value instanceof Number || value instanceof Boolean ? value.toString() : quoted(value.toString());
    }

    private static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || Character.isSurrogate(c)) {
                // Surrogates are escaped because an unpaired one cannot be encoded in UTF-8.
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }

    /** Reads JSON (RFC 8259), as far as the protocol needs it: a field that is {@code null} counts as missing. */
    private static final class Parser {
        private static final int DEPTH_MAX = 64;
        private static final int LONG_DIGITS_MAX = 18;

        private final String text;
        private int position;

        Parser(String text) {
            this.text = text;
        }

        /** Returns a map, a list, a text, a {@code Long}, a {@code Double}, a {@code Boolean} or null. */
        @Nullable
        Object parse() {
            Object value = value(0);
            skipSpace();
            if (position < text.length()) {
                throw unexpected();
            }
            return value;
        }

        private @Nullable Object value(int depth) {
            if (depth > DEPTH_MAX) {
                throw new IllegalArgumentException("more than " + DEPTH_MAX + " levels");
            }
            skipSpace();
            return switch (peek()) {
                case '{' -> object(depth);
                case '[' -> array(depth);
                case '"' -> string();
                case 't' -> literal("true", true);
                case 'f' -> literal("false", false);
                case 'n' -> literal("null", null);
                default -> number();
            };
        }

        private Map<String, Object> object(int depth) {
            Map<String, Object> fields = new LinkedHashMap<>();
            position++;
            for (boolean isFirst = true; !isEnd('}', isFirst); isFirst = false) {
                skipSpace();
                String name = string();
                skipSpace();
                expect(':');
                Object value = value(depth + 1);
                if (value != null) {
                    fields.put(name, value);
                }
            }
            return fields;
        }

        private List<@Nullable Object> array(int depth) {
            List<@Nullable Object> items = new ArrayList<>();
            position++;
            while (!isEnd(']', items.isEmpty())) {
                items.add(value(depth + 1));
            }
            return items;
        }

        /** Reads the end of an object or array, or the comma before the next item. */
        private boolean isEnd(char end, boolean isFirst) {
            skipSpace();
            if (peek() == end) {
                position++;
                return true;
            }
            if (!isFirst) {
                expect(',');
            }
            return false;
        }

        private String string() {
            expect('"');
            StringBuilder value = new StringBuilder();
            while (peek() != '"') {
                char c = text.charAt(position++);
                value.append(c == '\\' ? escape() : c);
            }
            position++;
            return value.toString();
        }

        private char escape() {
            char c = peek();
            position++;
            return switch (c) {
                case '"', '\\', '/' -> c;
                case 'b' -> '\b';
                case 'f' -> '\f';
                case 'n' -> '\n';
                case 'r' -> '\r';
                case 't' -> '\t';
                case 'u' -> {
                    position += 4;
                    if (position > text.length()) {
                        throw unexpected();
                    }
                    yield (char) Integer.parseInt(text, position - 4, position, 16);
                }
                default -> throw unexpected();
            };
        }

        private @Nullable Object literal(String name, @Nullable Object value) {
            if (!text.startsWith(name, position)) {
                throw unexpected();
            }
            position += name.length();
            return value;
        }

        private Number number() {
            Matcher number = NUMBER.matcher(text).region(position, text.length());
            if (!number.lookingAt()) {
                throw unexpected();
            }
            position = number.end();
            boolean isInteger = number.group(1) == null && number.group(2) == null;
            return isInteger && number.group().length() <= LONG_DIGITS_MAX
                    ? (Number) Long.valueOf(number.group())
                    : (Number) Double.valueOf(number.group());
        }

        private void skipSpace() {
            while (position < text.length() && " \t\r\n".indexOf(text.charAt(position)) >= 0) {
                position++;
            }
        }

        /** The next character. */
        private char peek() {
            if (position >= text.length()) {
                throw unexpected();
            }
            return text.charAt(position);
        }

        private void expect(char c) {
            if (peek() != c) {
                throw unexpected();
            }
            position++;
        }

        private IllegalArgumentException unexpected() {
            return new IllegalArgumentException("not JSON at position " + position);
        }
    }
}
