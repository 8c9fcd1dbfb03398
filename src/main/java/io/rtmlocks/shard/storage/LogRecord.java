// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One record of a segment or snapshot file. {@link ShardState} describes the effect of each kind.
 *
 * @param index the index of an entry or, for {@link Kind#STATE}, the key
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
record LogRecord(Kind kind, int shard, long term, long index, byte[] payload) {
    /** The shard number of records that concern all shards. */
    static final int ALL_SHARDS = -1;

    static final byte[] NO_PAYLOAD = {};
    static final int HEADER_BYTES = 48;

    /** The codes are part of the file format. */
    enum Kind {
        ENTRY(1),
        MOVED_ENTRY(2),
        TRUNCATE(3),
        STATE(4),
        SNAPSHOT(5),
        CLEAR(6),
        CHECKPOINT(7),
        SNAPSHOT_PIECE(8),
        SNAPSHOT_END(9);

        private static final Kind[] ALL = values();
        final int code;

        Kind(int code) {
            this.code = code;
        }

        static @Nullable Kind of(int code) {
            return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
        }
    }

    /**
     * Identifies the current snapshot of a shard.
     *
     * @param file number of its file, 0 if there is none
     */
    record SnapshotMark(long term, long index, long file) {
        String fileName() {
            return LogFile.snapshotName(file);
        }

        LogRecord toRecord(int shard) {
            byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(file).array();
            return new LogRecord(Kind.SNAPSHOT, shard, term, index, payload);
        }
    }

    static void checkBytes(byte[] bytes, int bytesMax) {
        if (bytes.length > bytesMax) {
            throw new IllegalArgumentException(bytes.length + " bytes are more than " + bytesMax);
        }
    }

    boolean isEntry() {
        return kind == Kind.ENTRY || kind == Kind.MOVED_ENTRY;
    }

    /** Size on the disk. */
    int bytes() {
        return HEADER_BYTES + payload.length;
    }

    /** A record with a valid header. If its payload is damaged, {@code intact} is false and the payload is empty. */
    record Found(long position, long end, long sequence, int synced, boolean intact, LogRecord record) {}

    /**
     * Reads and writes the records of one file. Not thread-safe.
     *
     * <pre>
     *  0 int  CRC32C of owner, file name, position and the bytes 4 to 47
     *  4 int  CRC32C of the payload
     *  8 int  length of the payload
     * 12 int  synced: everything in the file before this position was on the disk when the record was written
     * 16 int  shard
     * 20 int  kind
     * 24 long sequence: number of the record among those of its shard
     * 32 long term
     * 40 long index
     * 48      payload
     * </pre>
     *
     * <p>The first checksum makes a record valid only in its place: a record of an older file, or one at another position, is invalid.
     * Fields have a fixed size so that the next record can be found after a damaged one.
     */
    static final class Codec {
        private static final int SEED_BYTES = 16;

        private final CRC32C crc = new CRC32C();
        private final byte[] bytes = new byte[SEED_BYTES + HEADER_BYTES - Integer.BYTES];
        private final ByteBuffer header = ByteBuffer.wrap(bytes);

        Codec(LogOwner owner, String fileName) {
            header.putInt(0, crcOf(owner.cluster() + '\n' + owner.node()));
            header.putInt(4, crcOf(fileName));
        }

        void write(ByteBuffer out, long position, int synced, long sequence, LogRecord record) {
            byte[] payload = record.payload();
            header.putLong(8, position);
            header.position(SEED_BYTES);
            header.putInt(crcOf(payload)).putInt(payload.length).putInt(synced);
            header.putInt(record.shard()).putInt(record.kind().code);
            header.putLong(sequence).putLong(record.term()).putLong(record.index());
            out.putInt(crcOf(bytes))
                    .put(bytes, SEED_BYTES, bytes.length - SEED_BYTES)
                    .put(payload);
        }

        /**
         * Reads the record that begins at an offset of the buffer, without moving the buffer's position.
         *
         * @param position of the record in the file
         * @return null if no valid header begins there
         */
        @Nullable
        Found read(ByteBuffer in, int offset, long position) {
            if (in.limit() - offset < HEADER_BYTES) {
                return null;
            }
            Kind kind = Kind.of(in.getInt(offset + 20));
            int length = in.getInt(offset + 8);
            if (kind == null || length < 0) {
                return null;
            }
            if (headerChecksum(in, offset, position) != in.getInt(offset)) {
                return null;
            }
            byte[] payload = payload(in, offset + HEADER_BYTES, length);
            LogRecord record = new LogRecord(
                    kind,
                    in.getInt(offset + 16),
                    in.getLong(offset + 32),
                    in.getLong(offset + 40),
                    payload == null ? NO_PAYLOAD : payload);
            return new Found(
                    position,
                    position + HEADER_BYTES + length,
                    in.getLong(offset + 24),
                    in.getInt(offset + 12),
                    payload != null,
                    record);
        }

        /**
         * Reads one record of a file that may be too large for a buffer.
         *
         * @return null if no valid header begins there, or if the file ends within the record
         */
        @Nullable
        Found read(Disk.File file, long position) throws IOException {
            ByteBuffer start = ByteBuffer.allocate(HEADER_BYTES);
            file.read(start, position);
            int length = start.getInt(8);
            if (length < 0 || position + HEADER_BYTES + length > file.size()) {
                return null;
            }
            ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + length);
            file.read(record, position);
            return read(record.rewind(), 0, position);
        }

        /** Computes the checksum that the header at this offset of the buffer must have if it is stored at this position of the file. */
        int headerChecksum(ByteBuffer in, int offset, long position) {
            header.putLong(8, position);
            in.get(offset + Integer.BYTES, bytes, SEED_BYTES, bytes.length - SEED_BYTES);
            return crcOf(bytes);
        }

        private byte @Nullable [] payload(ByteBuffer in, int offset, int length) {
            if (length > in.limit() - offset) {
                return null;
            }
            byte[] payload = new byte[length];
            in.get(offset, payload);
            return crcOf(payload) == in.getInt(offset - HEADER_BYTES + Integer.BYTES) ? payload : null;
        }

        private int crcOf(String text) {
            return crcOf(text.getBytes(StandardCharsets.UTF_8));
        }

        private int crcOf(byte[] content) {
            crc.reset();
            crc.update(content);
            return (int) crc.getValue();
        }
    }

    /**
     * The state of all shards except for their entries. It is the first record of each segment, so that older segments are needed only for
     * their entries. It is also the last record of a log that was closed cleanly.
     *
     * @param complete whether it lists every shard. If false, an unlisted shard may have been lost to damage instead of being new
     */
    record Checkpoint(boolean complete, List<Shard> shards) {
        private static final int SHARD_BYTES = Integer.BYTES + 5 * Long.BYTES + Integer.BYTES;
        private static final int VALUE_BYTES = 2 * Integer.BYTES;

        record Shard(int shard, long sequence, SnapshotMark snapshot, long lastIndex, Map<Integer, byte[]> values) {}

        static LogRecord of(boolean complete, List<Shard> shards) {
            int bytes = 1;
            for (Shard shard : shards) {
                bytes += SHARD_BYTES;
                for (byte[] value : shard.values.values()) {
                    bytes += VALUE_BYTES + value.length;
                }
            }
            ByteBuffer out = ByteBuffer.allocate(bytes).put((byte) (complete ? 1 : 0));
            shards.forEach(shard -> write(out, shard));
            return new LogRecord(Kind.CHECKPOINT, ALL_SHARDS, 0, 0, out.array());
        }

        private static void write(ByteBuffer out, Shard shard) {
            SnapshotMark snapshot = shard.snapshot();
            out.putInt(shard.shard).putLong(shard.sequence());
            out.putLong(snapshot.term()).putLong(snapshot.index()).putLong(snapshot.file());
            out.putLong(shard.lastIndex()).putInt(shard.values.size());
            shard.values.forEach(
                    (key, value) -> out.putInt(key).putInt(value.length).put(value));
        }

        static Checkpoint read(LogRecord record) {
            ByteBuffer in = ByteBuffer.wrap(record.payload());
            boolean complete = in.get() == 1;
            List<Shard> shards = new ArrayList<>();
            while (in.hasRemaining()) {
                int shard = in.getInt();
                long sequence = in.getLong();
                SnapshotMark snapshot = new SnapshotMark(in.getLong(), in.getLong(), in.getLong());
                shards.add(new Shard(shard, sequence, snapshot, in.getLong(), values(in)));
            }
            return new Checkpoint(complete, shards);
        }

        private static Map<Integer, byte[]> values(ByteBuffer in) {
            Map<Integer, byte[]> values = new TreeMap<>();
            for (int left = in.getInt(); left > 0; left--) {
                int key = in.getInt();
                byte[] value = new byte[in.getInt()];
                in.get(value);
                values.put(key, value);
            }
            return values;
        }
    }
}
