// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A process with its own clocks that can be suspended or killed.
 *
 * <p>Runs its tasks in order: none while it is suspended, and none after it was killed.
 */
public final class SimulatedProcess {

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final VirtualScheduler scheduler;
    private final String name;
    private final int startNumber;
    private final long monotonicOffsetMillis;
    private final Queue<Runnable> heldTasks = new ArrayDeque<>();
    private final FailurePoints failurePoints = new FailurePoints();
    private long utcOffsetMillis;
    private boolean isPaused;
    private boolean isBusy;
    private boolean isDead;
    private LoadFault fault = LoadFault.NONE;
    private int diskLatencyMillis;
    private long blockedMillis;
    private long writeNanos = 10_000;
    private long cpuNanos;

    public SimulatedProcess(
            VirtualScheduler scheduler,
            String name,
            int startNumber,
            long monotonicOffsetMillis,
            long utcOffsetMillis) {
        this.scheduler = scheduler;
        this.name = name;
        this.startNumber = startNumber;
        this.monotonicOffsetMillis = monotonicOffsetMillis;
        this.utcOffsetMillis = utcOffsetMillis;
    }

    public String name() {
        return name;
    }

    /** How often the node has started, this time included. */
    public int startNumber() {
        return startNumber;
    }

    /** Identifies this process; a restarted node has another one. */
    public String processId() {
        return name + "/" + startNumber;
    }

    public boolean isDead() {
        return isDead;
    }

    /** Every task of the disk takes this much longer from now on. */
    public void setDiskLatency(int millis) {
        diskLatencyMillis = millis;
    }

    int diskLatencyMillis() {
        return diskLatencyMillis;
    }

    public FailurePoints failurePoints() {
        return failurePoints;
    }

    public LoadFault fault() {
        return fault;
    }

    public void setFault(LoadFault newFault) {
        fault = newFault;
    }

    public boolean isReadFailing(String file) {
        return fault == LoadFault.READ && file.startsWith("snapshot");
    }

    public long monotonicMillis() {
        return scheduler.nowMillis() + monotonicOffsetMillis;
    }

    public long nanos() {
        failurePoints.pass();
        return monotonicMillis() * NANOS_PER_MILLI;
    }

    /** Only writes to WebSockets cost CPU time, and no other clock advances meanwhile. */
    public long cpuNanos() {
        return cpuNanos;
    }

    public void setWriteCost(long nanos) {
        writeNanos = nanos;
    }

    void countWrite() {
        cpuNanos += writeNanos;
    }

    public long utcMillis() {
        failurePoints.pass();
        return scheduler.nowMillis() + utcOffsetMillis;
    }

    public void jumpUtcClock(long millis) {
        utcOffsetMillis += millis;
    }

    public void run(Runnable task) {
        if (isPaused) {
            heldTasks.add(task);
        } else if (!isDead) {
            task.run();
        }
    }

    public void after(long millis, Runnable task) {
        scheduler.after(blockedMillis + millis, () -> run(task));
    }

    /**
     * Runs a task of the disk, undelayed by {@link #runBlocking}. A slow disk does not wait for busy event loops as well, because the
     * results of its task do.
     */
    void onDiskAt(long monotonicMillis, Runnable task) {
        scheduler.after(monotonicMillis - monotonicMillis(), () -> {
            if (isBusy && !isDead && diskLatencyMillis > 0) {
                task.run();
            } else {
                run(task);
            }
        });
    }

    /** Runs a task of another thread that blocks for this long. What the task schedules is delayed by that time. */
    void runBlocking(long millis, Runnable task) {
        long before = blockedMillis;
        blockedMillis = millis;
        try {
            task.run();
        } finally {
            blockedMillis = before;
        }
    }

    public void every(long millis, Runnable task) {
        after(millis, () -> {
            task.run();
            every(millis, task);
        });
    }

    /** Runs a task periodically on a thread of its own, which goes on while the event loops are {@linkplain #block blocked}. */
    void everyOffLoop(long millis, Runnable task) {
        scheduler.after(millis, () -> {
            if (!isDead) {
                if (!isPaused || isBusy) {
                    task.run();
                }
                everyOffLoop(millis, task);
            }
        });
    }

    public void pause() {
        isPaused = true;
        isBusy = false;
    }

    /** Keeps the event loops busy until {@link #resume}. */
    public void block() {
        isBusy |= !isPaused;
        isPaused = true;
    }

    /** From now on, each turn of the event loops takes this long. */
    void slowDown(int turnMillis) {
        if (!isDead) {
            block();
            scheduler.after(turnMillis, () -> {
                if (isBusy) {
                    resume();
                }
                scheduler.after(1, () -> slowDown(turnMillis));
            });
        }
    }

    public void resume() {
        isBusy = false;
        isPaused = false;
        while (!heldTasks.isEmpty() && !isPaused) {
            run(heldTasks.remove());
        }
    }

    public void kill() {
        isDead = true;
        isPaused = false;
        heldTasks.clear();
    }
}
