// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A fast path that reads plain frames without a JSON parser. A frame is plain if it is a flat object without whitespace, whose values are
 * booleans, non-negative integers, or strings without escapes. Most frames are plain, and the objects that a parser allocates for each
 * frame would make up a third of a node's garbage.
 *
 * <p>All other frames, including invalid ones, are left to {@link FrameReader}. For a plain frame, both classes return the same fields.
 */
final class PlainFrameReader {

    /** Most frames contain these strings. Reusing the constants avoids copying them and computing their hash codes for each frame. */
    private static final String[] COMMON = {
        "id", "op", "channel", "lockName", "acquireLock", "releaseLock", "channelType", "MESSAGE", "create"
    };

    /** A number with this many digits always fits a {@code long}. */
    private static final int DIGITS_MAX = 18;

    private static final int RADIX = 10;
    private static final char END = '\0';

    private final String text;
    private int position;

    private PlainFrameReader(String text) {
        this.text = text;
    }

    /** @return whether the frame is plain; if not, {@code fields} may have some of its fields */
    static boolean read(String text, Map<String, Object> fields) {
        return new PlainFrameReader(text).readObject(fields);
    }

    private boolean readObject(Map<String, Object> fields) {
        if (!skip('{')) {
            return false;
        }
        do {
            String name = string();
            if (name == null || name.length() > FrameFields.NAME_LENGTH_MAX || !skip(':')) {
                return false;
            }
            Object value = value();
            if (value == null || fields.put(name, value) != null) {
                return false;
            }
        } while (skip(','));
        return skip('}') && position == text.length();
    }

    private @Nullable Object value() {
        return switch (charAt(position)) {
            case '"' -> string();
            case 't' -> flag(true);
            case 'f' -> flag(false);
            default -> number();
        };
    }

    private @Nullable String string() {
        if (!skip('"')) {
            return null;
        }
        int start = position;
        for (int end = start; end < text.length(); end++) {
            char next = text.charAt(end);
            if (next == '"') {
                position = end + 1;
                return substring(start, end);
            }
            if (next < ' ' || next == '\\') {
                return null;
            }
        }
        return null;
    }

    private String substring(int start, int end) {
        for (String common : COMMON) {
            if (common.length() == end - start && text.startsWith(common, start)) {
                return common;
            }
        }
        return text.substring(start, end);
    }

    private @Nullable Boolean flag(boolean value) {
        String word = String.valueOf(value);
        if (!text.startsWith(word, position)) {
            return null;
        }
        position += word.length();
        return value;
    }

    private @Nullable Long number() {
        int start = position;
        long value = 0;
        for (char next = charAt(position); next >= '0' && next <= '9'; next = charAt(++position)) {
            value = value * RADIX + (next - '0');
        }
        int digits = position - start;
        boolean isPlain = digits == 1 || (digits > 1 && digits <= DIGITS_MAX && charAt(start) != '0');
        return isPlain ? value : null;
    }

    private boolean skip(char expected) {
        boolean isNext = charAt(position) == expected;
        position += isNext ? 1 : 0;
        return isNext;
    }

    private char charAt(int index) {
        return index < text.length() ? text.charAt(index) : END;
    }
}
