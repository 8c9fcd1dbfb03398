// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.ClusterIdentity;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.shard.log.ShardLogEntry;
import io.rtmlocks.shard.log.StoredTable;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.StoredReplica;
import io.rtmlocks.shard.storage.FolderCheck;
import io.rtmlocks.shard.storage.ShardContents;
import io.rtmlocks.shard.storage.StorageException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The data folder of a node that does not run, or a backup of one. Reading changes nothing in it.
 *
 * @param folder the result of checking the folder. Unlike {@link #shards}, it includes the node's own metadata
 * @param state null if the node's own metadata is missing
 */
public record StoredNode(
        Path path, FolderCheck folder, @Nullable NodeState state) {

    /** @throws StorageException if a process uses the folder, or if it is no data folder, or cannot be read */
    public static StoredNode read(Path path) throws StorageException {
        FolderCheck folder = FolderCheck.of(path);
        ShardContents node = folder.shards().get(NodeState.STORAGE);
        return new StoredNode(path, folder, node == null ? null : NodeState.read(node));
    }

    /** The shards with data in the folder, by number. */
    public Map<Integer, ShardContents> shards() {
        Map<Integer, ShardContents> shards = new TreeMap<>(folder.shards());
        shards.keySet().removeIf(number -> number >= NodeState.STORAGE);
        return shards;
    }

    /**
     * The stored bootstrap (the initial configuration of the Raft group) of a shard, or null if the folder has none. A cluster node stores
     * it even for shards of which it has no replica.
     */
    @Nullable
    ShardBootstrap bootstrapOf(int shard) throws StorageException {
        byte[] stored = NodeState.decode(() -> ReplicaStorage.bootstrapIn(folder, shard));
        return stored.length == 0 ? null : NodeState.decode(() -> ShardBootstrap.decode(stored));
    }

    /** The cluster that the folder belongs to, for an operator. */
    public String describeCluster() throws StorageException {
        ClusterIdentity identity = identity();
        String id = Objects.toString(identity.id(), "without an ID");
        return identity.replacement() == null ? id : id + ", replaced by a later one";
    }

    ClusterIdentity identity() throws StorageException {
        ShardContents node = folder.shards().get(NodeState.STORAGE);
        return Objects.requireNonNullElse(node == null ? null : StoredIdentity.read(node), ClusterIdentity.NONE);
    }

    /** Whether this is a single node that still waits for {@code init}. */
    boolean isEmptySingleNode() throws StorageException {
        ShardContents node = folder.shards().get(NodeState.STORAGE);
        return !isClusterMember()
                && node != null
                && ClusterIdentity.NONE.equals(StoredIdentity.read(node))
                && shards().isEmpty();
    }

    /** The time of the last command in the intact shards. Empty if they have only snapshots, which do not record it. */
    public Optional<Instant> lastChange() throws StorageException {
        List<ShardLogEntry> entries = new ArrayList<>();
        for (ShardContents shard : shards().values()) {
            if (shard.damage() == null) {
                entries.addAll(NodeState.decode(
                        () -> isClusterMember() ? StoredReplica.entriesOf(shard) : StoredTable.entriesOf(shard)));
            }
        }
        return entries.stream()
                .map(entry -> Instant.ofEpochMilli(entry.moment().utcMillis()))
                .max(Instant::compareTo);
    }

    /** The number of shards, including those without data in the folder. */
    public int shardCount() {
        return knownState().shardCount();
    }

    public boolean isClusterMember() {
        return knownState().isClusterMember();
    }

    /** Whether the node's own metadata in the folder is present and intact. If not, a cluster node must start with a new folder. */
    public boolean isNodeKnown() {
        return state != null
                && folder.shards().entrySet().stream()
                        .noneMatch(each -> each.getKey() >= NodeState.STORAGE
                                && each.getValue().damage() != null);
    }

    private NodeState knownState() {
        if (state == null) {
            throw new IllegalStateException("the properties of the node are damaged");
        }
        return state;
    }
}
