// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.admin.AdminClient;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node without {@code data.dir} grants no lock after a restart for as long as a client that is cut off may trust its grant. */
class RestartInMemoryTest {
    private static final long TTL_SECONDS = 2;

    @TempDir
    private Path notes;

    private final int port = FreePorts.one();
    private RunningNode node;

    @BeforeEach
    void start() {
        node = startNode();
    }

    private RunningNode startNode() {
        return startNode(0);
    }

    private RunningNode startNode(int waitAfterLossSeconds) {
        return RunningNode.startedBy(
                (vertx, config) -> Node.startAlone(vertx, config, null, notes),
                "http.port",
                String.valueOf(port),
                "data.waitAfterLossSeconds",
                String.valueOf(waitAfterLossSeconds),
                "lock.ttlMinSeconds",
                "1",
                "lock.ttlDefaultSeconds",
                "1");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void firstStart_grantsAtOnce() {
        assertThat(acquire(node.login("alice")).getInteger("errorCode")).isZero();
    }

    @Test
    @Tag(Tags.SLOW)
    void restartWithOwnedLock_grantsWhenItsTtlHasPassed() {
        acquire(node.login("alice"));
        long stoppedNanos = System.nanoTime();
        node.close();

        node = startNode();
        TestClient bob = node.login("bob");
        JsonObject granted = bob.callLock("acquireLock", "l", "create", true, "retry", true);

        assertThat(granted.getString("owner")).isEqualTo("bob");
        assertThat(System.nanoTime() - stoppedNanos).isGreaterThan(TimeUnit.SECONDS.toNanos(TTL_SECONDS));
    }

    @Test
    void nodeThatGrantsNothing_saysSoEverywhereAndStaysInTheLoadBalancer() {
        node.login("alice").callLock("acquireLock", "l", "create", true, "ttl", 300);
        node.close();
        node = startNode();
        int management = node.node().managementPort();

        JsonObject health = new JsonObject(get(management, "/health/ready"));
        assertThat(health.getString("status")).isEqualTo("limited");
        assertThat(health.getJsonArray("problems").getJsonObject(0).getLong("remainingMs"))
                .isBetween(1L, 302_000L);
        assertThat(get(port, "/health/ready")).isEqualTo("{\"status\":\"limited\"}");
        assertThat(get(management, "/metrics")).contains("rtm_condition{condition=\"grants_held\"} 1");
        assertThat(get(management, "/admin/api/v1/nodes")).contains("\"status\":\"limited\"", "granting no locks");
        JsonObject refusal = acquire(node.login("bob"));
        assertThat(refusal.getInteger("errorCode")).isEqualTo(-14007);
        assertThat(refusal.getString("reason")).contains("restarted");
    }

    @Test
    void waitAfterLossIsSet_theWaitOutlastsEveryTtl() {
        acquire(node.login("alice"));
        node.close();
        node = startNode(3_600);

        JsonObject health = new JsonObject(get(node.node().managementPort(), "/health/ready"));

        assertThat(health.getJsonArray("problems").getJsonObject(0).getLong("remainingMs"))
                .isGreaterThan(3_000_000);
        assertThat(acquire(node.login("bob")).getInteger("errorCode")).isEqualTo(-14007);
    }

    /** Fails unless the status is 200. */
    static String get(int port, String path) {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void drainedNodeWithoutOwnedLock_leavesNothingToWaitFor() {
        TestClient alice = node.login("alice");
        acquire(alice);
        alice.callLock("releaseLock", "l");
        Futures.await(node.node().drain());
        node.close();

        node = startNode();

        assertThat(acquire(node.login("bob")).getInteger("errorCode")).isZero();
    }

    /** In a cluster, its replicas go on applying the grants of other nodes, which write no new note. */
    @Test
    void nodeThatAnOperatorHasDrained_keepsItsNoteUntilItStops() {
        TestClient alice = node.login("alice");
        acquire(alice);
        alice.callLock("releaseLock", "l");
        int management = node.node().managementPort();

        new AdminClient(management).post("nodes/node-1/drain", new JsonObject());
        alice.closeCode();

        await().during(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(notes).isNotEmptyDirectory());
        Futures.await(node.node().drain());
        assertThat(notes).isEmptyDirectory();
    }

    private static JsonObject acquire(TestClient client) {
        return client.call(
                client.lockRequest("acquireLock", "l").put("create", true).put("ttl", TTL_SECONDS));
    }
}
