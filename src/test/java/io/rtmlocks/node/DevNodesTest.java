// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.DevCluster;
import io.rtmlocks.Tags;
import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.DemoNodes;
import io.rtmlocks.gateway.RunningNode;
import io.rtmlocks.gateway.TestClient;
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
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The demo page of {@code dev} lists all nodes of the cluster, and each node allows the pages of all. Other nodes list none. */
class DevNodesTest {

    private static final String TICKET_KEYS = "/.well-known/jwks.json";
    private static final Map<String, String> ALLOWED_ORIGIN =
            Map.of("RTM_HTTP_ALLOWED_ORIGINS", "https://shop.example");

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
            RunningNode.await(vertx.close());
        }
    }

    @Test
    void productionNode_listsNoNodes() throws Exception {
        try (RunningNode node = RunningNode.with()) {
            assertThat(jsonOf(node.node(), "/nodes.json")).isEqualTo(nodesJson(new JsonArray()));
        }
    }

    @Test
    void singleDevNode_allowsOnlyConfiguredOrigins() {
        DevNodes alone = new DevNodes(1, 8_090, ALLOWED_ORIGIN);

        assertThat(alone.demoNodes()).isEqualTo(DemoNodes.NONE);
        Config config = alone.configs().get(0);
        assertThat(config.http().allowedOrigins()).containsExactly("https://shop.example");
        assertThat(config.http().port()).isEqualTo(8_090);
        assertThat(config.management().port()).isEqualTo(9_090);
        assertThat(config.cluster().members()).isEmpty();
    }

    @Test
    void managementPortVariable_isUsedOnlyBySingleNode() {
        Map<String, String> environment = Map.of("RTM_MANAGEMENT_PORT", "9555");

        assertThat(new DevNodes(1, 8_090, environment)
                        .configs()
                        .get(0)
                        .management()
                        .port())
                .isEqualTo(9_555);
        assertThat(new DevNodes(2, 8_090, environment).configs())
                .extracting(config -> config.management().port())
                .containsExactly(9_090, 9_091);
    }

    @Test
    void devNodesWithLoginTokens_sayHowToMakeOne() {
        DevNodes nodes = new DevNodes(2, null, Map.of("RTM_AUTH_MODE", "jwt"));
        String command = nodes.hints().get(2);
        String secret =
                command.replaceAll(".*RTM_AUTH_HMAC_SECRET=(\\w{64}) java -jar \\S+ token create -u alice", "$1");

        assertThat(nodes.hints().get(0)).contains("10080 to 10081 and 10180 to 10181");
        assertThat(nodes.configs())
                .allMatch(config -> config.auth().hmacSecret().equals(secret));

        Map<String, String> own = Map.of("RTM_AUTH_MODE", "jwt", "RTM_AUTH_HMAC_SECRET", "mine".repeat(8));
        assertThat(new DevNodes(1, null, own).hints())
                .noneMatch(hint -> hint.contains("mine"))
                .anyMatch(hint -> hint.endsWith("token create -u alice"));
        assertThat(new DevNodes(1, null, Map.of()).hints()).isEmpty();
    }

    @Test
    void devNodes_keepDataInMemory_unlessTheEnvironmentNamesAFolder() {
        assertThat(dataFolders(1, Map.of())).containsExactly("");
        assertThat(dataFolders(2, Map.of())).containsExactly("", "");

        Map<String, String> environment = Map.of("RTM_DATA_DIR", "data");
        assertThat(dataFolders(1, environment)).containsExactly("data");
        assertThat(dataFolders(2, environment)).containsExactly("data/node-1", "data/node-2");
    }

    @Test
    void onlyPortForClients_isOpenToOtherDevices_onRequest() {
        String host = "RTM_HTTP_HOST";
        Map<String, String> environment = Map.of(host, "0.0.0.0", "RTM_INSECURE_ANONYMOUS", "true");
        Config config = new DevNodes(1, null, environment).configs().get(0);

        assertThat(config.http().host()).isEqualTo("0.0.0.0");
        assertThat(config.isOpenToAnonymous()).isTrue();
        assertThat(config.management().host()).isEqualTo("127.0.0.1");
        assertThat(new DevNodes(1, null, Map.of(host, "0.0.0.0"))
                        .configs()
                        .get(0)
                        .http()
                        .host())
                .isEqualTo("127.0.0.1");
    }

    private static List<String> dataFolders(int size, Map<String, String> environment) {
        return new DevNodes(size, null, environment)
                .configs().stream().map(config -> config.data().dir()).toList();
    }

    @Test
    void highestPort_leavesRoomForAllPorts() {
        int port = DevNodes.portMax(3, Map.of());

        assertThat(new DevNodes(3, port, Map.of()).configs().get(2).cluster().busPort())
                .isEqualTo(65_535);
    }

    @Test
    void devNodes_listenOnLoopbackWithConsecutivePorts() {
        List<Config> configs = new DevNodes(3, null, Map.of()).configs();

        assertThat(configs)
                .extracting(config -> config.node().name() + " " + config.http().host() + ":"
                        + config.http().port() + " " + config.management().port())
                .containsExactly(
                        "node-1 127.0.0.1:8080 9080", "node-2 127.0.0.1:8081 9081", "node-3 127.0.0.1:8082 9082");
        assertThat(configs).allSatisfy(config -> {
            assertThat(config.http().allowedOrigins()).containsExactly("loopback", "null");
            assertThat(config.cluster().members())
                    .containsExactly("127.0.0.1:10080", "127.0.0.1:10081", "127.0.0.1:10082");
        });
    }

    /** The key of their tickets comes from it. */
    @Test
    void devNodes_shareASecret_unlessTheEnvironmentHasOne() {
        List<Config> configs = new DevNodes(2, null, Map.of()).configs();
        String secret = configs.get(0).cluster().secret();

        assertThat(secret).hasSize(64).isEqualTo(configs.get(1).cluster().secret());
        assertThat(new DevNodes(2, null, Map.of("RTM_CLUSTER_SECRET", "mine")).configs())
                .allMatch(config -> config.cluster().secret().equals("mine"));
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
