// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import io.rtmlocks.shard.storage.LogRecord.SnapshotMark;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of a shard that follows from its records. {@link LogWriter} and {@link LogReader} apply the same records to it.
 *
 * <pre>
 * ENTRY        adds an entry after the last
 * MOVED_ENTRY  repeats an entry of an old segment, so that the segment can be deleted
 * TRUNCATE     removes the entries from an index on
 * STATE        replaces a small value
 * SNAPSHOT     names a complete snapshot file; removes the entries up to its index
 * CLEAR        removes everything
 * </pre>
 */
final class ShardState {
    private static final SnapshotMark NO_SNAPSHOT = new SnapshotMark(0, 0, 0);

    final int shard;
    final EntrySegments entries = new EntrySegments();
    final Map<Integer, byte[]> values = new TreeMap<>();
    private SnapshotMark snapshot = NO_SNAPSHOT;
    private long sequence;
    private int clears;

    ShardState(int shard) {
        this.shard = shard;
    }

    SnapshotMark snapshot() {
        return snapshot;
    }

    /** Number of the last record that was applied. */
    long sequence() {
        return sequence;
    }

    /** How often the shard was cleared since the log was opened. */
    int clears() {
        return clears;
    }

    void apply(long recordSequence, LogRecord record, Segment segment) {
        sequence = recordSequence;
        switch (record.kind()) {
            case ENTRY -> entries.add(record.index(), segment);
            case MOVED_ENTRY -> entries.replace(record.index(), segment);
            case TRUNCATE -> entries.removeFrom(record.index());
            case STATE -> values.put((int) record.index(), record.payload());
            case SNAPSHOT -> {
                long file = ByteBuffer.wrap(record.payload()).getLong();
                snapshot = new SnapshotMark(record.term(), record.index(), file);
                entries.removeBefore(record.index() + 1);
            }
            case CLEAR -> clear();
            default -> throw new IllegalArgumentException(record.kind() + " is not about a shard");
        }
    }

    LogRecord.Checkpoint.Shard toCheckpoint() {
        return new LogRecord.Checkpoint.Shard(shard, sequence, snapshot, entries.last(), values);
    }

    /** Adopts the state in a checkpoint, and keeps only the entries in its range. */
    void restore(LogRecord.Checkpoint.Shard checkpoint) {
        sequence = checkpoint.sequence();
        snapshot = checkpoint.snapshot();
        entries.setRange(snapshot.index() + 1, checkpoint.lastIndex());
        values.clear();
        values.putAll(checkpoint.values());
    }

    void clear() {
        entries.startAt(1);
        values.clear();
        snapshot = NO_SNAPSHOT;
        clears++;
    }

    /**
     * Tracks which segment holds each entry of a shard, for a contiguous range of indexes. The segment is null if the entry's record is
     * missing. Also updates each segment's count of live entries.
     */
    static final class EntrySegments {
        private final ArrayList<@Nullable Segment> segments = new ArrayList<>();

        /** Index of the first entry, or of the next one if there is none. */
        private long first = 1;

        /** Index of the last entry; the one before {@link #first} if there is none. */
        long last() {
            return first + segments.size() - 1;
        }

        @Nullable
        Segment get(long index) {
            return index < first || index > last() ? null : segments.get((int) (index - first));
        }

        /** Adds an entry. After a gap in the indexes, which means that records are missing, the earlier entries are dropped. */
        void add(long index, Segment segment) {
            if (index != last() + 1) {
                startAt(index);
            }
            segments.add(segment);
            segment.entryAdded();
        }

        /** Records that an entry has moved to another segment. Does nothing if the shard no longer has the entry. */
        void replace(long index, Segment segment) {
            if (index >= first && index <= last()) {
                removed(segments.set((int) (index - first), segment));
                segment.entryAdded();
            }
        }

        void removeFrom(long index) {
            remove((int) Math.max(0, index - first), segments.size());
        }

        /** Removes the entries before this index, which becomes the first index. */
        void removeBefore(long index) {
            if (index > last()) {
                startAt(index);
            } else if (index > first) {
                remove(0, (int) (index - first));
                first = index;
            }
        }

        /** Removes all entries; the next one has this index. */
        void startAt(long index) {
            remove(0, segments.size());
            first = index;
        }

        /** Sets the range of indexes. Entries outside it are removed, and indexes inside it that have no entry are marked as missing. */
        void setRange(long from, long to) {
            if (first > from) {
                segments.addAll(0, Collections.nCopies((int) (Math.min(first, to + 1) - from), null));
                first = from;
            }
            removeBefore(from);
            removeFrom(to + 1);
            while (last() < to) {
                segments.add(null);
            }
        }

        /** Index of the first entry whose record is missing, 0 if there is none. */
        long firstMissing() {
            int at = segments.indexOf(null);
            return at < 0 ? 0 : first + at;
        }

        private void remove(int from, int to) {
            if (from < to) {
                List<@Nullable Segment> removed = segments.subList(from, to);
                removed.forEach(EntrySegments::removed);
                removed.clear();
            }
        }

        private static void removed(@Nullable Segment segment) {
            if (segment != null) {
                segment.entryRemoved();
            }
        }
    }
}
