// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cluster.NodeAddresses;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Three nodes with a {@code cluster.size} of 3 find each other under one name. Here a node's address is the same as its name. */
class SharedNameTest {
    private final SimulatedCluster cluster =
            new SimulatedCluster(0, Map.of(), 3, "cluster.shards", "1", "data.dir", "data");

    private static NodeAddresses view(String node, int addresses) {
        return new NodeAddresses(
                List.of(node),
                IntStream.range(0, addresses).mapToObj(each -> "n" + each).toList());
    }

    private void launchAll() {
        IntStream.range(0, 3).forEach(cluster::launch);
        cluster.runFor(15_000);
    }

    private long readyNodes() {
        return IntStream.range(0, 3)
                .filter(node -> cluster.node(node).core().state().isReady())
                .count();
    }

    @Test
    void newNodesAreHalfOfTheName_theyWaitUntilItShrinks() {
        cluster.setAddresses(node -> view(node, 6));
        launchAll();

        assertThat(readyNodes()).isZero();
        assertThat(cluster.node(1).core().state().reason()).contains("[n3, n4, n5]", "list the live addresses");

        cluster.setAddresses(node -> view(node, 5));
        cluster.runFor(5_000);
        assertThat(readyNodes()).isEqualTo(3);
    }

    @Test
    void onlyOneNodeSeesTheWholeName_allWait() {
        cluster.setAddresses(node -> view(node, node.equals("n2") ? 6 : 3));
        launchAll();

        assertThat(readyNodes()).isZero();
    }

    @Test
    void nodesHaveData_theyStartAlthoughTheNameHasGrown() {
        launchAll();
        IntStream.range(0, 3).forEach(cluster::kill);

        cluster.setAddresses(node -> view(node, 6));
        launchAll();

        assertThat(readyNodes()).isEqualTo(3);
    }

    @Test
    void oneNodeHasFormat20_andReportsNoAddresses_theClusterBegins() {
        cluster.setAddresses(node -> view(node, 4));
        IntStream.of(0, 1).forEach(cluster::launch);
        cluster.installFormat(FormatVersion.STORED_VOTERS_DECIDE - 1);
        cluster.launch(2);
        cluster.runFor(15_000);

        assertThat(readyNodes()).isEqualTo(3);
    }
}
