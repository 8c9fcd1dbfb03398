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
import org.jspecify.annotations.Nullable;

/**
 * Where the shards are, as one node knows it at one moment. Immutable.
 *
 * @param nodes the nodes of the cluster, sorted by name
 * @param bootstraps the bootstrap of each shard that has one
 * @param groups the nodes that have a replica of each shard
 * @param nextNodes the nodes that should have one, according to the placement plan
 * @param leaders the leader of each shard that has one
 * @param unfitNodes the nodes that should not lead: they drain or leave, or their disk is full or slow
 * @param laggingVoters by each node that has reported recently, the voters that lag in any shard that it leads
 * @param unconfirmedShards the shards that this node must not serve as their only voter yet, because its disk may have been rolled back to
 *     a time before other voters joined; see {@link ShardLog#setMayServeAlone}
 * @param rivals the shards that this node must not serve because a second cluster does, each with a node of that cluster
 */
public record ClusterMap(
        List<ClusterNode> nodes,
        Map<Integer, ShardBootstrap> bootstraps,
        SortedMap<Integer, ReplicaGroup> groups,
        SortedMap<Integer, Set<String>> nextNodes,
        SortedMap<Integer, String> leaders,
        Set<String> unfitNodes,
        Map<String, List<String>> laggingVoters,
        Set<Integer> unconfirmedShards,
        Map<Integer, String> rivals) {

    /** Leadership moves to a voter that leads at least this many fewer shards. */
    private static final int LEADERS_DIFFERENCE = 2;

    static final ClusterMap EMPTY = new ClusterMap(
            List.of(),
            Map.of(),
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Set.of(),
            Map.of(),
            Set.of(),
            Map.of());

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
            boolean isConfirmed = !unconfirmedShards.contains(shard);
            // An only voter must keep the learners in its log, because they show that the cluster has other nodes.
            boolean mayChange = isConfirmed || groupOf(shard).voters().size() > 1;
            replica.setSuspended(rivals.containsKey(shard));
            replica.setMayServeAlone(isConfirmed);
            replica.onPlan(groupOf(shard), mayChange ? nextNodesOf(shard) : Set.of(), leaders.containsKey(shard));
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

    /** The voters that are present and up to date, according to the shard's leader. Empty if there is no recent report from a leader. */
    List<String> votersInSync(int shard) {
        List<String> lagging = laggingVoters.get(leaders.getOrDefault(shard, ""));
        return groupOf(shard).voters().stream()
                .filter(voter -> lagging != null && !lagging.contains(voter) && isPresent(voter))
                .toList();
    }

    private boolean isPresent(String node) {
        return nodes.stream().anyMatch(each -> each.name().equals(node) && each.isPresent());
    }

    /** The voters that a shard can rely on. Only they are asked to lead, and only they count when another node wants to stop. */
    public List<String> fitVoters(int shard) {
        return votersInSync(shard).stream()
                .filter(voter -> !unfitNodes.contains(voter))
                .toList();
    }

    /** Whether there are several nodes, and all that are present are unfit. */
    public boolean areAllNodesUnfit() {
        return nodes.size() > 1
                && nodes.stream().allMatch(each -> !each.isPresent() || unfitNodes.contains(each.name()));
    }

    /**
     * The new leader for each shard that should change its leader. A leader stays unless it is unfit, or another voter leads at least two
     * fewer shards. The result is deterministic, so nodes that know the same leaders agree.
     *
     * <p>While a node with replicas is down, only unfit leaders change: that node's clients are busy reconnecting, and each change of
     * leader would add load, because all gateways resend their state.
     */
    public SortedMap<Integer, String> leaderTransfers() {
        Map<String, Integer> counts = leaderCounts();
        boolean isSettled = leaders.size() == groups.size() && missingNodes().isEmpty();
        SortedMap<Integer, String> transfers = new TreeMap<>();
        leaders.forEach((shard, leader) -> fitVoters(shard).stream()
                .filter(voter -> !voter.equals(leader))
                .min(Comparator.comparing(voter -> counts.getOrDefault(voter, 0)))
                .filter(voter -> unfitNodes.contains(leader)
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

    /** Who can take over from a leader that is about to stop: fit voters before lagging ones, and then those that lead fewer shards. */
    public List<String> successors(int shard) {
        Map<String, Integer> counts = leaderCounts();
        List<String> fit = fitVoters(shard);
        return groupOf(shard).voters().stream()
                .filter(node -> !unfitNodes.contains(node))
                .sorted(Comparator.comparing((String node) -> !fit.contains(node))
                        .thenComparing(node -> counts.getOrDefault(node, 0)))
                .toList();
    }

    private Map<String, Integer> leaderCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        leaders.values().forEach(leader -> counts.merge(leader, 1, Integer::sum));
        return counts;
    }
}
