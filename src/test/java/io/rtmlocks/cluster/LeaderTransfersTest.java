// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static io.rtmlocks.cluster.Fitness.SLOW;
import static io.rtmlocks.cluster.Fitness.UNFIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LeaderTransfersTest {

    private static final List<String> NODES = List.of("a", "b", "c");

    /** Node b leads all three shards. */
    private static ClusterMap mapWithout(String missingNode) {
        return map(missingNode, Map.of(), List.of());
    }

    private static ClusterMap map(String missingNode, Map<String, Fitness> fitness, List<String> lagging) {
        SortedMap<Integer, ReplicaGroup> groups = new TreeMap<>();
        SortedMap<Integer, String> leaders = new TreeMap<>();
        for (int shard = 0; shard < 3; shard++) {
            groups.put(shard, new ReplicaGroup(1, NODES, List.of()));
            leaders.put(shard, "b");
        }
        List<ClusterMap.ClusterNode> nodes = NODES.stream()
                .map(name -> new ClusterMap.ClusterNode(name, "", !name.equals(missingNode), false, false))
                .toList();
        return new ClusterMap(
                nodes, Map.of(), groups, new TreeMap<>(), leaders, fitness, Map.of("b", lagging), Set.of());
    }

    @Test
    void allNodesAreUp_leadersAreSpread() {
        assertThat(mapWithout("").leaderTransfers().values()).containsExactly("a", "c");
    }

    @Test
    void voterLagsOrIsSlow_itIsOfferedNothing() {
        assertThat(map("", Map.of(), List.of("a")).leaderTransfers().values()).containsExactly("c");
        assertThat(map("", Map.of("a", SLOW), List.of()).leaderTransfers().values())
                .containsExactly("c");
    }

    @Test
    void leaderDrains_aLaggingVoterIsTheLastResort() {
        assertThat(map("", Map.of("b", UNFIT), List.of("a")).successors(0)).containsExactly("c", "a");
    }

    @Test
    void leaderIsUnfit_aSlowVoterIsTheLastResort() {
        ClusterMap oneIsFast = map("", Map.of("b", UNFIT, "a", SLOW), List.of());
        assertThat(oneIsFast.successors(0)).containsExactly("c", "a");
        assertThat(oneIsFast.leaderTransfers().values()).containsExactly("c", "c", "c");

        ClusterMap bothAreSlow = map("", Map.of("b", UNFIT, "a", SLOW, "c", SLOW), List.of());
        assertThat(bothAreSlow.leaderTransfers().values()).containsExactly("a", "c", "a");
    }

    @Test
    void leaderIsSlow_itHandsOverOnlyToAFastQuorum() {
        assertThat(map("", Map.of("b", SLOW), List.of()).leaderTransfers()).hasSize(3);
        assertThat(map("", Map.of("b", SLOW, "a", SLOW), List.of()).leaderTransfers())
                .isEmpty();
    }

    @Test
    void nodeIsDown_fitLeadersStay() {
        assertThat(mapWithout("a").leaderTransfers()).isEmpty();
    }

    @Test
    void nodeIsDown_unfitLeaderHandsOverToOneThatIsUp() {
        assertThat(map("a", Map.of("b", UNFIT), List.of()).leaderTransfers().values())
                .containsExactly("c", "c", "c");
    }
}
