// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import io.rtmlocks.wire.binary.EncodedSnapshot;
import io.rtmlocks.wire.binary.SnapshotCodec;
import io.rtmlocks.wire.binary.SnapshotWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * A snapshot of a table and the commands since then, in memory. Both are kept as bytes, which are small and cost the garbage collector
 * nothing.
 *
 * <p>The undo log is full, and needs a new snapshot, when the commands take as much room as the current snapshot. So the cost of snapshots
 * per command does not depend on the size of the table, and neither memory nor the time of a rebuild exceeds a multiple of that size.
 */
final class UndoLog {

    static final int COMMAND_BYTES_MIN = 256 * 1024;
    static final int PART_BYTES = 128 * 1024;

    private static final BinaryCodec<Command> COMMAND = BinaryCodecs.of(Command.class);
    private static final int CHUNK_BYTES = 16 * 1024;

    private final EncodedSnapshot base;
    private final List<byte[]> chunks = new ArrayList<>();
    private BinaryWriter out = new BinaryWriter();
    private long chunkBytes;

    /** Gets the commands of an undo log in order. */
    interface Reader {

        /** @return whether to go on */
        boolean onCommand(long index, Moment moment, Command command);
    }

    UndoLog(EncodedSnapshot base) {
        this.base = base;
    }

    /** Encodes the snapshot at once. */
    UndoLog(Snapshot snapshot) {
        this(new SnapshotWriter(snapshot, PART_BYTES).finish());
    }

    /** The index of the last command that the snapshot contains. */
    long baseIndex() {
        return base.lastIndex();
    }

    long baseBytes() {
        return base.bytes();
    }

    Snapshot base() {
        try {
            return SnapshotCodec.decode(base.parts());
        } catch (BadMessageException e) {
            throw new IllegalStateException("the snapshot of the undo log cannot be read", e);
        }
    }

    /** Adds the command with the next index. */
    void add(Moment moment, Command command) {
        COMMAND.encode(out.number(moment.utcMillis()).number(moment.monotonicMillis()), command);
        if (out.size() >= CHUNK_BYTES) {
            endChunk();
        }
    }

    private void endChunk() {
        if (out.size() > 0) {
            chunkBytes += out.size();
            chunks.add(out.toBytes());
            out = new BinaryWriter();
        }
    }

    boolean isFull() {
        return chunkBytes >= Math.max(COMMAND_BYTES_MIN, base.bytes());
    }

    /** @return the position after the last command, for {@link #rebase} */
    int mark() {
        endChunk();
        return chunks.size();
    }

    /**
     * Returns an undo log that starts from a newer snapshot, and has only the commands after it.
     *
     * @param mark the result of {@link #mark} at the time when that snapshot was begun
     */
    UndoLog rebase(EncodedSnapshot newBase, int mark) {
        UndoLog next = new UndoLog(newBase);
        next.chunks.addAll(chunks.subList(mark, mark()));
        next.chunkBytes = next.chunks.stream().mapToLong(chunk -> chunk.length).sum();
        return next;
    }

    /** Passes the commands to the reader in order. Returns false if the reader stopped early. */
    boolean read(Reader reader) {
        endChunk();
        long index = baseIndex();
        try {
            for (byte[] chunk : chunks) {
                for (BinaryReader in = new BinaryReader(chunk); in.hasMore(); ) {
                    if (!reader.onCommand(++index, new Moment(in.number(), in.number()), COMMAND.decode(in))) {
                        return false;
                    }
                }
            }
            return true;
        } catch (BadMessageException e) {
            throw new IllegalStateException("a command of the undo log cannot be read", e);
        }
    }
}
