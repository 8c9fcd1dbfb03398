// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.cli.process.ChildProcess;
import io.rtmlocks.cli.process.ProcessSignals;
import io.rtmlocks.support.time.BootClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drives an {@link ExecMachine} with the real time, signals and processes. Thread-safe: each signal comes on a thread of its own. */
final class LockedCommand {
    private static final long POLL_MILLIS = 20;

    /** Guarded by this. */
    private final ExecMachine machine;

    private final CompletableFuture<Supervised> started = new CompletableFuture<>();
    private volatile ProcessSignals.@Nullable Received interruption;

    /**
     * @param lock the lock's name, as messages show it
     * @param messages receives the messages for the user
     */
    LockedCommand(String lock, ExecMachine.Options options, Consumer<String> messages) {
        this.machine = new ExecMachine(lock, options, messages);
    }

    /** Records that the lock was granted. From now on, signals go to the command instead of ending the wait. */
    synchronized void begin() throws InterruptedException {
        machine.onGranted(BootClock.systemMillis());
        awaitEndBySignal();
    }

    /** If a signal has ended the wait for the lock, blocks forever, because the signal's thread logs out and ends the process. */
    synchronized void awaitEndBySignal() throws InterruptedException {
        while (machine.state() == ExecMachine.State.LEAVING) {
            wait();
        }
    }

    /**
     * Supervises the command until the lock may be released.
     *
     * @return the exit status for the user
     */
    synchronized int run(ChildProcess child, GrantWatch grant) throws InterruptedException {
        Supervised job = new Supervised(child, grant);
        try (child) {
            started.complete(job);
            var _ = child.onExit().thenRun(this::wake);
            for (advance(job); machine.state() != ExecMachine.State.DONE; advance(job)) {
                wait(POLL_MILLIS);
            }
        } finally {
            if (machine.state() != ExecMachine.State.DONE) {
                // End the command now, because the caller is about to release the lock.
                child.terminate(Duration.ZERO);
            }
        }
        Optional<Integer> failure = machine.failure();
        return failure.isPresent() ? failure.get() : child.exitStatus();
    }

    private synchronized void wake() {
        notifyAll();
    }

    private synchronized void advance(Supervised job) {
        long nowMillis = BootClock.systemMillis();
        GrantWatch.Status status = job.grant.poll(nowMillis);
        job.child.watchdog().limitTo(status.deadlineMillis() - nowMillis);
        machine.advance(nowMillis, status, job);
    }

    /** If Ctrl-C has ended the command, ends this process by SIGINT too, so that a calling script stops. */
    void endAsInterrupted(int exitStatus) {
        ProcessSignals.Received signal = interruption;
        if (signal != null && signal.exitStatus() == exitStatus) {
            signal.endProcess();
        }
    }

    /** Handles a signal that this process has received. */
    void onSignal(ProcessSignals.Received signal, Runnable logOut) {
        if (signal.isFromKeyboard() && signal.kind() == ProcessSignals.Kind.INT) {
            interruption = signal;
        }
        switch (reactionTo(signal)) {
            case NONE -> {}
            case LOG_OUT_AND_EXIT -> {
                logOut.run();
                signal.endProcess();
            }
            case EXIT -> signal.endProcess();
            case PASS_TO_COMMAND -> started.join().child.signal(signal.kind());
            case PASS_TO_ALL -> started.join().child.signalAll(signal.kind());
            case FOLLOW_SUSPENSION -> started.join().child.followSuspension(signal);
            case SUSPEND_ALL -> {
                if (started.isDone()) {
                    started.join().child.suspendAll();
                } else {
                    ProcessSignals.suspendWith(List.of());
                }
            }
        }
    }

    /** Checks the grant before it handles the signal, so that SIGCONT does not resume a command whose lock has expired. */
    private synchronized ExecMachine.Reaction reactionTo(ProcessSignals.Received signal) {
        if (started.isDone()) {
            advance(started.join());
        }
        notifyAll();
        return machine.onSignal(signal);
    }

    private record Supervised(ChildProcess child, GrantWatch grant) implements ExecMachine.Job {
        @Override
        public boolean hasExited() {
            return child.hasExited();
        }

        @Override
        public List<String> running() {
            return child.running().stream()
                    .map(each -> "process " + each.pid()
                            + each.info().user().map(user -> " of " + user).orElse(""))
                    .toList();
        }

        @Override
        public void terminate(long graceMillis) {
            child.askToEnd(Duration.ofMillis(graceMillis));
        }

        @Override
        public void kill() {
            child.kill();
        }

        @Override
        public Optional<String> watchdogFailure() {
            return Optional.of(child.watchdog().failure())
                    .filter(CompletableFuture::isDone)
                    .map(CompletableFuture::join);
        }

        @Override
        public void dismissWatchdog() {
            child.watchdog().dismiss();
        }

        @Override
        public boolean isInForeground() {
            return ProcessSignals.isInForeground();
        }
    }
}
