// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/**
 * A process on Linux that has exactly the arguments, variables, descriptors and signals that it would have without Java in between.
 *
 * <p>It is started with {@code posix_spawn}, because {@link ProcessBuilder} closes all descriptors above 2, leaves SIGQUIT blocked, and
 * loses the bytes that the charset of the locale lacks. It shares the standard streams of this process.
 */
final class SpawnedProcess extends Process {
    private static final int ENOEXEC = 8;
    private static final int EBADF = 9;
    private static final short POSIX_SPAWN_SETSIGMASK = 0x08;

    /** Enough for each of the opaque structures of {@code posix_spawn}. The largest has 336 bytes in glibc and musl. */
    private static final int STRUCTURE_BYTES = 1_024;

    private static final int STRUCTURE_ALIGNMENT = 16;

    private final int processId;
    private final CompletableFuture<Integer> status = new CompletableFuture<>();

    private SpawnedProcess(int processId) {
        this.processId = processId;
    }

    /** Links the C functions, which takes longer than calling them. */
    static void prepare() {
        EnumSet.range(Libc.POSIX_SPAWNP, Libc.POSIX_SPAWN_FILE_ACTIONS_INIT).forEach(Libc::link);
        var _ = Libc.WAITPID.link();
    }

    /**
     * Starts a program. All text is as {@link NativeText} decodes it.
     *
     * @param environment all variables, as {@code NAME=value}
     * @throws IOException if the program cannot be run. The message has the error number in the same form as that of {@link ProcessBuilder}
     */
    static Process start(List<String> command, List<String> environment, InheritedDescriptors descriptors)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment processId = arena.allocate(JAVA_INT);
            int error = spawn(arena, processId, command, environment, descriptors);
            if (error == ENOEXEC) {
                // A script without a #! line. As execvp does, leave it to the shell.
                List<String> inShell = Stream.concat(Stream.of("/bin/sh", "-c", "exec \"$0\" \"$@\""), command.stream())
                        .toList();
                error = spawn(arena, processId, inShell, environment, descriptors);
            }
            if (error != 0) {
                throw new IOException(
                        "Cannot run " + command.getFirst() + ": " + Libc.describe(error) + " (error: " + error + ")");
            }
            SpawnedProcess process = new SpawnedProcess(processId.get(JAVA_INT, 0));
            Watchdog.daemon("reaper", process::reap).start();
            return process;
        }
    }

    /** @return the error number, or 0 if the program runs */
    private static int spawn(
            Arena arena,
            MemorySegment processId,
            List<String> command,
            List<String> environment,
            InheritedDescriptors descriptors) {
        MemorySegment arguments = arrayOf(command, arena);
        MemorySegment variables = arrayOf(environment, arena);
        MemorySegment actions = arena.allocate(STRUCTURE_BYTES, STRUCTURE_ALIGNMENT);
        MemorySegment attributes = arena.allocate(STRUCTURE_BYTES, STRUCTURE_ALIGNMENT);
        MemorySegment noSignals = arena.allocate(STRUCTURE_BYTES, STRUCTURE_ALIGNMENT);
        // On Linux, these four calls only fill in the structures, and cannot fail.
        Libc.POSIX_SPAWN_FILE_ACTIONS_INIT.call(actions);
        Libc.POSIX_SPAWNATTR_INIT.call(attributes);
        Libc.POSIX_SPAWNATTR_SETSIGMASK.call(attributes, noSignals);
        Libc.POSIX_SPAWNATTR_SETFLAGS.call(attributes, POSIX_SPAWN_SETSIGMASK);
        try {
            for (int number : descriptors.numbersToClose()) {
                int error = Libc.POSIX_SPAWN_FILE_ACTIONS_ADDCLOSE.call(actions, number);
                // EBADF means that the number is above the limit for open files.
                if (error != 0 && error != EBADF) {
                    return error;
                }
            }
            return Libc.POSIX_SPAWNP.call(
                    processId, arguments.get(ADDRESS, 0), actions, attributes, arguments, variables);
        } finally {
            Libc.POSIX_SPAWN_FILE_ACTIONS_DESTROY.call(actions);
            Libc.POSIX_SPAWNATTR_DESTROY.call(attributes);
        }
    }

    /** An array of C strings that ends with a null pointer. */
    private static MemorySegment arrayOf(List<String> texts, Arena arena) {
        MemorySegment array = arena.allocate(ADDRESS, texts.size() + 1L);
        for (int i = 0; i < texts.size(); i++) {
            byte[] bytes = NativeText.encode(texts.get(i));
            array.setAtIndex(ADDRESS, i, arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(bytes, bytes.length + 1)));
        }
        return array;
    }

    private void reap() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(JAVA_INT);
            while (Libc.WAITPID.call(processId, result, 0) != processId) {
                // A signal has interrupted the call. Nothing else collects this child, and Java has stopped ignoring
                // SIGCHLD when it started the watchdog.
            }
            // WTERMSIG and WEXITSTATUS are macros, which cannot be called.
            int signal = result.get(JAVA_INT, 0) & 0x7F;
            int exitStatus = (result.get(JAVA_INT, 0) >> 8) & 0xFF;
            status.complete(signal == 0 ? exitStatus : ProcessSignals.EXIT_STATUS_BASE + signal);
        }
    }

    @Override
    public long pid() {
        return processId;
    }

    @Override
    public boolean isAlive() {
        return !status.isDone();
    }

    @Override
    public CompletableFuture<Process> onExit() {
        return status.thenApply(_ -> this);
    }

    @Override
    public int waitFor() throws InterruptedException {
        try {
            return status.get();
        } catch (ExecutionException e) {
            throw new AssertionError("the status never fails", e);
        }
    }

    @Override
    public int exitValue() {
        if (isAlive()) {
            throw new IllegalThreadStateException("the process has not exited");
        }
        return status.join();
    }

    @Override
    public void destroy() {
        if (isAlive()) {
            ProcessSignals.send(ProcessSignals.Kind.TERM, List.of(pid()));
        }
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }
}
