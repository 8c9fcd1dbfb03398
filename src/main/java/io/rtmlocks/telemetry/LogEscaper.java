// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import io.rtmlocks.wire.UnicodeText;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Escapes line breaks, control characters, invisible characters and those that change the direction of writing, so that text from outside
 * can neither forge a line nor control a terminal.
 */
public final class LogEscaper {

    private static final Pattern UNQUOTED_VALUE = Pattern.compile("[\\w.:/@+-]+");

    private LogEscaper() {}

    /** The text as a JSON string. */
    public static String quoted(String text) {
        return '"' + escaped(UnicodeText.wellFormed(text).replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }

    /** Adds quotes if the value contains other characters than those of a simple word. */
    public static String quotedIfNeeded(String text) {
        return UNQUOTED_VALUE.matcher(text).matches() ? text : quoted(text);
    }

    /** The text with escapes and without quotes. This is idempotent. */
    public static String escaped(String text) {
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().forEach(each -> append(out, each));
        return out.toString();
    }

    private static void append(StringBuilder out, int codePoint) {
        switch (codePoint) {
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            default -> {
                if (isHarmless(codePoint)) {
                    out.appendCodePoint(codePoint);
                } else {
                    for (char unit : Character.toChars(codePoint)) {
                        out.append("\\u").append(HexFormat.of().toHexDigits(unit));
                    }
                }
            }
        }
    }

    private static boolean isHarmless(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
