// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static io.rtmlocks.shard.raft.RaftInternals.MODEL;

import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.rtmlocks.shard.log.StoredTable;
import io.rtmlocks.shard.storage.ShardContents;
import io.rtmlocks.shard.storage.ShardContents.StoredSnapshot;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import io.rtmlocks.wire.binary.SnapshotPart;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the persistent state of a Raft endpoint: term, vote, log and snapshot.
 *
 * <p>The methods return before the disk has synced, unlike the contract of {@link RaftStore}. {@link DurableTransport}
 * holds back each message that depends on unsynced state: every vote request, vote and append response. The leader sends new entries to its
 * followers while it is still syncing them, but counts its own copy of an entry towards the majority only after the sync.
 */
final class RaftStateStore implements RaftStore {

    private static final int FIRST_TERM = 1;
    private static final int ENDPOINT_KEY = 0;
    private static final int MEMBERS_KEY = 1;
    private static final int TERM_KEY = 2;
    private static final BinaryCodec<Endpoint> ENDPOINT = BinaryCodecs.of(Endpoint.class);
    private static final BinaryCodec<Term> TERM = BinaryCodecs.of(Term.class);

    private record Endpoint(ReplicaEndpoint endpoint, boolean isVoter) {}

    private record Term(int term, @Nullable ReplicaEndpoint votedFor) {}

    private final ReplicaStorage storage;
    private final Map<Integer, SnapshotChunk> receivedChunks = new TreeMap<>();
    private long installedSnapshotIndex;
    private boolean isInstalling;

    RaftStateStore(ReplicaStorage storage) {
        this.storage = storage;
    }

    /** @return the endpoint that has written the contents; null if it has not stored its initial members */
    static @Nullable ReplicaEndpoint endpointOf(ShardContents found) throws BadMessageException {
        byte[] endpoint = found.state().get(ENDPOINT_KEY);
        return endpoint == null || !found.state().containsKey(MEMBERS_KEY)
                ? null
                : ENDPOINT.decode(new BinaryReader(endpoint)).endpoint;
    }

    /** @param self the endpoint that wrote the contents, as returned by {@link #endpointOf} */
    static RestoredRaftState read(ReplicaEndpoint self, ShardContents found)
            throws BadMessageException, StorageException {
        byte[] members = Objects.requireNonNull(found.state().get(MEMBERS_KEY));
        byte[] term = found.state().get(TERM_KEY);
        return stateOf(
                self,
                RaftModelCodec.membersView(new BinaryReader(members)),
                term == null ? new Term(0, null) : TERM.decode(new BinaryReader(term)),
                readSnapshot(found),
                readEntries(found));
    }

    /** The state of an initial member of a new group, which begins with a snapshot. */
    static RestoredRaftState firstState(ReplicaEndpoint self, List<ReplicaEndpoint> members, List<SnapshotPart> table) {
        RaftGroupMembersView view = RaftModelCodec.membersView(0, members, members);
        SnapshotEntry snapshot = RaftModelCodec.snapshotEntry(FIRST_TERM, 1, table, view);
        return stateOf(self, view, new Term(FIRST_TERM, null), snapshot, List.of());
    }

    /**
     * Builds the state from which MicroRaft starts. Whether the replica votes is taken from the members at the start of the log; replaying
     * the entries repeats any later promotion. The voter flag that MicroRaft stores separately is ignored: the node may have stopped
     * between two writes of a promotion, and MicroRaft 0.9 does not start if the flag contradicts the snapshot.
     */
    private static RestoredRaftState stateOf(
            ReplicaEndpoint self,
            RaftGroupMembersView initialMembers,
            Term term,
            @Nullable SnapshotEntry snapshot,
            List<LogEntry> entries) {
        RaftGroupMembersView members = snapshot == null ? initialMembers : snapshot.getGroupMembersView();
        RaftEndpointPersistentState endpoint = MODEL.createRaftEndpointPersistentStateBuilder()
                .setLocalEndpoint(self)
                .setVoting(members.getVotingMembers().contains(self))
                .build();
        RaftTermPersistentState vote = MODEL.createRaftTermPersistentStateBuilder()
                .setTerm(term.term)
                .setVotedFor(term.votedFor)
                .build();
        return new RestoredRaftState(endpoint, initialMembers, vote, snapshot, entries);
    }

    private static @Nullable SnapshotEntry readSnapshot(ShardContents found)
            throws BadMessageException, StorageException {
        StoredSnapshot snapshot = found.snapshot();
        if (snapshot == null) {
            return null;
        }
        List<byte[]> pieces = found.snapshotPieces();
        RaftGroupMembersView members = RaftModelCodec.membersView(new BinaryReader(pieces.getFirst()));
        List<SnapshotPart> parts = StoredTable.partsOf(pieces.subList(1, pieces.size()));
        return RaftModelCodec.snapshotEntry((int) snapshot.term(), snapshot.index(), parts, members);
    }

