// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import static io.rtmlocks.raft.RaftModelCodec.MODEL;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftNodeStatus;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.handler.AppendEntriesRequestHandler;
import io.microraft.impl.handler.AppendEntriesSuccessResponseHandler;
import io.microraft.impl.handler.InstallSnapshotRequestHandler;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import java.util.List;

/**
 * Hands messages to MicroRaft 0.7, changed or dropped where it would handle them wrongly.
 *
 * <pre>
 * message                                        | MicroRaft 0.7                      | here
 * -----------------------------------------------+------------------------------------+-----------------------------------
 * a successful response of an earlier term       | counts its entries, which the      | dropped
 *                                                | follower may have truncated since  |
 * a pre-vote refused for its old term            | repeats it in the same term. If    | the newer term is adopted, which
 *                                                | its log is the longest, nobody     | is always safe in Raft
 *                                                | else can be elected                |
 * an entry that removes this endpoint            | fails in the middle of the entries | the endpoint ends
 * a snapshot of a group in which this endpoint   | as above                           | the endpoint ends
 *   lost its vote                                |                                    |
 * a snapshot from a replica that does not lead   | responds to a leader that may be   | dropped: the next leader offers one
 *                                                | unknown                            |
 * a snapshot up to an entry before the commit    | never responds                     | success up to the commit index
 *   index                                        |                                    |
 * a snapshot up to an entry in the log, not      | installs it, and forgets changes   | the entry is committed
 *   committed                                    | of the group in later entries      |
 * a snapshot without a change of the group that  | keeps the members of that change   | the change is reverted first
 *   this replica has, not committed              |                                    |
 * </pre>
 *
 * <p>Leaders send nothing to a removed endpoint. An endpoint that receives its removal has been added again before it could restart as a
 * new one. Its removal is committed then, because a group changes one member after the other.
 *
 * <p>{@link AppendAfterSnapshot} and {@link AppendRejection} have the other changes.
 *
 * @param onRemoved called when the group has removed this endpoint; it must not handle another message then
 */
record RaftMessageHandler(RaftNodeImpl node, Runnable onRemoved) {

    /** Called in the turn of the message, because the changes depend on the state of the replica. */
    void handle(RaftMessage message) {
        if (message instanceof AppendEntriesRequest request) {
            handle(request);
        } else if (message instanceof InstallSnapshotRequest offer) {
            handle(offer);
        } else {
            handleResponse(message);
        }
    }

    private void handleResponse(RaftMessage message) {
        if (message instanceof AppendRejection rejection) {
            rejection.handle(node);
        } else if (!(message instanceof AppendEntriesSuccessResponse response)) {
            handleElection(message);
        } else if (response.getTerm() == node.state().term()) {
            new AppendEntriesSuccessResponseHandler(node, response).run();
        }
    }

    private void handleElection(RaftMessage message) {
        if (message instanceof PreVoteResponse response && isTermStale(response)) {
            node.toFollower(response.getTerm());
        } else {
            node.handle(message);
        }
    }

    /** A voter that rejects the log of a pre-vote repeats its term, which is the next one. Only a later one is that of the voter. */
    private boolean isTermStale(PreVoteResponse response) {
        return !response.isGranted()
                && response.getTerm() > node.state().term() + 1
                && node.state().role() == RaftRole.FOLLOWER
                && node.getLeaderEndpoint() == null;
    }

    private void handle(AppendEntriesRequest request) {
        if (request.getLogEntries().stream().anyMatch(this::isOwnRemoval)) {
            onRemoved.run();
        } else {
            new AppendEntriesRequestHandler(node, AppendAfterSnapshot.adaptRequest(node, request)).run();
        }
    }

    private boolean isOwnRemoval(LogEntry entry) {
        return entry.getOperation() instanceof UpdateRaftGroupMembersOp change
                && change.getMode() == MembershipChangeMode.REMOVE_MEMBER
                && change.getEndpoint().equals(node.getLocalEndpoint());
    }

    private void handle(InstallSnapshotRequest offer) {
        if (!offer.isSenderLeader()) {
            return;
        }
        long index = offer.getSnapshotIndex();
        if (index <= node.state().commitIndex()
                || AppendAfterSnapshot.contains(node.state().log(), index, offer.getSnapshotTerm())) {
            handle(requestAfter(offer));
        } else if (hasLostVoteIn(offer)) {
            onRemoved.run();
        } else {
            revertChangeMissingIn(offer);
            new InstallSnapshotRequestHandler(node, offer).run();
        }
    }

    private boolean hasLostVoteIn(InstallSnapshotRequest offer) {
        return node.getCommittedMembers().getVotingMembers().contains(node.getLocalEndpoint())
                && !offer.getGroupMembersView().getVotingMembers().contains(node.getLocalEndpoint());
    }

    /** The log of the leader has another entry where this one has the change. */
    private void revertChangeMissingIn(InstallSnapshotRequest offer) {
        long changeIndex = node.getEffectiveMembers().getLogIndex();
        if (offer.getTerm() >= node.state().term()
                && changeIndex > offer.getGroupMembersView().getLogIndex()
                && changeIndex > node.getCommittedMembers().getLogIndex()) {
            node.state().log().truncateEntriesFrom(changeIndex);
            node.setStatus(RaftNodeStatus.ACTIVE);
            node.revertGroupMembers();
        }
    }

    /** The leader's message without entries, after the last one in the snapshot. It commits all up to this one. */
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
