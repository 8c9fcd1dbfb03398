// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import java.util.concurrent.TimeUnit;

/**
 * Ends and continues leaderships and elections that MicroRaft 0.7 would leave as they are.
 *
 * <pre>
 * found                                              | MicroRaft 0.7                         | here
 * ---------------------------------------------------+---------------------------------------+-------------------------
 * a leader without contact to a majority of the      | also counts learners, and leads on    | it steps down
 *   voters                                           |                                       |
 * a follower that hears from its leader while its    | takes the pre-vote for running, and   | it starts another one
 *   pre-vote runs, and later no more                 | does nothing                          |
 * </pre>
 */
record ElectionRepair(RaftNodeImpl node) {

    void onReport(RaftNodeReport report) {
        if (report.getReason() == RaftNodeReportReason.PERIODIC) {
            node.getExecutor().execute(this::repair);
        }
    }

    private void repair() {
        if (hasLostQuorum()) {
            node.toFollower(node.state().term());
        } else if (isPreVoteStalled()) {
            node.leader(null);
            node.runPreVote();
        }
    }

    private boolean hasLostQuorum() {
        long responding = node.state().votingMembers().stream()
                .filter(each -> isResponding(node, each))
                .count();
        return node.state().leaderState() != null && responding < node.state().leaderElectionQuorumSize();
    }

    /** Whether the member has responded to this leader within the heartbeat timeout. */
    static boolean isResponding(RaftNodeImpl node, RaftEndpoint member) {
        LeaderState leader = node.state().leaderState();
        FollowerState follower = leader == null ? null : leader.getFollowerStateOrNull(member);
        long timeoutMillis = TimeUnit.SECONDS.toMillis(node.getConfig().getLeaderHeartbeatTimeoutSecs());
        return member.equals(node.getLocalEndpoint())
                || (follower != null && node.getClock().millis() - follower.responseTimestamp() < timeoutMillis);
    }

    private boolean isPreVoteStalled() {
        return node.state().role() == RaftRole.FOLLOWER
                && node.getLeaderEndpoint() != null
                && node.state().preCandidateState() != null
                && node.isLeaderHeartbeatTimeoutElapsed();
    }
}
