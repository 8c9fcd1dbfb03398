// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ShardLog;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Where the shards are, as one node knows it at one moment. Immutable.
 *
 * @param nodes the nodes of the cluster, sorted by name
 * @param bootstraps the bootstrap of each shard that has one
 * @param groups the nodes that have a replica of each shard
 * @param nextNodes the nodes that should have one, according to the placement plan
 * @param leaders the leader of each shard that has one
 * @param unfitNodes the nodes that should not lead: they drain, leave, or have a full disk
 * @param unconfirmedShards the shards that this node must not serve as their only voter yet, because its disk may have been rolled back to
 *     a time before other voters joined; see {@link ShardLog#setMayServeAlone}
 */
public record ClusterMap(
        List<ClusterNode> nodes,
        Map<Integer, ShardBootstrap> bootstraps,
        SortedMap<Integer, ReplicaGroup> groups,
        SortedMap<Integer, Set<String>> nextNodes,
        SortedMap<Integer, String> leaders,
        Set<String> unfitNodes,
        Set<Integer> unconfirmedShards) {

    /** Leadership moves to a voter that leads at least this many fewer shards. */
    private static final int LEADERS_DIFFERENCE = 2;

    static final ClusterMap EMPTY = new ClusterMap(
            List.of(),
            Map.of(),
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Set.of(),
            Set.of());

    /**
     * A node that belongs to the cluster, and can have replicas.
     *
     * @param zone nodes of one zone may fail together; an empty text for none
     * @param isPresent whether it is up
     * @param isDead whether it has been down for so long that others get its replicas
     * @param isLeaving whether it is being removed from the cluster
     */
    public record ClusterNode(String name, String zone, boolean isPresent, boolean isDead, boolean isLeaving) {

        boolean isStaying() {
            return !isDead && !isLeaving;
        }
    }

    public ReplicaGroup groupOf(int shard) {
        return groups.getOrDefault(shard, ReplicaGroup.NONE);
    }

    public Set<String> nextNodesOf(int shard) {
        return nextNodes.getOrDefault(shard, Set.of());
    }

    /**
     * Tells a shard's replica which nodes have a replica, and which should have one. Skips a replica of an earlier Raft group of the shard,
     * which the node has yet to replace.
     */
    public void passPlanTo(int shard, ShardLog replica) {
        ShardBootstrap bootstrap = bootstraps.get(shard);
        if (bootstrap != null && bootstrap.id().equals(replica.bootstrapId())) {
            replica.setMayServeAlone(!unconfirmedShards.contains(shard));
            replica.onPlan(groupOf(shard), nextNodesOf(shard), leaders.containsKey(shard));
        }
    }

    /** Whether the node is being removed from the cluster. */
    public boolean isLeaving(String node) {
        return nodes.stream().anyMatch(each -> each.name().equals(node) && each.isLeaving());
    }

    /** Why the node cannot be removed now, or null if it can. */
    public @Nullable String removalProblem(String node) {
        if (nodes.stream().noneMatch(each -> !each.name().equals(node) && each.isPresent() && each.isStaying())) {
            return "every other node is down or being removed: start another node first";
        }
        List<ClusterNode> without = nodes.stream()
                .map(each -> each.name().equals(node)
                        ? new ClusterNode(node, each.zone(), each.isPresent(), each.isDead(), true)
                        : each)
                .toList();
        List<Integer> stuck = shardsOf(node).stream()
                .filter(shard -> new PlacementPlan(without, Map.of(shard, groupOf(shard)), Map.of())
                        .nextNodes()
                        .getOrDefault(shard, Set.of())
                        .equals(groupOf(shard).nodes()))
                .toList();
        return stuck.isEmpty()
                ? null
                : "these shards would have no majority of their replicas: " + stuck
                        + ". Start the nodes that are down first: " + missingNodes();
    }

    /** The shards in which the node is a voter or a learner. */
    public Set<Integer> shardsOf(String node) {
        Set<Integer> shards = new TreeSet<>();
        groups.forEach((shard, group) -> {
            if (group.nodes().contains(node)) {
                shards.add(shard);
            }
        });
        return shards;
    }

    /** The nodes that have replicas but are down or unreachable. */
    public Set<String> missingNodes() {
        Set<String> missing = new TreeSet<>();
        groups.values().forEach(group -> missing.addAll(group.nodes()));
        nodes.stream().filter(ClusterNode::isPresent).map(ClusterNode::name).forEach(missing::remove);
        return missing;
    }

    /** The number of replicas whose node is not present. */
    public int missingReplicas() {
        return missingNodes().stream().mapToInt(node -> shardsOf(node).size()).sum();
    }

    /**
     * The new leader for each shard that should change its leader. A leader stays unless it is unfit, or another voter leads at least two
     * fewer shards. The result is deterministic, so nodes that know the same leaders agree.
     *
     * <p>While a node with replicas is down, only unfit leaders change: that node's clients are busy reconnecting, and each change of
     * leader would add load, because all gateways resend their state.
     *
     * @param isFit whether the node of a name may lead
     */
    public SortedMap<Integer, String> leaderTransfers(Predicate<String> isFit) {
        Map<String, Integer> counts = leaderCounts();
        Set<String> missing = missingNodes();
        boolean isSettled = leaders.size() == groups.size() && missing.isEmpty();
        SortedMap<Integer, String> transfers = new TreeMap<>();
        leaders.forEach((shard, leader) -> groupOf(shard).voters().stream()
                .filter(voter -> isFit.test(voter) && !voter.equals(leader) && !missing.contains(voter))
                .min(Comparator.comparing(voter -> counts.getOrDefault(voter, 0)))
                .filter(voter -> !isFit.test(leader)
                        || (isSettled
                                && counts.getOrDefault(leader, 0) - counts.getOrDefault(voter, 0)
                                        >= LEADERS_DIFFERENCE))
                .ifPresent(voter -> {
                    transfers.put(shard, voter);
                    counts.merge(leader, -1, Integer::sum);
                    counts.merge(voter, 1, Integer::sum);
                }));
        return transfers;
    }

    /** The voters of a shard, in ascending order of the number of shards that they lead. */
    public List<String> votersByLeaders(int shard) {
        Map<String, Integer> counts = leaderCounts();
        return groupOf(shard).voters().stream()
                .sorted(Comparator.comparing(node -> counts.getOrDefault(node, 0)))
                .toList();
    }

    private Map<String, Integer> leaderCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        leaders.values().forEach(leader -> counts.merge(leader, 1, Integer::sum));
        return counts;
    }
}
