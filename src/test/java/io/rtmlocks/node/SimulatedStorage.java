// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.support.time.NodeClocks;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;

/** Stands for {@link DataFolder}: the real replicas and their real recovery, on a simulated disk. */
final class SimulatedStorage implements MemberStorage, ReplicaRecovery.Backups {
    private final SimulatedDataFolder folder;
    private final Map<Integer, ReplicaStorage> replicas = new TreeMap<>();
    private final List<SimulatedDisk> backups = new ArrayList<>();
    private final ReplicaRecovery recovery;
    private final String node;
    private final DiskSpeed speed;
    private final ShardStorage testRecords;

    SimulatedStorage(SimulatedDataFolder folder, Member self, int shards, NodeClocks clocks) {
        this.folder = folder;
        this.node = self.name();
        this.speed = new DiskSpeed(clocks::monotonicMillis);
        folder.onSync(speed::onSync);
        for (int shard = 0; shard < shards; shard++) {
            replicas.put(shard, folder.openReplica(shard));
        }
        testRecords = folder.log().shard(NodeState.STORAGE + 1, folder::execute);
        recovery = new ReplicaRecovery(this, self, folder.log().shard(NodeState.STORAGE, Runnable::run), replicas);
    }

    @Override
    public Map<Integer, ReplicaStorage> replicas() {
        return replicas;
    }

    @Override
    public Future<Void> prepare(ShardBootstrap next, BitSet shards, BitSet outdated) {
        assertDoesNotThrow(() -> recovery.prepare(next, shards, outdated));
        return Future.succeededFuture();
    }

    List<SimulatedDisk> backups() {
        return backups;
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

    @Override
    public String create(BitSet replaced, Set<Integer> damagedShards) {
        backups.add(((SimulatedDisk) folder.disk()).copy());
        return String.valueOf(backups.size() - 1);
    }

    @Override
    public ReplicaRecovery.Backup open(String backup) {
        return shard -> SimulatedDataFolder.replay(backups.get(Integer.parseInt(backup)), node, shard);
    }

    @Override
    public void await(CountDownLatch written) {
        folder.finishTasks();
        assertThat(written.getCount()).isZero();
    }
}
