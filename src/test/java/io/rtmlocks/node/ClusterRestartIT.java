// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.rtmlocks.config.Config;
import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.shard.storage.Disk;
import io.rtmlocks.shard.storage.FolderDisk;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After all nodes of a cluster with {@code data.dir} have stopped, a majority of them starts it again with all locks. */
@Tag(Tags.SLOW)
class ClusterRestartIT {

    @TempDir
    private Path folder;

    @Test
    void stoppedCluster_startsWithTwoOfThreeNodes() throws IOException {
        try (RunningCluster cluster = RunningCluster.of(3, "data.dir", folder.toString(), "cluster.shards", "4")) {
            TestClient alice = cluster.login(0, "alice");
            long token = alice.callLock("acquireLock", "l", "create", true, "ttl", 120)
                    .getLong("fencingToken");
            for (int node = 0; node < 3; node++) {
                cluster.stop(node);
            }

            cluster.restart(0, 1);

            TestClient bob = cluster.login(1, "bob");
            bob.callRefused(-14007, bob.lockRequest("acquireLock", "l"));
            TestClient resumed = cluster.connect(1);
            resumed.continueRequestIdsOf(alice);
            JsonObject reply = resumed.login("alice", alice.resumeToken);
            assertThat(reply.getBoolean("resumed")).isTrue();
            assertThat(reply.getJsonArray("held").getJsonObject(0).getLong("fencingToken"))
                    .isEqualTo(token);

            deleteFolder(folder.resolve("n2"));
            cluster.restart(2);
            resumed.callLock("releaseLock", "l");
            assertThat(bob.callLock("acquireLock", "l").getLong("fencingToken")).isGreaterThan(token);
        }
    }

    @Test
    void nodeThatCannotJoin_releasesItsFolder() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = String.valueOf(taken.getLocalPort());
            Config config = TestSettings.config(Map.of(
                    "data.dir", folder.toString(), "cluster.port", port, "cluster.members", "127.0.0.1:" + port));

            assertThat(TestNodes.start(new VertxOptions(), config).toCompletionStage())
                    .failsWithin(Duration.ofSeconds(30));
        }
        Disk disk = FolderDisk.create(folder);
        assertThatCode(disk::lock).doesNotThrowAnyException();
        disk.close();
    }

    private static void deleteFolder(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        }
    }
}
