// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The replication metrics change when a replica is partitioned, returns, or restarts. */
class ReplicaMetricsTest {
    private static final String BEHIND = "rtm_replicas_behind";
    private static final String LAG = "rtm_replica_lag_entries";
    private static final String RESTARTS = "rtm_replica_restarts_total";
    private static final int CHANGES = 50;
    private static final int CATCH_UP_MILLIS = 10_000;

    private final SimulatedCluster cluster =
            SimulatedCluster.of(3, "cluster.shards", "1", "limits.opsPerSecond", "0", "limits.locksPerChannel", "1000");

    @Test
    void nodeStopped_replicaLagIsReportedUntilItReturns() {
        TestClient alice = cluster.login(0, "alice");
        setLocks(alice, "before");
        assertThat(cluster.metric(BEHIND, 0, 1, 2)).isZero();

        cluster.stop(2);
        setLocks(alice, "without");

        assertThat(cluster.metric(BEHIND, 0, 1)).isEqualTo(1);
        assertThat(max(LAG, 0, 1)).isGreaterThanOrEqualTo(CHANGES);
        double lag = max(LAG, 0, 1);
        setLocks(alice, "more");
        assertThat(max(LAG, 0, 1)).isGreaterThanOrEqualTo(lag + CHANGES);

        cluster.start(2);
        cluster.runFor(CATCH_UP_MILLIS);
        assertThat(cluster.metric(BEHIND, 0, 1, 2)).isZero();
        assertThat(max(LAG, 0, 1, 2)).isZero();
        assertThat(cluster.metric(RESTARTS, 0, 1, 2)).isZero();
    }

    @Test
    void replicaRestarted_isCountedAndCatchesUp() {
        TestClient alice = cluster.login(0, "alice");
        setLocks(alice, "before");

        cluster.restartReplicas(0, 1);
        cluster.runFor(CATCH_UP_MILLIS);

        assertThat(cluster.metric(RESTARTS, 1)).isEqualTo(1);
        assertThat(cluster.metric(RESTARTS, 0, 2)).isZero();
        setLocks(alice, "after");
        assertThat(cluster.metric(BEHIND, 0, 1, 2)).isZero();
    }

    private void setLocks(TestClient alice, String name) {
        for (int i = 0; i < CHANGES; i++) {
            alice.callLock("setLock", name + i);
        }
        cluster.runFor(CATCH_UP_MILLIS);
    }

    private double max(String series, int... nodes) {
        return IntStream.of(nodes)
                .mapToDouble(node -> cluster.metric(series, node))
                .max()
                .orElseThrow();
    }
}
