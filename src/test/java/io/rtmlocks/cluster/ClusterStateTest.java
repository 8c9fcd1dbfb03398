// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.log.Suspension;
import io.rtmlocks.sim.runtime.Stub;
import io.rtmlocks.wire.binary.BadMessageException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Whatever nodes start, stop and restart: in the end all nodes use the same bootstrap for a shard, and they keep it while a majority of the
 * shard's replicas has its state.
 */
class ClusterStateTest {

    private static final int SIZE = 3;
    private static final int SHARDS = 3;
    private static final long REPLACE_AFTER_MILLIS = 20_000;
    private static final Config CONFIG =
            Config.of(Map.of("cluster.shards", "" + SHARDS, "cluster.replaceAfter", REPLACE_AFTER_MILLIS + "ms"));
    private static final List<String> NAMES = List.of("a", "b", "c");

    private final Map<String, ClusterState> nodes = new LinkedHashMap<>();
    private final Map<ClusterState, Member> members = new HashMap<>();

    /** The replicas that restarted without their nodes. */
    private final Map<ClusterState, BitSet> restartedReplicas = new HashMap<>();

    private final Map<String, Integer> startCounts = new HashMap<>();

    /** The folder of each node that has one. */
    private final Map<String, String> folders = new HashMap<>();

    /** The last run of a node with each folder. */
    private final Map<String, ClusterState> lastRuns = new HashMap<>();

    /** The nodes whose replicas have all stopped. */
    private final Set<String> stoppedNodes = new HashSet<>();

    /** The groups that have changed since their bootstrap, by its id. */
    private final Map<String, ReplicaGroup> changedGroups = new HashMap<>();

    private String leader = "";
    private boolean isHosting = true;
    private long nowMillis;
    private int createdBootstraps;
    private boolean mayBegin = true;

    private void start(String name) {
        start(name, SIZE);
    }

    private void start(String name, int beginSize) {
        String incarnation = "incarnation" + startCounts.merge(name, 1, Integer::sum);
        String folder = folders.get(name);
        Member self = folder == null ? new Member(name, incarnation) : Member.withFolder(name, folder, incarnation);
        ClusterState node = new ClusterState(
                self,
                CONFIG,
                beginSize,
                storedIn(folder, name),
                () -> "bootstrap" + ++createdBootstraps + (folder == null ? "" : "@" + nowMillis));
        nodes.put(name, node);
        members.put(node, self);
    }

    /** What a node finds in its folder: the bootstraps of its last run with this folder. */
    private Map<Integer, StoredBootstrap> storedIn(@Nullable String folder, String name) {
        ClusterState former = folder == null ? null : lastRuns.get(folder);
        Map<Integer, StoredBootstrap> stored = new HashMap<>();
        if (former != null) {
            former.map().bootstraps().forEach((shard, bootstrap) -> {
                boolean isVoter = bootstrap.initialMembersOf(shard).containsValue(folder);
                stored.put(shard, new StoredBootstrap(bootstrap, isVoter, ReplicaGroup.NONE, Suspension.NONE));
            });
        }
        return stored;
    }

    private void startOnDisk(String name, String folder) {
        ClusterState running = nodes.get(name);
        String formerFolder = folders.put(name, folder);
        if (running != null && formerFolder != null) {
            lastRuns.put(formerFolder, running);
        }
        start(name);
    }

    private void startAllOnDisks() {
        NAMES.forEach(name -> startOnDisk(name, "disk-" + name));
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1@500");
    }

    private List<Member> presentMembers() {
        return nodes.values().stream().map(this::member).toList();
    }

    private Member member(ClusterState node) {
        return Objects.requireNonNull(members.get(node));
    }

    private void restartReplica(String name, int shard) {
        restartedReplicas.computeIfAbsent(node(name), none -> new BitSet()).set(shard);
    }

    private ClusterState node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    /** The replicas of an initial member vote from the start. Here, restarted replicas never vote again. */
    private Map<Integer, ReplicaStatus> replicas(ClusterState node) {
        Map<Integer, ReplicaStatus> replicas = new HashMap<>();
        if (!isHosting) {
            return replicas;
        }
        node.map().bootstraps().forEach((shard, bootstrap) -> {
            ReplicaGroup group = changedGroups.getOrDefault(
                    bootstrap.id(), new ReplicaGroup(0, bootstrap.nodesOf(shard), List.of()));
            boolean isStopped = stoppedNodes.contains(member(node).name());
            int term = member(node).name().equals(leader) ? 1 : 0;
            replicas.put(
                    shard,
                    new ReplicaStatus(
                            bootstrap.id(), isVoter(node, shard, bootstrap), isStopped, false, term, group, List.of()));
        });
        return replicas;
    }

