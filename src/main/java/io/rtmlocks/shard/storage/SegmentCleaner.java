// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import io.rtmlocks.shard.storage.LogRecord.Found;
import io.rtmlocks.shard.storage.LogRecord.Kind;
import io.rtmlocks.shard.storage.Segment.SegmentScan;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Copies the entries that idle shards still need from the oldest segment to the end of the log, so that the segment can be deleted.
 *
 * <p>While more than half of the log is garbage, it cleans one segment for each new one. That bounds the log at about twice its live
 * entries plus {@link #SPARSE_SEGMENTS_MIN} segments, and the copying at the rate of new writes.
 */
final class SegmentCleaner {
    /** A log of up to this many segments is never cleaned. */
    static final int SPARSE_SEGMENTS_MIN = 4;

    /** How many bytes are copied per sync. Kept small so that other records are not delayed for long. */
    private static final int SLICE_BYTES = 256 * 1024;

    private final LogContext log;
    private final LogWriter writer;
    private boolean running;

    private record EntryKey(int shard, long index) {}

    SegmentCleaner(LogContext log, LogWriter writer) {
        this.log = log;
        this.writer = writer;
    }

    /** Called on the log's thread when a new segment was begun. */
    void onNewSegment() {
        Segment segment = writer.sparseSegment((long) SPARSE_SEGMENTS_MIN * log.settings.segmentBytes());
        if (segment != null && !running) {
            running = true;
            log.background(() -> move(segment, entries(segment)));
        }
    }

    /** The last record of each entry in the segment. */
    private ArrayDeque<LogRecord> entries(Segment segment) throws IOException {
        Map<EntryKey, LogRecord> entries = new LinkedHashMap<>();
        LogRecord.Codec codec = new LogRecord.Codec(log.owner, segment.name);
        for (Found found : new SegmentScan(LogReader.content(log.disk, segment.name), codec).records) {
            LogRecord record = found.record();
            if (found.intact() && record.isEntry()) {
                entries.put(new EntryKey(record.shard(), record.index()), record);
            }
        }
        return new ArrayDeque<>(entries.values());
    }

    private void move(Segment from, ArrayDeque<LogRecord> entries) {
        int bytes = 0;
        while (!entries.isEmpty() && bytes < SLICE_BYTES) {
            LogRecord entry = entries.removeFirst();
            bytes += entry.bytes();
            writer.add(LogRecord.ALL_SHARDS, () -> move(from, entry));
        }
        writer.add(LogRecord.ALL_SHARDS, () -> {
            if (entries.isEmpty()) {
                running = false;
            } else {
                writer.afterSync(() -> log.background(() -> move(from, entries)));
            }
            return true;
        });
    }

    private boolean move(Segment from, LogRecord entry) {
        boolean isStillThere = writer.shard(entry.shard()).entries.get(entry.index()) == from;
        return !isStillThere
                || writer.write(
                        new LogRecord(Kind.MOVED_ENTRY, entry.shard(), entry.term(), entry.index(), entry.payload()));
    }
}
