// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.cli.process.ChildProcess;
import io.rtmlocks.cli.process.ProcessSignals;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A command that may run only while its lock is held, from its start until the lock can be released.
 *
 * <pre>
 * phase     | what happens                  | next      | effect
 * ----------+-------------------------------+-----------+------------------------------------------------------
 * RUNNING   | a signal other than SIGTERM   | RUNNING   | the command gets it, and decides
 * RUNNING   | that suspends the command     | RUNNING   | its other processes and this one are suspended too
 * RUNNING   | SIGTERM                       | ENDING    | all processes of the command are terminated
 * RUNNING   | the command ends              | ENDING    | processes that it has left are terminated
 * RUNNING   | the lock is lost              | ENDING    | all processes of the command are terminated
 * RUNNING   | the watchdog has failed       | ENDING    | all processes of the command are terminated
 * ENDING    | a process cannot be ended     | SURVIVED  | the user learns of it; the lock is kept until it has ended
 * SURVIVED  | Ctrl-C                        | SURVIVED  | the process has got it too, and decides
 * ENDING    | the minimum hold is not over, | HOLDING   | this process keeps the lock until then
 *           |   and the service omits it    |           |
 * SURVIVED, | SIGINT, SIGHUP or SIGTERM     | end       | the lock is left to its ttl
 * HOLDING   |                               |           |
 * ----------+-------------------------------+-----------+------------------------------------------------------
 * </pre>
 */
final class LockedCommand {
    /**
     * The options of {@code exec} for the end of the command.
     *
     * @param grace the time between SIGTERM and SIGKILL
     * @param minHold how long the lock is held at least
     * @param leavesRunning whether processes in the background may go on without the lock
     */
    record Options(Duration grace, Duration minHold, boolean leavesRunning) {}

    private enum Phase {
        RUNNING,
        ENDING,
        SURVIVED,
        HOLDING
    }

    private static final long POLL_MILLIS = 100;

    private final String lock;
    private final Options options;
    private final Consumer<String> messages;
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    private final CompletableFuture<ChildProcess> started = new CompletableFuture<>();
    private volatile Phase phase = Phase.RUNNING;
    private volatile ProcessSignals.@Nullable Received interruption;

    /**
     * @param lock for messages
     * @param messages to the user
     */
    LockedCommand(String lock, Options options, Consumer<String> messages) {
        this.lock = lock;
        this.options = options;
        this.messages = messages;
    }

    /**
     * Supervises the command until the lock may be released.
     *
     * @return the exit status for the user
     */
    int run(ChildProcess child, GrantWatch grant) throws InterruptedException {
        long heldSinceNanos = System.nanoTime();
        started.complete(child);
        CompletableFuture<String> unwatched = child.watchdog().failure();
        CompletableFuture.anyOf(child.onExit(), grant.lost(), terminated, unwatched)
                .join();
        phase = Phase.ENDING;
        if (grant.lost().isDone()) {
            return endAfterLoss(child, grant.lost().join());
        }
        boolean lacksWatchdog = unwatched.isDone() && !child.onExit().isDone();
        if (lacksWatchdog) {
            messages.accept("The watchdog could not be replaced (" + unwatched.join() + "). Terminating the command.");
            terminated.complete(null);
        }
        if (terminated.isDone()) {
            child.terminate(options.grace);
        } else if (!options.leavesRunning) {
            terminateBackgroundProcesses(child);
        }
        child.watchdog().dismiss();
        boolean mayBeLeft = options.leavesRunning && !terminated.isDone();
        if (!mayBeLeft && !awaitSurvivors(child, grant)) {
            return ExitStatus.LOCK_LOST;
        }
        awaitMinHold(grant, options.minHold.toNanos() - (System.nanoTime() - heldSinceNanos));
        return lacksWatchdog ? ExitStatus.NO_WATCHDOG : child.exitStatus();
    }

    /** Ends this process as the command has ended, if that was by Ctrl-C. */
    void endAsInterrupted(int exitStatus) {
        ProcessSignals.Received signal = interruption;
        if (signal != null && signal.exitStatus() == exitStatus) {
            signal.endProcess();
        }
    }