    private boolean isVoter(ClusterState node, int shard, ShardBootstrap bootstrap) {
        boolean isNeverRestarted =
                !restartedReplicas.getOrDefault(node, new BitSet()).get(shard);
        return bootstrap.initialMembers().stream()
                        .anyMatch(each -> each.stateId().equals(member(node).stateId()))
                && isNeverRestarted;
    }

    private void tick(ClusterState node) {
        Map<Integer, ShardBootstrap> previous = node.map().bootstraps();
        node.onTick(nowMillis, replicas(node), mayBegin);
        node.map().bootstraps().forEach((shard, bootstrap) -> {
            if (!bootstrap.equals(previous.get(shard))) {
                restartedReplicas.getOrDefault(node, new BitSet()).clear(shard);
            }
        });
    }

    private void exchangeReports(SplittableRandom random, double lossProbability) {
        nowMillis += 500;
        nodes.values().forEach(node -> node.onMembers(presentMembers()));
        for (ClusterState from : nodes.values()) {
            for (ClusterState to : nodes.values()) {
                byte[] report = from.report(member(to).name(), FormatVersion.CURRENT);
                if (random.nextDouble() >= lossProbability) {
                    deliver(report, to);
                }
            }
        }
        nodes.values().forEach(this::tick);
    }

    private static void deliver(byte[] report, ClusterState to) {
        try {
            to.onReport(report);
        } catch (BadMessageException e) {
            throw new IllegalStateException(e);
        }
    }

    private void settle() {
        for (int i = 0; i < 120; i++) {
            exchangeReports(new SplittableRandom(1), 0);
        }
    }

    private Set<String> bootstrapIds() {
        return IntStream.range(0, SHARDS)
                .mapToObj(this::bootstrapIds)
                .flatMap(Set::stream)
                .collect(Collectors.toSet());
    }

    private Set<String> bootstrapIds(int shard) {
        return nodes.values().stream()
                .map(node -> node.map().bootstraps().get(shard))
                .map(bootstrap -> bootstrap == null ? "none" : bootstrap.id())
                .collect(Collectors.toSet());
    }

    private List<Member> initialMembersOf(int shard) {
        return Objects.requireNonNull(node("c").map().bootstraps().get(shard)).initialMembers();
    }

    @Test
    void nodeMissing_nothingIsBootstrapped() {
        start("a");
        start("b");
        settle();
        assertThat(bootstrapIds()).containsExactly("none");

        start("c");
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1");
        assertThat(initialMembersOf(0)).hasSize(SIZE);
    }

    @Test
    void nodeRestarted_joinsExistingBootstrap() {
        NAMES.forEach(this::start);
        settle();
        start("a");
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1");
    }

    @Test
    void clientsTrustLostLocks_onlyAnExistingBootstrapIsJoined() {
        NAMES.forEach(this::start);
        settle();
        mayBegin = false;

        start("a");
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1");

        NAMES.forEach(this::start);
        settle();
        assertThat(bootstrapIds()).containsExactly("none");

        mayBegin = true;
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap2");
    }

    @Test
    void allNodesRestarted_clusterIsBootstrappedAgain() {
        NAMES.forEach(this::start);
        settle();
        NAMES.forEach(this::start);
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap2");
    }

    @Test
    void majorityOfNodesRestarted_clusterIsBootstrappedAgain() {
        NAMES.forEach(this::start);
        settle();
        start("a");
        start("b");
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap2");
        assertThat(initialMembersOf(0)).isEqualTo(presentMembers());
    }

    @Test
    void majorityOfReplicasLost_onlyThatShardIsBootstrappedAgain() {
        NAMES.forEach(this::start);
        settle();
        restartReplica("a", 1);
        restartReplica("b", 1);
        settle();
        assertThat(bootstrapIds(1)).containsExactly("bootstrap2");
        assertThat(bootstrapIds(0)).containsExactly("bootstrap1");
        assertThat(bootstrapIds(2)).containsExactly("bootstrap1");
    }

