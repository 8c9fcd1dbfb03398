// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cli.Commands;
import io.rtmlocks.harness.RealTime;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSettings;
import io.vertx.core.json.JsonObject;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes become five, then three others, one at a time, while clients work: no lock is lost, and no change. */
@Tag(Tags.PROCESS)
class MembershipIT {

    private static final int LOCKS = 12;
    /** Keeps requests in flight during every change of the cluster, and leaves the processors to the nodes. */
    private static final int WRITE_INTERVAL_MILLIS = 5;

    private volatile boolean isStopping;

    @Test
    void allNodesReplacedUnderLoad_locksAndChangesAreKept(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("RTM_LIMITS_ACQUIRE_PER_SECOND", "0", "RTM_LIMITS_OPS_PER_SECOND", "0");
        try (ProcessCluster cluster = new ProcessCluster(3, directory, settings)) {
            TestClient alice = cluster.login(2, "alice");
            List<Long> tokens = new ArrayList<>();
            for (int i = 0; i < LOCKS; i++) {
                tokens.add(alice.callSuccessfully(
                                "acquireLock", "channel", "k" + i, "lockName", "l", "create", true, "ttl", 300)
                        .getLong("fencingToken"));
            }
            cluster.join(0);
            FutureTask<Integer> writes = new FutureTask<>(() -> write(cluster.login(3, "bob")));
            new Thread(writes, "writer").start();
            cluster.join(1);
            replace(cluster, 0);
            replace(cluster, 1);
            cluster.join(3);
            replace(cluster, 2);

            TestClient resumed = cluster.resume(5, alice);
            assertThat(resumed.loginReply.getJsonArray("held").stream()
                            .map(held -> ((JsonObject) held).getLong("fencingToken")))
                    .containsExactlyInAnyOrderElementsOf(tokens);
            isStopping = true;
            int count = writes.get();
            assertThat(value(resumed)).isEqualTo(count).isPositive();
        }
    }

    /** Removes a node as an operator does, and stops it. */
    private static void replace(ProcessCluster cluster, int node) throws Exception {
        StringWriter printed = new StringWriter();
        int status = Commands.run(
                printed,
                printed,
                "nodes",
                "remove",
                "n" + node,
                "--token",
                TestSettings.MANAGEMENT_TOKEN,
                "--url",
                "http://127.0.0.1:" + cluster.managementPort(3));
        assertThat(status).as(printed.toString()).isZero();
        cluster.drain(node);
    }

    /** Counts in the storage of a channel until the test ends. */
    private int write(TestClient client) throws InterruptedException {
        int count = 0;
        while (!isStopping) {
            List<JsonObject> data = List.of(new JsonObject().put("key", "n").put("value", String.valueOf(count + 1)));
            client.callSuccessfully("setChannelMetadata", "channel", "count", "data", data);
            count++;
            RealTime.sleepMillis(WRITE_INTERVAL_MILLIS);
        }
        return count;
    }

    private static int value(TestClient client) {
        return Integer.parseInt(client.callSuccessfully("getChannelMetadata", "channel", "count")
                .getJsonObject("metadata")
                .getJsonObject("n")
                .getString("value"));
    }
}
