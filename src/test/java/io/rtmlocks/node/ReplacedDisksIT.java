// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three disks are replaced: the cluster goes on from the third, and no lock gets a second owner. */
@Tag(Tags.PROCESS)
class ReplacedDisksIT {
    /** Grants must still be paused when two nodes have restarted, also on a busy machine. */
    private static final int TTL_MAX_SECONDS = 60;

    @TempDir
    private Path folder;

    @Test
    void storageGoesOn_andLocksWaitUntilNoFormerOwnerTrustsThem() throws IOException {
        try (RunningCluster cluster = RunningCluster.of(
                3, "data.dir", folder.toString(), "cluster.shards", "2", "lock.ttlMaxSeconds", "" + TTL_MAX_SECONDS)) {
            TestClient alice = cluster.login(0, "alice");
            alice.callSuccessfully("setChannelMetadata", "channel", "c", "data", item());
            long token = alice.callLock("acquireLock", "l", "create", true, "ttl", TTL_MAX_SECONDS)
                    .getLong("fencingToken");
            for (int node = 1; node <= 2; node++) {
                cluster.stop(node);
                deleteFolder(folder.resolve("n" + node));
            }

            cluster.restart(1, 2);

            TestClient bob = cluster.login(1, "bob");
            JsonObject stored = bob.callSuccessfully("getChannelMetadata", "channel", "c");
            assertThat(stored.getJsonObject("metadata").getJsonObject("k").getString("value"))
                    .isEqualTo("saved");
            JsonObject refused = bob.callRefused(-14009, acquire(bob));
            assertThat(refused.getString("reason")).contains("earlier grants");
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> bob.call(acquire(bob)).getInteger("errorCode") == 0);
            assertThat(bob.lockView("l").getLong("fencingToken")).isGreaterThan(token);
        }
    }

    private static JsonArray item() {
        return new JsonArray().add(new JsonObject().put("key", "k").put("value", "saved"));
    }

    private static JsonObject acquire(TestClient client) {
        return client.lockRequest("acquireLock", "l").put("create", true);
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