    /** Every node has lost a replica, but no shard has lost its majority. */
    @Test
    void oneReplicaLostPerShard_bootstrapIsKept() {
        NAMES.forEach(this::start);
        settle();
        restartReplica("a", 0);
        restartReplica("b", 1);
        restartReplica("c", 2);
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1");
    }

    @Test
    void quorumLostAndNodeMissing_waitsForTheNode() {
        NAMES.forEach(this::start);
        settle();
        restartReplica("a", 1);
        restartReplica("b", 1);
        nodes.remove("c");
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1");

        start("c");
        settle();
        assertThat(bootstrapIds(1)).containsExactly("bootstrap2");
        assertThat(bootstrapIds(0)).containsExactly("bootstrap1");
    }

    @Test
    void twoDisksReplaced_shardsGoOnFromTheThird() {
        startAllOnDisks();
        startOnDisk("a", "new-disk-a");
        startOnDisk("b", "new-disk-b");
        long replacedMillis = nowMillis;
        while (nowMillis < replacedMillis + BootstrapProtocol.RECOVERY_MILLIS) {
            exchangeReports(new SplittableRandom(1), 0);
            assertThat(bootstrapIds()).isSubsetOf("bootstrap1@500", "none");
        }

        settle();

        assertThat(bootstrapIds()).hasSize(1).allMatch(id -> id.startsWith("bootstrap1@500+"));
        assertThat(initialMembersOf(0)).containsExactly(member(node("c")));
        settle();
        assertThat(initialMembersOf(0)).containsExactly(member(node("c")));
    }

    @Test
    void twoDisksReplacedAndOneNodeMissing_waitsForItsDisk() {
        startAllOnDisks();
        startOnDisk("a", "new-disk-a");
        nodes.remove("b");
        settle();
        settle();
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1@500");

        startOnDisk("b", "disk-b");
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1@500");
    }

    @Test
    void disksReturnAfterTheRecovery_theirStateIsNotUsed() {
        startAllOnDisks();
        startOnDisk("a", "new-disk-a");
        startOnDisk("b", "new-disk-b");
        settle();
        settle();
        Set<String> recovered = bootstrapIds();

        startOnDisk("a", "disk-a");
        startOnDisk("b", "disk-b");
        settle();

        assertThat(bootstrapIds()).isEqualTo(recovered);
    }

    @Test
    void onlyCopyHasStopped_shardNeitherBeginsEmptyNorGoesOnFromIt() {
        startAllOnDisks();
        stoppedNodes.add("a");
        List.of("b", "c").forEach(name -> startOnDisk(name, "new-disk-" + name));
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1@500");

        stoppedNodes.clear();
        settle();
        assertThat(bootstrapIds()).hasSize(1).allMatch(id -> id.startsWith("bootstrap1@500+"));
    }

    @Test
    void stoppedReplicaIsNoVoter_itsCopyCountsAllTheSame() {
        startAllOnDisks();
        stoppedNodes.add("a");
        IntStream.range(0, SHARDS).forEach(shard -> restartReplica("a", shard));
        List.of("b", "c").forEach(name -> startOnDisk(name, "new-disk-" + name));
        settle();

        assertThat(bootstrapIds()).containsExactly("bootstrap1@500");
    }

    @Test
    void replicasNeverStart_theirCopiesCountForGood() {
        startAllOnDisks();
        isHosting = false;
        NAMES.forEach(name -> startOnDisk(name, "disk-" + name));
        settle();
        nowMillis += BootstrapProtocol.RESTORE_MILLIS_MAX;
        settle();

        assertThat(bootstrapIds()).containsExactly("bootstrap1@500");
    }

