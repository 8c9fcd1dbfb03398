// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.LiveHeap;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Processes that serve. Fails with their last words when one of them does not become ready. */
final class Servers implements AutoCloseable {
    /** The setting of a node that names its data folder. */
    static final String DATA_FOLDER = "RTM_DATA_DIR";

    private static final int READY_TIMEOUT_SECONDS = 90;
    private static final int EXIT_TIMEOUT_SECONDS = 10;
    private static final int LAST_LINES = 40;

    private final List<Program.Command> commands;
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final Thread shutdownHook = new Thread(this::killAll, "kill servers");
    private final List<Path> logs = new ArrayList<>();
    private final List<Endpoint> endpoints = new ArrayList<>();
    private long readyNanos;

    private Servers(List<Program.Command> commands) {
        this.commands = commands;
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    static Servers start(List<Program.Command> commands) throws IOException {
        Servers servers = new Servers(commands);
        try {
            servers.start();
        } catch (IOException | RuntimeException e) {
            servers.close();
            throw e;
        }
        return servers;
    }

    private void start() throws IOException {
        long startNanos = System.nanoTime();
        for (int i = 0; i < commands.size(); i++) {
            logs.add(Files.createTempFile("bench", ".log"));
            processes.add(startProcess(i));
        }
        for (int i = 0; i < commands.size(); i++) {
            endpoints.add(awaitReady(i));
        }
        readyNanos = System.nanoTime() - startNanos;
    }

    /** Kills all, and starts them again with the same settings and data. */
    void restart() throws IOException {
        end();
        start();
    }

    /** Stops one process as a rolling restart does, and starts it again with the same settings and data. */
    void restart(int number) throws IOException {
        processes.get(number).toHandle().destroy();
        processes
                .get(number)
                .onExit()
                .orTimeout(READY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        long startNanos = System.nanoTime();
        processes.set(number, startProcess(number));
        endpoints.set(number, awaitReady(number));
        readyNanos = System.nanoTime() - startNanos;
    }

    private Process startProcess(int number) throws IOException {
        Program.Command command = commands.get(number);
        ProcessBuilder builder = new ProcessBuilder(command.arguments())
                .redirectError(logs.get(number).toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("RTM_"));
        builder.environment().putAll(command.environment());
        return builder.start();
    }

    private Endpoint awaitReady(int number) throws IOException {
        BufferedReader out = processes.get(number).inputReader(StandardCharsets.UTF_8);
        List<String> output = new CopyOnWriteArrayList<>();
        try {
            return CompletableFuture.supplyAsync(() -> readyLine(out, output))
                    .thenApply(Servers::endpoint)
                    .get(READY_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IOException(
                    "not ready: " + e + "\n" + String.join("\n", output) + "\n" + Files.readString(logs.get(number)),
                    e);
        }
    }

    /** @param output what came before it: a server may log where it says so */
    static String readyLine(BufferedReader out, List<String> output) {
        return out.lines()
                .peek(output::add)
                .filter(line -> line.startsWith("ready "))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("it ended"));
    }

    /** @param line {@code ready URL …} */
    static Endpoint endpoint(String line) {
        return Endpoint.local(URI.create(line.split(" ")[1]).getPort());
    }

    List<Endpoint> endpoints() {
        return endpoints;
    }

    List<Long> pids() {
        return processes.stream().map(Process::pid).toList();
    }

    /** Those of the nodes of a cluster; none for other programs. */
    List<Integer> managementPorts() {
        return ports("RTM_MANAGEMENT_PORT", 0);
    }

    /** The ports at which the nodes of a cluster get each other's messages. */
    List<Integer> busPorts() {
        return ports("RTM_CLUSTER_PORT", FreePorts.BUS_PORT_OFFSET);
    }

    private List<Integer> ports(String setting, int offset) {
        return commands.stream()
                .map(command -> Integer.parseInt(command.environment().getOrDefault(setting, "0")))
                .filter(port -> port != 0)
                .map(port -> port + offset)
                .toList();
    }

    /** Kills one of the processes. */
    void kill(int number) {
        processes.get(number).destroyForcibly();
    }

    /** Suspends one of the processes. Like a dead machine, it closes no connection. */
    void freeze(int number) {
        try {
            new ProcessBuilder("sh", "-c", "kill -STOP " + processes.get(number).pid())
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean areAlive() {
        return processes.stream().allMatch(Process::isAlive);
    }

    /** For each process that has ended, its status and the end of what it wrote. */
    List<String> deaths() throws IOException {
        List<String> deaths = new ArrayList<>();
        for (int i = 0; i < processes.size(); i++) {
            Process process = processes.get(i);
            if (!process.isAlive()) {
                List<String> lines = new ArrayList<>(Files.readAllLines(logs.get(i)));
                process.inputReader(StandardCharsets.UTF_8).lines().forEach(lines::add);
                deaths.add("server " + i + " ended with status " + process.exitValue() + ":\n"
                        + String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
            }
        }
        return deaths;
    }

    /** In the latest start or restart, from the start of the first process until the last was ready. */
    double readyMillis() {
        return readyNanos / 1e6;
    }

    double residentMibPerNode() throws IOException {
        return ProcessStatistics.residentKib(pids()) / 1024.0 / processes.size();
    }

    /** The live objects on the heaps. */
    long liveHeapKib() throws IOException, InterruptedException {
        long bytes = 0;
        for (long pid : pids()) {
            bytes += LiveHeap.bytesOf(pid);
        }
        return bytes / 1024;
    }

    private void killAll() {
        processes.forEach(Process::destroyForcibly);
    }

    private void end() {
        killAll();
        for (Process process : processes) {
            process.onExit().orTimeout(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        }
        for (Path log : logs) {
            log.toFile().delete();
        }
        processes.clear();
        logs.clear();
        endpoints.clear();
    }

    @Override
    public void close() {
        end();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        commands.stream()
                .map(command -> command.environment().get(DATA_FOLDER))
                .filter(Objects::nonNull)
                .forEach(folder -> deleteFolder(new File(folder)));
    }

    private static void deleteFolder(File folder) {
        for (File file : Objects.requireNonNullElse(folder.listFiles(), new File[0])) {
            file.delete();
        }
        folder.delete();
    }
}
