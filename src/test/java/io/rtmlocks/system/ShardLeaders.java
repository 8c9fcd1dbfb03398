// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.node.ops.Scrape;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Watches the leaders of a real cluster through the metrics of its nodes. */
public final class ShardLeaders {

    private ShardLeaders() {}

    /** Waits until every shard has a leader and every node leads its share. From then on, leaders move only after a fault. */
    public static void awaitBalanced(IntStream managementPorts) {
        List<Integer> ports = managementPorts.boxed().toList();
        Awaitility.await("balanced leaders")
                .pollInterval(Duration.ofMillis(500))
                .atMost(Duration.ofMinutes(3))
                .until(() -> isBalanced(ports.stream().map(Scrape::of).toList()));
    }

    private static boolean isBalanced(List<Scrape> nodes) {
        IntSummaryStatistics led = nodes.stream()
                .mapToInt(node -> (int) node.value("rtm_shards_led"))
                .summaryStatistics();
        return led.getMax() - led.getMin() <= 1
                && nodes.stream().allMatch(node -> node.value("rtm_shards_without_leader") == 0);
    }
}
