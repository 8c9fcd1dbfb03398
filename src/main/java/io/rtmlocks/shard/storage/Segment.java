// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import io.rtmlocks.shard.storage.LogRecord.Found;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A segment file, and the count of its entries that are still needed. Owned by the thread that writes the log. */
final class Segment {
    final long number;
    final String name;
    final int bytes;

    private long entries;
    private long liveEntries;

    Segment(long number, int bytes) {
        this.number = number;
        this.name = LogFile.segmentName(number);
        this.bytes = bytes;
    }

    void entryAdded() {
        entries++;
        liveEntries++;
    }

    void entryRemoved() {
        liveEntries--;
    }

    boolean isNeeded() {
        return liveEntries > 0;
    }

    /** About how many bytes of the segment are still needed. */
    long liveBytes() {
        return entries == 0 ? 0 : bytes * liveEntries / entries;
    }

    /** The segment to which records are appended. Owned by the thread that writes the log. */
    static final class OpenSegment {
        final Segment segment;
        private final Disk.File file;
        private final LogRecord.Codec codec;
        private int synced;

        /** @param position where the next record goes; everything before it is synced */
        OpenSegment(Segment segment, Disk.File file, LogOwner owner, int position) {
            this.segment = segment;
            this.file = file;
            this.codec = new LogRecord.Codec(owner, segment.name);
            this.synced = position;
        }

        /** Whether a group of records with this size still fits. */
        boolean fits(int bytes) {
            return bytes <= segment.bytes - synced;
        }

        /** Adds a record to a group that begins at position 0 of the buffer. */
        void encode(ByteBuffer group, long sequence, LogRecord record) {
            codec.write(group, synced + group.position(), synced, sequence, record);
        }

        /** Writes a group and waits for the disk. After a {@link Disk.NoSpaceException} it can be repeated. */
        void sync(ByteBuffer group) throws IOException {
            ByteBuffer written = group.duplicate().flip();
            int bytes = written.remaining();
            file.write(written, synced);
            file.sync();
            synced += bytes;
        }

        void close() throws IOException {
            file.close();
        }
    }

    /**
     * Scans a segment file for its records, and for invalid bytes between them.
     *
     * <p>Each record states how far the file had been synced when it was written ({@link Found#synced}). Invalid bytes after the highest
     * such position are an unfinished write, which was never acknowledged and can be cut off. Invalid bytes before it are damage.
     */
    static final class SegmentScan {
        private static final ByteBuffer ZEROS = ByteBuffer.allocate(1024);

        /** The records with a valid header, in order. */
        final List<Found> records = new ArrayList<>();

        final int fileBytes;

        /** The offset of the file's trailing zeros. */
        final int usedBytes;

        /** The highest position that any record reports as synced. */
        final int synced;

        SegmentScan(ByteBuffer file, LogRecord.Codec codec) {
            fileBytes = file.limit();
            usedBytes = usedBytes(file);
            int syncedBefore = LogFile.HEADER_BYTES;
            for (int at = LogFile.HEADER_BYTES; at < usedBytes; ) {
                Found found = codec.read(file, at, at);
                if (found == null) {
                    at++;
                } else {
                    records.add(found);
                    syncedBefore = Math.max(syncedBefore, found.synced());
                    at = (int) Math.min(found.end(), fileBytes);
                }
            }
            synced = syncedBefore;
        }

        /** Where the next record goes, if this is the last segment with records: an unfinished write is cut off there. */
        int endOfLog() {
            long end = LogFile.HEADER_BYTES;
            for (Found found : records) {
                if (found.position() > end && end >= synced) {
                    return (int) end;
                }
                if (!found.intact() && found.position() >= synced) {
                    return (int) found.position();
                }
                end = found.end();
            }
            return (int) end;
        }

        /** The offset of a file's trailing zeros. */
        static int usedBytes(ByteBuffer file) {
            int end = file.limit();
            while (end >= ZEROS.limit()
                    && file.slice(end - ZEROS.limit(), ZEROS.limit()).equals(ZEROS)) {
                end -= ZEROS.limit();
            }
            while (end > 0 && file.get(end - 1) == 0) {
                end--;
            }
            return end;
        }
    }
}
