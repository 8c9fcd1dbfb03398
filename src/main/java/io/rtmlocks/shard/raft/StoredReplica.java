// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.shard.log.ReplayedTable;
import io.rtmlocks.shard.log.ShardLogEntry;
import io.rtmlocks.shard.log.StoredTable;
import io.rtmlocks.shard.storage.ShardContents;
import io.rtmlocks.shard.storage.ShardContents.LogEntry;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.wire.binary.BadMessageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads a shard's table from the backup of a cluster node, and writes it as the initial state of a new Raft group. */
public final class StoredReplica {

    private StoredReplica() {}

    /** Reads the table with all entries of the replica, committed or not. */
    public static ReplayedTable read(ShardContents contents) throws BadMessageException, StorageException {
        // The first piece has the members of the group.
        List<byte[]> tablePieces = contents.snapshotPieces().stream().skip(1).toList();
        return StoredTable.replay(tablePieces, entriesOf(contents), false);
    }

    /** The entries after the snapshot, without those of Raft itself. */
    public static List<ShardLogEntry> entriesOf(ShardContents contents) throws BadMessageException {
        List<ShardLogEntry> entries = new ArrayList<>();
        for (LogEntry entry : contents.entries()) {
            if (RaftModelCodec.operation(entry.payload()) instanceof ShardLogEntry commands) {
                entries.add(commands);
            }
        }
        return entries;
    }

    /**
     * Stores the first state of a replica of a new group, which can start then. The storage must have no entries, and all replicas of the
     * group must begin with the same table.
     *
     * @param bootstrap encoded bootstrap of the shard
     * @param node name of the node with this replica
     * @param initialMembers incarnations of the nodes with a replica, by name
     * @param whenDurable runs when everything is on the disk
     */
    public static void write(
            ReplicaStorage storage,
            byte[] bootstrap,
            String node,
            Map<String, String> initialMembers,
            Snapshot table,
            Runnable whenDurable) {
        List<ReplicaEndpoint> members = ReplicaEndpoint.listOf(initialMembers);
        ReplicaEndpoint self = new ReplicaEndpoint(node, Objects.requireNonNull(initialMembers.get(node)));
        storage.begin(bootstrap, RaftStateStore.firstState(self, members, StoredTable.parts(table)));
        storage.whenDurable(whenDurable);
    }
}
