// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.harness.OpenApi;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.json.schema.Draft;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A client for the administration API of a node. It validates every reply against the OpenAPI description. */
public final class AdminClient {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    static final Path DESCRIPTION_FILE = Path.of("src/main/resources/admin/openapi.yaml");
    static final OpenApi DESCRIPTION = new OpenApi(DESCRIPTION_FILE, Draft.DRAFT202012);

    private final String root;
    private final String[] headers;
    private final Set<AdminRoute> calledRoutes = EnumSet.noneOf(AdminRoute.class);

    /** @param headers alternating names and values of headers for every request */
    public AdminClient(int port, String... headers) {
        this.root = "http://127.0.0.1:" + port;
        this.headers = headers;
    }

    record Reply(int status, JsonObject body) {
        String error() {
            return body.getString("error");
        }
    }

    Set<AdminRoute> calledRoutes() {
        return calledRoutes;
    }

    public JsonObject get(String path) {
        return bodyOfSuccess(send("GET", path, null));
    }

    public JsonObject post(String path, JsonObject body) {
        return bodyOfSuccess(send("POST", path, body.encode(), "Content-Type", "application/json"));
    }

    /**
     * Performs an action while leaders may change, as an operator would. It repeats the request after 503, which says that nothing was
     * changed, and after 504, which leaves that open. After a 504, the repetition may be refused because the action is done already, so the
     * caller must check its effect.
     */
    public void postUntilDecided(String path, JsonObject body) {
        List<Integer> statuses = new ArrayList<>();
        Reply last = await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(2))
                .until(() -> send("POST", path, body.encode(), "Content-Type", "application/json"), reply -> {
                    statuses.add(reply.status());
                    return reply.status() != 503 && reply.status() != 504;
                });
        assertThat(last.status())
                .as(last.body().encode())
                .isIn(statuses.contains(504) ? List.of(200, 404, 409) : List.of(200));
    }

    private static JsonObject bodyOfSuccess(Reply reply) {
        assertThat(reply.status()).as(reply.body().encode()).isEqualTo(200);
        return reply.body();
    }

    Reply send(String method, String path, String body, String... extraHeaders) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(root + AdminRoute.ROOT + path))
                .timeout(Duration.ofSeconds(60))
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        for (String[] pairs : new String[][] {headers, extraHeaders}) {
            if (pairs.length > 0) {
                request.headers(pairs);
            }
        }
        HttpResponse<String> response = send(request.build());
        JsonObject responseBody = new JsonObject(response.body());
        AdminRoute route = route(method, path);
        if (route != null) {
            calledRoutes.add(route);
            DESCRIPTION.assertValid(schemaOf(route, response.statusCode()), responseBody);
        }
        return new Reply(response.statusCode(), responseBody);
    }

    HttpResponse<String> getPage(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(root + path));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return send(request.build());
    }

    static HttpResponse<String> send(HttpRequest request) {
        try {
            return HTTP.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AssertionError(request + ": " + e, e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static AdminRoute route(String method, String path) {
        try {
            return AdminRoute.match(HttpMethod.valueOf(method), AdminRoute.ROOT + path.split("\\?")[0])
                    .route();
        } catch (AdminException _) {
            return null;
        }
    }

    /** The name of the route among the description's operations. */
    static String operationOf(AdminRoute route) {
        return route.documentedName().replace("/admin/api/v1", "");
    }

    private static JsonObject schemaOf(AdminRoute route, int status) {
        JsonObject responses = DESCRIPTION.operations().get(operationOf(route)).getJsonObject("responses");
        return status == 200
                ? OpenApi.schemaOf(responses.getJsonObject("200"), "application/json")
                : OpenApi.schemaNamed("Error");
    }
}
