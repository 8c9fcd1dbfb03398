// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.config.ConfigException;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.log.ReplayedTable;
import io.rtmlocks.log.StoredTable;
import io.rtmlocks.raft.ReplicaStorage;
import io.rtmlocks.raft.StoredReplica;
import io.rtmlocks.storage.DurableLog;
import io.rtmlocks.storage.FolderDisk;
import io.rtmlocks.storage.LogOwner;
import io.rtmlocks.storage.ShardContents;
import io.rtmlocks.storage.ShardStorage;
import io.rtmlocks.storage.StorageException;
import io.rtmlocks.storage.StorageListener;
import io.rtmlocks.storage.StorageListener.StorageStatus;
import io.rtmlocks.storage.StorageSettings;
import io.rtmlocks.wire.BadMessageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Makes new data folders from backups: one for a single node, or one for each node of a cluster. {@link Snapshot#afterRestore} says what
 * they keep.
 *
 * <p>The nodes of a cluster must not begin with backups of their own, which are of different moments: a replica could have entries that the
 * others lack, and vote a second time. So all begin as initial members of new Raft groups, with the same tables.
 */
public final class DataRestore {
    private final LogOwner owner;
    private final boolean isClusterMember;
    private final List<Snapshot> tables = new ArrayList<>();
    private int failedCommands;

    /**
     * Reads the backups.
     *
     * @param backups of one cluster or node. A cluster of more than three nodes needs several: a node has only some of the shards
     * @throws StorageException if one of them cannot be used, or if none has a whole copy of a shard
     */
    public DataRestore(List<Path> backups) throws StorageException {
        List<StoredNode> nodes = new ArrayList<>();
        for (Path backup : backups) {
            nodes.add(read(backup));
        }
        StoredNode first = nodes.get(0);
        for (int i = 1; i < nodes.size(); i++) {
            if (!isSameCluster(first, nodes.get(i))) {
                throw new StorageException(
                        String.format(
                                Locale.ROOT, "%s and %s are not from the same cluster", backups.get(0), backups.get(i)),
                        null);
            }
        }
        owner = first.folder().owner();
        isClusterMember = first.isClusterMember();
        for (int shard = 0; shard < first.shardCount(); shard++) {
            ReplayedTable table = latestTable(nodes, shard);
            failedCommands += table.failedCommands();
            tables.add(table.afterRestoreAt(System.currentTimeMillis()));
        }
    }

    private static StoredNode read(Path backup) throws StorageException {
        StoredNode node = StoredNode.read(backup);
        if (!node.isNodeKnown() || (!node.isClusterMember() && !node.folder().isWhole())) {
            throw new StorageException(backup + " is damaged: use another backup", null);
        }
        return node;
    }

    private static boolean isSameCluster(StoredNode one, StoredNode other) {
        return one.isClusterMember()
                && other.isClusterMember()
                && one.folder().owner().cluster().equals(other.folder().owner().cluster())
                && one.shardCount() == other.shardCount();
    }

    /** The latest table of a shard in these backups. */
    static ReplayedTable latestTable(List<StoredNode> nodes, int shard) throws StorageException {
        List<ShardContents> copies = nodes.stream()
                .map(node -> node.shards().get(shard))
                .filter(Objects::nonNull)
                .toList();
        ShardContents latest = copies.stream()
                .filter(copy -> copy.damage() == null)
                .max(Comparator.comparingLong(ShardContents::lastIndex))
                .orElse(null);
        try {
            if (latest != null && latest.lastIndex() > 0) {
                return nodes.get(0).isClusterMember() ? StoredReplica.read(latest) : StoredTable.read(latest);
            }
        } catch (BadMessageException e) {
            throw NodeState.ofLaterRelease(e);
        }
        if ((latest == null && !copies.isEmpty()) || nodes.get(0).isClusterMember()) {
            throw new StorageException(
                    "shard " + shard + " is missing or damaged in the backups: add a backup from another node", null);
        }
        return new ReplayedTable(new LockTable(TableLimits.STANDARD).snapshot(), Long.MAX_VALUE);
    }

    /** How many stored commands fail in this release, and are left out. */
    public int failedCommands() {
        return failedCommands;
    }

    /** How many locks stay taken, because they are leased or kept. */
    public long takenLocks() {
        return tables.stream()
                .flatMap(table -> table.channels().stream())
                .flatMap(channel -> channel.locks().stream())
                .filter(lock -> !lock.owners().isEmpty())
                .count();
    }

    /** Whether the backups are of a cluster. */
    public boolean isOfCluster() {
        return isClusterMember;
    }

    /** Makes the folder of a single node, which has the name of the one in the backup. */
    public void writeSingleNode(Path folder) throws StorageException {
        write(folder, owner.node(), newState(false), (disk, shard, whenDurable) -> {
            ShardStorage storage = disk.shard(shard, Runnable::run);
            StoredTable.write(storage, tables.get(shard));
            storage.whenDurable(whenDurable);
        });
    }

    /**
     * Makes the folders of a cluster, which are named like its nodes.
     *
     * @throws ConfigException if a node cannot have such a name
     */
    public void writeCluster(Path parent, List<String> nodes) throws StorageException {
        nodes.forEach(node -> Config.of(Map.of("node.name", node)));
        List<NodeState> states = nodes.stream().map(node -> newState(true)).toList();
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            members.add(new Member(nodes.get(i), states.get(i).folderId()));
        }
        ShardBootstrap bootstrap = new ShardBootstrap(UUID.randomUUID().toString(), members);
        for (int i = 0; i < nodes.size(); i++) {
            String node = nodes.get(i);
            write(parent.resolve(node), node, states.get(i), (disk, shard, whenDurable) -> {
                ReplicaStorage storage = new ReplicaStorage(disk, shard);
                Map<String, String> replicas = bootstrap.initialMembersOf(shard);
                if (replicas.containsKey(node)) {
                    StoredReplica.write(storage, bootstrap.encode(), node, replicas, tables.get(shard), whenDurable);
                } else {
                    storage.writeBootstrap(bootstrap.encode(), whenDurable);
                }
            });
        }
    }

    private NodeState newState(boolean isMember) {
        int usedVersion = tables.stream()
                .mapToInt(table -> table.header().version())
                .max()
                .orElse(0);
        return NodeState.create(tables.size(), isMember, usedVersion);
    }

    private interface ShardWriter {
        void write(DurableLog disk, int shard, Runnable whenDurable) throws StorageException;
    }

    /** A new volume already has such entries. No file of a node is hidden. */
    private static boolean isOfFileSystem(String name) {
        return name.startsWith(".")
                || List.of("lost+found", "System Volume Information", "$RECYCLE.BIN")
                        .contains(name);
    }

    private void write(Path folder, String node, NodeState state, ShardWriter shards) throws StorageException {
        String[] files = folder.toFile().list((parent, name) -> !isOfFileSystem(name));
        if (Files.exists(folder) && (files == null || files.length > 0)) {
            throw new StorageException(folder + " is not empty: choose a new folder", null);
        }
        CountDownLatch written = new CountDownLatch(tables.size() + 1);
        try (DurableLog disk = DurableLog.open(
                FolderDisk.create(folder),
                new LogOwner(owner.cluster(), node),
                StorageSettings.DEFAULTS,
                new StorageListener() {})) {
            ShardStorage nodeStorage = disk.shard(NodeState.STORAGE, Runnable::run);
            state.write(nodeStorage);
            nodeStorage.whenDurable(written::countDown);
            for (int shard = 0; shard < tables.size(); shard++) {
                shards.write(disk, shard, written::countDown);
            }
            while (!written.await(1, TimeUnit.SECONDS)) {
                if (disk.status() != StorageStatus.OPEN) {
                    throw new StorageException(
                            folder + " is incomplete because the disk is full or has failed: delete it", null);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(folder + " is incomplete: delete it", e);
        }
    }
}
