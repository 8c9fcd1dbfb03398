// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static io.rtmlocks.harness.Futures.await;
import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;
import static java.net.HttpURLConnection.HTTP_MULT_CHOICE;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.HttpRequests.Response;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.awaitility.Awaitility;

/** The clients of one node of any release, which needs no login tokens. They repeat requests while a shard has no leader. */
public final class NodeClients implements AutoCloseable {

    private final Vertx vertx = Vertx.vertx();
    private final WebSocketClient webSockets = vertx.createWebSocketClient();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port;

    public NodeClients(int port) {
        this.port = port;
    }

    TestClient connect() {
        WebSocketConnectOptions options = new WebSocketConnectOptions()
                .setAllowOriginHeader(false)
                .setHost("127.0.0.1")
                .setPort(port)
                .setURI("/rtm");
        return TestClient.connect(vertx, webSockets, options).allowingElections();
    }

    TestClient login(String userId) {
        TestClient client = connect();
        client.login(userId);
        return client;
    }

    /** @param path relative to the channel {@code c} */
    JsonObject get(String path) {
        return sendSuccessfully(request(path).build());
    }

    /** @param path relative to the channel {@code c} */
    JsonObject post(String path, String idempotencyKey, JsonObject body) {
        return sendSuccessfully(request(path)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", idempotencyKey)
                .POST(HttpRequest.BodyPublishers.ofString(body.encode()))
                .build());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/channels/c/" + path));
    }

    private JsonObject sendSuccessfully(HttpRequest request) {
        Response response = Awaitility.await(request.toString())
                .until(() -> send(request), each -> each.status() < HTTP_INTERNAL_ERROR);
        assertThat(response.status()).as(response.body()).isLessThan(HTTP_MULT_CHOICE);
        return new JsonObject(response.body());
    }

    private Response send(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return new Response(response.statusCode(), response.body());
    }

    @Override
    public void close() {
        await(vertx.close());
    }
}
