// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.journal.JournalEntry;
import io.rtmlocks.lock.model.CallRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes a snapshot that {@link SnapshotWriter} has written. A snapshot consists of the header, the journal entries and call records (if
 * the header says so), the channels, the sessions, and finally the cached replies of each session. Its bytes are split into parts, because
 * a single array would be too large.
 *
 * <p>Later releases must be able to read stored snapshots. {@link ComponentCodec} has the rules for that.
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
