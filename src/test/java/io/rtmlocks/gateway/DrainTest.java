// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import org.junit.jupiter.api.Test;

/** A draining node hands over all shards that it leads, and leads none until it is started again. */
class DrainTest {

    private static final String LED = "rtm_shards_led";

    /** Longer than the cluster takes to balance the leaders. */
    private static final int REBALANCE_SECONDS = 12;

    private final SimulatedCluster cluster = SimulatedCluster.of(3);

    @Test
    void drainedNode_leadsNoShardUntilRestart() {
        assertThat(cluster.metric(LED, 1)).isBetween(5.0, 6.0);

        cluster.drain(1);

        for (int second = 0; second <= REBALANCE_SECONDS; second++) {
            assertThat(cluster.metric(LED, 1)).isZero();
            cluster.runFor(1_000);
        }
        assertThat(cluster.metric(LED, 0, 2)).isEqualTo(16);

        cluster.stop(1);
        cluster.start(1);
        assertThat(cluster.metric(LED, 1)).isBetween(5.0, 6.0);
    }

    @Test
    void drainedNode_sendsItsClientsToTheOthers() {
        TestClient alice = cluster.login(1, "alice");
        alice.callLock("acquireLock", "l", "create", true);

        cluster.drain(1);

        assertThat(alice.closeCode()).isEqualTo(1001);
        assertThat(cluster.resume(0, alice).loginReply.getJsonArray("held")).hasSize(1);
    }
}
