// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.shard.storage.SimulatedThreads;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import java.util.Random;
import java.util.function.Consumer;

/** The data folder of a simulated node with one shard, and what tools do with it while no node uses it. */
record Folder(String node, String id, SimulatedDisk disk) {
    static final int SHARD = 0;

    Folder copy() {
        return new Folder(node, id, disk.copy());
    }

    Folder afterPowerCut(Random random) {
        return new Folder(node, id, disk.afterPowerCut(random));
    }

    /** The table with which a restore from this folder goes on. */
    Snapshot restoredTable(long utcMillis) {
        return SimulatedDataFolder.replay(disk, node, SHARD).afterRestoreAt(utcMillis);
    }

    void edit(Consumer<ReplicaStorage> change) {
        SimulatedThreads threads = new SimulatedThreads(1);
        assertDoesNotThrow(() -> {
            try (DurableLog log = SimulatedDataFolder.openOffline(disk, node, threads)) {
                change.accept(new ReplicaStorage(log, SHARD));
                threads.runAll();
            }
        });
    }
}
