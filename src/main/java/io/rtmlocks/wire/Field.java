// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A field of a request, as {@link RequestFields} defines it.
 *
 * @param defaultValue what an absent field stands for: a {@code Boolean}, {@code Long} or {@code String}, or null if no value does
 * @param description in Markdown, with links relative to {@code src/docs/reference}. It repeats neither the range nor the default.
 */
public record Field(
        String name,
        FieldType type,
        boolean isRequired,
        @Nullable Object defaultValue,
        String description) implements Check {

    /** The largest integer that every client can hold exactly. */
    public static final long SAFE_INTEGER_MAX = (1L << 53) - 1;

    /** The maximum length, in characters, of a message, a note or a reason. */
    public static final int MESSAGE_LENGTH_MAX = 200;

    /** @return null if none of the fields has this name */
    public static @Nullable Field named(String name, List<Field> fields) {
        for (Field field : fields) {
            if (field.name.equals(name)) {
                return field;
            }
        }
        return null;
    }

    Field required() {
        return new Field(name, type, true, defaultValue, description);
    }

    Field optional() {
        return new Field(name, type, false, defaultValue, description);
    }

    Field byDefault(Object value) {
        return new Field(name, type, isRequired, value, description);
    }

    Field means(String text) {
        return new Field(name, type, isRequired, defaultValue, text);
    }

    /** Whether the query of a URL may have this field several times. */
    public boolean isList() {
        return type instanceof FieldType.Names;
    }

    /** The value of this field in the query of a URL. A text that does not fit the type stays a text, which the check then refuses. */
    public Object fromQuery(List<String> texts) {
        if (isList()) {
            return new ArrayList<>(texts);
        }
        String text = texts.get(0);
        if (type instanceof FieldType.Range && FieldType.DIGITS.matcher(text).matches()) {
            return Long.valueOf(text);
        }
        return type instanceof FieldType.Flag && text.matches("(?i)true|false") ? Boolean.valueOf(text) : text;
    }

    @Override
    public String toString() {
        return name;
    }
}
