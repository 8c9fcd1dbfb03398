// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import io.rtmlocks.config.ExecVariable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** A command that runs as a child process, and shares the standard streams and the other inherited descriptors of this process. */
public class ChildProcess extends ProcessFamily implements AutoCloseable {
    /** How long a command may take to suspend itself. An editor, for example, first restores the terminal. */
    private static final Duration SUSPEND_TIMEOUT = Duration.ofSeconds(2);

    /** At most a tenth of the grace period is spent on finding out whether the whole process group has already received SIGTERM. */
    private static final int SPREAD_GRACE_DIVISOR = 10;

    private final Process process;
    private final Watchdog watchdog;
    private final GroupSignals groupSignals = new GroupSignals();

    @SuppressWarnings("this-escape") // onStarted is final, and uses only the fields of ProcessFamily.
    protected ChildProcess(Process process, List<byte[]> environmentMarks, Watchdog watchdog) {
        super(environmentMarks);
        onStarted(process.pid());
        this.process = process;
        this.watchdog = watchdog;
    }

    /**
     * Starts the command with the environment of this process, but without its login token.
     *
     * @param command the program and its arguments, as decoded by {@link NativeText}
     * @param extraVariables variables to add; together their values are unique to this command
     * @param watchdog ends the command if this process dies. It must already be running, and know the lock's deadline
     * @param grace the time between SIGTERM and SIGKILL if this process dies
     * @throws IOException if the command does not exist or is not executable
     */
    public static ChildProcess start(
            List<String> command,
            Map<String, String> extraVariables,
            InheritedDescriptors descriptors,
            Watchdog watchdog,
            Duration grace)
            throws IOException {
        List<byte[]> marks = marksOf(extraVariables);
        Map<String, String> added = new HashMap<>(extraVariables);
        added.putAll(lastingVariable(marks));
        Set<String> removed = Set.of(ExecVariable.RTM_LOGIN_TOKEN.name(), ExecVariable.RTM_LOGIN_TOKEN_FILE.name());
        long startTicks = ProcessStatus.currentTicks();
        watchdog.expect(marks, grace);
        watchdog.recordStartTime(startTicks);
        Process process = NativeCommand.start(command, added, removed, descriptors);
        watchdog.watch(process.pid());
        ChildProcess child = new ChildProcess(process, marks, watchdog);
        child.recordStartTime(startTicks);
        return child;
    }

    public CompletableFuture<?> onExit() {
        return process.onExit();
    }

    public boolean hasExited() {
        return !process.isAlive();
    }

    /** Waits for the command. Returns its exit status; 128 plus the signal number if a signal ended it. */
    public int exitStatus() throws InterruptedException {
        return process.waitFor();
    }

    public Watchdog watchdog() {
        return watchdog;
    }

    /**
     * Sends SIGTERM to all processes of the command, except those that have just received it as part of the process group. Does not block.
     */
    public void askToEnd(Duration grace) {
        Duration spread = Collections.min(List.of(GroupSignals.SPREAD, grace.dividedBy(SPREAD_GRACE_DIVISOR)));
        Runnable send = () -> {
            Predicate<Long> lacksSignal = lacks(ProcessSignals.Kind.TERM, spread);
            running().stream().filter(each -> lacksSignal.test(each.pid())).forEach(ProcessHandle::destroy);
        };
        Watchdog.daemon("terminate", send).start();
    }

    /** Passes a signal on to all processes of the command, except those that have just received it as part of the process group. */
    public void signalAll(ProcessSignals.Kind signal) {
        Predicate<Long> lacksSignal = lacks(signal, GroupSignals.SPREAD);
        ProcessSignals.send(
                signal,
                running().stream().map(ProcessHandle::pid).filter(lacksSignal).toList());
    }

    /** Passes a signal on to the command but not to its children, which may have no handler and would be killed by it. */
    public void signal(ProcessSignals.Kind signal) {
        if (lacks(signal, GroupSignals.SPREAD).test(process.pid()) && process.isAlive()) {
            ProcessSignals.send(signal, List.of(process.pid()));
        }
    }

    /**
     * Returns a test for the ids of processes that have not had the signal yet. If it was sent to the whole process group of {@code exec},
     * these are only the processes outside that group. Blocks for up to the given time, so look for the processes afterwards.
     */
    private Predicate<Long> lacks(ProcessSignals.Kind signal, Duration spread) {
        boolean isForJob = groupSignals.includes(signal, spread);
        return processId -> !isForJob || !isInOwnGroup(processId);
    }

    /**
     * Passes the signal to the command. If that suspends the command, suspends its other processes and this one as well. Otherwise they
     * all keep running, and keep the lock.
     */
    public void followSuspension(ProcessSignals.Received signal) {
        if (!signal.isFromKeyboard()) {
            signal(signal.kind());
        }
        long endNanos = System.nanoTime() + SUSPEND_TIMEOUT.toNanos();
        // Without /proc, assume that the command is suspended. With /proc, no status means that it has ended.
        boolean hasNoStatus = ProcessStatus.of(ProcessHandle.current().pid()).isEmpty();
        while (process.isAlive() && endNanos - System.nanoTime() > 0) {
            if (ProcessStatus.of(process.pid()).map(ProcessStatus::isSuspended).orElse(hasNoStatus)) {
                suspendAll();
                return;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }

    /** Suspends the processes of the command, and this one. */
    public void suspendAll() {
        ProcessSignals.suspendWith(running().stream().map(ProcessHandle::pid).toList());
    }

    @Override
    public void close() {
        groupSignals.close();
    }
}
