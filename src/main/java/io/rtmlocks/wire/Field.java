// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A field of a request, as {@link RequestFields} defines it.
 *
 * @param members the fields of an object, or of each item of a list; empty for other types
 * @param defaultValue the value of an absent field: a {@code Boolean}, {@code Long} or {@code String}, or null if there is no default
 * @param description in Markdown, with links relative to {@code src/docs}. It repeats neither the range nor the default.
 */
public record Field(
        String name,
        FieldType type,
        List<Field> members,
        boolean isRequired,
        @Nullable Object defaultValue,
        String description)
        implements Check {

    static final Field ITEM_KEY = of("key", new FieldType.Text(FieldType.Text.UNLIMITED, true));
    static final Field ITEM_VALUE = of("value", new FieldType.Text(FieldType.Text.UNLIMITED, false));

    /** An optional field without a default. */
    static Field of(String name, FieldType type, Field... members) {
        return new Field(name, type, List.of(members), false, null, "");
    }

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
        return new Field(name, type, members, true, defaultValue, description);
    }

    Field optional() {
        return new Field(name, type, members, false, defaultValue, description);
    }

    Field byDefault(Object value) {
        return new Field(name, type, members, isRequired, value, description);
    }

    Field means(String text) {
        return new Field(name, type, members, isRequired, defaultValue, text);
    }

    /** Whether the query of a URL may have this field several times. */
    public boolean isList() {
        return type instanceof FieldType.Names;
    }

    /**
     * Converts the query parameters of a URL to this field's type. A string that cannot be converted is returned unchanged, so that the
     * check of the field refuses it.
     */
    public Object fromQuery(List<String> texts) {
        if (isList()) {
            return new ArrayList<>(texts);
        }
        String text = texts.getFirst();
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
