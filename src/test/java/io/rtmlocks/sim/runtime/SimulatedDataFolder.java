// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.shard.log.ReplayedTable;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.StoredReplica;
import io.rtmlocks.shard.storage.Disk;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.LogOwner;
import io.rtmlocks.shard.storage.LogThreads;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.shard.storage.SimulatedThreads;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageListener;
import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import io.rtmlocks.shard.storage.StorageSettings;
import io.rtmlocks.sim.invariant.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The log of one run of a node on its simulated disk. Each task takes time, and the power or a sync can fail during a task. */
public final class SimulatedDataFolder implements LogThreads, StorageListener {

    private static final StorageSettings SETTINGS = new StorageSettings(8 * 1024, 1 << 20, 64L << 20, 16 * 1024, 500);
    private static final int TASK_MILLIS_MAX = 12;
    private static final int SLOW_TASK_MILLIS_MAX = 400;
    private static final int SLOW_TASK_ONE_IN = 200;
    private static final int PROBE_MILLIS = 2_500;

    private final SimulatedProcess process;
    private final Random random;
    private final Runnable onPowerCut;
    private final Runnable onFailedSync;
    private final Disk disk;
    private final DurableLog log;
    private final List<Runnable> pendingTasks = new ArrayList<>();
    private LongConsumer onSync = millis -> {};
    private int stalledProbes;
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
        this.disk = disk;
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

    /** Opens the log of a folder that no node uses. */
    public static DurableLog openOffline(Disk disk, String node, LogThreads threads) throws StorageException {
        return DurableLog.open(disk, threads, new LogOwner("sim", node), SETTINGS, new StorageListener() {});
    }

    /** Reads a shard's table from a copy of the disk. */
    public static ReplayedTable replay(SimulatedDisk disk, String node, int shard) {
        return assertDoesNotThrow(() -> {
            try (DurableLog copy = openOffline(disk.copy(), node, new SimulatedThreads(1))) {
                return StoredReplica.read(copy.shard(shard, Runnable::run).restore());
            }
        });
    }

    /** Reports the duration of each sync. An idle disk is probed, as a real one is. */
    public void onSync(LongConsumer receiver) {
        onSync = receiver;
        process.every(PROBE_MILLIS, () -> {
            stalledProbes = process.diskLatencyMillis() > 2 * DurableLog.CHECK_INTERVAL_MILLIS ? stalledProbes + 1 : 0;
            if (pendingTasks.isEmpty()) {
                long millis = process.diskLatencyMillis();
                process.after(millis, () -> receiver.accept(millis));
            }
        });
    }

    /** Whether calls have taken over a second for a while. The log cannot notice that, because a simulated task waits before its calls. */
    public boolean isStalled() {
        return stalledProbes > 2;
    }

    /** Runs a task in the node's process. If a commit passes it, that happens once the sync has ended. */
    public void execute(Runnable task) {
        process.after(0, task);
    }

    public Disk disk() {
        return disk;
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

    private long taskMillis() {
        return random.nextInt(random.nextInt(SLOW_TASK_ONE_IN) == 0 ? SLOW_TASK_MILLIS_MAX : TASK_MILLIS_MAX);
    }

    private void runAt(long millis, Runnable task) {
        Runnable pending = () -> run(task);
        pendingTasks.add(pending);
        process.onDiskAt(millis, () -> {
            if (pendingTasks.remove(pending)) {
                pending.run();
            }
        });
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (SimulatedDisk.PowerCut e) {
            onPowerCut.run();
        }
    }

    /** The latency comes after the task, so that a write which arrives during a slow sync has to wait for the next one. */
    @Override
    public void commit(Runnable task) {
        long millis = taskMillis();
        long latencyMillis = process.diskLatencyMillis();
        long startMillis = Math.max(commitsUntilMillis, process.monotonicMillis()) + millis;
        commitsUntilMillis = startMillis + latencyMillis;
        runAt(startMillis, () -> {
            process.after(latencyMillis, () -> onSync.accept(millis + latencyMillis));
            process.runBlocking(latencyMillis, task);
        });
    }

    @Override
    public void background(Runnable task) {
        backgroundsUntilMillis = Math.max(backgroundsUntilMillis, process.monotonicMillis())
                + process.diskLatencyMillis()
                + taskMillis();
        runAt(backgroundsUntilMillis, task);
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
