// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.DevCluster;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The demo page of {@code dev} lists all nodes of the cluster, and each node allows the pages of all. Other nodes list none. */
class DevNodesIT {

    private static final String TICKET_KEYS = "/.well-known/jwks.json";

    @Test
    @Tag(Tags.SLOW)
    void devCluster_listsAllNodesWithOneTicketKey_andAllowsTheirOrigins() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (DevCluster cluster = new DevCluster("RTM_HTTP_ALLOWED_ORIGINS", "https://shop.example")) {
            int port = cluster.firstPort();
            JsonArray all = new JsonArray();
            for (int i = 0; i < 3; i++) {
                all.add(new JsonObject()
                        .put("name", "node-" + (i + 1))
                        .put("url", "ws://127.0.0.1:" + (port + i) + "/rtm"));
            }
            for (int i = 0; i < 3; i++) {
                assertThat(jsonOf(cluster.node(i), "/nodes.json")).isEqualTo(nodesJson(all));
                assertThat(jsonOf(cluster.node(i), TICKET_KEYS)).isEqualTo(jsonOf(cluster.node(0), TICKET_KEYS));
            }

            Node last = cluster.node(2);
            for (String page : List.of("http://localhost:" + port, "http://127.0.0.1:" + (port + 1))) {
                connect(vertx, last, page).login("alice");
            }
            connect(vertx, last, "https://shop.example").login("alice");
            for (String page : List.of(
                    "http://localhost:" + (port + 3),
                    "https://localhost:" + port,
                    "http://localhost",
                    "http://192.168.0.1:" + port,
                    "http://node-1:" + port)) {
                assertThat(connect(vertx, last, page).closeCode()).as(page).isEqualTo(4403);
            }
        } finally {
            Futures.await(vertx.close());
        }
    }

    @Test
    void productionNode_listsNoNodes() throws Exception {
        try (RunningNode node = RunningNode.with()) {
            assertThat(jsonOf(node.node(), "/nodes.json")).isEqualTo(nodesJson(new JsonArray()));
        }
    }

    private static JsonObject nodesJson(JsonArray nodes) {
        return new JsonObject().put("nodes", nodes).put("hosts", new JsonArray());
    }

    private static JsonObject jsonOf(Node node, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + node.httpPort() + path);
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).contains("application/json");
        return new JsonObject(response.body());
    }

    private static TestClient connect(Vertx vertx, Node node, String page) {
        return TestClient.connect(
                vertx,
                vertx.createWebSocketClient(),
                new WebSocketConnectOptions()
                        .setHost("127.0.0.1")
                        .setPort(node.httpPort())
                        .setURI("/rtm")
                        .setHeaders(HttpHeaders.headers().set(HttpHeaders.ORIGIN, page)));
    }
}
