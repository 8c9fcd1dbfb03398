// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static io.rtmlocks.shard.raft.QuorumCheck.isResponding;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftNodeStatus;
import io.microraft.RaftRole;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes the members of the Raft group to match the plan. Each report triggers at most one step, chosen from the current members.
 *
 * <pre>
 * found                                                                 | step
 * ----------------------------------------------------------------------+-----------------------------------
 * a learner that will never vote                                        | remove it
 * a planned node without a member, or with one of an earlier incarnation| add its endpoint as a learner, if there is room
 * a member of an earlier incarnation, its successor caught up           | remove the earlier one
 * a learner that has caught up and responds, no other voter on its node | promote it
 * a member on a node that is not planned, and all planned nodes vote    | remove it, or hand leadership over
 * </pre>
 *
 * <p>The earlier endpoint stays until its successor has caught up. The leader may be wrong about which endpoint is current, and a node
 * without any endpoint in the group could never return. The exception is a node in a crash loop: its stale learners are removed at once,
 * because a group has room for only two.
 *
 * <p>The earlier endpoint of a node is removed before its successor is promoted. It is certainly dead, and a group of four voters with one
 * dead would not survive the loss of the successor. A member on another node stays until its successor votes, also if it does not respond:
 * it may only be cut off, and the group may need it. The removal follows the promotion at once.
 *
 * <p>A voter is removed only while a majority of the others responds to this leader. A replica may have lost its state without the leader
 * knowing yet, and a quorum that depends on it could never form again.
 *
 * <p>No member changes while leadership is transferred: MicroRaft 0.9 would wait for ever for a target that is gone, and take no commands.
 */
final class MembershipRepair {

    /** MicroRaft allows at most this many learners in a group. */
    private static final int LEARNERS_MAX = 2;

    private final RaftInternals raft;
    private final int lagEntriesMax;
    private Map<String, ReplicaEndpoint> endpointsByNode = Map.of();
    private long plannedIndex;
    private Set<String> plannedNodes = Set.of();

    MembershipRepair(RaftInternals raft, int lagEntriesMax) {
        this.raft = raft;
        this.lagEntriesMax = lagEntriesMax;
    }

    void updateEndpoints(Map<String, ReplicaEndpoint> currentEndpoints) {
        endpointsByNode = Map.copyOf(currentEndpoints);
    }

    /** Whether a newer endpoint of the same node has replaced this member. The member may also be newer than the last known endpoint. */
    boolean isEarlier(ReplicaEndpoint member) {
        ReplicaEndpoint known = endpointsByNode.getOrDefault(member.node(), member);
        return !known.equals(member) && !member.isLaterThan(known);
    }

    private boolean isCurrent(ReplicaEndpoint member) {
        return member.equals(endpointsByNode.get(member.node()));
    }

    /**
     * Sets the nodes that should have a replica.
     *
     * @param group the group for which the plan was made. After a change of the group, the leader waits for the next plan: with an outdated
     *     one it could add and remove replicas for ever
     */
    void plan(ReplicaGroup group, Set<String> nodes) {
        plannedIndex = group.index();
        plannedNodes = new TreeSet<>(nodes);
    }

    /** Makes the next membership change, if this replica leads and no other change is in progress. */
    void onReport(RaftNodeReport report) {
        boolean isIdle = report.getRole() == RaftRole.LEADER && report.getStatus() == RaftNodeStatus.ACTIVE;
        if (isIdle && report.getReason() == RaftNodeReportReason.PERIODIC) {
            new Group(report).repairNext();
        } else if (isIdle && report.getReason() == RaftNodeReportReason.STATUS_CHANGE) {
            new Group(report).continueMove();
        }
    }

    /** The group as the leader sees it at one moment. */
    private final class Group {
        private final RaftNodeReport report;
        private final long membersIndex;
        private final List<ReplicaEndpoint> members;
        private final List<ReplicaEndpoint> voters;
        private final Set<String> planned;
        private final boolean isPlanCurrent;

        Group(RaftNodeReport report) {
            this.report = report;
            this.membersIndex = report.getCommittedMembers().getLogIndex();
            this.members = ReplicaEndpoint.listOf(report.getCommittedMembers().getMembers());
            this.voters = ReplicaEndpoint.listOf(report.getCommittedMembers().getVotingMembers());
            this.planned = plannedNodes.isEmpty() ? nodesOf(members) : plannedNodes;
            this.isPlanCurrent = plannedNodes.isEmpty() || plannedIndex == membersIndex;
        }

        void repairNext() {
            if (!(removeUselessLearner() || addMissing() || removeEarlier()) && isPlanCurrent) {
                continueMove();
            }
        }

