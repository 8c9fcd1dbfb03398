// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.EncodedSnapshot;
import io.rtmlocks.wire.binary.SnapshotCodec;
import io.rtmlocks.wire.binary.SnapshotPart;
import java.util.List;

/** A table built from a snapshot. Any thread can load it and hand it to the shard's context. */
public record LoadedTable(LockTable table, EncodedSnapshot snapshot) {

    /** @throws IllegalStateException if a later release wrote the snapshot */
    public static LoadedTable of(List<SnapshotPart> parts) throws BadMessageException {
        Snapshot snapshot = SnapshotCodec.decode(parts);
        long bytes = parts.stream().mapToLong(part -> part.bytes().length).sum();
        return new LoadedTable(snapshot.toTable(), new EncodedSnapshot(parts, snapshot.lastIndex(), bytes));
    }
}
