// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import io.rtmlocks.wire.UnicodeText;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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
        return text.codePoints().mapToObj(LogEscaper::escaped).collect(Collectors.joining());
    }

    private static String escaped(int codePoint) {
        String character = Character.toString(codePoint);
        return switch (codePoint) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> isHarmless(codePoint) ? character : unicodeEscapes(character);
        };
    }

    private static String unicodeEscapes(String character) {
        return character
                .chars()
                .mapToObj(unit -> "\\u" + HexFormat.of().toHexDigits((char) unit))
                .collect(Collectors.joining());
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
