// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.rtmlocks.lock.model.Described;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Map;

/**
 * Writes fields as a JSON object, and escapes all characters outside printable ASCII. Stored strings can contain unpaired surrogates, so
 * each string is made {@linkplain UnicodeText#wellFormed well-formed} as it is written.
 */
final class JsonText implements Described.FieldWriter {

    private static final JsonFactory JSON = new JsonFactory();

    private final JsonGenerator json;

    private JsonText(JsonGenerator json) {
        this.json = json;
    }

    private interface Write {
        void run() throws IOException;
    }

    static String of(Described value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text).setHighestNonEscapedChar('~')) {
            new JsonText(json).writeObject(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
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
        return valueOf(out -> out.text("", text));
    }

    @Override
    public Described.FieldWriter text(String name, String value) {
        return field(name, () -> json.writeString(UnicodeText.wellFormed(value)));
    }

    @Override
    public Described.FieldWriter number(String name, long value) {
        return field(name, () -> json.writeNumber(value));
    }

    @Override
    public Described.FieldWriter flag(String name, boolean value) {
        return field(name, () -> json.writeBoolean(value));
    }

    @Override
    public Described.FieldWriter object(String name, Described value) {
        return field(name, () -> writeObject(value));
    }

    @Override
    public Described.FieldWriter list(String name, Collection<? extends Described> values) {
        return field(name, () -> {
            json.writeStartArray();
            for (Described value : values) {
                writeObject(value);
            }
            json.writeEndArray();
        });
    }

    @Override
    public Described.FieldWriter map(String name, Map<String, ? extends Described> values) {
        return object(name, out -> values.forEach((key, value) -> out.object(UnicodeText.wellFormed(key), value)));
    }

    private Described.FieldWriter field(String name, Write value) {
        try {
            json.writeFieldName(name);
            value.run();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void writeObject(Described value) throws IOException {
        json.writeStartObject();
        value.describe(this);
        json.writeEndObject();
    }
}