    @Test
    void replicaHasStopped_isPlannedAwayOnlyWhileTheShardHasALeader() {
        startAllOnDisks();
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
    void allDisksReplaced_clusterIsBootstrappedAgain() {
        startAllOnDisks();
        NAMES.forEach(name -> startOnDisk(name, "new-disk-" + name));
        settle();
        assertThat(bootstrapIds()).hasSize(1).allMatch(id -> id.startsWith("bootstrap2@"));
    }

    @Test
    void nodeThatOnlyJoins_beginsNoCluster() {
        start("a", 0);
        settle();
        assertThat(bootstrapIds()).containsExactly("none");

        List.of("b", "c").forEach(this::start);
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1");
    }

    @Test
    void nodeJoinsRunningCluster_getsItsBootstrapAndReplicas() {
        NAMES.forEach(this::start);
        settle();
        start("d", 0);
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1");
        assertThat(node("a").size()).isEqualTo(4);
        assertThat(node("a").map().nextNodes().values()).anyMatch(next -> next.contains("d"));
        assertThat(node("d").map().nextNodes()).isEqualTo(node("a").map().nextNodes());
    }

    /** The other side may have a majority, and serve clients. */
    @Test
    void smallPartOfGrownCluster_neitherMovesReplicasNorBeginsAgain() {
        NAMES.forEach(this::start);
        settle();
        List.of("d", "e", "f", "g").forEach(this::start);
        settle();
        List.of("a", "e", "f", "g").forEach(nodes::remove);
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1");
        assertThat(node("b").size()).isEqualTo(7);
        assertThat(node("b").map().nextNodes().values()).allMatch(next -> !next.contains("d"));
    }

    @Test
    void nodeRemoved_allNodesPlanWithoutIt() {
        NAMES.forEach(this::start);
        settle();
        start("d", 0);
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
        NAMES.forEach(this::start);
        settle();
        start("d", 0);
        settle();
        nodes.remove("c");
        exchangeReports(new SplittableRandom(1), 0);
        assertThat(node("a").map().nextNodes().values()).anyMatch(next -> next.contains("c"));
        settle();
        assertThat(node("a").map().nextNodes().values()).allMatch(next -> !next.contains("c"));
    }

    @Test
    void otherNodesGone_bootstrapIsKept() {
        NAMES.forEach(this::start);
        settle();
        nodes.remove("a");
        nodes.remove("b");
        settle();
        assertThat(bootstrapIds()).containsExactly("bootstrap1");
    }

    @Test
    void reportsLostAndNodesRestarted_convergesToOneBootstrap() {
        new Seeds(6, 20, 60).forEach(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            nodes.clear();
            NAMES.forEach(this::start);
            for (int i = 0; i < 50; i++) {
                exchangeReports(random, 0.5);
                if (random.nextInt(10) == 0) {
                    start(NAMES.get(random.nextInt(SIZE)));
                }
                if (random.nextInt(10) == 0) {
                    restartReplica(NAMES.get(random.nextInt(SIZE)), random.nextInt(SHARDS));
                }
            }
            settle();
            for (int shard = 0; shard < SHARDS; shard++) {
                assertThat(bootstrapIds(shard)).hasSize(1).doesNotContain("none");
            }
        });
    }

    @Test
    void twoDisksLostAfterTheGroupHasChanged_shardsRecoverOnceWithANewGroup() {
        changedGroups.put("bootstrap1@500", new ReplicaGroup(40, NAMES, List.of()));
        startAllOnDisks();
        List.of("a", "b").forEach(name -> startOnDisk(name, "new-disk-" + name));
        settle();
        settle();

        assertThat(createdBootstraps).isEqualTo(2);
        nodes.values()
                .forEach(node -> assertThat(node.map().groups().values())
                        .containsOnly(new ReplicaGroup(0, List.of("c"), List.of())));
    }

    @Test
    void wrongGroupHasSpread_leaderCorrectsItAndItsNodesAreForgotten() {
        changedGroups.put("bootstrap1@500", new ReplicaGroup(40, List.of("a", "x", "y"), List.of()));
        startAllOnDisks();
        changedGroups.clear();
        settle();
        assertThat(node("a").size()).isEqualTo(5);

        leader = "b";
        exchangeReports(new SplittableRandom(1), 0);
        exchangeReports(new SplittableRandom(1), 0);

        assertThat(node("a").map().groupOf(0).voters()).isEqualTo(NAMES);
        assertThat(node("a").size()).isEqualTo(SIZE);
    }

    @Test
    void replicaOfAnotherBootstrap_getsNoPlan() {
        startAllOnDisks();
        List<String> planned = new ArrayList<>();

        for (String id : List.of("earlier", "bootstrap1@500")) {
            node("a")
                    .map()
                    .passPlanTo(
                            0,
                            new Stub()
                                    .answer("bootstrapId", none -> id)
                                    .run("setSuspension", given -> {})
                                    .run("setMayServeAlone", given -> {})
                                    .run("onPlan", given -> planned.add(id))
                                    .as(ShardLog.class));
        }

        assertThat(planned).containsExactly("bootstrap1@500");
    }
}
