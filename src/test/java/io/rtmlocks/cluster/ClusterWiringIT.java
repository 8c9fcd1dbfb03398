// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.bus.MemberMessage;
import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.Node;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.shard.webhook.Receiver;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * What a simulated cluster cannot show: the ports and threads of real nodes, and what {@link Cluster} does for them. The tests take one
 * cluster apart step by step, and allow for an election at any moment.
 */
@Tag(Tags.SLOW)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterWiringIT {

    private static final String SECRET = Receiver.secret('a');
    private static final String READY = "/health/ready";
    private static final int SHARDS = 3;

    private final HttpClient http = HttpClient.newHttpClient();
    private final Receiver shop = new Receiver();
    private final RunningCluster cluster = RunningCluster.of(
            3,
            "cluster.shards",
            "" + SHARDS,
            "journal.channels",
            "c",
            "webhooks.shop.url",
            shop.url(),
            "webhooks.shop.secret",
            SECRET);

    @AfterAll
    void stop() {
        cluster.close();
        shop.close();
    }

    @Test
    @Order(1)
    void portForClients_showsReadinessAndNothingElseOfTheManagementPort() throws Exception {
        await().until(() -> get(0, READY).statusCode() == 200);
        for (String path : List.of("/health/live", "/health/started", "/metrics", "/admin")) {
            assertThat(get(0, path).statusCode()).as(path).isEqualTo(404);
        }
    }

    @Test
    @Order(2)
    void holdOfAClientBehindALoadBalancer_reachesTheWebhookSigned() {
        await().until(() ->
                shop.requests().stream().map(Receiver.Request::body).distinct().count() >= SHARDS);
        TestClient alice = cluster.connectOverHttp(0, 1, 2);
        alice.login("alice");

        acquire(alice, "c", "seat");
        alice.callUntilDecided(alice.lockRequest("releaseLock", "seat"));

        await().until(() ->
                shop.requests().stream().anyMatch(each -> each.body().contains("hold.ended")));
        assertThat(shop.requests()).allMatch(request -> request.isSignedWith(SECRET));
        alice.disconnect();
    }

    @Test
    @Order(3)
    void drainedNode_tellsTheOthersAndIsLeftOut() {
        await().until(() -> ledShards(1) > 0);

        await().until(() -> Futures.await(cluster.node(1).drain().map(true).otherwise(false)));

        assertThatThrownBy(() -> get(1, READY)).isInstanceOf(ConnectException.class);
        assertThat(awaitMessage(cluster.node(0), ClusterWiringIT::drainingNodeIn))
                .isEqualTo("n1");
        await().until(() -> ledShards(1) == 0 && get(0, READY).statusCode() == 200);
    }

    @Test
    @Order(4)
    void nodesStop_clientsGet1001AndTheLastNodeIsNotReady() throws Exception {
        TestClient alice = cluster.login(2, "alice");

        cluster.stop(2);
        cluster.stop(1);

        assertThat(alice.closeCode()).isEqualTo(1001);
        await().until(() -> get(0, READY).statusCode() != 200);
        assertThat(get(0, READY).body()).isEqualTo("{\"status\":\"not ready\"}");
    }

    private static JsonObject acquire(TestClient client, String channel, String lockName) {
        JsonObject request = client.lockRequest("acquireLock", lockName, "create", true, "ttl", 300);
        return client.callUntilDecided(request.put("channel", channel));
    }

    /** Waits until the reader finds something in the messages that a node receives. */
    private static <T> T awaitMessage(Node node, Function<byte[], Optional<T>> reader) {
        Promise<T> found = Promise.promise();
        node.vertx().eventBus().addInboundInterceptor(delivery -> {
            Message<?> message = delivery.message();
            if (message.address().equals(node.busAddress()) && message.body() instanceof byte[] body) {
                reader.apply(body).ifPresent(found::tryComplete);
            }
            delivery.next();
        });
        return Futures.await(found.future());
    }

    private static Optional<String> drainingNodeIn(byte[] messages) {
        return NodeMessages.decode(messages).stream()
                .filter(MemberMessage.class::isInstance)
                .map(message -> assertDoesNotThrow(() -> MemberReport.decode(((MemberMessage) message).bytes())))
                .filter(MemberReport::isDraining)
                .map(report -> report.member().name())
                .findAny();
    }

    private double ledShards(int node) {
        return Scrape.of(cluster.node(node).managementPort()).value("rtm_shards_led");
    }

    private HttpResponse<String> get(int node, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + cluster.node(node).httpPort() + path);
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
}
