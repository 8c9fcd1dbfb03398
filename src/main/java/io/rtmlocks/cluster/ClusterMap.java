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
 * @param nextNodes the nodes that should have a replica of each shard, according to the placement plan
 * @param leaders the leader of each shard that has one
 * @param fitness how well each node can lead shards; read it through {@link #fitnessOf}
 * @param laggingVoters for each leading node that has reported recently, the voters that lag in any of the shards that it leads
 * @param unconfirmedShards the shards that this node must not serve as their only voter, for example because its disk may have been
 *     rolled back to a time before other voters joined; see {@link ShardLog#setMayServeAlone}
 */
public record ClusterMap(
        List<ClusterNode> nodes,
        Map<Integer, ShardBootstrap> bootstraps,
        SortedMap<Integer, ReplicaGroup> groups,
        SortedMap<Integer, Set<String>> nextNodes,
        SortedMap<Integer, String> leaders,
        Map<String, Fitness> fitness,
        Map<String, List<String>> laggingVoters,
        Set<Integer> unconfirmedShards) {

    /** Leadership moves to a voter that leads at least this many fewer shards. */
    private static final int LEADER_IMBALANCE_MIN = 2;

    static final ClusterMap EMPTY = new ClusterMap(
            List.of(),
            Map.of(),
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Map.of(),
            Map.of(),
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

    /** Tells a shard's replica which nodes have a replica, and which should have one. */
    public void passPlanTo(int shard, ShardLog replica) {
        boolean isConfirmed = !unconfirmedShards.contains(shard);
        // An unconfirmed sole voter must keep its learners, because they show that the cluster has other nodes.
        // An empty plan keeps the current members.
        boolean mayChangeMembers = isConfirmed || groupOf(shard).voters().size() > 1;
        replica.setMayServeAlone(isConfirmed);
        replica.onPlan(groupOf(shard), mayChangeMembers ? nextNodesOf(shard) : Set.of(), leaders.containsKey(shard));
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
        List<ClusterNode> ifLeaving = nodes.stream()
                .map(each -> each.name().equals(node)
                        ? new ClusterNode(node, each.zone(), each.isPresent(), each.isDead(), true)
                        : each)
                .toList();
        List<Integer> unmovableShards = shardsOf(node).stream()
                .filter(shard -> new PlacementPlan(ifLeaving, Map.of(shard, groupOf(shard)), Map.of())
                        .nextNodes()
                        .getOrDefault(shard, Set.of())
                        .equals(groupOf(shard).nodes()))
                .toList();
        return unmovableShards.isEmpty()
                ? null
                : "these shards would have no majority of their replicas: " + unmovableShards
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

    /** How well the node can lead shards. Both the choice of leaders and {@code /health/stoppable} use this. */
    public Fitness fitnessOf(String node) {
        return isLeaving(node) ? Fitness.UNFIT : fitness.getOrDefault(node, Fitness.FAST);
    }

    /** Whether there are several nodes, and none that is present is fast. */
    public boolean lacksFastNode() {
        return nodes.size() > 1
                && nodes.stream().noneMatch(each -> each.isPresent() && fitnessOf(each.name()) == Fitness.FAST);
    }

    /**
     * The new leader for each shard that should change its leader. The result is deterministic, so nodes that know the same leaders agree.
     *
     * <pre>
     * leader | hands over to the fittest voter that is in sync, if
     * -------+----------------------------------------------------------------------------------------------------------------
     * FAST   | that voter is fast too, and leads at least two fewer shards
     * SLOW   | fast voters form a quorum. Otherwise each commit waits for a slow disk anyway, and an election only risks locks
     * UNFIT  | that voter is fast or slow
     * </pre>
     *
     * <p>While a node with replicas is down, fast leaders stay: that node's clients are busy reconnecting, and each change of leader would
     * add load, because all gateways resend their state.
     */
    public SortedMap<Integer, String> leaderTransfers() {
        Map<String, Integer> counts = leaderCounts();
        boolean mayRebalance = leaders.size() == groups.size() && missingNodes().isEmpty();
        SortedMap<Integer, String> transfers = new TreeMap<>();
        leaders.forEach((shard, leader) -> {
            String voter = bestSuccessor(shard, leader, counts);
            if (voter == null) {
                return;
            }
            int countDifference = counts.getOrDefault(leader, 0) - counts.getOrDefault(voter, 0);
            boolean shouldTransfer = switch (fitnessOf(leader)) {
                case FAST ->
                    mayRebalance && fitnessOf(voter) == Fitness.FAST && countDifference >= LEADER_IMBALANCE_MIN;
                case SLOW -> hasFastQuorum(shard);
                case UNFIT -> true;
            };
            if (shouldTransfer) {
                transfers.put(shard, voter);
                counts.merge(leader, -1, Integer::sum);
                counts.merge(voter, 1, Integer::sum);
            }
        });
        return transfers;
    }

    /** The fittest other voter that is in sync, or null if there is none. */
    private @Nullable String bestSuccessor(int shard, String leader, Map<String, Integer> counts) {
        return successors(shard, counts).stream()
                .filter(voter -> !voter.equals(leader))
                .filter(votersInSync(shard)::contains)
                .findFirst()
                .orElse(null);
    }

    private boolean hasFastQuorum(int shard) {
        long fast = votersInSync(shard).stream()
                .filter(voter -> fitnessOf(voter) == Fitness.FAST)
                .count();
        return fast > groupOf(shard).voters().size() / 2;
    }

    /** The voters that can lead the shard: the fittest first, then those that are in sync, and then those that lead fewer shards. */
    public List<String> successors(int shard) {
        return successors(shard, leaderCounts());
    }

    private List<String> successors(int shard, Map<String, Integer> counts) {
        List<String> inSync = votersInSync(shard);
        return groupOf(shard).voters().stream()
                .filter(node -> fitnessOf(node) != Fitness.UNFIT)
                .sorted(Comparator.comparing(this::fitnessOf)
                        .thenComparing(node -> !inSync.contains(node))
                        .thenComparing(node -> counts.getOrDefault(node, 0)))
                .toList();
    }

    private Map<String, Integer> leaderCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        leaders.values().forEach(leader -> counts.merge(leader, 1, Integer::sum));
        return counts;
    }
}