    /** Takes a signal that this process has got. */
    void onSignal(ProcessSignals.Received signal) {
        if (signal.kind().meaning() == ProcessSignals.Meaning.END) {
            onEndSignal(signal);
        } else if (signal.kind().meaning() == ProcessSignals.Meaning.SUSPEND) {
            var unused = started.thenAccept(child -> onSuspendSignal(signal, child));
        } else if (signal.kind() == ProcessSignals.Kind.CONT) {
            var unused = started.thenAccept(child -> child.signalAll(signal.kind()));
        } else {
            var unused = started.thenAccept(child -> child.signal(signal.kind()));
        }
    }

    private void onSuspendSignal(ProcessSignals.Received signal, ChildProcess child) {
        if (phase != Phase.RUNNING) {
            child.suspendAll();
            return;
        }
        if (!signal.isFromKeyboard()) {
            child.signal(signal.kind());
        }
        try {
            child.followSuspension();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void onEndSignal(ProcessSignals.Received signal) {
        if (signal.isFromKeyboard()) {
            interruption = signal;
        }
        if (phase == Phase.HOLDING || (phase == Phase.SURVIVED && !signal.isFromKeyboard())) {
            signal.endProcess();
        } else if (phase == Phase.RUNNING && signal.kind() == ProcessSignals.Kind.TERM) {
            terminated.complete(null);
        } else if (phase == Phase.RUNNING && !signal.isFromKeyboard()) {
            var unused = started.thenAccept(child -> child.signalAll(signal.kind()));
        }
    }

    private int endAfterLoss(ChildProcess child, GrantWatch.Loss loss) throws InterruptedException {
        messages.accept("Lost " + lock + ": " + loss.reason() + ". Terminating the command.");
        long leftMillis = loss.remainingMillis();
        Set<ProcessHandle> survivors = child.terminate(
                leftMillis == 0 ? options.grace : Duration.ofMillis(Math.min(leftMillis, options.grace.toMillis())));
        child.watchdog().dismiss();
        if (!survivors.isEmpty()) {
            messages.accept("Could not terminate " + namesOf(survivors) + " (still running without the lock).");
        }
        // A silent service may still keep the lock for this session, until somebody else gets it.
        phase = Phase.SURVIVED;
        while (leftMillis > 0 && !child.running().isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return ExitStatus.LOCK_LOST;
    }

    /** Without this, they would go on while another client owns the lock. */
    private void terminateBackgroundProcesses(ChildProcess ended) throws InterruptedException {
        int count = ended.running().size();
        if (count > 0) {
            messages.accept("Terminating " + count + " background process" + (count == 1 ? "" : "es")
                    + " of the command before " + lock + " is released. See --leave-running.");
            ended.terminate(options.grace);
        }
    }

    /**
     * Waits for processes that this user cannot end, such as those of sudo.
     *
     * @return false if the lock was lost meanwhile
     */
    private boolean awaitSurvivors(ChildProcess child, GrantWatch grant) throws InterruptedException {
        Set<ProcessHandle> survivors = child.running();
        if (survivors.isEmpty()) {
            return true;
        }
        messages.accept("Could not terminate " + namesOf(survivors) + " (still running): keeping " + lock
                + " in the meantime.");
        phase = Phase.SURVIVED;
        for (; !survivors.isEmpty(); survivors = child.running()) {
            if (grant.lost().isDone()) {
                messages.accept("Lost " + lock + ": " + grant.lost().join().reason() + ". Still running without it: "
                        + namesOf(survivors) + '.');
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return true;
    }

    private static String namesOf(Set<ProcessHandle> processes) {
        return processes.stream()
                .map(each -> "process " + each.pid()
                        + each.info().user().map(user -> " of " + user).orElse(""))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private void awaitMinHold(GrantWatch grant, long leftNanos) {
        if (leftNanos <= 0 || grant.isKeptByService()) {
            return;
        }
        if (ProcessSignals.isInForeground()) {
            messages.accept("Keeping " + lock + " for another " + TimeUnit.NANOSECONDS.toSeconds(leftNanos)
                    + " s. See --min-hold.");
        }
        phase = Phase.HOLDING;
        grant.lost()
                .copy()
                .completeOnTimeout(null, leftNanos, TimeUnit.NANOSECONDS)
                .join();
    }
}
