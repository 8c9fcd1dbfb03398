// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.Config;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.shard.storage.SmallDisk;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose disk is full answers reads, refuses writes with a reason of their own, and takes them again when there is space. */
class FullDiskNodeTest {
    private static final int SEGMENT_BYTES = 64 * 1024;
    private static final StorageSettings SETTINGS =
            new StorageSettings(SEGMENT_BYTES, SEGMENT_BYTES, 4L * SEGMENT_BYTES, 4L * SEGMENT_BYTES, 50);

    @TempDir
    private Path folder;

    private SmallDisk disk;
    private RunningNode node;
    private TestClient alice;

    @BeforeEach
    void start() throws StorageException {
        disk = new SmallDisk(folder);
        node = RunningNode.startedBy(
                this::start, "cluster.shards", "1", "limits.opsPerSecond", "0", "limits.acquirePerSecond", "0");
        alice = node.login("alice");
        alice.callLock("acquireLock", "held", "create", true);
        alice.callSuccessfully(write("before"));
    }

    private Future<Node> start(Vertx vertx, Config config) {
        try {
            return Node.startAlone(vertx, config, DataFolder.open(config, disk, SETTINGS));
        } catch (StorageException e) {
            return Future.failedFuture(e);
        }
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** Writes until the log needs a new segment, and returns the first refusal. */
    private JsonObject fillDisk() {
        disk.setFull(true);
        JsonObject reply = alice.call(write("x".repeat(8_000)));
        while (reply.getInteger("errorCode") == 0) {
            reply = alice.call(write("x".repeat(8_000)));
        }
        return reply;
    }

    private JsonObject write(String value) {
        JsonObject item = new JsonObject().put("key", "k").put("value", value);
        return alice.request("setChannelMetadata", "channel", "c", "data", new JsonArray().add(item));
    }

    @Test
    void writes_areRefusedAsRetryableWithTheCause() {
        assertDiskFull(-12019, fillDisk());
        assertDiskFull(-14009, alice.call(alice.lockRequest("setLock", "l")));
        assertDiskFull(-14009, alice.call(alice.lockRequest("acquireLock", "l").put("create", true)));
        TestClient bob = node.login("bob");
        assertDiskFull(-14009, bob.call(bob.lockRequest("acquireLock", "held").put("retry", true)));
        alice.callLock("acquireLock", "held");
    }

    @Test
    @Tag(Tags.SLOW)
    void health_saysThatTheNodeIsLimited() {
        fillDisk();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(readyText()).contains("limited", "disk_full"));
    }

    private static void assertDiskFull(int errorCode, JsonObject reply) {
        assertThat(reply.getInteger("errorCode")).as(reply.encode()).isEqualTo(errorCode);
        assertThat(reply.getJsonObject("detail").getString("cause")).isEqualTo("DISK_FULL");
        assertThat(reply.getBoolean("retryable")).isTrue();
    }

    @Test
    void reads_areAnswered() {
        fillDisk();

        assertThat(alice.lockView("held").getString("owner")).isEqualTo("alice");
        TestClient bob = node.login("bob");
        bob.callSuccessfully("getChannelMetadata", "channel", "c");
        JsonObject locks = bob.subscribe("withLock", true, "withStorage", true);
        assertThat(locks.getJsonArray("snapshot")).hasSize(1);
        assertThat(bob.storageEvent("SNAPSHOT").getJsonObject("metadata").fieldNames())
                .containsExactly("k");
    }

    @Test
    void ownerCanReleaseItsLock() {
        fillDisk();

        alice.callLock("releaseLock", "held");
    }

    @Test
    void space_writesAreTakenWithoutRestart() {
        fillDisk();
        disk.setFull(false);

        Awaitility.await().pollInSameThread().untilAsserted(() -> {
            JsonObject reply = alice.call(alice.lockRequest("setLock", "l"));
            assertThat(reply.getInteger("errorCode")).as(reply.encode()).isZero();
        });
    }

    /** Fails unless the status is 200. */
    private String readyText() throws IOException {
        URI check = URI.create("http://127.0.0.1:" + node.node().managementPort() + "/health/ready");
        try (InputStream body = check.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
