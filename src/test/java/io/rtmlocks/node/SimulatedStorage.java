// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.cluster.ClusterIdentity;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.support.time.NodeClocks;
import io.vertx.core.Future;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Stands for {@link DataFolder}: the real replicas and the real identity, on a simulated disk. */
final class SimulatedStorage implements MemberStorage {
    private final SimulatedDataFolder folder;
    private final Map<Integer, ReplicaStorage> replicas = new TreeMap<>();
    private final ShardStorage nodeStorage;
    private final @Nullable ClusterIdentity storedIdentity;
    private final DiskSpeed speed;
    private final ShardStorage testRecords;

    SimulatedStorage(SimulatedDataFolder folder, int shards, NodeClocks clocks) {
        this.folder = folder;
        this.speed = new DiskSpeed(clocks::monotonicMillis);
        folder.onSync(speed::onSync);
        for (int shard = 0; shard < shards; shard++) {
            replicas.put(shard, folder.openReplica(shard));
        }
        testRecords = folder.log().shard(NodeState.STORAGE + 1, folder::execute);
        nodeStorage = folder.log().shard(NodeState.STORAGE, Runnable::run);
        storedIdentity = assertDoesNotThrow(() -> StoredIdentity.read(nodeStorage.restore()));
    }

    @Override
    public Map<Integer, ReplicaStorage> replicas() {
        return replicas;
    }

    @Override
    public @Nullable ClusterIdentity storedIdentity() {
        return storedIdentity;
    }

    @Override
    public boolean save(ClusterIdentity identity) {
        return StoredIdentity.write(nodeStorage, identity);
    }

    @Override
    public boolean isStalled() {
        return folder.isStalled() || folder.log().status() == StorageStatus.STALLED;
    }

    @Override
    public DiskSpeed speed() {
        return speed;
    }

    @Override
    public Future<Boolean> syncsFast() {
        return speed.syncsFast(testRecords);
    }

    @Override
    public boolean isFull() {
        return folder.log().status() == StorageStatus.FULL;
    }
}
