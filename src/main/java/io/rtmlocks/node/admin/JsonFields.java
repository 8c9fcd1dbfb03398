// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static io.rtmlocks.wire.UnicodeText.wellFormed;

import io.rtmlocks.lock.model.Described;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.Map;

/** Collects the fields of a value in a JSON object. For a long list, that costs a fraction of writing each entry as text and parsing it. */
final class JsonFields implements Described.FieldWriter {

    private final JsonObject json = new JsonObject();

    private JsonFields() {}

    static JsonObject json(Described value) {
        JsonFields fields = new JsonFields();
        value.describe(fields);
        return fields.json;
    }

    static JsonArray json(Collection<? extends Described> values) {
        return new JsonArray(values.stream().map(JsonFields::json).toList());
    }

    @Override
    public JsonFields text(String name, String value) {
        return put(name, wellFormed(value));
    }

    @Override
    public JsonFields number(String name, long value) {
        return put(name, value);
    }

    @Override
    public JsonFields flag(String name, boolean value) {
        return put(name, value);
    }

    @Override
    public JsonFields object(String name, Described value) {
        return put(name, json(value));
    }

    @Override
    public JsonFields list(String name, Collection<? extends Described> values) {
        return put(name, json(values));
    }

    @Override
    public JsonFields map(String name, Map<String, ? extends Described> values) {
        return object(name, out -> values.forEach((key, value) -> out.object(wellFormed(key), value)));
    }

    private JsonFields put(String name, Object value) {
        json.put(name, value);
        return this;
    }
}