    private static List<LogEntry> readEntries(ShardContents found) throws BadMessageException {
        List<LogEntry> entries = new ArrayList<>();
        for (ShardContents.LogEntry entry : found.entries()) {
            entries.add(MODEL.createLogEntryBuilder()
                    .setIndex(entry.index())
                    .setTerm((int) entry.term())
                    .setOperation(RaftModelCodec.operation(entry.payload()))
                    .build());
        }
        return entries;
    }

    /** Stores a {@link #firstState}. */
    void save(RestoredRaftState first) {
        persistAndFlushLocalEndpoint(first.getLocalEndpointPersistentState());
        persistAndFlushInitialGroupMembers(first.getInitialGroupMembers());
        persistAndFlushTerm(first.getTermPersistentState());
        chunksOf(first.getSnapshotEntry()).forEach(this::persistSnapshotChunk);
    }

    private void saveState(int key, BinaryWriter value) {
        byte[] bytes = value.toBytes();
        storage.write(log -> log.saveState(key, bytes));
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) {
        Endpoint endpoint = new Endpoint((ReplicaEndpoint) state.getLocalEndpoint(), state.isVoting());
        saveState(ENDPOINT_KEY, new BinaryWriter().value(endpoint, ENDPOINT));
        storage.saveVoter(state.isVoting());
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {
        saveState(MEMBERS_KEY, new BinaryWriter().value(members, RaftModelCodec::membersView));
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState state) {
        Term term = new Term(state.getTerm(), (ReplicaEndpoint) state.getVotedFor());
        saveState(TERM_KEY, new BinaryWriter().value(term, TERM));
    }

    @Override
    public void persistLogEntries(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            byte[] operation = RaftModelCodec.operation(entry.getOperation());
            storage.write(log -> log.append(new ShardContents.LogEntry(entry.getTerm(), entry.getIndex(), operation)));
        }
    }

    /**
     * Collects the chunks that a leader sends, and stores the snapshot when all have arrived.
     *
     * <p>MicroRaft installs a snapshot only if the log lacks the snapshot's last entry. Any entries after that index can then never be
     * committed, so they are removed first. The entries up to that index stay until the snapshot is durable: this replica may have
     * acknowledged them.
     */
    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        receivedChunks.values().removeIf(each -> each.getIndex() != chunk.getIndex());
        receivedChunks.put(chunk.getSnapshotChunkIndex(), chunk);
        if (receivedChunks.size() == chunk.getSnapshotChunkCount()) {
            Iterable<byte[]> pieces = pieces(chunk.getGroupMembersView(), receivedChunks.values());
            storage.write(log -> log.truncateFrom(chunk.getIndex() + 1));
            storage.write(log -> log.installSnapshot(chunk.getTerm(), chunk.getIndex(), pieces));
            installedSnapshotIndex = chunk.getIndex();
            isInstalling = true;
            storage.whenDurable(() -> isInstalling = false);
            receivedChunks.clear();
        }
    }

    /**
     * Whether the disk is ready for another snapshot. This needs its own check, because a snapshot stays in memory until it is written, and
     * does not count towards the storage's limit on queued bytes.
     */
    boolean takesSnapshot() {
        return !isInstalling && !storage.isStalled() && storage.takesCommands();
    }

    /** Stores a snapshot that this replica took. It replaces the entries before it. */
    void saveSnapshot(SnapshotEntry snapshot) {
        Iterable<byte[]> pieces = pieces(snapshot.getGroupMembersView(), chunksOf(snapshot));
        storage.write(log -> log.saveSnapshot(snapshot.getTerm(), snapshot.getIndex(), pieces));
    }

    private static List<SnapshotChunk> chunksOf(SnapshotEntry snapshot) {
        return ((List<?>) snapshot.getOperation())
                .stream().map(SnapshotChunk.class::cast).toList();
    }

    /** The pieces of a stored snapshot: first the group's members, then the parts of the table, which are encoded lazily. */
    private static Iterable<byte[]> pieces(RaftGroupMembersView members, Collection<SnapshotChunk> chunks) {
        List<SnapshotPart> parts =
                chunks.stream().map(each -> (SnapshotPart) each.getOperation()).toList();
        byte[] first =
                new BinaryWriter().value(members, RaftModelCodec::membersView).toBytes();
        return () -> Stream.concat(Stream.of(first), parts.stream().map(SnapshotPart::bytes))
                .iterator();
    }

    /**
     * Ignores a truncation at or before an installed snapshot's index. MicroRaft asks to discard all uncommitted entries after the last
     * chunk, but these must stay until the snapshot is durable. See {@link #persistSnapshotChunk}.
     */
    @Override
    public void truncateLogEntriesFrom(long index) {
        if (index > installedSnapshotIndex) {
            storage.write(log -> log.truncateFrom(index));
        }
    }

    /** Does nothing: the storage removes entries when it has stored the snapshot that replaces them. */
    @Override
    public void truncateLogEntriesUntil(long index) {}

    @Override
    public void deleteSnapshotChunks(long index, int chunkCount) {
        receivedChunks.clear();
    }

    /** Does nothing: the log's own thread syncs as soon as something is written. */
    @Override
    public void flush() {}
}