        void continueMove() {
            if (!promote()) {
                removeUnplanned();
            }
        }

        private boolean removeUselessLearner() {
            List<ReplicaEndpoint> learners =
                    members.stream().filter(each -> !voters.contains(each)).toList();
            return change(
                    MembershipChangeMode.REMOVE_MEMBER,
                    learners.stream()
                            .filter(each -> (isPlanCurrent && !planned.contains(each.node()))
                                    || (isEarlier(each) && (learners.size() == LEARNERS_MAX || hasOtherMember(each)))));
        }

        private boolean hasOtherMember(ReplicaEndpoint member) {
            return members.stream().anyMatch(each -> each.node().equals(member.node()) && !each.equals(member));
        }

        /** Does nothing while the group has the maximum number of learners, so that one of them is promoted first. */
        private boolean addMissing() {
            if (members.size() - voters.size() >= LEARNERS_MAX) {
                return false;
            }
            return change(
                    MembershipChangeMode.ADD_LEARNER,
                    planned.stream()
                            .filter(each -> isPlanCurrent && endpointsByNode.containsKey(each))
                            .map(endpointsByNode::get)
                            .filter(each -> !members.contains(each)));
        }

        private boolean removeEarlier() {
            return change(
                    MembershipChangeMode.REMOVE_MEMBER,
                    members.stream()
                            .filter(each -> isEarlier(each) && hasCaughtUp(successorOf(each)))
                            .filter(this::isMajorityUpWithout));
        }

        private ReplicaEndpoint successorOf(ReplicaEndpoint earlier) {
            return Objects.requireNonNull(endpointsByNode.get(earlier.node()));
        }

        private boolean promote() {
            return change(
                    MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER,
                    members.stream()
                            .filter(each -> !voters.contains(each)
                                    && planned.contains(each.node())
                                    && isCurrent(each)
                                    && hasCaughtUp(each)
                                    && isResponding(raft, each)
                                    && !nodesOf(voters).contains(each.node())));
        }

        private void removeUnplanned() {
            boolean doPlannedVote = nodesOf(voters).containsAll(planned);
            List<ReplicaEndpoint> unplanned = members.stream()
                    .filter(each -> doPlannedVote && !planned.contains(each.node()) && isMajorityUpWithout(each))
                    .toList();
            if (!unplanned.contains(report.getEndpoint())) {
                boolean unused = change(MembershipChangeMode.REMOVE_MEMBER, unplanned.stream());
                return;
            }
            voters.stream()
                    .filter(each -> planned.contains(each.node()) && isUp(each))
                    .findFirst()
                    .ifPresent(raft::transferLeadership);
        }

        private boolean isMajorityUpWithout(ReplicaEndpoint member) {
            List<ReplicaEndpoint> others =
                    voters.stream().filter(each -> !each.equals(member)).toList();
            return others.stream().filter(this::isUp).count() > others.size() / 2;
        }

        /** Whether the member has accepted entries of this leader, and still responds. */
        private boolean isUp(ReplicaEndpoint member) {
            return !isEarlier(member)
                    && (member.equals(report.getEndpoint()) || (matchIndex(member) > 0 && isResponding(raft, member)));
        }

        /**
         * Whether the member has nearly all entries, including the latest membership change. A member that was removed and added again
         * terminates when it reaches the entry of its removal, so it must be past that entry before it is promoted.
         */
        private boolean hasCaughtUp(ReplicaEndpoint member) {
            long matchIndex = matchIndex(member);
            return matchIndex > 0
                    && matchIndex >= membersIndex
                    && matchIndex + lagEntriesMax >= report.getLog().getCommitIndex();
        }

        private long matchIndex(ReplicaEndpoint member) {
            return report.getLog().getFollowerMatchIndices().getOrDefault(member, 0L);
        }

        /**
         * Requests the membership change for the first of these endpoints. A failed change is retried with the next report.
         *
         * @return false if there are no endpoints
         */
        private boolean change(MembershipChangeMode mode, Stream<ReplicaEndpoint> endpoints) {
            Optional<ReplicaEndpoint> first = endpoints.findFirst();
            first.ifPresent(endpoint -> raft.execute(() -> {
                if (!raft.isTransferringLeadership()) {
                    raft.changeMembership(endpoint, mode, membersIndex);
                }
            }));
            return first.isPresent();
        }
    }

    private static Set<String> nodesOf(List<ReplicaEndpoint> endpoints) {
        return endpoints.stream().map(ReplicaEndpoint::node).collect(Collectors.toCollection(TreeSet::new));
    }
}
