// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import static io.rtmlocks.harness.OpenApi.schemaOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.OpenApi;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.json.schema.Draft;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The OpenAPI description of the HTTP API. Here its objects allow no fields that it does not list. */
final class ApiDescription {

    static final Path FILE = Path.of("src/main/resources/api/openapi.yaml");

    /** The statuses that the default response of every operation names. */
    private static final Set<Integer> GENERAL_STATUSES = Set.of(400, 401, 403, 413, 422, 429, 503, 504);

    private static final OpenApi API = new OpenApi(FILE, Draft.DRAFT7).forbidUnlistedFields();

    private ApiDescription() {}

    static List<String> sorted(Collection<String> queryFields, Collection<String> bodyFields) {
        return Stream.concat(queryFields.stream().map(name -> "?" + name), bodyFields.stream())
                .sorted()
                .toList();
    }

    /** The fields in the query and in the body of each operation. */
    static Map<String, List<String>> fieldsByOperation() {
        Map<String, List<String>> fields = new HashMap<>();
        API.operations().forEach((name, operation) -> fields.put(name, fieldsOf(operation)));
        return fields;
    }

    private static List<String> fieldsOf(JsonObject operation) {
        List<String> query = operation.getJsonArray("parameters", new JsonArray()).stream()
                .map(parameter -> API.resolve((JsonObject) parameter))
                .filter(parameter -> parameter.getString("in").equals("query"))
                .map(parameter -> parameter.getString("name"))
                .toList();
        JsonObject body = operation.getJsonObject("requestBody");
        return sorted(
                query,
                body == null
                        ? Set.of()
                        : API.resolve(schemaOf(body, "application/json"))
                                .getJsonObject("properties")
                                .fieldNames());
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
        JsonObject operation = API.operations().get(route.name());
        JsonObject response = operation
                .getJsonObject("responses")
                .getJsonObject(
                        GENERAL_STATUSES.contains(answer.status()) ? "default" : String.valueOf(answer.status()));
        assertThat(response)
                .as("%s is not described for %s", answer, route.name())
                .isNotNull();
        if (API.resolve(response).containsKey("content")) {
            API.assertValid(
                    schemaOf(API.resolve(response), answer.header("Content-Type")), new JsonObject(answer.body()));
        } else {
            assertThat(answer.body()).isEmpty();
        }
        if (answer.status() < 300 && !requestBody.isEmpty()) {
            API.assertValid(
                    schemaOf(operation.getJsonObject("requestBody"), "application/json"), new JsonObject(requestBody));
        }
    }

    /** @param schema the name of one in {@code components} */
    static boolean allows(String schema, String json) {
        return API.allows(OpenApi.schemaNamed(schema), new JsonObject(json));
    }
}
