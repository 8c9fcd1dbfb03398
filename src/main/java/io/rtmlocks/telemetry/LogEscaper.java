// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import io.rtmlocks.wire.UnicodeText;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Builds a log line. Escapes line breaks, control characters, invisible characters and those that change the direction of writing, so that
 * text from outside can neither forge a line nor control a terminal.
 */
public final class LogEscaper {

    private static final Pattern UNQUOTED_VALUE = Pattern.compile("[\\w.:/@+-]+");

    private final StringBuilder out = new StringBuilder();

    /** Appends trusted text without escapes. */
    public LogEscaper raw(String text) {
        out.append(text);
        return this;
    }

    /** Appends a JSON string. */
    public LogEscaper quoted(String text) {
        out.append('"');
        UnicodeText.wellFormed(text).codePoints().forEach(each -> {
            if (each == '"' || each == '\\') {
                out.append('\\');
            }
            append(each);
        });
        out.append('"');
        return this;
    }

    /** Appends a value, with quotes if it contains other characters than those of a simple word. */
    public LogEscaper quotedIfNeeded(String text) {
        return UNQUOTED_VALUE.matcher(text).matches() ? raw(text) : quoted(text);
    }

    /** Appends text with escapes and without quotes. */
    public LogEscaper escaped(String text) {
        text.codePoints().forEach(this::append);
        return this;
    }

    private void append(int codePoint) {
        switch (codePoint) {
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            default -> {
                if (isHarmless(codePoint)) {
                    out.appendCodePoint(codePoint);
                } else {
                    for (char each : Character.toChars(codePoint)) {
                        out.append(String.format(Locale.ROOT, "\\u%04x", (int) each));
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

    @Override
    public String toString() {
        return out.toString();
    }
}
