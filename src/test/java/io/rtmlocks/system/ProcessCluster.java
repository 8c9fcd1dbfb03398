// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.LiveHeap;
import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.OwnThread;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSettings;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of processes of the packaged program. Tests can kill, signal and restart each process. */
final class ProcessCluster implements AutoCloseable {

    /** A setting of the tests: another program that the node runs, or an empty text. */
    static final String JAR = "JAR";

    /** Fewer than by default, so that nodes start and stop faster. */
    static final int SHARDS = 6;

    private static final long READY_SECONDS_MAX = 240;
    private static final int CLIENTS_MAX = 1_500;

    private final Path directory;
    private final List<Map<String, String>> environments = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private final List<CompletableFuture<String>> readyLines = new ArrayList<>();
    private final List<NodeAddresses> addresses = new CopyOnWriteArrayList<>();
    private final Map<String, String> settings;
    private final Vertx vertx = Vertx.vertx();
    private final WebSocketClient webSockets =
            vertx.createWebSocketClient(new WebSocketClientOptions().setMaxConnections(CLIENTS_MAX));

    ProcessCluster(int size, Path directory, Map<String, String> settings) throws IOException {
        this(NodeAddresses.onLoopback(size), directory, settings);
    }

    /** @param settings of all nodes; each gets a folder of its own in {@code RTM_DATA_DIR}, or else in the directory */
    ProcessCluster(List<NodeAddresses> addresses, Path directory, Map<String, String> settings) throws IOException {
        this.directory = directory;
        this.settings = settings;
        String members = addresses.stream().map(ProcessCluster::member).collect(Collectors.joining(","));
        try {
            for (NodeAddresses address : addresses) {
                add(address, members, addresses.size());
            }
            for (int i = 0; i < addresses.size(); i++) {
                awaitReady(i);
            }
        } catch (IOException | AssertionError e) {
            close();
            throw e;
        }
    }

    private static String member(NodeAddresses address) {
        return address.clusterHost() + ":" + address.clusterPort();
    }

    private void add(NodeAddresses address, String members, int clusterSize) throws IOException {
        int node = size();
        Map<String, String> environment = new HashMap<>(settings);
        String name = "n" + node;
        environment.putIfAbsent("RTM_CLUSTER_SHARDS", String.valueOf(SHARDS));
        environment.putIfAbsent("RTM_HTTP_THREADS", NodeShape.THREADS);
        environment.put("RTM_NODE_NAME", name);
        environment.computeIfPresent("RTM_DATA_DIR", (key, folder) -> folder + "/" + name);
        environment.put("RTM_CLUSTER_HOST", address.clusterHost());
        environment.put("RTM_CLUSTER_PORT", String.valueOf(address.clusterPort()));
        environment.put("RTM_CLUSTER_MEMBERS", members);
        environment.put("RTM_CLUSTER_SIZE", String.valueOf(clusterSize));
        environment.put("RTM_HTTP_HOST", address.webHost());
        environment.put("RTM_HTTP_PORT", String.valueOf(address.webPort()));
        environment.put("RTM_MANAGEMENT_PORT", String.valueOf(address.managementPort()));
        addresses.add(address);
        environments.add(environment);
        processes.add(start(node));
        readyLines.add(CompletableFuture.completedFuture(""));
        captureReadyLine(node);
    }

    int webPort(int node) {
        return addresses.get(node).webPort();
    }

    /** Starts a new node that knows only the address of this one, and waits until it is ready. */
    void join(int knownNode) throws IOException {
        add(NodeAddresses.onLoopback(1).get(0), member(addresses.get(knownNode)), 1);
        awaitReady(size() - 1);
    }

    /** Makes these nodes list each other from their next start on. */
    void setMembers(List<Integer> nodes) {
        String members =
                nodes.stream().map(addresses::get).map(ProcessCluster::member).collect(Collectors.joining(","));
        for (int node : nodes) {
            configure(node, "RTM_CLUSTER_MEMBERS", members);
            configure(node, "RTM_CLUSTER_SIZE", "1");
        }
    }

    int managementPort(int node) {
        return addresses.get(node).managementPort();
    }

    int size() {
        return processes.size();
    }

