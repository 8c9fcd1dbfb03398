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
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three disks are replaced: the cluster goes on from a restore of the third, and no lock gets a second owner. */
@Tag(Tags.PROCESS)
class ReplacedDisksIT {
    /** Grants must still be paused when the nodes are ready, also on a busy machine. */
    private static final int TTL_MAX_SECONDS = 40;

    @TempDir
    private Path folder;

    @Test
    void storageGoesOn_andLocksWaitUntilNoFormerOwnerTrustsThem() throws IOException {
        long token;
        try (RunningCluster cluster = start("old")) {
            TestClient alice = cluster.login(0, "alice");
            alice.callSuccessfully("setChannelMetadata", "channel", "c", "data", item());
            token = alice.callLock("acquireLock", "l", "create", true).getLong("fencingToken");
        }
        new DataRestore(List.of(folder.resolve("old/n0")), false)
                .writeCluster(folder.resolve("new"), List.of("n0", "n1", "n2"), DataRestore.Purpose.REPLACE);

        try (RunningCluster cluster = start("new")) {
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

    private RunningCluster start(String name) {
        return RunningCluster.of(
                3,
                "data.dir",
                folder.resolve(name).toString(),
                "cluster.shards",
                "2",
                "lock.ttlMaxSeconds",
                "" + TTL_MAX_SECONDS);
    }

    private static JsonArray item() {
        return new JsonArray().add(new JsonObject().put("key", "k").put("value", "saved"));
    }

    private static JsonObject acquire(TestClient client) {
        return client.lockRequest("acquireLock", "l").put("create", true);
    }
}
