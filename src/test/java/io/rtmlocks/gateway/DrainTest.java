// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.Tags;
import io.rtmlocks.ops.Scrape;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A draining node hands over all shards that it leads, and leads none until it is started again. */
@Tag(Tags.SLOW)
class DrainTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Longer than the cluster takes to balance the leaders. */
    private static final Duration REBALANCE_PERIOD = Duration.ofSeconds(12);

    @Test
    void drainedNode_leadsNoShardUntilRestart() {
        try (RunningCluster cluster = RunningCluster.of(3)) {
            await().atMost(TIMEOUT).until(() -> ledShards(cluster, 1) > 0);

            RunningCluster.await(cluster.node(1).drain());

            assertThat(ledShards(cluster, 1)).isZero();
            await().during(REBALANCE_PERIOD).atMost(TIMEOUT).until(() -> ledShards(cluster, 1) == 0);
            assertThat(ledShards(cluster, 0) + ledShards(cluster, 2)).isEqualTo(16);

            cluster.stop(1);
            cluster.restart(1);
            await().atMost(TIMEOUT).until(() -> ledShards(cluster, 1) > 0);
        }
    }

    private static int ledShards(RunningCluster cluster, int node) {
        return (int) Scrape.of(cluster.node(node).managementPort()).value("rtm_shards_led");
    }
}
