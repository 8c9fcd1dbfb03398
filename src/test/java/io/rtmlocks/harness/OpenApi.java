// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import io.vertx.json.schema.Draft;
import io.vertx.json.schema.JsonSchema;
import io.vertx.json.schema.JsonSchemaOptions;
import io.vertx.json.schema.OutputFormat;
import io.vertx.json.schema.OutputUnit;
import io.vertx.json.schema.Validator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.yaml.snakeyaml.Yaml;

/** An OpenAPI description, which checks bodies against its schemas. Thread-safe. */
public final class OpenApi {

    private final JsonObject document;
    private final JsonSchemaOptions options;
    private final Map<String, JsonObject> operations = new TreeMap<>();
    private final Map<String, Validator> validators = new ConcurrentHashMap<>();

    /** @param draft the version of JSON Schema that the file uses */
    public OpenApi(Path file, Draft draft) {
        try {
            Map<String, Object> tree = new Yaml().load(Files.readString(file));
            document = new JsonObject(new JsonObject(tree).encode());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        options = new JsonSchemaOptions()
                .setBaseUri("app://rtm-locks")
                .setDraft(draft)
                .setOutputFormat(OutputFormat.Basic);
        JsonObject paths = document.getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            JsonObject methods = paths.getJsonObject(path);
            methods.fieldNames().stream()
                    .filter(method -> !method.equals("parameters"))
                    .forEach(method -> operations.put(
                            method.toUpperCase(Locale.ROOT) + " " + path, methods.getJsonObject(method)));
        }
    }

    /** Lets objects have only the fields that their schemas list. Call it before the first check. */
    public OpenApi forbidUnlistedFields() {
        document.getJsonObject("components").getJsonObject("schemas").stream()
                .map(schema -> (JsonObject) schema.getValue())
                .filter(schema -> schema.containsKey("properties"))
                .forEach(schema -> schema.put("additionalProperties", false));
        return this;
    }

    /** The operations by method and path, such as {@code GET /nodes}. */
    public Map<String, JsonObject> operations() {
        return operations;
    }

    /** Follows the node's reference, if it is one. */
    public JsonObject resolve(JsonObject node) {
        if (!node.containsKey("$ref")) {
            return node;
        }
        JsonObject target = document;
        for (String name : node.getString("$ref").substring(2).split("/", -1)) {
            target = target.getJsonObject(name);
        }
        return target;
    }

    /** The schema of a request body or a response, which must have only this media type. */
    public static JsonObject schemaOf(JsonObject message, String type) {
        assertThat(message.getJsonObject("content").fieldNames()).containsExactly(type);
        return message.getJsonObject("content").getJsonObject(type).getJsonObject("schema");
    }

    /** A reference to a schema in {@code components}. */
    public static JsonObject schemaNamed(String name) {
        return JsonObject.of("$ref", "#/components/schemas/" + name);
    }

    public boolean allows(JsonObject schema, JsonObject body) {
        return validate(schema, body).getValid();
    }

    public void assertValid(JsonObject schema, JsonObject body) {
        OutputUnit result = validate(schema, body);
        assertThat(result.getValid())
                .as("%s as %s: %s", body, schema, result.getErrors())
                .isTrue();
    }

    private OutputUnit validate(JsonObject schema, JsonObject body) {
        return validators
                .computeIfAbsent(schema.encode(), key -> validatorOf(schema))
                .validate(body);
    }

    private Validator validatorOf(JsonObject schema) {
        JsonObject components = document.getJsonObject("components").copy();
        return Validator.create(JsonSchema.of(schema.copy().put("components", components)), options);
    }
}
