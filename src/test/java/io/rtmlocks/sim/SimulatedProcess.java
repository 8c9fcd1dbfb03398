// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A process with its own clocks that can be suspended or killed.
 *
 * <p>Runs its tasks in order: none while it is suspended, and none after it was killed.
 */
final class SimulatedProcess {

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

    SimulatedProcess(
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

    String name() {
        return name;
    }

    /** How often the node has started, this time included. */
    int startNumber() {
        return startNumber;
    }

    /** Identifies this process; a restarted node has another one. */
    String processId() {
        return name + "/" + startNumber;
    }

    boolean isDead() {
        return isDead;
    }

    /** Every task of the disk takes this much longer from now on. */
    void setDiskLatency(int millis) {
        diskLatencyMillis = millis;
    }

    int diskLatencyMillis() {
        return diskLatencyMillis;
    }

    FailurePoints failurePoints() {
        return failurePoints;
    }

    LoadFault fault() {
        return fault;
    }

    void setFault(LoadFault newFault) {
        fault = newFault;
    }

    boolean isReadFailing(String file) {
        return fault == LoadFault.READ && file.startsWith("snapshot");
    }

    long monotonicMillis() {
        return scheduler.nowMillis() + monotonicOffsetMillis;
    }

    long nanos() {
        failurePoints.pass();
        return monotonicMillis() * NANOS_PER_MILLI;
    }

    long utcMillis() {
        failurePoints.pass();
        return scheduler.nowMillis() + utcOffsetMillis;
    }

    void jumpUtcClock(long millis) {
        utcOffsetMillis += millis;
    }

    void run(Runnable task) {
        if (isPaused) {
            heldTasks.add(task);
        } else if (!isDead) {
            task.run();
        }
    }

    void after(long millis, Runnable task) {
        scheduler.after(millis, () -> run(task));
    }

    void every(long millis, Runnable task) {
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

    void pause() {
        isPaused = true;
        isBusy = false;
    }

    /** Keeps the event loops busy until {@link #resume}. */
    void block() {
        isBusy |= !isPaused;
        isPaused = true;
    }

    void resume() {
        isBusy = false;
        isPaused = false;
        while (!heldTasks.isEmpty() && !isPaused) {
            run(heldTasks.remove());
        }
    }

    void kill() {
        isDead = true;
        isPaused = false;
        heldTasks.clear();
    }
}
