// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.vertx.core.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** How generated parts put a field into words. */
final class FieldText {

    private FieldText() {}

    /** The description without its links. */
    static String plain(Field field) {
        return field.description().replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1");
    }

    /** A number, a flag or a quoted string, as JSON, YAML and JavaScript all write it. */
    static String literal(Object value) {
        return Json.encode(value);
    }

    /** Such as "1 to 3,600,000" or "at most 200 characters". Empty if the type has no such limit. */
    static String limits(FieldType type) {
        if (type instanceof FieldType.Range range && !range.isUnlimited()) {
            return range.max() == FieldType.SAFE_INTEGER_MAX
                    ? "at least " + range.min()
                    : number(range.min()) + " to " + number(range.max());
        }
        if (type instanceof FieldType.Text text && text.lengthMax() != FieldType.Text.UNLIMITED) {
            return "at most " + number(text.lengthMax()) + " characters";
        }
        return type instanceof FieldType.Names names ? "1 to " + names.sizeMax() + " distinct names" : "";
    }

    private static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** Joins words into lines of at most {@code width} characters. Each line after the first begins with {@code prefix}. */
    static List<String> wrap(List<String> words, int width, String prefix) {
        List<String> lines = new ArrayList<>();
        String line = words.get(0);
        for (String word : words.subList(1, words.size())) {
            if (line.length() + 1 + word.length() > width) {
                lines.add(line);
                line = prefix + word;
            } else {
                line += ' ' + word;
            }
        }
        lines.add(line);
        return lines;
    }

    static List<String> wrap(String text, int width, String prefix) {
        return wrap(List.of(text.split(" ")), width, prefix);
    }
}
