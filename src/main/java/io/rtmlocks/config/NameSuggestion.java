// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.IntStream;

/** Suggests a known name for a misspelt one. */
final class NameSuggestion {
    private NameSuggestion() {}

    /** The end of an error message: the most similar known name, or how to list all names if none is similar. */
    static String hint(String name, Collection<String> known) {
        return known.stream()
                .min(Comparator.comparingInt(candidate -> distance(name, candidate)))
                .filter(candidate -> distance(name, candidate) <= candidate.length() / 3)
                .map(candidate -> ": did you mean " + candidate + "?")
                .orElse(": `config default` lists all settings");
    }

    /** The Levenshtein distance, ignoring case, '-' and '_'. */
    private static int distance(String first, String second) {
        String from = normalize(first);
        String to = normalize(second);
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int substituted = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(substituted, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[to.length()];
    }

    private static String normalize(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }
}
