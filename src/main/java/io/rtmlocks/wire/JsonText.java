// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Described;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;

/**
 * Writes fields as a JSON object, and escapes all characters outside ASCII. Stored strings can contain unpaired surrogates, so each string
 * is made {@linkplain UnicodeText#wellFormed well-formed} as it is written.
 *
 * <p>A general-purpose JSON generator takes twice as long for such small objects.
 */
final class JsonText implements Described.FieldWriter {

    private static final int INITIAL_LENGTH = 256;
    private static final int REUSED_LENGTH_MAX = 4_096;
    private static final char ASCII_FIRST = ' ';
    private static final char ASCII_LAST = '~';
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** One reusable buffer per thread, because a node writes very many short texts. */
    private static final ThreadLocal<JsonText> PER_THREAD = ThreadLocal.withInitial(JsonText::new);

    private final StringBuilder out = new StringBuilder(INITIAL_LENGTH);

    private JsonText() {}

    static String of(Described value) {
        return PER_THREAD.get().writeNested(value);
    }

    /**
     * Returns the JSON of a single field's value, without the field's name.
     *
     * @param member writes exactly one field
     */
    static String valueOf(Described member) {
        String json = of(member);
        return json.substring(json.indexOf(':') + 1, json.length() - 1);
    }

    static String quoted(String text) {
        return isPlain(text) ? '"' + text + '"' : valueOf(out -> out.text("", text));
    }

    /**
     * Writes after the current contents of the buffer, and restores them afterwards. Calls can be nested, because a value may need the JSON
     * of another value while it is being written.
     */
    private String writeNested(Described value) {
        int start = out.length();
        try {
            object(value);
            return out.substring(start);
        } finally {
            out.setLength(start);
            if (out.capacity() > REUSED_LENGTH_MAX) {
                PER_THREAD.remove();
            }
        }
    }

    private void object(Described value) {
        out.append('{');
        value.describe(this);
        out.append('}');
    }

    /** Begins a member whose name is from the protocol and needs no escapes. */
    private StringBuilder memberName(String name) {
        comma();
        return out.append('"').append(name).append("\":");
    }

    private void comma() {
        char last = out.charAt(out.length() - 1);
        if (last != '{' && last != '[') {
            out.append(',');
        }
    }

    @Override
    public Described.FieldWriter text(String name, String value) {
        memberName(name);
        string(value);
        return this;
    }

    @Override
    public Described.FieldWriter number(String name, long value) {
        memberName(name).append(value);
        return this;
    }

    @Override
    public Described.FieldWriter flag(String name, boolean value) {
        memberName(name).append(value);
        return this;
    }

    @Override
    public Described.FieldWriter object(String name, Described value) {
        memberName(name);
        object(value);
        return this;
    }

    @Override
    public Described.FieldWriter list(String name, Collection<? extends Described> values) {
        memberName(name).append('[');
        for (Described value : values) {
            comma();
            object(value);
        }
        out.append(']');
        return this;
    }

    @Override
    public Described.FieldWriter map(String name, Map<String, ? extends Described> values) {
        return object(name, fields -> values.forEach(this::entry));
    }

    /** Writes a member whose name was chosen by a client, and may therefore need escaping. */
    private void entry(String name, Described value) {
        comma();
        string(name);
        out.append(':');
        object(value);
    }

    private void string(String value) {
        out.append('"');
        if (isPlain(value)) {
            out.append(value);
        } else {
            UnicodeText.wellFormed(value).chars().forEach(c -> escaped((char) c));
        }
        out.append('"');
    }

    private static boolean isPlain(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (!isPlain(value.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlain(char c) {
        return c >= ASCII_FIRST && c <= ASCII_LAST && c != '"' && c != '\\';
    }

    private void escaped(char c) {
        if (isPlain(c)) {
            out.append(c);
            return;
        }
        switch (c) {
            case '"', '\\' -> out.append('\\').append(c);
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            default -> out.append("\\u").append(HEX.toHexDigits(c));
        }
    }
}
