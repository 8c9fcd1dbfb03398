// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import io.rtmlocks.shard.storage.FileReport.Finding;
import io.rtmlocks.shard.storage.LogRecord.Checkpoint;
import io.rtmlocks.shard.storage.LogRecord.Found;
import io.rtmlocks.shard.storage.LogRecord.Kind;
import io.rtmlocks.shard.storage.Segment.SegmentScan;
import io.rtmlocks.shard.storage.ShardContents.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads all segments of a folder, changes nothing, and decides what is an unfinished write and what is damage.
 *
 * <pre>
 * found                                                  | treated as       | consequence
 * -------------------------------------------------------+------------------+------------------------------------------
 * zeros after the last record                            | the end          | none
 * bad bytes in the last segment, and no record says that | unfinished write | cut off with a warning: nobody got an
 *   they were synced                                     |                  | acknowledgement
 * bad bytes that a later record, or a record of a later  | damage           | see below
 *   segment, says were synced                            |                  |
 * a file shorter than it was created, a missing segment, | damage           | see below
 *   a damaged file header with bad bytes after it        |                  |
 * a damaged file header, valid records or zeros after    | a damaged header | a warning: records verify the owner too
 * a file that is not complete ({@code .new})             | unfinished write | ignored, and deleted on opening
 * a missing or damaged snapshot that a shard needs       | damage           | the shard does not open
 * a snapshot whose read fails                            | unknown          | it is checked when it is read again
 *
 * after damage, a shard whose next record                | is
 * -------------------------------------------------------+-------------------------------------------------------------
 * has the next sequence number                           | intact: it lost nothing
 * is a checkpoint, and no entry is missing at the end    | intact: the checkpoint replaces the lost records
 * is a checkpoint, and an entry is missing               | damaged
 * has a later number, and no checkpoint follows          | damaged: its term and vote may be outdated
 * does not exist                                         | damaged: its last records may have been destroyed
 * </pre>
 *
 * <p>Two kinds of data loss cannot be detected, because they look like an unfinished write: damage to the last write before a crash, which
 * is truncated with a warning, and the deletion of all the newest files.
 */
final class LogReader {
    /** The segments with records or damage, in order. */
    final List<Segment> segments = new ArrayList<>();

    final Map<Integer, ShardReplay> shards = new TreeMap<>();
    final Map<Integer, ShardContents> contents = new TreeMap<>();
    final List<FileReport> reports = new ArrayList<>();

    /** Why some snapshots could not be checked. */
    final List<IOException> failedReads = new ArrayList<>();

    /** Describes damage that may have destroyed every record of some shard, which would then look new; null if there is none. */
    @Nullable
    String hidden;

    /** Where the next record goes in the last of {@link #segments}; 0 if nothing can be appended to that segment. */
    int endOfLog;

    /** The position up to which the last of {@link #segments} is known to be synced. At most {@link #endOfLog}. */
    int synced;

    /** The number of the next segment. Segments with this number or a higher one have no records. */
    long nextNumber = 1;

    /** Whether the file of the next segment exists already. */
    boolean nextExists;

    private final Disk disk;
    private final LogOwner owner;

    /** @throws StorageException if the folder belongs to another node, or has the format of a later release */
    LogReader(Disk disk, LogOwner owner) throws IOException {
        this.disk = disk;
        this.owner = owner;
        readSegments();
        shards.forEach((shard, replay) -> contents.put(
                shard,
                ShardContents.of(disk, owner, replay.state, replay.entries(), replay.damage(), failedReads::add)));
    }

    private void readSegments() throws IOException {
        List<Long> numbers = disk.list().stream()
                .map(LogFile::segmentNumber)
                .filter(number -> number > 0)
                .sorted()
                .toList();
        if (numbers.isEmpty() && disk.list().stream().anyMatch(LogFile::isNumbered)) {
            damaged(LogFile.segmentName(1), "all segment files are missing");
        }
        long lastUsed = lastUsed(numbers);
        long previous = 0;
        for (long number : numbers) {
            if (previous > 0 && number != previous + 1) {
                damaged(LogFile.segmentName(previous + 1), "the file is missing");
                nextNumber = number;
                endOfLog = 0;
            }
            read(number, lastUsed);
            previous = number;
        }
    }

