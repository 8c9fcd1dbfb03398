// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.yaml.snakeyaml.Yaml;

/**
 * Names the fields of requests, such as {@code acquireLock.takeOver.reason}: those that clients send, and those that the protocol has. A
 * request for a list of locks counts as an operation of its own, and each word that an optional field can have as a field.
 */
public final class ProtocolFields {

    private static final Path PROTOCOL = Path.of("src", "docs", "reference/asyncapi.yaml");
    private static final Set<String> FIELDS_WITH_WORDS = Set.of("mode", "ifExists", "channelType", "then");

    private final Set<String> sentFields = new HashSet<>();

    void onSent(JsonObject request) {
        addSent(nameOf(request.getString("op"), request), request);
    }

    private static String nameOf(String op, JsonObject fields) {
        return fields.containsKey("lockNames") ? op + "(list)" : op;
    }

    private void addSent(String path, Object value) {
        sentFields.add(path);
        if (value instanceof JsonObject object) {
            object.forEach(field -> {
                addSent(path + '.' + field.getKey(), object.getValue(field.getKey()));
                if (FIELDS_WITH_WORDS.contains(field.getKey())) {
                    sentFields.add(path + '.' + field.getKey() + '=' + field.getValue());
                }
            });
        } else if (value instanceof JsonArray items) {
            items.forEach(item -> addSent(path, item));
        }
    }

    public Set<String> sent() {
        return sentFields;
    }

    /** All fields of all requests in asyncapi.yaml. */
    public static Set<String> ofProtocol() throws IOException {
        Map<String, Object> tree = new Yaml().load(Files.readString(PROTOCOL));
        JsonObject components = new JsonObject(tree).getJsonObject("components");
        JsonObject messages = components.getJsonObject("messages");
        Set<String> fields = new TreeSet<>();
        for (String message : messages.fieldNames()) {
            JsonObject payload = messages.getJsonObject(message).getJsonObject("payload");
            JsonObject properties = payload.getJsonObject("properties", new JsonObject());
            if (properties.containsKey("op")) {
                String name = nameOf(properties.getJsonObject("op").getString("const"), properties);
                addFields(name, payload, components.getJsonObject("schemas"), fields);
            }
        }
        return fields;
    }

    private static void addFields(String path, JsonObject schema, JsonObject schemas, Set<String> fields) {
        fields.add(path);
        String reference = schema.getString("$ref");
        if (reference != null) {
            addFields(
                    path, schemas.getJsonObject(reference.substring(reference.lastIndexOf('/') + 1)), schemas, fields);
        }
        if (schema.containsKey("items")) {
            addFields(path, schema.getJsonObject("items"), schemas, fields);
        }
        schema.getJsonArray("enum", new JsonArray()).stream()
                .filter(String.class::isInstance)
                .forEach(word -> fields.add(path + '=' + word));
        JsonObject properties = schema.getJsonObject("properties", new JsonObject());
        properties
                .fieldNames()
                .forEach(name -> addFields(path + '.' + name, properties.getJsonObject(name), schemas, fields));
    }
}
