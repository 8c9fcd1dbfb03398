// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One command of a script, split into words in order and {@code name=value} options. Each can be taken once. */
final class ScriptLine {

    private static final long MILLIS_PER_SECOND = 1_000;

    private final String line;
    private final List<String> words = new ArrayList<>();
    private final Map<String, String> options = new LinkedHashMap<>();

    ScriptLine(String line) {
        this.line = line;
        for (String part : line.trim().split(" +")) {
            if (part.matches("[a-zA-Z]+=.*")) {
                int equals = part.indexOf('=');
                options.put(part.substring(0, equals), part.substring(equals + 1));
            } else {
                words.add(part);
            }
        }
    }

    @Override
    public String toString() {
        return line;
    }

    /** The next word. */
    String word() {
        if (words.isEmpty()) {
            throw new IllegalArgumentException("a word is missing: " + line);
        }
        return words.remove(0);
    }

    /** The remaining words. */
    List<String> rest() {
        List<String> rest = List.copyOf(words);
        words.clear();
        return rest;
    }

    boolean flag(String name) {
        return words.remove(name);
    }

    String option(String name, String defaultValue) {
        String value = options.remove(name);
        return value == null ? defaultValue : value;
    }

    @Nullable
    String optionOrNull(String name) {
        return options.remove(name);
    }

    long number(String name, long defaultValue) {
        return Long.parseLong(option(name, String.valueOf(defaultValue)));
    }

    /** The remaining options, for commands with free names. */
    Map<String, String> options() {
        Map<String, String> rest = new LinkedHashMap<>(options);
        options.clear();
        return rest;
    }

    /** The channel in {@code in=}, as {@code TYPE:name} or {@code name}. */
    ChannelKey channel() {
        String value = option("in", ScriptNames.DEFAULT_CHANNEL.name());
        int colon = value.indexOf(':');
        return colon < 0
                ? new ChannelKey(ChannelType.MESSAGE, value)
                : new ChannelKey(ChannelType.valueOf(value.substring(0, colon)), value.substring(colon + 1));
    }

    void expectEnd() {
        if (!words.isEmpty() || !options.isEmpty()) {
            throw new IllegalArgumentException("not understood: " + words + options + " in: " + line);
        }
    }

    /** Parses a duration such as {@code 500ms}, {@code 10s} or {@code -5m}. */
    static long millis(String duration) {
        String digits = duration.replaceAll("[a-z]+$", "");
        long unit = switch (duration.substring(digits.length())) {
            case "ms" -> 1;
            case "s" -> MILLIS_PER_SECOND;
            case "m" -> 60 * MILLIS_PER_SECOND;
            case "h" -> 3600 * MILLIS_PER_SECOND;
            default -> throw new IllegalArgumentException("no unit of time: " + duration);
        };
        return Long.parseLong(digits) * unit;
    }
}
