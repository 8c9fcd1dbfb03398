// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import java.util.concurrent.TimeUnit;

/**
 * Makes a leader step down when it has lost contact with a majority of the voters. MicroRaft 0.9 counts learners towards that majority, so
 * a leader that reaches only a learner would keep accepting commands that it can never commit.
 */
record QuorumCheck(RaftNodeImpl node) {

    void onReport(RaftNodeReport report) {
        if (report.getReason() == RaftNodeReportReason.PERIODIC) {
            node.getExecutor().execute(this::check);
        }
    }

    private void check() {
        if (hasLostQuorum()) {
            node.toFollower(node.state().term());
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
}
