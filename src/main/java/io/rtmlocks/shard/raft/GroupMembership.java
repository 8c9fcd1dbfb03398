// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.microraft.RaftEndpoint;
import io.microraft.report.RaftGroupMembers;
import io.microraft.report.RaftNodeReport;
import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The members of a Raft group as one replica knows them. While the replica leads, {@link MembershipRepair} changes them to match the nodes
 * that should have a replica.
 */
final class GroupMembership {

    private final RaftInternals raft;
    private final MembershipRepair repair;
    private final int lagEntriesMax;

    /** The latest committed membership of the Raft group that any node has reported. */
    private ReplicaGroup reportedGroup = ReplicaGroup.NONE;

    private @Nullable Committed committed;

    /** The committed members in the forms that the periodic tasks ask for. MicroRaft replaces {@code source} whenever they change. */
    private record Committed(
            RaftGroupMembers source, List<ReplicaEndpoint> members, List<ReplicaEndpoint> voters, ReplicaGroup group) {}

    GroupMembership(RaftInternals raft, int learnerLagEntriesMax) {
        this.raft = raft;
        this.lagEntriesMax = learnerLagEntriesMax;
        this.repair = new MembershipRepair(raft, learnerLagEntriesMax);
    }

    void onReport(RaftNodeReport report) {
        repair.onReport(report);
    }

    /** Sets the current endpoint of every reachable node. */
    void updateEndpoints(Map<String, ReplicaEndpoint> endpointsByNode) {
        repair.updateEndpoints(endpointsByNode);
    }

    /**
     * Sets the nodes that should have a replica. An empty set means no change.
     *
     * @param group the members of the Raft group from which those nodes were calculated
     */
    void plan(ReplicaGroup group, Set<String> nodes) {
        reportedGroup = group;
        repair.plan(group, nodes);
    }

    /** @return all members known to this replica, learners included */
    List<ReplicaEndpoint> members() {
        return committed().members;
    }

    List<ReplicaEndpoint> voters() {
        return committed().voters;
    }

    private Committed committed() {
        RaftGroupMembers source = raft.node().getCommittedMembers();
        if (committed == null || !committed.source.equals(source)) {
            committed = new Committed(
                    source,
                    ReplicaEndpoint.listOf(source.getMembers()),
                    ReplicaEndpoint.listOf(source.getVotingMembers()),
                    ReplicaEndpoint.groupOf(source));
        }
        return committed;
    }

    List<String> laggingVoters() {
        if (raft.asLeader() == null) {
            return List.of();
        }
        return voters().stream()
                .filter(this::isLagging)
                .map(ReplicaEndpoint::node)
                .toList();
    }

    private boolean isLagging(ReplicaEndpoint voter) {
        RaftInternals.Follower follower = raft.follower(voter);
        return follower != null
                && (follower.matchIndex() < Math.max(1, raft.commitIndex() - lagEntriesMax)
                        || !QuorumCheck.isResponding(raft, voter));
    }

    /**
     * Whether this replica is a voter. Its promotion from learner counts as soon as any node knows that it is committed. Otherwise a
     * replica without a leader would never learn of the commit, and the nodes would conclude that the group has lost a voter.
     */
    boolean isVoter() {
        RaftGroupMembers effective = raft.node().getEffectiveMembers();
        RaftEndpoint self = raft.node().getLocalEndpoint();
        return voters().contains(self)
                || (effective.getVotingMembers().contains(self)
                        && effectiveGroup().equals(reportedGroup));
    }

    /** The latest membership in the log, committed or not. Elections and commits need a majority of these voters. */
    ReplicaGroup effectiveGroup() {
        return ReplicaEndpoint.groupOf(raft.node().getEffectiveMembers());
    }

    ReplicaGroup group() {
        return committed().group;
    }
}
