// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.bus.SharedNodeState;
import io.rtmlocks.config.Config;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.sim.runtime.Stub;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.ServiceState.Condition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes agree on one bootstrap, and on where the replicas should be. Only reports are real here, and replicas are made up. */
@Tag(Tags.SIMULATION)
class ClusterStateTest {

    private static final int SIZE = 3;
    private static final int SHARDS = 3;
    private static final long REPLACE_AFTER_MILLIS = 20_000;
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final MemberSource MEMBERSHIP = new Stub()
            .answer("addresses", _ -> new NodeAddresses(List.of(), List.of()))
            .answer("versionOf", _ -> FormatVersion.CURRENT)
            .as(MemberSource.class);

    private final Map<String, ClusterState> nodes = new LinkedHashMap<>();
    private final Map<ClusterState, Member> members = new HashMap<>();

    /** The nodes whose replicas have all stopped. */
    private final Set<String> stoppedNodes = new HashSet<>();

    private long nowMillis;
    private final NodeClocks clocks = new NodeClocks(() -> 1 + nowMillis, () -> nowMillis * 1_000_000, new Random(1));

    private @Nullable ReplicaGroup changedGroup;
    private String leader = "";
    private int size = SIZE;
    private int shards = SHARDS;
    private int lastReportBytes;

    /** Starts a node in memory, which is always willing to begin a cluster. */
    private void start(String name) {
        Config config = TestSettings.config(Map.of(
                "cluster.members", "127.0.0.1:5701",
                "cluster.size", "" + size,
                "cluster.shards", "" + shards,
                "cluster.replaceAfter", REPLACE_AFTER_MILLIS + "ms"));
        Member self = new Member(name, "start" + (100 + members.size()));
        IdentityKeeper identity = new IdentityKeeper(config, clocks, new SharedNodeState(), null, false);
        ClusterState node = new ClusterState(self, config, clocks, identity, MEMBERSHIP, Map.of());
        nodes.put(name, node);
        members.put(node, self);
    }

    private void startCluster() {
        NAMES.forEach(this::start);
        settle();
    }

    private Member member(ClusterState node) {
        return Objects.requireNonNull(members.get(node));
    }

    private ClusterState node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    /** The replicas of an initial member vote from the start, and no others ever do. */
    private Map<Integer, ReplicaStatus> replicas(ClusterState node) {
        Map<Integer, ReplicaStatus> replicas = new HashMap<>();
        String name = member(node).name();
        node.map().bootstraps().forEach((shard, bootstrap) -> {
            ReplicaGroup initial = new ReplicaGroup(0, bootstrap.nodesOf(shard), List.of());
            replicas.put(
                    shard,
                    new ReplicaStatus(
                            bootstrap.id(),
                            bootstrap.includes(member(node)),
                            stoppedNodes.contains(name),
                            false,
                            name.equals(leader) ? 1 : 0,
                            Objects.requireNonNullElse(changedGroup, initial),
                            List.of()));
        });
        return replicas;
    }

    private void exchangeReports(SplittableRandom random, double lossProbability) {
        nowMillis += 500;
        List<Member> present = nodes.values().stream().map(this::member).toList();
        nodes.values().forEach(node -> node.onMembers(present));
        for (ClusterState from : nodes.values()) {
            for (ClusterState to : nodes.values()) {
                if (from != to) {
                    byte[] report = from.report(member(to), FormatVersion.CURRENT);
                    lastReportBytes = report.length;
                    if (random.nextDouble() >= lossProbability) {
                        assertDoesNotThrow(() -> to.onReport(report));
                    }
                }
            }
        }
        nodes.values().forEach(node -> node.onTick(replicas(node)));
    }

    private void settle() {
        for (int i = 0; i < 120; i++) {
            exchangeReports(new SplittableRandom(1), 0);
        }
    }

    private void assertOneBootstrap() {
        assertThat(nodes.values().stream().map(node -> node.map().bootstraps()).distinct())
                .singleElement()
                .satisfies(bootstraps -> assertThat(bootstraps).hasSize(shards));
    }

    @Test
    void nodeMissing_nothingIsBootstrapped() {
        start("a");
        start("b");
        settle();
        assertThat(node("a").map().bootstraps()).isEmpty();

        start("c");
        settle();
        assertOneBootstrap();
        assertThat(node("c").map().bootstraps().get(0).initialMembers()).hasSize(SIZE);
    }

