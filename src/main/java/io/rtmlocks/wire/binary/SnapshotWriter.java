// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.SnapshotScan;
import io.rtmlocks.lock.journal.JournalEntry;
import io.rtmlocks.lock.model.CallRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Encodes a snapshot one slice at a time, in the layout that {@link SnapshotCodec} describes. It uses the format version of the lock table,
 * which every node of the cluster supports.
 *
 * <p>Cached replies make up most of a snapshot. They are immutable, so they are encoded only when the bytes of their part are needed.
 */
public final class SnapshotWriter {

    /** The approximate size of a cached reply. */
    public static final int CACHED_REPLY_BYTES = 64;

    private final long lastIndex;
    private final Queue<Section<?>> sections = new ArrayDeque<>();
    private final int partBytes;
    private final BinaryWriter out;
    private final List<SnapshotPart> parts = new ArrayList<>();
    private final List<SnapshotPart> replyParts = new ArrayList<>();
    private List<List<Snapshot.CachedReply>> nextReplies = new ArrayList<>();
    private long nextReplyBytes;
    private long replyBytes;
    private long bytesInParts;

    /** Values that are written one in each step. */
    private record Section<T>(Iterator<T> values, Consumer<T> writer) {
        void writeNext() {
            writer.accept(values.next());
        }
    }

    /** @param partBytes the size at which a part ends */
    public SnapshotWriter(SnapshotScan scan, int partBytes) {
        this(scan.header(), partBytes);
        addJournal(scan.header(), scan.journalSize(), scan.journal());
        addCallRecords(scan.header(), scan.callRecordCount(), scan.callRecords());
        addList(scan.channelCount(), scan.channels(), this::writeChannel);
        addList(scan.sessionCount(), scan.sessions(), this::writeSession);
    }

    /** @param partBytes the size at which a part ends */
    public SnapshotWriter(Snapshot snapshot, int partBytes) {
        this(snapshot.header(), partBytes);
        addJournal(
                snapshot.header(), snapshot.journal().size(), snapshot.journal().iterator());
        addCallRecords(
                snapshot.header(),
                snapshot.callRecords().size(),
                snapshot.callRecords().iterator());
        addList(snapshot.channels().size(), snapshot.channels().iterator(), this::writeChannel);
        addList(snapshot.sessions().size(), snapshot.sessions().iterator(), this::writeSession);
    }

    private SnapshotWriter(Snapshot.Header header, int partBytes) {
        this.lastIndex = header.lastIndex();
        this.partBytes = partBytes;
        this.out = new BinaryWriter(header.version()).value(header, SnapshotCodec.HEADER);
    }

    /** Writes a whole snapshot at once, see {@link #finish}. */
    public static List<SnapshotPart> encode(Snapshot snapshot, int targetPartBytes) {
        return new SnapshotWriter(snapshot, targetPartBytes).finish().parts();
    }

    /** One of the snapshot's lists, such as its channels. Its size comes first. */
    private <T> void addList(int size, Iterator<T> elements, Consumer<T> writer) {
        sections.add(new Section<>(List.of((long) size).iterator(), out::number));
        sections.add(new Section<>(elements, writer));
    }

    private void addJournal(Snapshot.Header header, int size, Iterator<JournalEntry> entries) {
        if (header.journal() != null) {
            addList(size, entries, entry -> SnapshotCodec.JOURNAL_ENTRY.encode(out, entry));
        }
    }

    private void addCallRecords(Snapshot.Header header, int size, Iterator<CallRecord> records) {
        if (header.hasCallRecords()) {
            addList(size, records, record -> SnapshotCodec.CALL_RECORD.encode(out, record));
        }
    }

    /**
     * Writes the next journal entries, call records, channels and sessions, and stops after about {@code sliceBytes} bytes.
     *
     * @return whether all of them have been written
     */
    public boolean write(int sliceBytes) {
        long endBytes = bytesInParts + out.size() + sliceBytes;
        while (bytesInParts + out.size() < endBytes) {
            if (sections.isEmpty()) {
                return true;
            }
            if (sections.element().values.hasNext()) {
                sections.element().writeNext();
            } else {
                sections.remove();
            }
            if (out.size() >= partBytes) {
                addWrittenParts();
            }
        }
        return false;
    }

    private void writeChannel(Snapshot.ChannelState channel) {
        SnapshotCodec.CHANNEL.encode(out, channel);
    }

    private void writeSession(Snapshot.SessionState session) {
        SnapshotCodec.SESSION.encode(out, session.withCachedReplies(List.of()));
        nextReplies.add(session.cachedReplies());
        nextReplyBytes += 1 + (long) session.cachedReplies().size() * CACHED_REPLY_BYTES;
        if (nextReplyBytes >= partBytes) {
            replyParts.add(takeNextReplies());
        }
    }

    private void addWrittenParts() {
        byte[] bytes = out.toBytes();
        bytesInParts += bytes.length;
        for (int from = 0; from < bytes.length; from += partBytes) {
            byte[] part = Arrays.copyOfRange(bytes, from, from + Math.min(bytes.length - from, partBytes));
            parts.add(() -> part);
        }
    }

    private SnapshotPart takeNextReplies() {
        List<List<Snapshot.CachedReply>> replies = nextReplies;
        int version = out.version();
        replyBytes += nextReplyBytes;
        nextReplies = new ArrayList<>();
        nextReplyBytes = 0;
        return () -> {
            BinaryWriter writer = new BinaryWriter(version);
            replies.forEach(ofSession -> writer.list(ofSession, SnapshotCodec.CACHED_REPLY));
            return writer.toBytes();
        };
    }

    /**
     * Writes what is left. Call it once.
     *
     * @return at least one part; exactly one for a small snapshot
     */
    public EncodedSnapshot finish() {
        while (!write(Integer.MAX_VALUE)) {
            addWrittenParts();
        }
        boolean isSmall = parts.isEmpty() && replyParts.isEmpty() && out.size() + nextReplyBytes <= partBytes;
        addWrittenParts();
        parts.addAll(replyParts);
        if (!nextReplies.isEmpty()) {
            parts.add(takeNextReplies());
        }
        List<SnapshotPart> all = List.copyOf(parts);
        return new EncodedSnapshot(
                isSmall ? List.of(() -> SnapshotCodec.join(all)) : all, lastIndex, bytesInParts + replyBytes);
    }
}
