// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import io.rtmlocks.config.ExecVariable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A command that runs as a child process, and shares the standard streams and the other inherited descriptors of this process. */
public class ChildProcess extends ProcessFamily {
    /** How long a command may take to suspend itself. An editor, for example, first restores the terminal. */
    private static final Duration SUSPEND_TIMEOUT = Duration.ofSeconds(2);

    private final Process process;
    private final Watchdog watchdog;

    protected ChildProcess(Process process, List<byte[]> environmentMarks, Watchdog watchdog) {
        super(process.pid(), environmentMarks);
        this.process = process;
        this.watchdog = watchdog;
    }

    /**
     * Starts the command with the environment of this process, but without its login token.
     *
     * @param command as {@link NativeText} decodes it
     * @param extraVariables variables to add; together their values are unique to this command
     * @param watchdog one that is ready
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
        ProcessBuilder builder =
                NativeCommand.builder(command, extraVariables, descriptors).inheritIO();
        builder.environment().remove(ExecVariable.RTM_LOGIN_TOKEN.name());
        builder.environment().remove(ExecVariable.RTM_LOGIN_TOKEN_FILE.name());
        List<byte[]> marks = extraVariables.entrySet().stream()
                .map(each -> NativeText.encode(each.getKey() + '=' + each.getValue()))
                .toList();
        watchdog.expect(marks, grace);
        Process process = builder.start();
        watchdog.watch(process.pid());
        return new ChildProcess(process, marks, watchdog);
    }

    public CompletableFuture<?> onExit() {
        return process.onExit();
    }

    /** Waits for the command. Returns its exit status; 128 plus the signal number if a signal ended it. */
    public int exitStatus() throws InterruptedException {
        return process.waitFor();
    }

    public Watchdog watchdog() {
        return watchdog;
    }

    /** Sends a signal to all processes of the command. */
    public void signalAll(ProcessSignals.Kind signal) {
        ProcessSignals.send(signal, processIds());
    }

    /** Sends a signal to the command alone. It could end the command's children, which do not expect it. */
    public void signal(ProcessSignals.Kind signal) {
        if (process.isAlive()) {
            ProcessSignals.send(signal, List.of(process.pid()));
        }
    }

    /** If the command suspends itself, suspends its other processes and this one as well. Otherwise they go on, with the lock. */
    public void followSuspension() throws InterruptedException {
        long endNanos = System.nanoTime() + SUSPEND_TIMEOUT.toNanos();
        // Where the system shows no status, the command counts as suspended. Elsewhere it lacks one because it has just
        // ended.
        boolean hasNoStatus = ProcessStatus.of(ProcessHandle.current().pid()).isEmpty();
        while (process.isAlive() && endNanos - System.nanoTime() > 0) {
            if (ProcessStatus.of(process.pid()).map(ProcessStatus::isSuspended).orElse(hasNoStatus)) {
                suspendAll();
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Suspends the processes of the command, and this one. */
    public void suspendAll() {
        ProcessSignals.suspendWith(processIds());
    }

    private List<Long> processIds() {
        return running().stream().map(ProcessHandle::pid).toList();
    }
}
