// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.rtmlocks.sim.invariant.InvariantViolation;
import io.rtmlocks.telemetry.FailureScope;
import io.rtmlocks.telemetry.Failures;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Virtual time: runs tasks in the order of their times, and jumps from one to the next. */
public final class VirtualScheduler {

    private final PriorityQueue<ScheduledTask> scheduledTasks = new PriorityQueue<>();
    private long nowMillis;
    private long lastSerial;
    private @Nullable Throwable firstFailure;

    private record ScheduledTask(long atMillis, long serial, Runnable task) implements Comparable<ScheduledTask> {
        @Override
        public int compareTo(ScheduledTask other) {
            int byTime = Long.compare(atMillis, other.atMillis);
            return byTime != 0 ? byTime : Long.compare(serial, other.serial);
        }
    }

    public long nowMillis() {
        return nowMillis;
    }

    public void after(long millis, Runnable task) {
        scheduledTasks.add(new ScheduledTask(nowMillis + Math.max(0, millis), ++lastSerial, task));
    }

    /** Ends the run after the current task. */
    public void fail(Throwable failure) {
        firstFailure = firstFailure == null ? failure : firstFailure;
    }

    private void throwFailure() {
        if (firstFailure instanceof InvariantViolation broken) {
            throw broken;
        }
        if (firstFailure != null) {
            throw new IllegalStateException(firstFailure);
        }
    }

    /** Runs all tasks up to this time. */
    public void runUntil(long millis) {
        runUntil(millis, Runnable::run);
    }

    /** @param runner runs each task, and can measure it */
    public void runUntil(long millis, Consumer<Runnable> runner) {
        Failures.observe(this::onReported, () -> runTasksUntil(millis, runner));
    }

    /** A node survives an unexpected failure, which must not hide a bug from the test. The simulations judge stopped replicas. */
    private void onReported(FailureScope scope, Throwable failure) {
        boolean isStoppedReplica = scope == FailureScope.REPLICA && !(failure instanceof AssertionError);
        if (!isStoppedReplica && !InjectedFailure.isCauseOf(failure)) {
            fail(failure);
        }
    }

    private void runTasksUntil(long millis, Consumer<Runnable> runner) {
        while (!scheduledTasks.isEmpty() && scheduledTasks.peek().atMillis <= millis) {
            ScheduledTask next = scheduledTasks.remove();
            nowMillis = next.atMillis;
            runner.accept(next.task);
            throwFailure();
        }
        nowMillis = millis;
    }
}
