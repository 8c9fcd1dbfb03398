// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.StoredReplica;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.LogOwner;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.shard.storage.SimulatedThreads;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageListener;
import io.rtmlocks.shard.storage.StorageSettings;
import java.util.Random;
import java.util.function.Consumer;

/** The data folder of a simulated node with one shard, and what tools do with it while no node uses it. */
record Folder(String node, String id, SimulatedDisk disk) {
    static final int SHARD = 0;

    private static final StorageSettings SETTINGS = new StorageSettings(8 * 1024, 1 << 20, 64L << 20, 16 * 1024, 500);

    Folder copy() {
        return new Folder(node, id, disk.copy());
    }

    Folder afterPowerCut(Random random) {
        return new Folder(node, id, disk.afterPowerCut(random));
    }

    /** The table with which a restore or a recovery from this folder goes on. */
    Snapshot restoredTable(long utcMillis) {
        return assertDoesNotThrow(() -> {
            try (DurableLog log = copy().open(new SimulatedThreads(1))) {
                return StoredReplica.read(log.shard(SHARD, Runnable::run).restore())
                        .afterRestoreAt(utcMillis);
            }
        });
    }

    void edit(Consumer<ReplicaStorage> change) {
        SimulatedThreads threads = new SimulatedThreads(1);
        assertDoesNotThrow(() -> {
            try (DurableLog log = open(threads)) {
                change.accept(new ReplicaStorage(log, SHARD));
                threads.runAll();
            }
        });
    }

    private DurableLog open(SimulatedThreads threads) throws StorageException {
        return DurableLog.open(disk, threads, new LogOwner("sim", node), SETTINGS, new StorageListener() {});
    }
}