    /** The last segment with a record. Earlier segments were synced before it began, so bad bytes in them are damage. */
    private long lastUsed(List<Long> numbers) throws IOException {
        for (int i = numbers.size() - 1; i >= 0; i--) {
            String name = LogFile.segmentName(numbers.get(i));
            if (!scan(name, content(disk, name)).records.isEmpty()) {
                return numbers.get(i);
            }
        }
        return 0;
    }

    private void read(long number, long lastUsed) throws IOException {
        String name = LogFile.segmentName(number);
        ByteBuffer file = content(disk, name);
        LogFile header = header(name, file);
        SegmentScan scan = scan(name, file);
        Segment segment = new Segment(number, file.limit());
        int reportsBefore = reports.size();
        int end = replay(scan, segment, number == lastUsed ? scan.endOfLog() : Integer.MAX_VALUE);
        boolean damaged = checkEnd(name, header, scan, end, number >= lastUsed);
        if (damaged || end > LogFile.HEADER_BYTES) {
            segments.add(segment);
            endOfLog = damaged ? 0 : end;
            synced = Math.min(scan.synced, endOfLog);
            nextNumber = number + 1;
        } else if (number == nextNumber) {
            nextExists = header != null;
        }
        if (reports.size() == reportsBefore) {
            report(name, Finding.GOOD, scan.records.size() + " records");
        }
    }

    /** Checks the bytes after the last record. Returns whether they are damaged, so that records may have been lost. */
    private boolean checkEnd(
            String name, @Nullable LogFile header, SegmentScan scan, int end, boolean mayBeUnfinished) {
        boolean bytesMissing =
                header == null ? scan.fileBytes < LogFile.HEADER_BYTES : header.bytes() != scan.fileBytes;
        if (bytesMissing) {
            damaged(name, "at byte " + scan.fileBytes + ": the rest of the file is missing");
            return true;
        }
        if (header == null) {
            report(name, Finding.DAMAGED, "the file header is damaged");
        }
        if (scan.usedBytes <= end) {
            return false;
        }
        String place = "at byte " + end + ": ";
        if (mayBeUnfinished && (header != null || !scan.records.isEmpty())) {
            report(name, Finding.UNFINISHED, place + "unfinished write");
            return false;
        }
        damaged(name, place + "damaged");
        return true;
    }

    private @Nullable LogFile header(String name, ByteBuffer file) throws IOException {
        LogFile header = LogFile.read(disk, name, file);
        if (header != null && !header.owner().equals(owner)) {
            throw new StorageException(disk + " belongs to " + header.owner() + ", but this is " + owner
                    + ": give each node a folder of its own");
        }
        return header;
    }

    /** Applies the records before a position. Returns where the last one ends. */
    private int replay(SegmentScan scan, Segment segment, int until) {
        long end = LogFile.HEADER_BYTES;
        for (Found found : scan.records) {
            if (found.position() >= until) {
                break;
            }
            if (found.position() > end) {
                damaged(segment.name, "at byte " + end + ": damaged");
            }
            apply(found, segment);
            end = found.end();
        }
        return (int) Math.min(end, segment.bytes);
    }

    private void apply(Found found, Segment segment) {
        ShardReplay.Place place = new ShardReplay.Place(disk, segment, found.position());
        LogRecord record = found.record();
        if (!found.intact()) {
            report(segment.name, Finding.DAMAGED, "at byte " + found.position() + ": damaged");
            if (record.kind() != Kind.CHECKPOINT) {
                shard(record.shard()).suspect(place + ": damaged");
            }
        } else if (record.kind() == Kind.CHECKPOINT) {
            Checkpoint checkpoint = Checkpoint.read(record);
            checkpoint.shards().forEach(shard -> shard(shard.shard()).apply(shard, place));
            hidden = checkpoint.complete() ? null : place + ": earlier damage may hide this shard";
        } else {
            shard(record.shard()).apply(found, place);
        }
    }

