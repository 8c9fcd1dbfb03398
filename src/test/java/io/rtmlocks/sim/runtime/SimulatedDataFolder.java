// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.storage.Disk;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.LogOwner;
import io.rtmlocks.shard.storage.LogThreads;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageListener;
import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import io.rtmlocks.shard.storage.StorageSettings;
import io.rtmlocks.sim.invariant.InvariantViolation;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The log of one run of a node on its simulated disk. Each task takes time, and the power or a sync can fail during a task. */
public final class SimulatedDataFolder implements LogThreads, StorageListener {

    private static final StorageSettings SETTINGS = new StorageSettings(8 * 1024, 1 << 20, 64L << 20, 16 * 1024, 500);
    private static final int TASK_MILLIS_MAX = 12;
    private static final int SLOW_TASK_MILLIS_MAX = 400;
    private static final int SLOW_TASK_ONE_IN = 200;

    private final SimulatedProcess process;
    private final Random random;
    private final Runnable onPowerCut;
    private final Runnable onFailedSync;
    private final DurableLog log;
    private long commitsUntilMillis;
    private long backgroundsUntilMillis;

    /** Opening the folder has failed with a sync that was told to fail: the process ends. */
    public static final class FailedStart extends RuntimeException {
        private static final long serialVersionUID = 1;

        private FailedStart(StorageException cause) {
            super(cause);
        }
    }

    /**
     * @param onPowerCut called when a call of the disk finds no power
     * @param onFailedSync called when the log has ended because a sync failed: the node ends its process then
     * @throws FailedStart if a sync fails meanwhile
     */
    public SimulatedDataFolder(
            SimulatedProcess process, Disk disk, Random random, Runnable onPowerCut, Runnable onFailedSync) {
        this.process = process;
        this.random = random;
        this.onPowerCut = onPowerCut;
        this.onFailedSync = onFailedSync;
        this.commitsUntilMillis = process.monotonicMillis();
        this.backgroundsUntilMillis = process.monotonicMillis();
        try {
            log = DurableLog.open(disk, this, new LogOwner("sim", process.name()), SETTINGS, this);
        } catch (StorageException e) {
            if (e.getCause() instanceof SimulatedDisk.FailedSync) {
                throw new FailedStart(e);
            }
            throw unreadable(e.getMessage());
        }
    }

    private InvariantViolation unreadable(@Nullable String message) {
        return new InvariantViolation("DiskIsReadable", process.name() + ": " + message);
    }

    public DurableLog log() {
        return log;
    }

    /** Opens what the disk has of a replica. */
    public ReplicaStorage openReplica(int shard) {
        try {
            return new ReplicaStorage(log, shard);
        } catch (StorageException e) {
            throw unreadable(e.getMessage());
        }
    }

    private long durationMillis() {
        return process.diskLatencyMillis()
                + random.nextInt(random.nextInt(SLOW_TASK_ONE_IN) == 0 ? SLOW_TASK_MILLIS_MAX : TASK_MILLIS_MAX);
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (SimulatedDisk.PowerCut e) {
            onPowerCut.run();
        }
    }

    @Override
    public void commit(Runnable task) {
        commitsUntilMillis = Math.max(commitsUntilMillis, process.monotonicMillis()) + durationMillis();
        process.after(commitsUntilMillis - process.monotonicMillis(), () -> run(task));
    }

    @Override
    public void background(Runnable task) {
        backgroundsUntilMillis = Math.max(backgroundsUntilMillis, process.monotonicMillis()) + durationMillis();
        process.after(backgroundsUntilMillis - process.monotonicMillis(), () -> run(task));
    }

    @Override
    public void backgroundLater(long delayMs, Runnable task) {
        process.after(delayMs, () -> background(task));
    }

    @Override
    public void close() {}

    @Override
    public void statusChanged(StorageStatus status, String message) {
        if (status == StorageStatus.FAILED && message.contains(SimulatedDisk.PowerCut.class.getSimpleName())) {
            onPowerCut.run();
        } else if (status == StorageStatus.FAILED && message.contains(SimulatedDisk.FailedSync.class.getSimpleName())) {
            onFailedSync.run();
        } else if (status == StorageStatus.FAILED) {
            throw unreadable(message);
        }
    }
}
