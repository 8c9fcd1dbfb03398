// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

/**
 * Measures and repairs Unicode text. A Java or JavaScript string can hold half of a surrogate pair, usually because a text was cut inside
 * an emoji. That is not valid Unicode, and the JSON parsers of many languages refuse a whole document that contains it.
 */
public final class UnicodeText {

    /** The maximum length, in characters, of a message, a note or a reason. */
    public static final int MESSAGE_LENGTH_MAX = 200;

    private static final int REPLACEMENT = 0xFFFD;

    private UnicodeText() {}

    /** Replaces each unpaired surrogate with U+FFFD, which keeps the length. */
    public static String wellFormed(String text) {
        if (!hasSurrogates(text)) {
            return text;
        }
        StringBuilder repaired = new StringBuilder(text.length());
        text.codePoints().forEach(each -> repaired.appendCodePoint(isSurrogate(each) ? REPLACEMENT : each));
        return repaired.toString();
    }

    /** Runs for every string of every frame, so it allocates nothing. */
    private static boolean hasSurrogates(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isSurrogate(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSurrogate(int codePoint) {
        return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
    }

    /** The number of characters as JSON Schema counts them: an emoji is one. */
    public static int length(String text) {
        return text.codePointCount(0, text.length());
    }
}
