// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.Suspension;
import io.rtmlocks.shard.log.Suspension.State;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two clusters from serving the same shard once they have met. It owns this node's {@link Suspension} for the shard, and decides
 * which cluster the node may join. A {@link Meeting} gives the verdict on two clusters.
 *
 * <pre>
 * state     | reports of the other nodes                                           | next state
 * ----------+----------------------------------------------------------------------+-----------
 * any       | all nodes that are up have reported, and a verdict is more severe    | that of the verdict
 * any       | this node's own cluster has given way                                | SUSPENDED
 * any       | this node joins another cluster                                      | ACTIVE
 * WAITING   | no verdict demands it any more                                       | ACTIVE
 * PAUSED    | its own cluster outranks all others that are up                      | ACTIVE
 * PAUSED    | no other cluster is up, and its own has a leader or all its voters,  | ACTIVE
 *           |   or the rival has joined it                                         |
 * SUSPENDED | its own cluster has not given way, and has a leader                  | ACTIVE
 * SUSPENDED | the rival has joined this cluster, and no other cluster is left      | ACTIVE
 * SUSPENDED | each cluster has given way to the other, and this one is the older   | ACTIVE
 * </pre>
 *
 * <p>A cluster has <em>given way</em> when so many voters are SUSPENDED that the others are no majority. It then displaces no other
 * cluster, and new nodes do not join it. That outlasts a restart, a recovery and the disappearance of the other cluster, whose clients may
 * still own locks. A PAUSED cluster neither gets new nodes nor recovers from one disk, because an empty node must not count as a voter that
 * has returned. Pure; confined to one context.
 */
final class SplitClusterGuard {

    private static final Comparator<Suspension> BY_SEVERITY = Comparator.comparing(Suspension::state);

    /** What this node knows about the shard, apart from the reports. */
    interface Shard {
        int number();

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
    private Suspension suspension;

    SplitClusterGuard(Member self, ShardReports reports, Shard shard, Suspension stored) {
        this.self = self;
        this.reports = reports;
        this.shard = shard;
        this.suspension = stored;
    }

    Suspension suspension() {
        return suspension;
    }

    /** Called when this node has left its cluster. A recovery does not count as that. */
    void reset() {
        suspension = Suspension.NONE;
    }

    void update(ShardBootstrap own, Census census) {
        List<ShardBootstrap> others = reports.bootstraps()
                .distinct()
                .filter(each -> isSeparate(each, own))
                .toList();
        Suspension demanded = others.stream()
                .filter(other -> !hasGivenWay(other))
                .map(other -> demandedBy(other, own, census))
                .max(BY_SEVERITY)
                .orElse(Suspension.NONE);
        boolean isPremature = !reports.areComplete() && BY_SEVERITY.compare(demanded, suspension) > 0;
        if (isPremature) {
            demanded = suspension;
        }
        Suspension remaining = remaining(own, others, census);
        suspension = BY_SEVERITY.compare(remaining, demanded) > 0 ? remaining : demanded;
    }

    /** The rival is the other cluster's leader, or else its first node. */
    private Suspension demandedBy(ShardBootstrap other, ShardBootstrap own, Census census) {
        State state = census.verdict(shard.number(), own, other).state();
        if (state == State.ACTIVE) {
            return Suspension.NONE;
        }
        Map<Member, ShardStatus> nodes = reports.nodesOf(other);
        Comparator<Map.Entry<Member, ShardStatus>> leaderFirst = Comparator.comparing(
                        (Map.Entry<Member, ShardStatus> each) -> each.getValue().term() <= 0)
                .thenComparing(each -> each.getKey().name());
        Member rival = nodes.entrySet().stream().min(leaderFirst).orElseThrow().getKey();
        return new Suspension(state, rival.name());
    }

    /** What remains of earlier verdicts, on this node or on the other nodes of its cluster. */
    private Suspension remaining(ShardBootstrap own, List<ShardBootstrap> others, Census census) {
        if (hasGivenWay(own)) {
            Stream<String> ownRival = suspension.isFinal() ? Stream.of(suspension.rival()) : Stream.empty();
            return Stream.concat(ownRival, rivalsOf(own).values().stream())
                    .filter(each -> !hasYielded(each, own))
                    .findFirst()
                    .map(Suspension::by)
                    .orElse(Suspension.NONE);
        }
        boolean ends = switch (suspension.state()) {
            case ACTIVE, WAITING -> true;
            case PAUSED -> mayResume(own, others, census);
            case SUSPENDED -> !reports.isLeaderless(own) || hasYielded(suspension.rival(), own);
        };
        return ends ? Suspension.NONE : suspension;
    }