    @Test
    void reportsAreLostWhileTheClusterBegins_allNodesGetOneBootstrap() {
        new Seeds(20, 200, 2_000).forEach(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            nodes.clear();
            NAMES.forEach(this::start);
            for (int i = 0; i < 60; i++) {
                exchangeReports(random, i < 50 ? 0.7 : 0);
            }
            assertOneBootstrap();
        });
    }

    @Test
    void mostNodesHaveLostTheirState_theShardsWait() {
        startCluster();
        leader = "c";
        settle();
        leader = "";
        start("a");
        start("b");
        exchangeReports(new SplittableRandom(1), 1);
        settle();

        assertThat(node("c").map().bootstraps()).hasSize(SHARDS);
        assertThat(node("c").problems()).containsOnlyKeys(Condition.DATA_LOST);
        assertThat(node("a").problems()).containsOnlyKeys(Condition.NO_CLUSTER);
    }

    @Test
    void nodeThatBeginsAClusterByItself_advisesNoCommand() {
        start("a");
        settle();

        assertThat(node("a").problems().get(Condition.NO_CLUSTER))
                .contains("That needs 3 nodes")
                .doesNotContain("init", "restore");
    }

    @Test
    @Tag(Tags.SLOW)
    void idleReports_doNotGrowWithNodesOrShards() {
        assertThat(idleReportBytes(18)).isLessThan(idleReportBytes(3) + 10);
    }

    private int idleReportBytes(int nodeCount) {
        size = nodeCount;
        shards = 5 * nodeCount;
        nodes.clear();
        IntStream.range(0, size).forEach(number -> start("n" + (100 + number)));
        IntStream.range(0, 8).forEach(_ -> exchangeReports(new SplittableRandom(1), 0));
        assertOneBootstrap();
        return lastReportBytes;
    }

    @Test
    void replicaHasStopped_isPlannedAwayOnlyWhileTheShardHasALeader() {
        startCluster();
        stoppedNodes.add("a");
        settle();
        assertThat(node("b").map().nextNodes().values()).containsOnly(Set.of("a", "b", "c"));

        leader = "b";
        settle();
        assertThat(node("b").map().nextNodes().values()).containsOnly(Set.of("b", "c"));

        stoppedNodes.add("c");
        settle();
        assertThat(node("b").map().nextNodes().values()).containsOnly(Set.of("a", "b", "c"));
    }

    @Test
    void nodeJoinsRunningCluster_getsItsBootstrapAndReplicas() {
        startCluster();
        leader = "a";
        start("d");
        settle();
        assertOneBootstrap();
        assertThat(node("a").size()).isEqualTo(4);
        assertThat(node("a").map().nextNodes().values()).anyMatch(next -> next.contains("d"));
        assertThat(node("d").map().nextNodes()).isEqualTo(node("a").map().nextNodes());
    }

    /** The other side may have a majority, and serve clients. */
    @Test
    void smallPartOfGrownCluster_neitherMovesReplicasNorBeginsAgain() {
        startCluster();
        leader = "a";
        List.of("d", "e", "f", "g").forEach(this::start);
        settle();
        List.of("a", "e", "f", "g").forEach(nodes::remove);
        settle();
        assertOneBootstrap();
        assertThat(node("b").size()).isEqualTo(7);
        assertThat(node("b").map().nextNodes().values()).allMatch(next -> !next.contains("d"));
    }

    @Test
    void nodeRemoved_allNodesPlanWithoutIt() {
        startCluster();
        leader = "a";
        start("d");
        settle();
        assertThat(node("a").remove("c")).isTrue();
        assertThat(node("a").remove("x")).isFalse();
        settle();
        assertThat(node("b").map().isLeaving("c")).isTrue();
        assertThat(node("b").map().nextNodes().values()).allMatch(next -> !next.contains("c"));

        start("c");
        settle();
        assertThat(node("b").map().isLeaving("c")).isFalse();
    }

    @Test
    void nodeDeadForLong_isReplaced() {
        startCluster();
        leader = "a";
        start("d");
        settle();
        nodes.remove("c");
        exchangeReports(new SplittableRandom(1), 0);
        assertThat(node("a").map().nextNodes().values()).anyMatch(next -> next.contains("c"));
        settle();
        assertThat(node("a").map().nextNodes().values()).allMatch(next -> !next.contains("c"));
    }

    @Test
    void wrongGroupHasSpread_leaderCorrectsItAndItsNodesAreForgotten() {
        changedGroup = new ReplicaGroup(40, List.of("a", "x", "y"), List.of());
        startCluster();
        changedGroup = null;
        settle();
        assertThat(node("a").size()).isEqualTo(5);

        leader = "b";
        exchangeReports(new SplittableRandom(1), 0);
        exchangeReports(new SplittableRandom(1), 0);

        assertThat(node("a").map().groupOf(0).voters()).isEqualTo(NAMES);
        assertThat(node("a").size()).isEqualTo(SIZE);
    }
}
