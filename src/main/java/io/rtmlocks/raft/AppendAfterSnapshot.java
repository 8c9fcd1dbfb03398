// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import static io.rtmlocks.raft.RaftModelCodec.MODEL;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Works around how MicroRaft 0.7 handles append requests at the snapshot of a follower's log.
 *
 * <p>It looks for the previous entry in the log but not in the snapshot, and then rejects the request again and again,
 * or does not respond. That happens when a response was lost, or when this replica led a term without reaching the
 * others. The adapted requests rely on committed entries being equal on all replicas.
 */
final class AppendAfterSnapshot {

    private AppendAfterSnapshot() {}

    /** @return the request without the entries that this replica has already */
    static AppendEntriesRequest adaptRequest(RaftNodeImpl node, AppendEntriesRequest request) {
        RaftLog log = node.state().log();
        long commitIndex = node.state().commitIndex();
        long previousIndex = request.getPreviousLogIndex();
        if (previousIndex > commitIndex || previousIndex == log.lastLogOrSnapshotIndex()) {
            return request;
        }
        List<LogEntry> newEntries = request.getLogEntries().stream()
                .filter(each -> each.getIndex() > commitIndex)
                .dropWhile(each -> contains(log, each.getIndex(), each.getTerm()))
                .toList();
        long lastKnownIndex = newEntries.isEmpty()
                ? Math.max(commitIndex, previousIndex + request.getLogEntries().size())
                : newEntries.get(0).getIndex() - 1;
        LogEntry lastKnown = log.containsLogEntry(lastKnownIndex) ? log.getLogEntry(lastKnownIndex) : null;
        return requestAfter(lastKnown, request, newEntries);
    }

    /** Raft's log matching: logs that agree on the index and term of an entry are equal up to it. */
    static boolean contains(RaftLog log, long index, int term) {
        LogEntry ownEntry = log.getLogEntry(index);
        return ownEntry != null && ownEntry.getTerm() == term;
    }

    /**
     * @param previousEntry null if the log begins after it. Then the request matches at index 0, so that MicroRaft finds no entry missing.
     *     Such a request advances no commit index
     */
    private static AppendEntriesRequest requestAfter(
            @Nullable LogEntry previousEntry, AppendEntriesRequest request, List<LogEntry> newEntries) {
        return MODEL.createAppendEntriesRequestBuilder()
                .setGroupId(request.getGroupId())
                .setSender(request.getSender())
                .setTerm(request.getTerm())
                .setPreviousLogIndex(previousEntry == null ? 0 : previousEntry.getIndex())
                .setPreviousLogTerm(previousEntry == null ? 0 : previousEntry.getTerm())
                .setCommitIndex(previousEntry == null ? 0 : request.getCommitIndex())
                .setLogEntries(newEntries)
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .build();
    }

    /** @return the response with a last log index that is at least the commit index */
    static AppendEntriesSuccessResponse adaptResponse(RaftNodeImpl node, AppendEntriesSuccessResponse response) {
        long commitIndex = node.state().commitIndex();
        return response.getLastLogIndex() >= commitIndex
                ? response
                : MODEL.createAppendEntriesSuccessResponseBuilder()
                        .setGroupId(response.getGroupId())
                        .setSender(response.getSender())
                        .setTerm(response.getTerm())
                        .setLastLogIndex(commitIndex)
                        .setQuerySequenceNumber(response.getQuerySequenceNumber())
                        .setFlowControlSequenceNumber(response.getFlowControlSequenceNumber())
                        .build();
    }
}
