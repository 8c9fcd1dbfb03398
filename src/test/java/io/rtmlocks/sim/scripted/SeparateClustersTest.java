// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.shard.ShardVerticle;
import io.rtmlocks.telemetry.ServiceState;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes begin separate clusters because they do not find each other. Once they do, only one of the clusters grants locks. */
class SeparateClustersTest {
    private SimulatedCluster cluster;

    /** The cluster with the highest numbers is the oldest, so that names do not decide. Each grants the lease "seat". */
    private void beginSeparatelyAndMeet(int clusters, int size, String dataDir) {
        cluster = new SimulatedCluster(
                Long.getLong("rtm.seed", 0), Map.of(), size, "cluster.shards", "1", "data.dir", dataDir);
        for (int from = 0; from < clusters * size; from++) {
            for (int to = 0; to < clusters * size; to++) {
                if (from / size != to / size) {
                    cluster.breakLink(from, to, 600_000);
                }
            }
        }
        for (int first = (clusters - 1) * size; first >= 0; first -= size) {
            cluster.start(IntStream.range(first, first + size).toArray());
            assertThat(leaseStatus(first, "seat")).isEqualTo(201);
        }
        cluster.network().heal();
        cluster.runFor(10_000);
    }

    private int leaseStatus(int node, String lock) {
        JsonObject lease = JsonObject.of("lockName", lock, "create", true, "seconds", 3_600);
        return cluster.resultOf(cluster.startApiCall(node, "POST", "hall", "leases", lease))
                .getInteger("httpStatus");
    }

    private void assertSuspended(int node) {
        ServiceState state = cluster.node(node).core().state();
        assertThat(state.reason()).contains("began separate clusters", "move its data folder to a safe place");
        assertThat(state.isServing()).isFalse();
        assertThat(leaseStatus(node, "other")).isEqualTo(503);
    }

    @ParameterizedTest
    @CsvSource({"2, 1, data", "2, 1, ''", "3, 1, data", "2, 2, data"})
    void clustersMeet_onlyTheOldestGoesOn_evenIfItThenDisappears(int clusters, int size, String dataDir) {
        beginSeparatelyAndMeet(clusters, size, dataDir);
        int oldest = (clusters - 1) * size;

        IntStream.range(0, oldest).forEach(this::assertSuspended);
        assertThat(leaseStatus(oldest, "other")).isEqualTo(201);

        cluster.kill(oldest);
        cluster.runFor(45_000);
        assertSuspended(0);
        assertThat(cluster.resultOf(cluster.node(0).core().shards().callAll(ShardVerticle::mayHaveGrants)))
                .as("its own lease is kept")
                .containsExactly(true);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "2, true"})
    void suspendedClusterRestarts_whileTheOtherIsUnreachable_itStaysSuspended(int size, boolean losesDisk) {
        beginSeparatelyAndMeet(2, size, "data");
        IntStream.range(0, 2 * size).forEach(cluster::kill);
        if (losesDisk) {
            cluster.replaceDisk(1);
        }

        for (int restart = 0; restart < 2; restart++) {
            IntStream.range(0, size).forEach(cluster::launch);
            assertThat(cluster.runUntil(() -> !cluster.shardsLedBy(0).isEmpty(), 50, 45_000))
                    .isFalse();
            assertSuspended(0);
            IntStream.range(0, size).forEach(cluster::kill);
        }
    }

    @Test
    void rivalJoinsWithAnEmptyFolder_theSuspensionEndsForGood() {
        beginSeparatelyAndMeet(2, 1, "data");
        cluster.configure("cluster.size", "2");
        cluster.kill(1);
        cluster.replaceDisk(1);
        cluster.start(1);
        cluster.runFor(10_000);

        IntStream.of(0, 1).forEach(cluster::kill);
        cluster.launch(0);
        cluster.runFor(2_000);
        assertThat(cluster.node(0).cluster().map().suspensions()).isEmpty();
        cluster.start(1);

        assertThat(leaseStatus(0, "seat")).isEqualTo(409);
    }

    @Test
    void suspendedNodeRestarts_itJoinsOnlyWithAnEmptyFolder() {
        beginSeparatelyAndMeet(2, 1, "data");
        cluster.configure("cluster.size", "2");
        cluster.kill(0);
        cluster.launch(0);
        cluster.runFor(10_000);
        assertSuspended(0);

        cluster.kill(0);
        cluster.replaceDisk(0);
        cluster.start(0);

        assertThat(leaseStatus(0, "seat")).isEqualTo(409);
        assertThat(leaseStatus(0, "other")).isEqualTo(201);
    }

    @Test
    void thirdNodeJoins_allEndUpInTheClusterThatWentOn() {
        beginSeparatelyAndMeet(2, 1, "data");
        assertThat(leaseStatus(1, "other")).isEqualTo(201);

        cluster.configure("cluster.size", "3");
        cluster.start(2);

        assertThat(leaseStatus(0, "other")).isEqualTo(409);
    }
}
