// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Described;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Formats values as {@code name=value}. Omits what is the same everywhere: the default channel, the current time, and
 * what the line already begins with. Lists and maps of the first level have a line for each element.
 */
final class FieldText implements Described.FieldWriter {

    private static final Set<String> FIELDS_IN_PREFIX = Set.of("event", "eventType", "type", "operation");
    private static final Set<String> TIME_FIELDS = Set.of("since", "updated", "timestamp", "from", "until");
    private static final int VALUE_SHOWN_MAX = 40;

    private final StringBuilder line;
    private final List<String> elementLines = new ArrayList<>();
    private final ScriptNames names;
    private final boolean isNested;

    FieldText(String prefix, ScriptNames names) {
        this(prefix, names, false);
    }

    private FieldText(String prefix, ScriptNames names, boolean isNested) {
        this.line = new StringBuilder(prefix);
        this.names = names;
        this.isNested = isNested;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(line.toString());
        lines.addAll(elementLines);
        return lines;
    }

    private FieldText field(String name, String value) {
        line.append(line.isEmpty() ? "" : " ").append(name).append('=').append(value);
        return this;
    }

    @Override
    public FieldText text(String name, String value) {
        if (FIELDS_IN_PREFIX.contains(name) || names.isDefault(name, value)) {
            return this;
        }
        return name.equals("lockName") && !isNested ? bareValue(value) : field(name, abbreviate(value));
    }

    private FieldText bareValue(String value) {
        line.append(' ').append(value);
        return this;
    }

    private static String abbreviate(String value) {
        if (value.length() > VALUE_SHOWN_MAX && value.chars().distinct().count() == 1) {
            return value.charAt(0) + "*" + value.length();
        }
        return value.contains(" ") ? '"' + value + '"' : value;
    }

    @Override
    public FieldText number(String name, long value) {
        if (TIME_FIELDS.contains(name)) {
            boolean isNow = name.equals("timestamp") && value == names.nowUtcMillis();
            return isNow ? this : field(name, names.formatMoment(value));
        }
        return field(
                name, name.endsWith("Token") || name.equals("holdId") ? names.token(value) : String.valueOf(value));
    }

    @Override
    public FieldText flag(String name, boolean value) {
        return field(name, String.valueOf(value));
    }

    @Override
    public FieldText object(String name, Described value) {
        return field(name, inBraces(value));
    }

    private String inBraces(Described value) {
        FieldText inner = new FieldText("", names, true);
        value.describe(inner);
        return "{" + inner.line + "}";
    }

    @Override
    public FieldText list(String name, Collection<? extends Described> values) {
        return elements(name, values, this::inBraces);
    }

    @Override
    public FieldText map(String name, Map<String, ? extends Described> values) {
        return elements(name, values.entrySet(), entry -> entry.getKey() + "=" + inBraces(entry.getValue()));
    }

    private <T> FieldText elements(String name, Collection<T> values, Function<T, String> formatter) {
        List<String> texts = values.stream().map(formatter).toList();
        if (isNested || texts.isEmpty()) {
            return field(name, texts.toString());
        }
        texts.forEach(element -> elementLines.add("    " + name + " " + element));
        return this;
    }
}
