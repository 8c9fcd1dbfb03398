// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.DevCluster;
import io.rtmlocks.Tags;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that stops without draining sends its clients to other nodes, and their sessions keep their locks. */
@Tag(Tags.SLOW)
class NodeShutdownTest {

    private static final int ATTEMPTS_MAX = 3;

    @Test
    void nodeStopsWithoutDrain_clientsGet1001AndKeepLocksAndPlaces() {
        Vertx vertx = Vertx.vertx();
        try (DevCluster cluster = new DevCluster()) {
            TestClient alice = connect(vertx, cluster, 0);
            alice.login("alice");
            long token = alice.callLock("acquireLock", "l", "create", true, "ttl", 60)
                    .getLong("fencingToken");
            TestClient bob = connect(vertx, cluster, 0);
            bob.login("bob");
            bob.sendLock("acquireLock", "l", "retry", true);
            TestClient carol = connect(vertx, cluster, 1);
            carol.login("carol");
            carol.awaitLock("l", lock -> lock.getInteger("waiters") == 1);

            cluster.stop(0);

            assertThat(List.of(alice.closeCode(), bob.closeCode())).containsOnly(1001);
            JsonObject alicesLogin = resume(vertx, cluster, alice, "alice");
            assertThat(alicesLogin.getBoolean("resumed")).isTrue();
            assertThat(alicesLogin.getJsonArray("held").getJsonObject(0).getLong("fencingToken"))
                    .isEqualTo(token);
            JsonObject bobsLogin = resume(vertx, cluster, bob, "bob");
            assertThat(bobsLogin.getJsonArray("waiting").getJsonObject(0).getInteger("position"))
                    .isEqualTo(1);
        } finally {
            RunningNode.await(vertx.close());
        }
    }

    /** A login that meets a slow election is refused as retryable. */
    private static JsonObject resume(Vertx vertx, DevCluster cluster, TestClient previous, String userId) {
        for (int attempt = 1; ; attempt++) {
            TestClient client = connect(vertx, cluster, 1);
            client.continueRequestIdsOf(previous);
            JsonObject reply = client.call("login", "userId", userId, "resumeToken", previous.resumeToken);
            if (reply.getInteger("errorCode") != -14009 || attempt == ATTEMPTS_MAX) {
                assertThat(reply.getInteger("errorCode")).as(reply.encode()).isZero();
                return reply;
            }
        }
    }

    private static TestClient connect(Vertx vertx, DevCluster cluster, int node) {
        return TestClient.connect(
                vertx,
                vertx.createWebSocketClient(),
                new WebSocketConnectOptions()
                        .setHost("127.0.0.1")
                        .setPort(cluster.firstPort() + node)
                        .setURI("/rtm"));
    }
}
