// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster that has forgotten a lease gives it to nobody else for the longest ttl, or for {@code data.waitAfterLossSeconds}. */
class GrantsAfterLossTest {
    private static final int CREATED = 201;

    private static boolean grantsLease(SimulatedCluster cluster) {
        JsonObject lease = JsonObject.of("lockName", "seat", "create", true, "seconds", 80, "ttl", 30);
        return cluster.resultOf(cluster.startApiCall(0, "POST", "hall", "leases", lease))
                        .getInteger("httpStatus")
                == CREATED;
    }

    private static long secondsUntilGranted(SimulatedCluster cluster) {
        long startMillis = cluster.scheduler().nowMillis();
        cluster.runUntil(() -> grantsLease(cluster), 1_000, 200_000);
        return (cluster.scheduler().nowMillis() - startMillis) / 1_000;
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 30", "1, 80, 80", "3, 0, 30", "3, 80, 80"})
    void allNodesRestartWithoutData_grantsWait(int size, String setting, long seconds, @TempDir Path notes) {
        SimulatedCluster cluster =
                new SimulatedCluster(0, Map.of(), size, "cluster.shards", "1", "data.waitAfterLossSeconds", setting);
        cluster.keepNotesIn(notes);
        cluster.start(IntStream.range(0, size).toArray());
        assertThat(grantsLease(cluster)).isTrue();
        cluster.runFor(2_000);

        IntStream.range(0, size).forEach(cluster::kill);
        IntStream.range(0, size).forEach(cluster::launch);

        assertThat(secondsUntilGranted(cluster)).isBetween(seconds, seconds + 10);
    }

    /** The node that creates the bootstrap has lost its note, so only the silence of the others holds it back. */
    @Test
    void firstNodeRestartsWithoutItsNote_grantsStillWait(@TempDir Path notes, @TempDir Path empty) {
        SimulatedCluster cluster = new SimulatedCluster(0, Map.of(), 3, "cluster.shards", "1");
        cluster.keepNotesIn(notes);
        cluster.start(0, 1, 2);
        assertThat(grantsLease(cluster)).isTrue();
        cluster.runFor(2_000);

        IntStream.of(0, 1, 2).forEach(cluster::kill);
        IntStream.of(1, 2).forEach(cluster::launch);
        cluster.keepNotesIn(empty);
        cluster.launch(0);

        assertThat(secondsUntilGranted(cluster)).isBetween(30L, 40L);
    }

    @ParameterizedTest
    @CsvSource({"0, 30", "80, 80"})
    void shardRecoversFromItsLastCopy_grantsWait(String setting, long seconds) {
        SimulatedCluster cluster = SimulatedCluster.of(
                3,
                "cluster.shards",
                "1",
                "data.dir",
                "simulated",
                "lock.ttlMaxSeconds",
                "30",
                "data.waitAfterLossSeconds",
                setting);
        IntStream.of(1, 2).forEach(cluster::kill);
        IntStream.of(1, 2).forEach(cluster::replaceDisk);
        IntStream.of(1, 2).forEach(cluster::launch);

        cluster.await(
                "the recovery",
                () -> cluster.node(0).cluster().map().bootstraps().get(0).recoveredUtcMillis() > 0);

        assertThat(secondsUntilGranted(cluster)).isBetween(seconds - 1, seconds + 10);
    }
}
