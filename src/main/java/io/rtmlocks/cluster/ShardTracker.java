// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows about one shard of its cluster, from its own replica and the reports of the others: the group, the leader, and
 * whether most replicas have lost their data. Such a shard waits, because the disks may return.
 *
 * <p>A leader's word on the shard's group overrules what other nodes have stored or heard, whatever its index. Releases up to 1.1.0 can
 * store the group of an earlier bootstrap, and only a leader can tell that from a change that it has missed. Pure; confined to one context.
 */
final class ShardTracker {

    /** How long most replicas must lack their data before that is reported. A replica that has just started does not vote yet either. */
    static final long LOST_AFTER_MILLIS = 5_000;

    /** How long a replica that was a voter before a restart counts as one while it loads, unless a leader says that it was removed. */
    static final long RESTORE_MILLIS_MAX = 600_000;

    private static final long NEVER = -1;

    private final String self;
    private final ShardBootstrap bootstrap;
    private final ReplicaGroup initialGroup;
    private ReplicaGroup group;
    private ReplicaStatus replica = ReplicaStatus.NONE;
    private Map<String, ShardStatus> others = Map.of();
    private boolean haveAllReported;
    private boolean isRestoring;
    private boolean hasHeardOthers;
    private long restoringSinceMillis = NEVER;
    private long lostSinceMillis = NEVER;

    ShardTracker(String self, int shard, StoredBootstrap known) {
        this.self = self;
        this.bootstrap = known.bootstrap();
        this.initialGroup = new ReplicaGroup(0, bootstrap.nodesOf(shard), List.of());
        this.group = known.group().latest(initialGroup);
        this.isRestoring = known.isVoter();
    }

    /**
     * @param replicaHere the replica of the shard on this node
     * @param reports by name, those of the other nodes that belong to this cluster or are empty
     * @param areComplete whether every node that is up has reported
     */
    void onTick(long nowMillis, ReplicaStatus replicaHere, Map<String, ShardStatus> reports, boolean areComplete) {
        others = reports;
        haveAllReported = areComplete;
        replica = replicaHere;
        boolean isRunning = replica.bootstrapId().equals(bootstrap.id()) && !replica.isStopped();
        restoringSinceMillis = restoringSinceMillis == NEVER || !isRunning ? nowMillis : restoringSinceMillis;
        isRestoring &=
                !replica.isVoter() && !replica.isReplacement() && nowMillis - restoringSinceMillis < RESTORE_MILLIS_MAX;
        group = latestGroup();
        isRestoring &= leader() == null || group.nodes().contains(self);
        hasHeardOthers |= areComplete && (!others.isEmpty() || !expectsOthers());
        long withoutData =
                group.voters().stream().filter(node -> !mayVote(node)).count();
        if (leader() != null || 2 * withoutData < group.voters().size()) {
            lostSinceMillis = NEVER;
        } else if (lostSinceMillis == NEVER) {
            lostSinceMillis = nowMillis;
        }
    }

    /** The group according to the leader. Without a leader, the latest one that any node knows. */
    private ReplicaGroup latestGroup() {
        ReplicaGroup own = initialGroup.latest(replica.group());
        String leader = leader();
        if (leader == null) {
            return reportedGroups().reduce(own.latest(group), ReplicaGroup::latest);
        }
        ShardStatus ofLeader = others.get(leader);
        return ofLeader == null || ofLeader.group() == null ? own : own.latest(ofLeader.group());
    }

    private Stream<ReplicaGroup> reportedGroups() {
        return others.values().stream().map(ShardStatus::group).filter(Objects::nonNull);
    }

    /** Whether the disk shows that the cluster has other nodes. A group that has not changed since a recovery is about to grow. */
    private boolean expectsOthers() {
        return group.nodes().size() > 1 || (bootstrap.isRecovered() && group.index() == 0);
    }

    ShardStatus status() {
        return new ShardStatus(bootstrap, isVoter(), replica.isStopped() ? ShardStatus.STOPPED : ownTerm(), group);
    }

    private boolean isVoter() {
        return replica.isVoter() || isRestoring;
    }

    /** The nodes with a replica of the shard, as far as this node knows. */
    ReplicaGroup group() {
        return group;
    }

    /** The node that leads the shard with the highest term, or null. */
    @Nullable
    String leader() {
        int term = ownTerm();
        String leader = term > 0 ? self : null;
        for (Map.Entry<String, ShardStatus> each : others.entrySet()) {
            if (each.getValue().term() > term
                    && !hasMissedGrowth(each.getValue().group())) {
                leader = each.getKey();
                term = each.getValue().term();
            }
        }
        return leader;
    }

    private int ownTerm() {
        return hasMissedGrowth(replica.group()) ? 0 : replica.term();
    }

    /**
     * Whether this group has one voter, although some node knows a later group with other voters. A disk that has gone back to the time of
     * the first voter elects itself. It must not count as the leader, or it would spread its old data and overwrite the real copies.
     */
    private boolean hasMissedGrowth(@Nullable ReplicaGroup candidate) {
        if (candidate == null || candidate.voters().size() != 1) {
            return false;
        }
        return Stream.concat(Stream.of(group), reportedGroups())
                .filter(known -> known.index() > candidate.index())
                .flatMap(known -> known.voters().stream())
                .anyMatch(node -> !candidate.voters().contains(node) && mayVote(node));
    }

    /** True unless the node itself says that it does not vote. Only that refutes a stale group from release 1.1.0. */
    private boolean mayVote(String node) {
        ShardStatus status = others.get(node);
        return node.equals(self) ? isVoter() : status == null || status.isVoter();
    }

    /** Whether this node's replica may serve if it is the only voter, and so has no majority that would notice an outdated disk. */
    boolean mayServeAlone() {
        return hasHeardOthers && !hasMissedGrowth(replica.group());
    }

    /** A single voter has no majority to confirm its group, so it first hears every node that is up. */
    boolean mayChangeGroup() {
        return !group.voters().equals(List.of(self)) || (haveAllReported && mayServeAlone());
    }

    /** Whether so many voters are up without their data that the others can never elect a leader. */
    boolean hasLostMajority(long nowMillis) {
        return lostSinceMillis != NEVER && nowMillis - lostSinceMillis >= LOST_AFTER_MILLIS;
    }

    Set<String> stoppedNodes() {
        Set<String> nodes = new HashSet<>(replica.isStopped() ? Set.of(self) : Set.of());
        others.forEach((node, status) -> {
            if (status.isStopped()) {
                nodes.add(node);
            }
        });
        return nodes;
    }
}
