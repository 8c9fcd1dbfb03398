// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.RaftMessage;

/**
 * A follower's rejection of an append request, together with its commit index.
 *
 * <p>After a rejection MicroRaft 0.9 goes back by one entry: a new replica of a log with 20,000 entries would cause 20,000 rejections.
 * Committed entries are equal on all replicas, so here the leader goes straight back to the follower's commit index.
 *
 * @param commitIndex the follower's commit index
 */
record AppendRejection(AppendEntriesFailureResponse response, long commitIndex) implements RaftMessage {

    /** Resends the leader's entries from an earlier index. Ignores a stale rejection of entries that the follower has since accepted. */
    void handle(RaftInternals raft) {
        RaftInternals.Follower follower = raft.follower(getSender());
        if (follower == null) {
            return;
        }
        if (getTerm() > raft.term()) {
            raft.toFollower(getTerm());
            return;
        }
        long requestNumber = response.getFlowControlSequenceNumber();
        boolean isCurrent = follower.onResponse(requestNumber) || requestNumber == 0;
        long previousIndex = response.getExpectedNextIndex() - 1;
        if (isCurrent && getTerm() == raft.term() && previousIndex == follower.matchIndex()) {
            // The follower lacks an entry that it had acknowledged, so its disk was rolled back, and its release is too
            // old to notice that. The follower must not count as up to date.
            follower.forgetMatch();
        }
        if (response.getExpectedNextIndex() == follower.nextIndex() && previousIndex > follower.matchIndex()) {
            follower.sendEntriesFrom(Math.min(previousIndex, Math.max(commitIndex, follower.matchIndex()) + 1));
        }
    }

    @Override
    public Object getGroupId() {
        return response.getGroupId();
    }

    @Override
    public RaftEndpoint getSender() {
        return response.getSender();
    }

    @Override
    public int getTerm() {
        return response.getTerm();
    }
}
