// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command's process, with all processes that it starts.
 *
 * <p>A process whose parent has ended is an orphan, and no longer a descendant of the command. On Linux, an orphan is found by its
 * environment, or by its process group if it belongs to another user.
 */
public class ProcessFamily {
    static final long POLL_MILLIS = 20;

    /** How long to wait for SIGKILL to take effect. A process survives it if it runs as another user, or is blocked on a broken disk. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

    /**
     * How many searches in a row must find nothing before the command counts as ended. A search is not atomic: if a process starts a child
     * and exits in the meantime, the search finds neither of them. A daemon does that twice when it starts.
     */
    private static final int EMPTY_SEARCHES = 3;

    private static final ProcessHandle SELF = ProcessHandle.current();

    private final List<byte[]> environmentMarks;
    private final List<byte[]> lastingMarks;
    private final Set<ProcessHandle> started = new LinkedHashSet<>();
    private long startTicks = Long.MAX_VALUE;

    /** @param environmentMarks variables, as {@code NAME=value}. A process that has all of them belongs to this command */
    ProcessFamily(List<byte[]> environmentMarks) {
        this.environmentMarks = environmentMarks;
        this.lastingMarks = marksOf(lastingVariable(environmentMarks));
    }

    /**
     * Returns an extra environment variable that identifies the command's processes even under a nested {@code exec}.
     *
     * <p>Processes are also recognized by the marks: documented variables such as {@code RTM_LOCK_NAME}, with this command's values. A
     * nested {@code exec} for a second lock overwrites those, but not the extra variable, whose name contains a hash of the marks. The
     * marks are still needed for a process that was given only the documented variables, as with {@code env -i} or {@code docker run -e}.
     *
     * <p>The name does not begin with {@code RTM_}, because a node would take it for a setting.
     */
    static Map<String, String> lastingVariable(List<byte[]> environmentMarks) {
        String value = environmentMarks.stream().map(HexFormat.of()::formatHex).collect(Collectors.joining("."));
        return Map.of("_RTM_EXEC_" + Integer.toHexString(value.hashCode()), value);
    }

    /** Records the command's process id. Until this call, its processes are recognized only by their environment. */
    final synchronized void onStarted(long processId) {
        ProcessHandle.of(processId).ifPresent(started::add);
    }

    /**
     * Records when the command was started, in clock ticks since boot, so that older processes are not taken for its orphans. The caller
     * reads the clock just before the start, because the command may exit before its own start time can be read.
     */
    final synchronized void recordStartTime(long ticks) {
        startTicks = ticks;
    }

    /**
     * The running processes of the command, including its main process. Parents come before their children, so that they are signalled
     * first. Otherwise a shell script could see its child end, and run its next line.
     */
    public synchronized Set<ProcessHandle> running() {
        search();
        for (int searches = 1; searches < EMPTY_SEARCHES && started.isEmpty(); searches++) {
            search();
        }
        return new LinkedHashSet<>(started);
    }

    /** Adds the command's new processes to {@link #started}, and removes those that have ended. */
    private void search() {
        // Read the process table once and build the tree here. ProcessHandle.descendants reads the whole table on each
        // call, which adds up to seconds for a command with many processes.
        List<ProcessHandle> all = ProcessHandle.allProcesses().toList();
        Map<ProcessHandle, List<ProcessHandle>> children = new HashMap<>();
        for (ProcessHandle each : all) {
            each.parent()
                    .ifPresent(parent -> children.computeIfAbsent(parent, _ -> new ArrayList<>())
                            .add(each));
        }
        addWithDescendants(List.copyOf(started), children);
        for (ProcessHandle each : all) {
            if (!started.contains(each) && (isMarked(each) || isForeignOrphan(each))) {
                addWithDescendants(List.of(each), children);
            }
        }
        // Count zombies as ended, because in a container without an init process nobody may ever reap them.
        started.removeIf(each -> !each.isAlive()
                || ProcessStatus.of(each.pid()).map(ProcessStatus::hasEnded).orElse(false));
    }

    /** @param children the child processes of each parent. This method removes the entries that it visits */
    private void addWithDescendants(List<ProcessHandle> roots, Map<ProcessHandle, List<ProcessHandle>> children) {
        Queue<ProcessHandle> found = new ArrayDeque<>(roots);
        while (!found.isEmpty()) {
            ProcessHandle next = found.remove();
            started.add(next);
            found.addAll(Objects.requireNonNullElse(children.remove(next), List.of()));
        }
    }

