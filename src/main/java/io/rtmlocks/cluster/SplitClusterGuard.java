// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two clusters from serving the same shard once they have met.
 *
 * <pre>
 * state     | reports of the other nodes                                            | next state
 * ----------+-----------------------------------------------------------------------+-----------
 * any       | a cluster with a leader has more nodes up, or as many and is older    | SUSPENDED
 * ACTIVE    | this node's own cluster has given way                                 | SUSPENDED
 * SUSPENDED | its own cluster has not given way, and has a leader                   | ACTIVE
 * SUSPENDED | the rival has joined this cluster, and no other cluster is left       | ACTIVE
 * SUSPENDED | each cluster has given way to the other, and this one is the older    | ACTIVE
 * </pre>
 *
 * <p>A suspended replica keeps its data, but takes no part in its Raft group. If that leaves the group without a majority, the cluster has
 * <em>given way</em>: it displaces no other cluster, and new nodes do not join it. That outlasts a restart, a recovery and the
 * disappearance of the other cluster, whose clients may still own locks. Pure; confined to one context.
 */
final class SplitClusterGuard {

    /** What this node knows about the shard, apart from the reports. */
    interface Shard {
        /** The bootstrap that this node uses. */
        @Nullable
        ShardBootstrap bootstrap();

        ReplicaGroup groupOf(ShardBootstrap wanted);

        /** Whether this node has left the bootstrap. */
        boolean hasAbandoned(ShardBootstrap other);

        /** Whether all nodes are up and have sent a report. */
        boolean isEveryMemberKnown();
    }

    private final Member self;
    private final ShardReports reports;
    private final Shard shard;

    /** Empty in the state ACTIVE. */
    private String rival;

    SplitClusterGuard(Member self, ShardReports reports, Shard shard, String storedRival) {
        this.self = self;
        this.reports = reports;
        this.shard = shard;
        this.rival = storedRival;
    }

    /** The node of another cluster because of which this node must not serve the shard; empty for none. */
    String rival() {
        return rival;
    }

    /** Called when this node has left its cluster. A recovery does not count as that. */
    void reset() {
        rival = "";
    }

    void update(ShardBootstrap own) {
        if (hasGivenWay(own)) {
            rival = Stream.concat(Stream.of(rival), rivalsOf(own).values().stream())
                    .filter(each -> !each.isEmpty() && !hasYielded(each, own))
                    .findFirst()
                    .orElse("");
        } else if (!reports.isLeaderless(own) || hasYielded(rival, own)) {
            rival = "";
        }
        for (Member member : reports.members()) {
            ShardStatus status = reports.byMember().get(member);
            if (status == null || status.term() <= 0 || !reports.areComplete()) {
                continue;
            }
            ShardBootstrap other = status.bootstrap();
            if (other != null && outranks(other, own) && !hasGivenWay(other)) {
                rival = member.name();
            }
        }
    }

    /**
     * Whether a node without a bootstrap may take this one. A bootstrap that one node began and nobody leads may be suspended, so all nodes
     * are heard first. One that has given way is adopted only by its rival, whose own cluster is then lost.
     */
    boolean mayAdopt(ShardBootstrap other) {
        boolean isKnownWell = reports.areComplete()
                || !reports.isLeaderless(other)
                || other.initialMembers().size() > 1;
        boolean isLastCluster = rivalsOf(other).containsValue(self.name()) && isOnlyBootstrap(other);
        return isKnownWell && (!mayHaveGivenWay(other) || isLastCluster);
    }

    /**
     * Whether this node sets its data aside, and joins the other cluster.
     *
     * @param nodeCount the number of nodes that this node knows, present or not
     * @param hasLeader whether its own bootstrap has a leader
     */
    boolean mayReplace(ShardBootstrap own, ShardBootstrap other, int nodeCount, boolean hasLeader) {
        boolean isUsedByMajority = reports.bootstraps().filter(other::equals).count() > nodeCount / 2;
        boolean isLeftBehind = !hasLeader && other.beganAfter(own) && isExpectedIn(other);
        return isSeparate(other, own) && !mayHaveGivenWay(other) && (isUsedByMajority || isLeftBehind);
    }

    /** A node whose disk has gone back to before a restore cannot wait for a majority, because it counts nodes that are long gone. */
    private boolean isExpectedIn(ShardBootstrap other) {
        return reports.bootstraps().allMatch(other::equals)
                && reports.areComplete()
                && reports.byMember().values().stream()
                        .filter(each -> each.term() > 0)
                        .map(ShardStatus::group)
                        .anyMatch(group -> group != null && group.voters().contains(self.name()));
    }

    private boolean isSeparate(ShardBootstrap other, ShardBootstrap own) {
        return !other.equals(own) && !other.supersedes(own) && !own.supersedes(other) && !shard.hasAbandoned(other);
    }

    private boolean outranks(ShardBootstrap other, ShardBootstrap own) {
        if (!isSeparate(other, own)) {
            return false;
        }
        long ownNodes = 1 + reports.bootstraps().filter(own::equals).count();
        long otherNodes = reports.bootstraps().filter(other::equals).count();
        return ownNodes == otherNodes ? ShardBootstrap.OLDEST_FIRST.compare(other, own) < 0 : otherNodes > ownNodes;
    }

    /** The suspended nodes of a bootstrap, each with the node to which it has given way. */
    private Map<String, String> rivalsOf(ShardBootstrap wanted) {
        Map<String, String> rivals = new TreeMap<>();
        reports.byMember().forEach((member, status) -> {
            if (!status.rival().isEmpty() && wanted.equals(status.bootstrap())) {
                rivals.put(member.name(), status.rival());
            }
        });
        if (!rival.isEmpty() && wanted.equals(shard.bootstrap())) {
            rivals.put(self.name(), rival);
        }
        return rivals;
    }

    /** Whether so many voters are suspended that the others are no majority. */
    private boolean hasGivenWay(ShardBootstrap wanted) {
        Map<String, String> suspended = rivalsOf(wanted);
        if (suspended.isEmpty()) {
            return false;
        }
        List<String> voters = shard.groupOf(wanted).voters();
        return 2 * voters.stream().filter(suspended::containsKey).count() >= voters.size();
    }

    /** Only a leader shows that the absent voters of a bootstrap with a suspended node are not suspended too. */
    private boolean mayHaveGivenWay(ShardBootstrap wanted) {
        return hasGivenWay(wanted) || (!rivalsOf(wanted).isEmpty() && reports.isLeaderless(wanted));
    }

    /** Whether the rival has joined this cluster and left none behind, or both gave way at once and this cluster is the older one. */
    private boolean hasYielded(String node, ShardBootstrap own) {
        for (Map.Entry<Member, ShardStatus> each : reports.byMember().entrySet()) {
            ShardBootstrap other = each.getValue().bootstrap();
            if (other != null && each.getKey().name().equals(node)) {
                return own.equals(other)
                        ? isOnlyBootstrap(own)
                        : ShardBootstrap.OLDEST_FIRST.compare(own, other) < 0
                                && isNodeOf(own, each.getValue().rival());
            }
        }
        return false;
    }

    private boolean isNodeOf(ShardBootstrap own, String node) {
        return node.equals(self.name())
                || reports.byMember().entrySet().stream()
                        .anyMatch(each -> each.getKey().name().equals(node)
                                && own.equals(each.getValue().bootstrap()));
    }

    private boolean isOnlyBootstrap(ShardBootstrap wanted) {
        return shard.isEveryMemberKnown() && reports.bootstraps().allMatch(wanted::equals);
    }
}