    /** The other cluster may be only restarting or cut off, so its absence alone does not end a pause. */
    private boolean mayResume(ShardBootstrap own, List<ShardBootstrap> others, Census census) {
        if (others.isEmpty()) {
            return !reports.isLeaderless(own)
                    || census.isWhole(shard.number(), own)
                    || isNodeOf(own, suspension.rival());
        }
        return others.stream()
                .allMatch(other -> census.verdict(shard.number(), own, other).outranks());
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
        return isKnownWell && !isPaused(other) && (!mayHaveGivenWay(other) || isLastCluster);
    }

    private boolean isPaused(ShardBootstrap other) {
        return reports.isLeaderless(other)
                && reports.nodesOf(other).values().stream()
                        .anyMatch(status -> status.suspension().state() == State.PAUSED);
    }

    /** A recovery would make this node the only voter, and so end its pause although no other copy has returned. */
    boolean mayRecover() {
        return suspension.state() != State.PAUSED;
    }

    /** Which of two separate bootstraps a node without one takes. */
    ShardBootstrap choose(ShardBootstrap one, ShardBootstrap other, Census census) {
        return census.verdict(shard.number(), one, other).isPreferred() ? one : other;
    }

    /**
     * Whether this node sets its data aside, and joins the other cluster.
     *
     * @param nodeCount the number of nodes that this node knows, present or not
     * @param hasLeader whether its own bootstrap has a leader
     */
    boolean mayReplace(ShardBootstrap own, ShardBootstrap other, Census census, int nodeCount, boolean hasLeader) {
        if (!isSeparate(other, own) || mayHaveGivenWay(other)) {
            return false;
        }
        boolean isUsedByMajority = reports.nodesOf(other).size() > nodeCount / 2;
        boolean isOutranked = !census.verdict(shard.number(), own, other).outranks();
        return (isUsedByMajority && isOutranked) || (!hasLeader && isLeftBehind(own, other, census));
    }

    /** A node whose disk has gone back to before a restore cannot wait for a majority, because it counts nodes that are long gone. */
    private boolean isLeftBehind(ShardBootstrap own, ShardBootstrap other, Census census) {
        return other.beganAfter(own)
                && reports.areComplete()
                && reports.bootstraps().allMatch(other::equals)
                && census.isExpectedIn(shard.number(), other);
    }

    private boolean isSeparate(ShardBootstrap other, ShardBootstrap own) {
        return !other.sharesHistoryWith(own) && !shard.hasAbandoned(other);
    }

    /** The SUSPENDED nodes of a bootstrap, each with its rival. */
    private Map<String, String> rivalsOf(ShardBootstrap wanted) {
        Map<String, String> rivals = new TreeMap<>();
        reports.byMember().forEach((member, status) -> {
            if (status.suspension().isFinal() && wanted.equals(status.bootstrap())) {
                rivals.put(member.name(), status.rival());
            }
        });
        if (suspension.isFinal() && wanted.equals(shard.bootstrap())) {
            rivals.put(self.name(), suspension.rival());
        }
        return rivals;
    }

    boolean hasGivenWay(ShardBootstrap wanted) {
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
    private boolean hasYielded(String rival, ShardBootstrap own) {
        for (Map.Entry<Member, ShardStatus> each : reports.byMember().entrySet()) {
            ShardStatus status = each.getValue();
            ShardBootstrap other = status.bootstrap();
            if (other != null && each.getKey().name().equals(rival)) {
                boolean hasGivenWayToo = status.suspension().isFinal() && isNodeOf(own, status.rival());
                return own.equals(other)
                        ? isOnlyBootstrap(own)
                        : hasGivenWayToo && ShardBootstrap.OLDEST_FIRST.compare(own, other) < 0;
            }
        }
        return false;
    }

    private boolean isNodeOf(ShardBootstrap own, String node) {
        return node.equals(self.name())
                || reports.nodesOf(own).keySet().stream()
                        .anyMatch(each -> each.name().equals(node));
    }

    private boolean isOnlyBootstrap(ShardBootstrap wanted) {
        return shard.isEveryMemberKnown() && reports.bootstraps().allMatch(wanted::equals);
    }
}