    private boolean isMarked(ProcessHandle other) {
        List<byte[]> environment = environmentOf(other);
        return containsAll(environment, environmentMarks) || containsAll(environment, lastingMarks);
    }

    /**
     * Whether this is an orphan that the command has started as another user, as with {@code sudo} in the background. Its environment is
     * reset or unreadable. It is recognized because it began after the command, and is in our process group while its parent is not.
     */
    private boolean isForeignOrphan(ProcessHandle other) {
        // Compare the users last, because looking up their names may query a directory server.
        return ProcessStatus.of(other.pid())
                        .filter(status -> status.startTicks() >= startTicks)
                        .filter(status -> groupOf(SELF.pid()).equals(Optional.of(status.processGroup())))
                        .filter(status -> !groupOf(status.parentId()).equals(Optional.of(status.processGroup())))
                        .isPresent()
                && !other.info().user().equals(SELF.info().user());
    }

    private static Optional<Long> groupOf(long processId) {
        return ProcessStatus.of(processId).map(ProcessStatus::processGroup);
    }

    /** Whether the process is in the process group of this one. Always true on systems that do not report the group. */
    static boolean isInOwnGroup(long processId) {
        return groupOf(processId).equals(groupOf(SELF.pid()));
    }

    /** Whether an ancestor of this process has all these environment variables. Always false on systems other than Linux. */
    public static boolean hasAncestorWith(Map<String, String> variables) {
        List<byte[]> marks = marksOf(variables);
        return Stream.iterate(SELF.parent(), Optional::isPresent, each -> each.flatMap(ProcessHandle::parent))
                .anyMatch(each -> containsAll(environmentOf(each.orElseThrow()), marks));
    }

    static List<byte[]> marksOf(Map<String, String> variables) {
        return variables.entrySet().stream()
                .map(each -> NativeText.encode(each.getKey() + '=' + each.getValue()))
                .toList();
    }

    /**
     * Kills a helper process of {@code exec} and waits for it to exit, so that an outer {@code exec} does not report it as a leftover
     * background process.
     */
    static void killAndAwait(Process process) {
        process.destroyForcibly()
                .onExit()
                .completeOnTimeout(process, 1, TimeUnit.SECONDS)
                .join();
    }

    /** Sends SIGKILL to all processes of the command. */
    public void kill() {
        running().forEach(ProcessHandle::destroyForcibly);
    }

    /** @return an empty list if the environment cannot be read */
    private static List<byte[]> environmentOf(ProcessHandle other) {
        Path folder = Path.of("/proc", String.valueOf(other.pid()));
        List<byte[]> environment = environmentIn(folder);
        if (!environment.isEmpty()
                || !ProcessStatus.of(other.pid()).map(ProcessStatus::isZombie).orElse(false)) {
            return environment;
        }
        // Once the main thread has ended, only the other threads show the environment.
        return Stream.ofNullable(folder.resolve("task").toFile().listFiles())
                .flatMap(Arrays::stream)
                .map(thread -> environmentIn(thread.toPath()))
                .filter(variables -> !variables.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private static List<byte[]> environmentIn(Path folder) {
        try {
            return NativeText.split(Files.readAllBytes(folder.resolve("environ")));
        } catch (IOException _) {
            return List.of();
        }
    }

    private static boolean containsAll(List<byte[]> environment, List<byte[]> marks) {
        return marks.stream().allMatch(mark -> environment.stream().anyMatch(each -> Arrays.equals(each, mark)));
    }

    /**
     * Sends SIGTERM to all processes of the command. Kills those that still run after the grace period. Blocks until all have ended.
     *
     * @return processes that still run, because they belong to another user or wait for a broken disk
     */
    public Set<ProcessHandle> terminate(Duration gracePeriod) throws InterruptedException {
        long graceEnd = System.nanoTime() + gracePeriod.toNanos();
        running().forEach(ProcessHandle::destroy);
        while (System.nanoTime() < graceEnd && !running().isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        Set<ProcessHandle> left = running();
        // Start the timeout only now, so that a slow search for processes cannot use it up before the first SIGKILL.
        long killEnd = System.nanoTime() + KILL_TIMEOUT.toNanos();
        for (; !left.isEmpty() && System.nanoTime() < killEnd; left = running()) {
            left.forEach(ProcessHandle::destroyForcibly);
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return left;
    }
}
