// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.sim.SimulatedCluster;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HostedShardsMetricTest {

    @Test
    void sixNodes_eachReportsHalfOfTheShards() {
        SimulatedCluster cluster = SimulatedCluster.of(6, "cluster.shards", "4");

        assertThat(IntStream.range(0, 6).mapToDouble(node -> cluster.metric("rtm_shards_hosted", node)))
                .containsOnly(2.0);
    }
}
