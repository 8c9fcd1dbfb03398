// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * A pattern for names. {@code *} matches any number of characters, and a backslash escapes the next character.
 * In the worst case, matching takes time in proportion to the length of the pattern times the length of the name.
 *
 * @param pattern the parsed pattern, in which {@link #ANY_TEXT} replaces each unescaped star
 */
public record Glob(String pattern) {

    /** Represents a wildcard in a parsed pattern. No legal name contains this character. */
    private static final char ANY_TEXT = '\0';

    /** Replaces a literal {@link #ANY_TEXT} in the input, which would otherwise act as a star. No legal name contains it either. */
    private static final char NO_TEXT = '\1';

    public static final Glob ANY = parse("*");

    public static Glob parse(String given) {
        String text = given.replace(ANY_TEXT, NO_TEXT);
        StringBuilder pattern = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' && i + 1 < text.length()) {
                pattern.append(text.charAt(++i));
            } else {
                pattern.append(c == '*' ? ANY_TEXT : c);
            }
        }
        return new Glob(pattern.toString());
    }

    /** Whether the pattern has no wildcard, so that it matches only itself. */
    public boolean isLiteral() {
        return pattern.indexOf(ANY_TEXT) < 0;
    }

    public boolean matchesAll() {
        return !pattern.isEmpty() && pattern.chars().allMatch(c -> c == ANY_TEXT);
    }

    public boolean matches(String name) {
        int p = 0;
        int n = 0;
        int afterStar = -1;
        int retryFrom = 0;
        while (n < name.length()) {
            if (p < pattern.length() && pattern.charAt(p) == ANY_TEXT) {
                afterStar = ++p;
                retryFrom = n;
            } else if (p < pattern.length() && pattern.charAt(p) == name.charAt(n)) {
                p++;
                n++;
            } else if (afterStar >= 0) {
                p = afterStar;
                n = ++retryFrom;
            } else {
                return false;
            }
        }
        while (p < pattern.length() && pattern.charAt(p) == ANY_TEXT) {
            p++;
        }
        return p == pattern.length();
    }

    /** The pattern in the syntax that {@link #parse} reads. */
    @Override
    public String toString() {
        return pattern.replaceAll("[*/\\\\]", "\\\\$0").replace(ANY_TEXT, '*');
    }
}
