// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.Meeting.Side;
import io.rtmlocks.cluster.Meeting.Verdict;
import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.shard.log.Suspension.State;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which nodes run which bootstrap in all shards, at the beginning of one tick. Every shard of a node is judged by the same census, so they
 * all reach the same verdict.
 *
 * <p>A cluster has no id, because a shard that starts empty gets a bootstrap of its own. The two clusters that meet in a shard are
 * therefore the nodes that run either bootstrap, with all that these nodes run in the other shards. Pure; confined to one context.
 */
final class Census {

    /**
     * The Raft group of one bootstrap of a shard.
     *
     * @param voters the stored voters, whether up or not
     * @param nodes the nodes that are up and run this bootstrap
     */
    record Group(ShardBootstrap bootstrap, List<String> voters, Map<Member, ShardStatus> nodes, boolean hasGivenWay) {

        boolean hasLeader() {
            return nodes.values().stream().anyMatch(status -> status.term() > 0);
        }

        /** Whether it could elect a leader. A replica that is only waiting or paused counts, because a verdict can end that. */
        boolean canServe() {
            long usable = nodes.entrySet().stream()
                    .filter(each -> voters.contains(each.getKey().name()))
                    .map(Map.Entry::getValue)
                    .filter(status -> status.isVoter() && !status.isStopped())
                    .filter(status -> !status.suspension().isFinal())
                    .count();
            return hasLeader() || usable > voters.size() / 2;
        }

        boolean isRestored() {
            return nodes.keySet().stream().anyMatch(bootstrap::isRestoredOn);
        }

        private boolean isRunByAny(Set<Member> members) {
            return !Collections.disjoint(nodes.keySet(), members);
        }
    }

    private final String self;
    private final List<List<Group>> groupsByShard;
    private final boolean hasOlderFormat;
    private final Map<List<Set<Member>>, Verdict> verdicts = new HashMap<>();

    /** @param hasOlderFormat whether a node that is up has a format before 21 */
    Census(String self, List<List<Group>> groupsByShard, boolean hasOlderFormat) {
        this.self = self;
        this.groupsByShard = groupsByShard;
        this.hasOlderFormat = hasOlderFormat;
    }

    /** What the meeting of two separate bootstraps of a shard means for the first. */
    Verdict verdict(int shard, ShardBootstrap one, ShardBootstrap other) {
        if (hasOlderFormat) {
            return verdictOfFormat20(shard, one, other);
        }
        Set<Member> nodes = nodesOf(shard, one);
        Set<Member> otherNodes = nodesOf(shard, other);
        return verdicts.computeIfAbsent(
                List.of(nodes, otherNodes),
                key -> new Meeting(sideOf(one, nodes, otherNodes), sideOf(other, otherNodes, nodes)).verdict(self));
    }

    /**
     * Release 1.3.0 counts the nodes that are up, for each shard. While such a node takes part, all must do the same, or each cluster could
     * take itself for the winner.
     */
    private Verdict verdictOfFormat20(int shard, ShardBootstrap one, ShardBootstrap other) {
        boolean isOlder = ShardBootstrap.OLDEST_FIRST.compare(one, other) < 0;
        int lead = nodesOf(shard, one).size() - nodesOf(shard, other).size();
        boolean outranks = lead == 0 ? isOlder : lead > 0;
        boolean hasLeader = relativesOf(shard, one).anyMatch(Group::hasLeader);
        boolean otherHasLeader = relativesOf(shard, other).anyMatch(Group::hasLeader);
        State state = !outranks && otherHasLeader ? State.SUSPENDED : State.ACTIVE;
        return new Verdict(outranks, state, hasLeader == otherHasLeader ? isOlder : hasLeader);
    }

    /** Whether the cluster of this bootstrap has a shard with a leader that counts this node among its voters. */
    boolean isExpectedIn(int shard, ShardBootstrap other) {
        return groupsOf(nodesOf(shard, other)).anyMatch(group -> group.hasLeader() && group.voters.contains(self));
    }

    /** Whether all voters of all shards of this bootstrap's cluster are up, and run that cluster. */
    boolean isWhole(int shard, ShardBootstrap bootstrap) {
        Set<Member> nodes = nodesOf(shard, bootstrap);
        Set<String> names = namesOf(nodes);
        return groupsOf(nodes).allMatch(group -> names.containsAll(group.voters));
    }

    /** Leaves out the groups that the other nodes run too, and those that a recovery has replaced. */
    private Side sideOf(ShardBootstrap bootstrap, Set<Member> nodes, Set<Member> otherNodes) {
        List<Group> groups = groupsByShard.stream()
                .flatMap(ofShard -> ofShard.stream()
                        .filter(group -> group.isRunByAny(nodes) && !group.isRunByAny(otherNodes))
                        .filter(group ->
                                ofShard.stream().noneMatch(each -> each.bootstrap.supersedes(group.bootstrap))))
                .toList();
        return new Side(
                groups.stream()
                        .map(Group::bootstrap)
                        .min(ShardBootstrap.OLDEST_FIRST)
                        .orElse(bootstrap),
                groups.stream().flatMap(group -> group.voters.stream()).collect(Collectors.toSet()),
                namesOf(nodes),
                groups.stream().anyMatch(Group::isRestored),
                groups.stream().anyMatch(Group::hasGivenWay),
                groups.stream().anyMatch(Group::canServe));
    }

    private Stream<Group> groupsOf(Set<Member> nodes) {
        return groupsByShard.stream().flatMap(List::stream).filter(group -> group.isRunByAny(nodes));
    }

    private Set<Member> nodesOf(int shard, ShardBootstrap bootstrap) {
        return relativesOf(shard, bootstrap)
                .flatMap(group -> group.nodes.keySet().stream())
                .collect(Collectors.toSet());
    }

    private Stream<Group> relativesOf(int shard, ShardBootstrap bootstrap) {
        return groupsByShard.get(shard).stream().filter(group -> group.bootstrap.sharesHistoryWith(bootstrap));
    }

    private static Set<String> namesOf(Set<Member> nodes) {
        return nodes.stream().map(Member::name).collect(Collectors.toSet());
    }
}
