// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static io.rtmlocks.shard.raft.RaftInternals.MODEL;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Hands messages to MicroRaft, changed or dropped where it would handle them wrongly.
 *
 * <pre>
 * message                                        | MicroRaft 0.9                      | here
 * -----------------------------------------------+------------------------------------+-----------------------------------
 * a pre-vote refused for its old term            | repeats it in the same term. If    | the newer term is adopted, which
 *                                                | its log is the longest, nobody     | is always safe in Raft
 *                                                | else can be elected                |
 * entries while too much waits for the disk      | terminates when a write is refused | dropped: the leader repeats them
 * a snapshot while the disk does not keep up     | queues one after another           | dropped: the leader offers it again
 * a request that builds on entries which this    | rejects it for as long as that     | the endpoint ends: its disk has gone
 *   endpoint has acknowledged, but lacks         | leader leads                       | back in time
 * an entry that removes this endpoint            | acknowledges it, then fails on the | the endpoint ends
 *                                                | uncommitted entries after it       |
 * a snapshot of a group in which this endpoint   | makes it a learner, a state that   | the endpoint ends
 *   lost its vote                                | it may fail to restore             |
 * a snapshot from a replica that does not lead   | responds to a leader that may be   | dropped: the next leader offers one
 *                                                | unknown                            |
 * a snapshot up to an entry before the commit    | never responds                     | success up to the commit index
 *   index                                        |                                    |
 * </pre>
 *
 * <p>Leaders send nothing to a removed endpoint. An endpoint that receives its removal has been added again before it could restart as a
 * new one. Its removal is committed then, because a group changes one member after the other.
 *
 * <p>{@link AppendRejection} replaces MicroRaft's handling of rejected append requests, and {@link Candidacy} resolves split votes.
 *
 * @param takesEntries whether the replica's storage has room for more entries
 * @param takesSnapshot the same for a snapshot
 * @param onOutdated called when this endpoint has lost a part of its log; it must not handle another message then
 * @param onRemoved called when the group has removed this endpoint; it must not handle another message then
 */
record RaftMessageHandler(
        RaftInternals raft,
        Candidacy candidacy,
        SpareFollower spare,
        BooleanSupplier takesEntries,
        BooleanSupplier takesSnapshot,
        Runnable onOutdated,
        Runnable onRemoved) {

    /** Called in the turn of the message, because the changes depend on the state of the replica. */
    void handle(RaftMessage message) {
        if (message instanceof AppendEntriesRequest request) {
            handle(request);
        } else if (message instanceof AppendEntriesSuccessResponse response) {
            spare.onResponse(response);
            raft.node().handle(response);
        } else if (message instanceof InstallSnapshotRequest offer) {
            handle(offer);
        } else if (message instanceof AppendRejection rejection) {
            rejection.handle(raft);
        } else if (message instanceof PreVoteResponse response && isTermStale(response)) {
            raft.toFollower(response.getTerm());
        } else if (message instanceof PreVoteResponse response) {
            candidacy.handle(response);
        } else if (message instanceof PreVoteRequest request) {
            candidacy.handle(request);
        } else if (message instanceof VoteRequest request) {
            candidacy.handle(request);
        } else {
            raft.node().handle(message);
        }
    }

    /** A voter that rejects the candidate's log echoes the proposed term, which is ours plus one. Only a higher term is the voter's own. */
    private boolean isTermStale(PreVoteResponse response) {
        return !response.isGranted()
                && response.getTerm() > raft.term() + 1
                && raft.isFollower()
                && raft.leaderEndpoint() == null;
    }

    private void handle(AppendEntriesRequest request) {
        if (request.getLogEntries().stream().anyMatch(this::isOwnRemoval)) {
            onRemoved.run();
        } else if (request.getTerm() >= raft.term() && (lacksAcknowledgedEntry(request) || leadsAlone())) {
            onOutdated.run();
        } else if (request.getLogEntries().isEmpty() || takesEntries.getAsBoolean()) {
            raft.handleNow(request);
        }
    }

    /**
     * Until a follower has acknowledged an entry, its leader only probes: with requests that are empty and numbered. Every other request
     * follows the last entry that the follower has acknowledged in this term.
     */
    private boolean lacksAcknowledgedEntry(AppendEntriesRequest request) {
        boolean mayBeProbe = request.getLogEntries().isEmpty() && request.getFlowControlSequenceNumber() != 0;
        long index = request.getPreviousLogIndex();
        return !mayBeProbe
                && index > raft.commitIndex()
                && (!raft.hasEntry(index) || raft.entry(index).getTerm() != request.getPreviousLogTerm());
    }

    /** No other replica can succeed such a leader, unless the leader has forgotten that its group has grown. */
    private boolean leadsAlone() {
        return raft.asLeader() != null
                && raft.voters().size() == 1
                && raft.node().getCommittedMembers().getVotingMembers().size() == 1;
    }

    private boolean isOwnRemoval(LogEntry entry) {
        return entry.getOperation() instanceof UpdateRaftGroupMembersOp change
                && change.getMode() == MembershipChangeMode.REMOVE_MEMBER
                && change.getEndpoint().equals(raft.node().getLocalEndpoint());
    }

    private void handle(InstallSnapshotRequest offer) {
        if (!offer.isSenderLeader()) {
            return;
        }
        if (offer.getSnapshotIndex() <= raft.commitIndex()) {
            handle(requestAfter(offer));
        } else if (hasLostVoteIn(offer)) {
            onRemoved.run();
        } else if (takesSnapshot.getAsBoolean()) {
            raft.handleNow(offer);
        }
    }

    private boolean hasLostVoteIn(InstallSnapshotRequest offer) {
        RaftEndpoint self = raft.node().getLocalEndpoint();
        return raft.node().getCommittedMembers().getVotingMembers().contains(self)
                && !offer.getGroupMembersView().getVotingMembers().contains(self);
    }

    /** An empty append request that follows the snapshot. MicroRaft answers it with this replica's commit index. */
    private static AppendEntriesRequest requestAfter(InstallSnapshotRequest offer) {
        return MODEL.createAppendEntriesRequestBuilder()
                .setGroupId(offer.getGroupId())
                .setSender(offer.getSender())
                .setTerm(offer.getTerm())
                .setPreviousLogIndex(offer.getSnapshotIndex())
                .setPreviousLogTerm(offer.getSnapshotTerm())
                .setCommitIndex(offer.getSnapshotIndex())
                .setLogEntries(List.of())
                .setQuerySequenceNumber(offer.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(offer.getFlowControlSequenceNumber())
                .build();
    }
}
