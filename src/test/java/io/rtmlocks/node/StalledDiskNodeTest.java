// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.config.Config;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.shard.storage.SmallDisk;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose disk hangs without an error says so, keeps its process, and goes on when the disk answers. */
@Tag(Tags.SLOW)
class StalledDiskNodeTest {
    /** A busy machine needs longer than the 10 s that a user sees. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private SmallDisk disk;
    private RunningNode node;

    @BeforeEach
    void start() throws StorageException {
        disk = new SmallDisk(folder);
        node = RunningNode.startedBy(this::start, "cluster.shards", "1");
    }

    private Future<Node> start(Vertx vertx, Config config) {
        try {
            return Node.startAlone(vertx, config, DataFolder.open(config, disk, StorageSettings.DEFAULTS));
        } catch (StorageException e) {
            return Future.failedFuture(e);
        }
    }

    @AfterEach
    void stop() {
        disk.setHanging(false);
        node.close();
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.node().managementPort() + path);
        return HttpClient.newHttpClient().send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    private double stalledMetric() {
        return Scrape.of(node.node().managementPort()).value("rtm_disk_stalled");
    }

    @Test
    void idleNode_isNotReadyUntilTheDiskAnswers() throws Exception {
        assertThat(get("/health/ready").statusCode()).isEqualTo(200);
        assertThat(stalledMetric()).isZero();

        disk.setHanging(true);

        await().atMost(TIMEOUT).until(() -> get("/health/ready").statusCode() == 503);
        assertThat(get("/health/ready").body()).contains("the disk with data.dir is not responding");
        assertThat(get("/health/live").statusCode()).isEqualTo(200);
        assertThat(stalledMetric()).isOne();

        disk.setHanging(false);

        await().atMost(TIMEOUT).until(() -> get("/health/ready").statusCode() == 200);
        assertThat(stalledMetric()).isZero();
    }

    @Test
    void idleNodeWithASlowDisk_saysSoAndStaysReady() throws Exception {
        disk.setSyncMillis(700);

        await().atMost(TIMEOUT).until(() -> get("/health/ready").body().contains("disk_slow"));

        assertThat(get("/health/ready").statusCode()).isEqualTo(200);
        assertThat(get("/metrics").body()).contains("rtm_condition{condition=\"disk_slow\"} 1");
        assertThat(get("/admin/api/v1/nodes").body()).contains("the disk with data.dir is slow");
        disk.setSyncMillis(0);
    }

    @Test
    void requestDuringTheStall_isExecutedWhenTheDiskAnswers() throws Exception {
        TestClient alice = node.login("alice");
        disk.setHanging(true);
        alice.callRefused(-14002, alice.lockRequest("acquireLock", "l").put("create", true));

        disk.setHanging(false);

        assertThat(alice.awaitLock("l", lock -> lock.containsKey("owner")).getString("owner"))
                .isEqualTo("alice");
    }
}