    private Process start(int node) throws IOException {
        List<String> command = new ArrayList<>(addresses.get(node).commandPrefix());
        String jar = environments.get(node).getOrDefault(JAR, "");
        command.addAll(
                jar.isEmpty()
                        ? PackagedJar.command("-Xmx256m")
                        : PackagedJar.javaCommand(Path.of(jar), List.of("-Xmx256m")));
        command.add("serve");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(logFile(node).toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("RTM_"));
        Path data = directory.resolve("data/n" + node);
        builder.environment()
                .putAll(
                        jar.isEmpty()
                                ? TestSettings.variables(data, environments.get(node))
                                : TestSettings.variablesOfBuild(List.of(Path.of(jar)), data, environments.get(node)));
        return builder.start();
    }

    private void captureReadyLine(int node) {
        Process process = processes.get(node);
        readyLines.set(node, OwnThread.supply(() -> {
            try {
                return String.valueOf(
                        process.inputReader(StandardCharsets.UTF_8).readLine());
            } catch (IOException e) {
                return e.toString();
            }
        }));
    }

    void awaitReady(int node) {
        try {
            String line = readyLines.get(node).get(READY_SECONDS_MAX, TimeUnit.SECONDS);
            if (!line.startsWith("ready ")) {
                throw new AssertionError("node " + node + " printed: " + line + "; its log: " + logText(node));
            }
        } catch (Exception e) {
            String logs = IntStream.range(0, size())
                    .mapToObj(each -> "\nThe log of node " + each + ":\n" + logText(each))
                    .collect(Collectors.joining());
            throw new AssertionError("node " + node + " is not ready." + logs, e);
        }
    }

    /** Sends SIGKILL and waits until the process has ended. */
    void kill(int node) {
        nodeProcess(node).destroyForcibly();
        processes.get(node).onExit().join();
    }

    void killAll() {
        IntStream.range(0, size()).forEach(node -> nodeProcess(node).destroyForcibly());
        processes.forEach(process -> process.onExit().join());
    }

    /** The process of the node. With a command prefix it is a descendant of the started process. It may have children itself. */
    private ProcessHandle nodeProcess(int node) {
        ProcessHandle process = processes.get(node).toHandle();
        while (!process.info().command().orElse("").endsWith("/java")) {
            Optional<ProcessHandle> child = process.children().findFirst();
            if (child.isEmpty()) {
                break;
            }
            process = child.get();
        }
        return process;
    }

    /** The heap of the node after a full garbage collection. */
    long liveHeapBytes(int node) throws IOException, InterruptedException {
        return LiveHeap.bytesOf(nodeProcess(node).pid());
    }

    /** Changes an environment variable of the node from its next start on. */
    void configure(int node, String variable, String value) {
        environments.get(node).put(variable, value);
    }

    /** Starts the node again with the same name. Does not wait until it is ready. */
    void restart(int node) throws IOException {
        processes.set(node, start(node));
        captureReadyLine(node);
    }

    /** Sends SIGTERM and waits until the process has ended. */
    void drain(int node) throws IOException, InterruptedException {
        signal(node, "TERM");
        awaitExit(node);
    }

    /** @return the exit status */
    int awaitExit(int node) throws InterruptedException {
        if (!processes.get(node).waitFor(READY_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new AssertionError("node " + node + " does not end; its log: " + logText(node));
        }
        return processes.get(node).exitValue();
    }

    boolean isRunning(int node) {
        return processes.get(node).isAlive();
    }

    void signal(int node, String name) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, String.valueOf(nodeProcess(node).pid()))
                .start()
                .waitFor();
    }

    /** Connects a client without logging in. */
    TestClient connect(int node) {
        return TestClient.connect(
                        vertx,
                        webSockets,
                        new WebSocketConnectOptions()
                                .setHost(addresses.get(node).webHost())
                                .setPort(addresses.get(node).webPort())
                                .setAllowOriginHeader(false)
                                .setURI("/rtm"))
                .allowingElections();
    }

    TestClient login(int node, String userId) {
        TestClient client = connect(node);
        client.login(userId);
        return client;
    }

    TestClient resume(int node, TestClient former) {
        return former.resumeAt(() -> connect(node));
    }

    private Path logFile(int node) {
        return directory.resolve("n" + node + ".log");
    }

    String logText(int node) {
        try {
            return Files.exists(logFile(node)) ? Files.readString(logFile(node)) : "";
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        for (int node = 0; node < size(); node++) {
            nodeProcess(node).destroyForcibly();
            processes.get(node).destroyForcibly();
        }
        Futures.await(vertx.close());
    }
}
