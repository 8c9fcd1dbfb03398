// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.ClusterMap.ClusterNode;
import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides which nodes should have the replicas of each shard: three, or as many as there are nodes.
 *
 * <pre>
 * a shard has                                           | the plan for it
 * ------------------------------------------------------+--------------------------------------------------------------------------
 * no majority of its voters present                     | no change, because its group could not commit one
 * more replicas than it needs                           | remove one, preferably on a node that is down
 * a replica on a node that is being removed, or is dead | move the replica to the best other node
 *   (has been down for too long)                        |
 * as above, but there is no other node                  | drop the node that is being removed; keep a dead one, which may come back
 * a replica that has stopped after a failure            | leave its node out, until that replica has been removed
 * all the replicas it needs, present and voting         | move one replica, if that spreads zones or load better
 * </pre>
 *
 * <p>A plan changes one replica per shard, and only a few shards at a time. Changes in progress come first, then repairs, then rebalancing.
 * Nodes that know the same groups compute the same plan, and each leader carries out its own part. Rendezvous hashing chooses between nodes
 * that are equally good. Pure.
 */
final class PlacementPlan {

    static final int REPLICAS_MAX = 3;
    static final int SHARDS_AT_ONCE = 4;

    /** A replica moves to a node that has at least this many fewer replicas. */
    private static final int LOAD_DIFFERENCE = 2;

    private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;

    private final Map<String, ClusterNode> candidates = new TreeMap<>();
    private final SortedMap<Integer, Set<String>> nextNodes = new TreeMap<>();
    private final Map<String, Integer> loads = new HashMap<>();
    private final SortedMap<Integer, ReplicaGroup> groups;
    private final Map<Integer, Set<String>> stopped;
    private final int replicasNeeded;
    private final boolean hasZones;
    private int changes;

    /**
     * @param groups the replicas of each shard; their nodes are among the candidates
     * @param stopped the nodes whose replica has stopped or cannot start, by shard
     */
    PlacementPlan(
            Collection<ClusterNode> candidates, Map<Integer, ReplicaGroup> groups, Map<Integer, Set<String>> stopped) {
        this.stopped = stopped;
        candidates.forEach(each -> this.candidates.put(each.name(), each));
        this.groups = new TreeMap<>(groups);
        this.replicasNeeded = (int) Math.min(
                REPLICAS_MAX,
                candidates.stream().filter(each -> !each.isLeaving()).count());
        this.hasZones = candidates.stream().map(ClusterNode::zone).distinct().count() > 1;
        this.groups.forEach((shard, group) -> {
            nextNodes.put(shard, group.nodes());
            group.nodes().forEach(node -> loads.merge(node, 1, Integer::sum));
        });
        this.groups.keySet().stream().filter(this::isChanging).forEach(this::repair);
        this.groups.keySet().stream().filter(shard -> !isChanging(shard)).forEach(this::repair);
        while (changes < SHARDS_AT_ONCE && exchangeOne()) {
            changes++;
        }
    }

    /** The planned nodes of each shard. */
    SortedMap<Integer, Set<String>> nextNodes() {
        return nextNodes;
    }

    private boolean isChanging(int shard) {
        ReplicaGroup group = groupOf(shard);
        return group.nodes().size() > replicasNeeded || !group.learners().isEmpty();
    }

    private ReplicaGroup groupOf(int shard) {
        return groups.getOrDefault(shard, ReplicaGroup.NONE);
    }

    private boolean isPresent(String node) {
        ClusterNode candidate = candidates.get(node);
        return candidate != null && candidate.isPresent();
    }

    private boolean isStaying(String node) {
        ClusterNode candidate = candidates.get(node);
        return candidate != null && candidate.isStaying();
    }

    private Set<String> stoppedIn(int shard) {
        return stopped.getOrDefault(shard, Set.of());
    }

    private boolean isMajorityPresent(int shard, Collection<String> nodes) {
        return without(nodes, stoppedIn(shard)).stream().filter(this::isPresent).count() > nodes.size() / 2;
    }

    private void repair(int shard) {
        ReplicaGroup group = groupOf(shard);
        if (changes >= SHARDS_AT_ONCE || !isMajorityPresent(shard, group.voters())) {
            return;
        }
        Set<String> usable = without(group.nodes(), stoppedIn(shard));
        Set<String> kept = new TreeSet<>(usable);
        kept.removeIf(node -> !isStaying(node));
        if (kept.size() > replicasNeeded) {
            kept.remove(leastMissed(kept));
        } else if (kept.size() < replicasNeeded) {
            bestAddition(shard, kept).ifPresent(kept::add);
            without(usable, kept).stream()
                    .sorted(Comparator.comparing(node -> !isPresent(node)))
                    .limit(Math.max(0, replicasNeeded - kept.size()))
                    .forEach(kept::add);
        }
        if (!kept.equals(group.nodes()) && isMajorityPresent(shard, kept)) {
            change(shard, kept);
            changes++;
        }
    }