    private ShardReplay shard(int shard) {
        return shards.computeIfAbsent(shard, number -> new ShardReplay(number, hidden));
    }

    /** Records damage that may have destroyed records of any shard. */
    private void damaged(String name, String detail) {
        report(name, Finding.DAMAGED, detail);
        String damage = disk + "/" + name + ": " + detail;
        hidden = damage;
        shards.values().forEach(shard -> shard.suspect(damage));
    }

    private void report(String name, Finding finding, String detail) {
        reports.add(new FileReport(name, finding, detail));
    }

    private SegmentScan scan(String name, ByteBuffer file) {
        return new SegmentScan(file, new LogRecord.Codec(owner, name));
    }

    static long size(Disk disk, String name) throws IOException {
        try (Disk.File file = disk.open(name)) {
            return file.size();
        }
    }

    static ByteBuffer content(Disk disk, String name) throws IOException {
        try (Disk.File file = disk.open(name)) {
            ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(content, 0);
            return content.flip();
        }
    }

    /** Applies the records of a shard while the log is opened, and detects missing records by gaps in their sequence numbers. */
    static final class ShardReplay {
        final ShardState state;

        /** The last record of each entry after the snapshot, by index; this includes entries that were truncated later. */
        private final NavigableMap<Long, LogEntry> entries = new TreeMap<>();

        /** Damage that was found after this shard's last record, and may have destroyed a later one. */
        private @Nullable String suspected;

        /**
         * Damage that is known to have destroyed a record of this shard. The shard's saved values, such as its term and vote, are unknown
         * until the next checkpoint.
         */
        private @Nullable String missing;

        /** The latest value of {@link #missing}, kept after a checkpoint so that it can be reported as the cause of a missing entry. */
        private @Nullable String lastMissing;

        record Place(Disk disk, Segment segment, long position) {
            @Override
            public String toString() {
                return disk + "/" + segment.name + " at byte " + position;
            }
        }

        ShardReplay(int shard, @Nullable String suspected) {
            this.state = new ShardState(shard);
            this.suspected = suspected;
        }

        void suspect(String damage) {
            if (suspected == null) {
                suspected = damage;
            }
        }

        void apply(Found found, Place place) {
            LogRecord record = found.record();
            if (record.kind() == Kind.CLEAR) {
                missing = null;
            } else if (found.sequence() != state.sequence() + 1) {
                recordsMissing(place);
            }
            suspected = null;
            state.apply(found.sequence(), record, place.segment());
            if (record.isEntry()) {
                entries.put(record.index(), new LogEntry(record.term(), record.index(), record.payload()));
            }
            entries.headMap(state.snapshot().index(), true).clear();
        }

        /** The entries that the shard has at the end of the log. */
        List<LogEntry> entries() {
            return entries.values().stream()
                    .filter(entry -> state.entries.get(entry.index()) != null)
                    .toList();
        }

        void apply(Checkpoint.Shard checkpoint, Place place) {
            if (checkpoint.sequence() != state.sequence()) {
                recordsMissing(place);
            }
            suspected = null;
            missing = null;
            state.restore(checkpoint);
        }

        private void recordsMissing(Place place) {
            missing = suspected != null ? suspected : place + ": records before this position are missing";
            lastMissing = missing;
            // Forget the entries read so far, because one of the missing records may have truncated them.
            state.clear();
        }

        /** What is wrong at the end of the log, null if the shard is intact. */
        @Nullable
        String damage() {
            if (suspected != null || missing != null) {
                return suspected != null ? suspected : missing;
            }
            long missingIndex = state.entries.firstMissing();
            return missingIndex == 0 ? null : lastMissing + " (entry " + missingIndex + ")";
        }
    }
}
