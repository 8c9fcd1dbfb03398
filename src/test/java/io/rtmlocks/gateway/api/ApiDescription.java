// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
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
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** The OpenAPI description of the HTTP API. Here its objects allow no fields that it does not list. */
final class ApiDescription {

    static final Path FILE = Path.of("src/main/resources/api/openapi.yaml");

    /** The statuses that the default response of every operation names. */
    private static final Set<Integer> GENERAL_STATUSES = Set.of(400, 401, 403, 413, 422, 429, 503, 504);

    private static final JsonSchemaOptions OPTIONS = new JsonSchemaOptions()
            .setBaseUri("app://rtm-locks")
            .setDraft(Draft.DRAFT7)
            .setOutputFormat(OutputFormat.Basic);

    private static final JsonObject DOCUMENT = read();
    private static final Map<String, Validator> VALIDATORS = new ConcurrentHashMap<>();

    private ApiDescription() {}

    private static JsonObject read() {
        try {
            Map<String, Object> tree = new Yaml().load(Files.readString(FILE));
            JsonObject document = new JsonObject(new JsonObject(tree).encode());
            document.getJsonObject("components").getJsonObject("schemas").stream()
                    .map(schema -> (JsonObject) schema.getValue())
                    .filter(schema -> schema.containsKey("properties"))
                    .forEach(schema -> schema.put("additionalProperties", false));
            return document;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonObject resolve(JsonObject node) {
        if (!node.containsKey("$ref")) {
            return node;
        }
        JsonObject target = DOCUMENT;
        for (String name : node.getString("$ref").substring(2).split("/", -1)) {
            target = target.getJsonObject(name);
        }
        return target;
    }

    static List<String> sorted(Collection<String> queryFields, Collection<String> bodyFields) {
        return Stream.concat(queryFields.stream().map(name -> "?" + name), bodyFields.stream())
                .sorted()
                .toList();
    }

    /** The fields in the query and in the body of each operation. */
    static Map<String, List<String>> fieldsByOperation() {
        Map<String, List<String>> fields = new HashMap<>();
        JsonObject paths = DOCUMENT.getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            for (String method : paths.getJsonObject(path).fieldNames()) {
                if (!method.equals("parameters")) {
                    fields.put(
                            method.toUpperCase(Locale.ROOT) + " " + path,
                            fieldsOf(paths.getJsonObject(path).getJsonObject(method)));
                }
            }
        }
        return fields;
    }

    private static List<String> fieldsOf(JsonObject operation) {
        List<String> query = operation.getJsonArray("parameters", new JsonArray()).stream()
                .map(parameter -> resolve((JsonObject) parameter))
                .filter(parameter -> parameter.getString("in").equals("query"))
                .map(parameter -> parameter.getString("name"))
                .toList();
        JsonObject body = operation.getJsonObject("requestBody");
        return sorted(
                query,
                body == null
                        ? Set.of()
                        : resolve(schemaOf(body, "application/json"))
                                .getJsonObject("properties")
                                .fieldNames());
    }

    private static JsonObject schemaOf(JsonObject message, String type) {
        assertThat(message.getJsonObject("content").fieldNames()).containsExactly(type);
        return message.getJsonObject("content").getJsonObject(type).getJsonObject("schema");
    }

    /** Fails unless the description allows this response, and, if it is a success, the request. */
    static void check(String method, String path, String requestBody, ApiClient.Answer answer) {
        List<String> segments = List.of(path.replaceAll("[?].*", "").split("/", -1));
        Route route = Route.ALL.stream()
                .filter(each -> each.hasPath(segments) && each.method().equals(method))
                .findFirst()
                .orElse(null);
        if (route == null) {
            return;
        }
        JsonObject operation = DOCUMENT.getJsonObject("paths")
                .getJsonObject(route.name().substring(method.length() + 1))
                .getJsonObject(method.toLowerCase(Locale.ROOT));
        JsonObject response = operation
                .getJsonObject("responses")
                .getJsonObject(
                        GENERAL_STATUSES.contains(answer.status()) ? "default" : String.valueOf(answer.status()));
        assertThat(response)
                .as("%s is not described for %s", answer, route.name())
                .isNotNull();
        if (resolve(response).containsKey("content")) {
            validate(schemaOf(resolve(response), answer.header("Content-Type")), answer.body());
        } else {
            assertThat(answer.body()).isEmpty();
        }
        if (answer.status() < 300 && !requestBody.isEmpty()) {
            validate(schemaOf(operation.getJsonObject("requestBody"), "application/json"), requestBody);
        }
    }

    /** @param schema the name of one in {@code components} */
    static boolean allows(String schema, String json) {
        return validation(JsonObject.of("$ref", "#/components/schemas/" + schema), json)
                .getValid();
    }

    private static void validate(JsonObject schema, String json) {
        OutputUnit result = validation(schema, json);
        assertThat(result.getValid()).as("%s: %s", json, result.getErrors()).isTrue();
    }

    private static OutputUnit validation(JsonObject schema, String json) {
        return VALIDATORS
                .computeIfAbsent(
                        schema.getString("$ref"),
                        name -> Validator.create(
                                JsonSchema.of(schema.copy()
                                        .put(
                                                "components",
                                                DOCUMENT.getJsonObject("components")
                                                        .copy())),
                                OPTIONS))
                .validate(new JsonObject(json));
    }
}