    private void change(int shard, Set<String> nodes) {
        nextNodes.getOrDefault(shard, Set.of()).forEach(node -> loads.merge(node, -1, Integer::sum));
        nodes.forEach(node -> loads.merge(node, 1, Integer::sum));
        nextNodes.put(shard, nodes);
    }

    /** The best node to remove: one that is down, else one whose removal keeps the most zones, else the one with the most replicas. */
    private String leastMissed(Set<String> nodes) {
        Comparator<String> order = Comparator.comparing(this::isPresent)
                .thenComparingInt(node -> -zonesOf(without(nodes, Set.of(node))))
                .thenComparingInt(node -> -loadOf(node));
        return nodes.stream().min(order).orElseThrow();
    }

    private Optional<String> bestAddition(int shard, Set<String> nodes) {
        Comparator<String> order = Comparator.<String>comparingInt(node -> zonesOf(with(nodes, node)))
                .thenComparingInt(node -> -loadOf(node))
                .thenComparingLong(node -> weight(shard, node));
        return targets(shard).max(order);
    }

    /** The nodes that can get a replica of the shard. */
    private Stream<String> targets(int shard) {
        Set<String> present = groupOf(shard).nodes();
        return candidates.values().stream()
                .filter(each -> each.isPresent() && each.isStaying() && !present.contains(each.name()))
                .map(ClusterNode::name)
                .filter(node -> !stoppedIn(shard).contains(node));
    }

    /** Makes the one move that improves the balance most, among the shards that need no repair. */
    private boolean exchangeOne() {
        Optional<Exchange> best = groups.keySet().stream()
                .filter(this::isSettled)
                .flatMap(this::exchanges)
                .filter(Exchange::isWorthwhile)
                .max(Exchange.BY_GAIN);
        best.ifPresent(exchange -> change(exchange.shard, exchanged(exchange.shard, exchange.removed, exchange.added)));
        return best.isPresent();
    }

    private boolean isSettled(int shard) {
        ReplicaGroup group = groupOf(shard);
        return !isChanging(shard)
                && group.nodes().equals(nextNodes.get(shard))
                && group.nodes().stream().allMatch(this::isPresent);
    }

    private Stream<Exchange> exchanges(int shard) {
        Set<String> nodes = groupOf(shard).nodes();
        return targets(shard)
                .flatMap(added -> nodes.stream().map(removed -> {
                    int zonesGained = hasZones ? zonesOf(exchanged(shard, removed, added)) - zonesOf(nodes) : 0;
                    return new Exchange(shard, removed, added, zonesGained, loadOf(removed) - loadOf(added));
                }));
    }

    private Set<String> exchanged(int shard, String removed, String added) {
        return with(without(groupOf(shard).nodes(), Set.of(removed)), added);
    }

    private record Exchange(int shard, String removed, String added, int zonesGained, int loadDifference) {
        static final Comparator<Exchange> BY_GAIN = Comparator.comparingInt(Exchange::zonesGained)
                .thenComparingInt(Exchange::loadDifference)
                .thenComparingLong(each -> weight(each.shard, each.added));

        boolean isWorthwhile() {
            return zonesGained > 0 || (zonesGained == 0 && loadDifference >= LOAD_DIFFERENCE);
        }
    }

    private int loadOf(String node) {
        return loads.getOrDefault(node, 0);
    }

    /** The number of distinct zones among these nodes. All nodes without a zone count as one zone. */
    private int zonesOf(Collection<String> nodes) {
        Set<String> zones = new HashSet<>();
        for (String node : nodes) {
            ClusterNode candidate = candidates.get(node);
            zones.add(candidate == null ? "" : candidate.zone());
        }
        return zones.size();
    }

    private static Set<String> with(Collection<String> nodes, String added) {
        Set<String> result = new TreeSet<>(nodes);
        result.add(added);
        return result;
    }

    private static Set<String> without(Collection<String> nodes, Set<String> removed) {
        Set<String> result = new TreeSet<>(nodes);
        result.removeAll(removed);
        return result;
    }

    /** The rendezvous weight of a node for a shard: the same on every machine and in every release. */
    private static long weight(int shard, String node) {
        long hash = (node.hashCode() * 31L + shard + 1) * HASH_FACTOR;
        hash = (hash ^ (hash >>> 32)) * HASH_FACTOR;
        return hash ^ (hash >>> 29);
    }
}
