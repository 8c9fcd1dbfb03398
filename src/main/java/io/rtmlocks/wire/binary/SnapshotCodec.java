// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.journal.JournalEntry;
import io.rtmlocks.lock.model.CallRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The layout of a snapshot: its header, the entries of its journal and the records of calls if it has any, its channels, its sessions, and
 * at the end the cached replies of each session. A single array would be too large, so the bytes come in parts.
 *
 * <p>{@link SnapshotWriter} writes it. Later releases read stored snapshots, see {@link ComponentCodec}.
 */
public final class SnapshotCodec {

    static final BinaryCodec<Snapshot.Header> HEADER = BinaryCodecs.of(Snapshot.Header.class);
    static final BinaryCodec<JournalEntry> JOURNAL_ENTRY = BinaryCodecs.of(JournalEntry.class);
    static final BinaryCodec<CallRecord> CALL_RECORD = BinaryCodecs.of(CallRecord.class);
    static final BinaryCodec<Snapshot.ChannelState> CHANNEL = BinaryCodecs.of(Snapshot.ChannelState.class);
    static final BinaryCodec<Snapshot.SessionState> SESSION = BinaryCodecs.of(Snapshot.SessionState.class);
    static final BinaryCodec<Snapshot.CachedReply> CACHED_REPLY = BinaryCodecs.of(Snapshot.CachedReply.class);

    private SnapshotCodec() {}

    /** @param parts all parts in order */
    public static Snapshot decode(List<SnapshotPart> parts) throws BadMessageException {
        BinaryReader in = new BinaryReader(join(parts));
        Snapshot.Header header = HEADER.decode(in);
        List<JournalEntry> journal = header.journal() == null ? List.of() : in.list(JOURNAL_ENTRY);
        List<CallRecord> callRecords = header.hasCallRecords() ? in.list(CALL_RECORD) : List.of();
        List<Snapshot.ChannelState> channels = in.list(CHANNEL);
        List<Snapshot.SessionState> sessions = new ArrayList<>();
        for (Snapshot.SessionState session : in.list(SESSION)) {
            sessions.add(session.withCachedReplies(in.list(CACHED_REPLY)));
        }
        in.end();
        return new Snapshot(header, channels, sessions, journal, callRecords);
    }

    static byte[] join(List<SnapshotPart> parts) {
        List<byte[]> chunks = parts.stream().map(SnapshotPart::bytes).toList();
        int length = chunks.stream().mapToInt(chunk -> chunk.length).reduce(0, Math::addExact);
        ByteBuffer joined = ByteBuffer.allocate(length);
        chunks.forEach(joined::put);
        return joined.array();
    }
}
