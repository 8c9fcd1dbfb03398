// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.shard.storage.ShardContents;
import io.rtmlocks.shard.storage.ShardContents.LogEntry;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.SnapshotCodec;
import io.rtmlocks.wire.binary.SnapshotPart;
import io.rtmlocks.wire.binary.SnapshotWriter;
import java.util.ArrayList;
import java.util.List;

/** The table of a shard as the data folder of a single node holds it: read from a backup, and written to a new folder. */
public final class StoredTable {
    static final int PIECE_BYTES = 1024 * 1024;

    private StoredTable() {}

    public static ReplayedTable read(ShardContents contents) throws BadMessageException, StorageException {
        return replay(contents.snapshotPieces(), entriesOf(contents), true);
    }

    /** The entries after the snapshot. */
    public static List<ShardLogEntry> entriesOf(ShardContents contents) throws BadMessageException {
        List<ShardLogEntry> entries = new ArrayList<>();
        for (LogEntry entry : contents.entries()) {
            entries.add(ShardLogEntry.read(new BinaryReader(entry.payload())));
        }
        return entries;
    }

    /**
     * The state after these entries. Commands that throw are skipped as on a node, which has logged them.
     *
     * @param snapshotPieces the state before them, none for an empty table, which has the standard limits until a leader sets its own
     * @param isOfSingleNode whether a node without a cluster wrote them
     */
    public static ReplayedTable replay(List<byte[]> snapshotPieces, List<ShardLogEntry> entries, boolean isOfSingleNode)
            throws BadMessageException {
        LockTable table = snapshotPieces.isEmpty()
                ? new LockTable(TableLimits.STANDARD)
                : SnapshotCodec.decode(partsOf(snapshotPieces)).toTable();
        UndoableTable undoable = new UndoableTable(
                table,
                null,
                (delayMillis, task) -> task.run(),
                LockTable::apply,
                (command, failure) -> {},
                () -> isOfSingleNode);
        long index = table.lastIndex();
        for (ShardLogEntry entry : entries) {
            for (ShardLogEntry.Proposal each : entry.proposals()) {
                undoable.apply(++index, entry.moment(), each.command());
            }
        }
        return new ReplayedTable(
                table.snapshot(),
                entries.isEmpty()
                        ? Long.MAX_VALUE
                        : entries.get(entries.size() - 1).moment().utcMillis());
    }

    /** The parts of a snapshot that was read from the disk. */
    public static List<SnapshotPart> partsOf(List<byte[]> pieces) {
        return pieces.stream().<SnapshotPart>map(piece -> () -> piece).toList();
    }

    /** Writes the first state of a shard. {@link ShardStorage#whenDurable} says when it is durable. */
    public static void write(ShardStorage storage, Snapshot table) {
        storage.installSnapshot(1, 1, pieces(parts(table)));
    }

    /** The table in the parts in which it is stored. */
    public static List<SnapshotPart> parts(Snapshot table) {
        return SnapshotWriter.encode(table, PIECE_BYTES);
    }

    /** The same as bytes. Each part is encoded when it is written. */
    static Iterable<byte[]> pieces(List<SnapshotPart> parts) {
        return () -> parts.stream().map(SnapshotPart::bytes).iterator();
    }
}
