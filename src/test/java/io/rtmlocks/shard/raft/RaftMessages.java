// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static io.rtmlocks.shard.raft.RaftInternals.MODEL;

import io.microraft.MembershipChangeMode;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.message.InstallSnapshotRequest.InstallSnapshotRequestBuilder;
import io.microraft.model.message.RaftMessage;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ShardLogEntry;
import io.rtmlocks.wire.binary.SnapshotWriter;
import java.util.List;
import java.util.stream.LongStream;

/** Messages of the group of {@link #A}, {@link #B} and {@link #C}, for a test to send to a {@link ScriptedReplica}. */
final class RaftMessages {

    static final ReplicaEndpoint A = new ReplicaEndpoint("a", "i");
    static final ReplicaEndpoint B = new ReplicaEndpoint("b", "i");
    static final ReplicaEndpoint C = new ReplicaEndpoint("c", "i");
    static final List<ReplicaEndpoint> INITIAL_MEMBERS = List.of(A, B, C);

    private RaftMessages() {}

    /** The entries from one index to another, each with one command. */
    static List<LogEntry> entries(long first, long last, int term) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(index, term))
                .toList();
    }

    static LogEntry entry(long index, int term) {
        ShardLogEntry.Builder batch = new ShardLogEntry.Builder();
        batch.add("", new Command.Tick(), FormatVersion.CURRENT);
        return entry(index, term, batch.build(new Moment(0, 0)));
    }

    /** A membership change of term 1. */
    static LogEntry change(
            long index,
            MembershipChangeMode mode,
            ReplicaEndpoint endpoint,
            List<ReplicaEndpoint> members,
            List<ReplicaEndpoint> voters) {
        return entry(
                index,
                1,
                MODEL.createUpdateRaftGroupMembersOpBuilder()
                        .setMembers(List.copyOf(members))
                        .setVotingMembers(List.copyOf(voters))
                        .setEndpoint(endpoint)
                        .setMode(mode)
                        .build());
    }

    private static LogEntry entry(long index, int term, Object operation) {
        return MODEL.createLogEntryBuilder()
                .setIndex(index)
                .setTerm(term)
                .setOperation(operation)
                .build();
    }

    /** A request of {@link #C} as the leader of this term. The previous entry is of term 1. */
    static RaftMessage appendRequest(int term, long previousIndex, long commitIndex, List<LogEntry> entries) {
        return MODEL.createAppendEntriesRequestBuilder()
                .setGroupId(0)
                .setSender(C)
                .setTerm(term)
                .setPreviousLogIndex(previousIndex)
                .setPreviousLogTerm(previousIndex == 0 ? 0 : 1)
                .setCommitIndex(commitIndex)
                .setLogEntries(entries)
                .setFlowControlSequenceNumber(1)
                .build();
    }

    static RaftMessage appendSuccess(ReplicaEndpoint sender, int term, long lastLogIndex) {
        return MODEL.createAppendEntriesSuccessResponseBuilder()
                .setGroupId(0)
                .setSender(sender)
                .setTerm(term)
                .setLastLogIndex(lastLogIndex)
                .build();
    }

    static RaftMessage preVoteResponse(int term, boolean isGranted) {
        return MODEL.createPreVoteResponseBuilder()
                .setGroupId(0)
                .setSender(B)
                .setTerm(term)
                .setGranted(isGranted)
                .build();
    }

    static RaftMessage preVoteRequest(int term, int lastTerm, long lastIndex) {
        return MODEL.createPreVoteRequestBuilder()
                .setGroupId(0)
                .setSender(B)
                .setTerm(term)
                .setLastLogTerm(lastTerm)
                .setLastLogIndex(lastIndex)
                .build();
    }

    /** A request of {@link #C}, whose log has one entry. */
    static RaftMessage voteRequest(int term) {
        return voteRequest(C, term);
    }

    static RaftMessage voteRequest(ReplicaEndpoint candidate, int term) {
        return voteRequest(candidate, term, 1);
    }

    /** @param entries how long the candidate's log is. All entries are of the first term */
    static RaftMessage voteRequest(ReplicaEndpoint candidate, int term, int entries) {
        return MODEL.createVoteRequestBuilder()
                .setGroupId(0)
                .setSender(candidate)
                .setTerm(term)
                .setLastLogTerm(Math.min(1, entries))
                .setLastLogIndex(entries)
                .setSticky(false)
                .build();
    }

    static RaftMessage vote(int term) {
        return MODEL.createVoteResponseBuilder()
                .setGroupId(0)
                .setSender(B)
                .setTerm(term)
                .setGranted(true)
                .build();
    }

    /** An empty table with the initial members, from {@link #C} as the leader of this term. */
    static InstallSnapshotRequestBuilder snapshot(int term, long lastIndex, int lastTerm) {
        return snapshot(term, lastIndex, lastTerm, RaftModelCodec.membersView(0, INITIAL_MEMBERS, INITIAL_MEMBERS));
    }

    static InstallSnapshotRequestBuilder snapshot(
            int term, long lastIndex, int lastTerm, RaftGroupMembersView members) {
        SnapshotEntry snapshot = RaftModelCodec.snapshotEntry(
                lastTerm,
                lastIndex,
                SnapshotWriter.encode(new LockTable(TableLimits.STANDARD).snapshot(), Integer.MAX_VALUE),
                members);
        return MODEL.createInstallSnapshotRequestBuilder()
                .setGroupId(0)
                .setSender(C)
                .setTerm(term)
                .setSenderLeader(true)
                .setSnapshotTerm(lastTerm)
                .setSnapshotIndex(lastIndex)
                .setTotalSnapshotChunkCount(1)
                .setSnapshotChunk((SnapshotChunk) ((List<?>) snapshot.getOperation()).get(0))
                .setSnapshottedMembers(List.of())
                .setGroupMembersView(members);
    }
}
