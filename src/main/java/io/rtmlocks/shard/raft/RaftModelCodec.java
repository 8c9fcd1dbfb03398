// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static io.rtmlocks.shard.raft.RaftInternals.MODEL;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.rtmlocks.shard.log.ShardLogEntry;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import io.rtmlocks.wire.binary.SnapshotPart;
import io.rtmlocks.wire.binary.TaggedCodec;
import java.util.ArrayList;
import java.util.List;

/** Binary form of the parts of Raft messages: log entries, members and snapshot chunks. */
final class RaftModelCodec {

    private static final BinaryCodec<ReplicaEndpoint> ENDPOINT = BinaryCodecs.of(ReplicaEndpoint.class);
    private static final BinaryCodec<Members> MEMBERS = BinaryCodecs.of(Members.class);
    private static final BinaryCodec<MembershipChange> MEMBERSHIP_CHANGE = BinaryCodecs.of(MembershipChange.class);

    private static final TaggedCodec<Object> OPERATIONS = new TaggedCodec<Object>()
            .with(1, ShardLogEntry.class, ShardLogEntry::write, ShardLogEntry::read)
            .with(
                    2,
                    UpdateRaftGroupMembersOp.class,
                    RaftModelCodec::membershipChange,
                    RaftModelCodec::membershipChange);

    /** The members of a group at a log index. */
    private record Members(long logIndex, List<ReplicaEndpoint> members, List<ReplicaEndpoint> voters) {}

    /** A membership change and the members after it. */
    private record MembershipChange(
            List<ReplicaEndpoint> members,
            List<ReplicaEndpoint> voters,
            ReplicaEndpoint endpoint,
            MembershipChangeMode mode) {}

    private RaftModelCodec() {}

    static int nonNegativeInt(BinaryReader in) throws BadMessageException {
        return in.number(0, Integer.MAX_VALUE);
    }

    static long nonNegativeLong(BinaryReader in) throws BadMessageException {
        long index = in.number();
        if (index < 0) {
            throw new BadMessageException("negative index: " + index);
        }
        return index;
    }

    static void endpoint(BinaryWriter out, RaftEndpoint endpoint) {
        ENDPOINT.encode(out, (ReplicaEndpoint) endpoint);
    }

    static RaftEndpoint endpoint(BinaryReader in) throws BadMessageException {
        return ENDPOINT.decode(in);
    }

    static void logEntry(BinaryWriter out, LogEntry entry) {
        out.number(entry.getIndex()).number(entry.getTerm()).value(entry.getOperation(), OPERATIONS);
    }

    /** Encodes the operation of a log entry, as stored on disk. */
    static byte[] operation(Object operation) {
        return new BinaryWriter().value(operation, OPERATIONS).toBytes();
    }

    static Object operation(byte[] bytes) throws BadMessageException {
        BinaryReader in = new BinaryReader(bytes);
        Object operation = OPERATIONS.decode(in);
        in.end();
        return operation;
    }

    static LogEntry logEntry(BinaryReader in) throws BadMessageException {
        return MODEL.createLogEntryBuilder()
                .setIndex(nonNegativeLong(in))
                .setTerm(nonNegativeInt(in))
                .setOperation(OPERATIONS.decode(in))
                .build();
    }

    private static void membershipChange(BinaryWriter out, UpdateRaftGroupMembersOp change) {
        MembershipChange content = new MembershipChange(
                ReplicaEndpoint.listOf(change.getMembers()),
                ReplicaEndpoint.listOf(change.getVotingMembers()),
                (ReplicaEndpoint) change.getEndpoint(),
                change.getMode());
        MEMBERSHIP_CHANGE.encode(out, content);
    }

    private static UpdateRaftGroupMembersOp membershipChange(BinaryReader in) throws BadMessageException {
        MembershipChange content = MEMBERSHIP_CHANGE.decode(in);
        return MODEL.createUpdateRaftGroupMembersOpBuilder()
                .setMembers(List.copyOf(content.members))
                .setVotingMembers(List.copyOf(content.voters))
                .setEndpoint(content.endpoint)
                .setMode(content.mode)
                .build();
    }

    static void membersView(BinaryWriter out, RaftGroupMembersView view) {
        List<ReplicaEndpoint> voters = ReplicaEndpoint.listOf(view.getVotingMembers());
        MEMBERS.encode(out, new Members(view.getLogIndex(), ReplicaEndpoint.listOf(view.getMembers()), voters));
    }

    static RaftGroupMembersView membersView(BinaryReader in) throws BadMessageException {
        Members content = MEMBERS.decode(in);
        if (content.logIndex < 0) {
            throw new BadMessageException("negative index: " + content.logIndex);
        }
        return membersView(content.logIndex, content.members, content.voters);
    }

    static RaftGroupMembersView membersView(
            long logIndex, List<ReplicaEndpoint> members, List<ReplicaEndpoint> voters) {
        return MODEL.createRaftGroupMembersViewBuilder()
                .setLogIndex(logIndex)
                .setMembers(List.copyOf(members))
                .setVotingMembers(List.copyOf(voters))
                .build();
    }

    static void snapshotChunk(BinaryWriter out, SnapshotChunk chunk) {
        out.number(chunk.getIndex()).number(chunk.getTerm()).bytes(((SnapshotPart) chunk.getOperation()).bytes());
        out.number(chunk.getSnapshotChunkIndex()).number(chunk.getSnapshotChunkCount());
        out.value(chunk.getGroupMembersView(), RaftModelCodec::membersView);
    }

    static SnapshotChunk snapshotChunk(BinaryReader in) throws BadMessageException {
        return MODEL.createSnapshotChunkBuilder()
                .setIndex(nonNegativeLong(in))
                .setTerm(nonNegativeInt(in))
                .setOperation(snapshotPart(in))
                .setSnapshotChunkIndex(nonNegativeInt(in))
                .setSnapshotChunkCount(nonNegativeInt(in))
                .setGroupMembersView(membersView(in))
                .build();
    }

    static SnapshotEntry snapshotEntry(int term, long index, List<SnapshotPart> parts, RaftGroupMembersView members) {
        List<SnapshotChunk> chunks = new ArrayList<>();
        for (SnapshotPart part : parts) {
            chunks.add(MODEL.createSnapshotChunkBuilder()
                    .setIndex(index)
                    .setTerm(term)
                    .setOperation(part)
                    .setSnapshotChunkIndex(chunks.size())
                    .setSnapshotChunkCount(parts.size())
                    .setGroupMembersView(members)
                    .build());
        }
        return MODEL.createSnapshotEntryBuilder()
                .setIndex(index)
                .setTerm(term)
                .setSnapshotChunks(chunks)
                .setGroupMembersView(members)
                .build();
    }

    private static SnapshotPart snapshotPart(BinaryReader in) throws BadMessageException {
        byte[] bytes = in.bytes();
        return () -> bytes;
    }
}
