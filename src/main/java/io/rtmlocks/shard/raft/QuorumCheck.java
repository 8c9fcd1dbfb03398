// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.microraft.RaftEndpoint;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import java.util.concurrent.TimeUnit;

/**
 * Makes a leader step down when it has lost contact with a majority of the voters. MicroRaft 0.9 counts learners towards that majority, so
 * a leader that reaches only a learner would keep accepting commands that it can never commit.
 */
final class QuorumCheck {

    private final RaftInternals raft;

    QuorumCheck(RaftInternals raft) {
        this.raft = raft;
    }

    void onReport(RaftNodeReport report) {
        if (report.getReason() == RaftNodeReportReason.PERIODIC && raft.asLeader() != null) {
            raft.execute(this::check);
        }
    }

    private void check() {
        long responding =
                raft.voters().stream().filter(each -> isResponding(raft, each)).count();
        if (raft.asLeader() != null && responding < raft.quorumSize()) {
            raft.toFollower(raft.term());
        }
    }

    /** Whether the member has responded to this leader within the heartbeat timeout. */
    static boolean isResponding(RaftInternals raft, RaftEndpoint member) {
        RaftInternals.Follower follower = raft.follower(member);
        long timeoutMillis = TimeUnit.SECONDS.toMillis(raft.node().getConfig().getLeaderHeartbeatTimeoutSecs());
        return member.equals(raft.node().getLocalEndpoint())
                || (follower != null && follower.silentMillis() < timeoutMillis);
    }
}
