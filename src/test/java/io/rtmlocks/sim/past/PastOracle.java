// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.shard.ShardVerticle;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.sim.invariant.InvariantViolation;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Keeps writing to a {@link PastCluster}, and checks what the manual promises.
 *
 * <ul>
 *   <li>ClusterHeals: without an operator, the cluster gets three equal replicas again, and any node may stop.
 *   <li>WritesSurvive: those replicas have every acknowledged write, except for the latest ones before a restore.
 *   <li>ShardsKeepTheirState: the shard gets one new bootstrap for each restore, and no other.
 *   <li>CopiesAreKept: a node deletes its copy only while two others have one.
 * </ul>
 */
final class PastOracle {
    private static final int STEP_MILLIS = 100;
    private static final int WRITE_MILLIS = 1_500;
    private static final int HEALING_MILLIS_MAX = 150_000;
    private static final int LOCKS_PER_CHANNEL = 20;

    private final PastCluster cluster;
    private final Set<String> onAllReplicas = new HashSet<>();
    private final Set<String> acknowledged = new HashSet<>();
    private final Set<String> bootstrapIds = new HashSet<>();
    private final Map<ShardVerticle, Integer> restartsWithCopy = new HashMap<>();
    private int bootstrapsMax = 1;
    private int writes;

    PastOracle(PastCluster cluster) {
        this.cluster = cluster;
    }

    void onRestore() {
        bootstrapsMax++;
        acknowledged.retainAll(onAllReplicas);
    }

    void runFor(long millis) {
        for (long passed = 0; passed < millis; passed += STEP_MILLIS) {
            cluster.scheduler.runUntil(cluster.scheduler.nowMillis() + STEP_MILLIS);
            for (PastNode node : cluster.nodes()) {
                if (node.isHosting()) {
                    check(node);
                    writeIfDue(node);
                }
            }
        }
    }

    private void writeIfDue(PastNode node) {
        if (cluster.scheduler.nowMillis() % WRITE_MILLIS < STEP_MILLIS
                && node.status().term() > 0) {
            String lock = "l" + ++writes;
            ChannelKey channel = new ChannelKey(ChannelType.MESSAGE, "c" + writes / LOCKS_PER_CHANNEL);
            node.process()
                    .run(() -> node.shard()
                            .executeAsOperator(
                                    "writer-" + lock,
                                    new Request.SetLock(channel, lock, 0, false, false, 0, 0, 0, false, 0))
                            .onSuccess(reply -> acknowledged.add(lock)));
        }
    }

    private void check(PastNode node) {
        ShardLog log = node.shard().log();
        bootstrapIds.add(log.bootstrapId());
        require(bootstrapIds.size() <= bootstrapsMax, "ShardsKeepTheirState", "one bootstrap too many");
        Integer before = restartsWithCopy.remove(node.shard());
        if (before != null && before != log.status().restarts()) {
            long others = cluster.nodes().stream()
                    .filter(each -> each != node
                            && each.hasCopy()
                            && Arrays.equals(each.storage.bootstrap(), node.storage.bootstrap()))
                    .count();
            require(others >= 2, "CopiesAreKept", node.name() + " has deleted one of the last copies");
        }
        if (node.hasCopy()) {
            restartsWithCopy.put(node.shard(), log.status().restarts());
        }
    }

    void await(String what, BooleanSupplier condition) {
        for (int millis = 0; !condition.getAsBoolean(); millis += STEP_MILLIS) {
            require(millis < HEALING_MILLIS_MAX, "ClusterHeals", "waited in vain for " + what);
            runFor(STEP_MILLIS);
        }
    }

    void awaitHealing() {
        int before = acknowledged.size();
        await("a healthy cluster", () -> acknowledged.size() > before + 1 && isHealthy());
        Snapshot table = voters().get(0).shard().scan().toSnapshot();
        require(
                voters().stream()
                        .allMatch(each -> each.shard().scan().toSnapshot().equals(table)),
                "ReplicasAgree",
                "the tables differ");
        Set<String> lost = new TreeSet<>(acknowledged);
        table.channels().forEach(channel -> channel.locks().forEach(lock -> lost.remove(lock.name())));
        require(lost.isEmpty(), "WritesSurvive", "lost " + lost);
        onAllReplicas.addAll(acknowledged);
    }

    List<PastNode> voters() {
        return cluster.nodes().stream().filter(each -> each.status().isVoter()).toList();
    }

    private boolean isHealthy() {
        List<PastNode> voters = voters();
        if (voters.size() != PastCluster.REPLICAS) {
            return false;
        }
        PastNode first = voters.get(0);
        ReplicaGroup group = new ReplicaGroup(
                first.status().group().index(),
                voters.stream().map(PastNode::name).toList(),
                List.of());
        return cluster.nodes().stream()
                        .allMatch(each -> isInStep(each, first.status().bootstrapId(), group))
                && voters.stream()
                        .allMatch(each ->
                                each.shard().lastIndex() == first.shard().lastIndex());
    }

    private boolean isInStep(PastNode node, String bootstrapId, ReplicaGroup group) {
        return node.isHosting()
                && !node.status().isStopped()
                && node.status().bootstrapId().equals(bootstrapId)
                && node.storage.group().equals(group)
                && node.cluster().size() == cluster.nodes().size()
                && node.cluster().health().stopProblem().isEmpty();
    }

    private void require(boolean holds, String invariant, String problem) {
        if (!holds) {
            throw new InvariantViolation(invariant, problem + ": " + cluster.nodes());
        }
    }
}
