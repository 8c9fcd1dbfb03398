// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import ch.qos.logback.classic.LoggerContext;
import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.web.DemoNodes;
import io.rtmlocks.lock.version.Release;
import io.rtmlocks.node.Node;
import io.rtmlocks.node.NodeStartup;
import io.rtmlocks.node.PortDiagnosis;
import io.rtmlocks.node.ops.BlockedLoopWatchdog;
import io.rtmlocks.node.ops.CompilerPriority;
import io.rtmlocks.node.ops.IdleMemory;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.telemetry.Failures;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.UnknownLoggers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.UncheckedIOException;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one or more nodes in this process: starts them, prints {@code ready}, and drains them on SIGTERM or SIGINT. The process then ends
 * with {@link ExitStatus#OK}, even if draining has failed or took longer than {@value #DRAIN_TIMEOUT_SECONDS} seconds. After a fatal
 * internal error, {@link ProcessExit} halts the process without draining.
 *
 * @param configs the configuration of each node
 * @param demoNodes the nodes that the demo page lists
 * @param hints the lines to print when all nodes are ready, given the first node
 */
record NodeProcess(
        List<Config> configs, DemoNodes demoNodes, Function<Node, List<String>> hints, ConsoleCommand command) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    private static final int DRAIN_TIMEOUT_SECONDS = 15;
    private static final int CLOSE_TIMEOUT_SECONDS = 5;

    /** How long Java caches a DNS lookup. It is short because a node that restarts in a new container gets a new address. */
    private static final String NAME_CACHE_SECONDS = "3";

    /** How long an event loop may run queued tasks before it reads its connections again. This is Netty's minimum; the default is 1 s. */
    private static final String TASK_QUANTUM_MILLIS = "100";

    /**
     * Vert.x and Netty pass TLS keys through key stores in memory, and would delay the start by deriving keys from their dummy
     * passwords. A node writes no key store to a file.
     */
    private static final String KEY_STORE_ITERATIONS = "1";

    private static final String ANONYMOUS_WARNING = """
            ********************************************************************************
            *  INSECURE: everyone who reaches this node can log in as any user.            *
            *  That is for trials in a network that you trust.                             *
            *  For everything else, set auth.mode to jwt.                                  *
            ********************************************************************************""";

    /**
     * Returns the exit status if a node does not start or fails later. Otherwise it does not return: a signal ends the process.
     *
     * @param logWarnings runs after the first line of the log, which says what is starting
     */
    int run(Runnable logWarnings) throws InterruptedException {
        configs.getFirst().log().apply();
        UnsafeWarning.suppress();
        Security.setProperty("networkaddress.cache.ttl", NAME_CACHE_SECONDS);
        Security.setProperty("keystore.pkcs12.keyPbeIterationCount", KEY_STORE_ITERATIONS);
        System.setProperty("io.netty.eventLoop.maxTaskProcessingQuantumMs", TASK_QUANTUM_MILLIS);
        List<PortDiagnosis.PortProblem> problems = portProblems();
        if (!problems.isEmpty()) {
            return reportPortProblems(problems);
        }
        LogEvent.NODE_STARTING.log(LOG, "version", Release.VERSION, "java", Release.JAVA);
        logWarnings.run();
        UnknownLoggers.in((LoggerContext) LoggerFactory.getILoggerFactory())
                .forEach(name -> LogEvent.UNKNOWN_LOGGER.log(LOG, "name", name));
        for (Config config : configs) {
            config.http().tls().awaitValid();
            config.cluster().tls().awaitValid();
        }
        List<Future<Node>> startingNodes = new CopyOnWriteArrayList<>();
        try (ProcessExit exit = ProcessExit.install()) {
            Thread shutdownHook = new Thread(() -> drainAndHalt(startingNodes, exit), "drain");
            Runtime.getRuntime().addShutdownHook(shutdownHook);
            int status = serve(startingNodes, exit);
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
            return status;
        }
    }

    private int serve(List<Future<Node>> startingNodes, ProcessExit exit) throws InterruptedException {
        try {
            configs.forEach(
                    config -> startingNodes.add(Node.start(NodeStartup.vertxOptions(config), config, demoNodes)));
            List<Node> nodes = Future.all(startingNodes)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get()
                    .list();
            announceReady(nodes, exit);
            awaitFailure(nodes);
            return ExitStatus.FAILED;
        } catch (ExecutionException e) {
            return reportStartFailure(e);
        } catch (RuntimeException | Error e) {
            // Handle an Error first, with a call that needs no free memory, because the heap may be exhausted.
            Failures.endProcessIfError(e);
            Failures.endProcess("the main thread has failed", e);
            throw e;
        }
    }

    /** Blocks until a disk has failed, or an event loop stays blocked. The process then exits, so that its supervisor can restart it. */
    private void awaitFailure(List<Node> nodes) throws InterruptedException {
        CountDownLatch failed = new CountDownLatch(1);
        nodes.forEach(node -> node.failed().toCompletionStage().thenRun(failed::countDown));
        BlockedLoopWatchdog watchdog = new BlockedLoopWatchdog(
                nodes.stream().flatMap(node -> node.eventLoops().stream()).toList());
        CompilerPriority compiler = new CompilerPriority(ProcessHandle.current().pid());
        IdleMemory.enable();
        while (!failed.await(BlockedLoopWatchdog.CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (configs.getFirst().node().lowerCompilerPriority()) {
                compiler.update(
                        nodes.getFirst().runningNodes(), nodes.getFirst().clientCount());
            }
            Thread blocked = watchdog.check();
            if (blocked != null) {
                NodeStartup.logBlocked(blocked);
                return;
            }
        }
    }

    private int reportStartFailure(ExecutionException failure) {
        Throwable cause =
                failure.getCause() instanceof UncheckedIOException wrapper ? wrapper.getCause() : failure.getCause();
        if (cause instanceof StorageException unusableFolder) {
            command.err().println(unusableFolder.getMessage());
            return ExitStatus.of(unusableFolder);
        }
        List<PortDiagnosis.PortProblem> problems = portProblems();
        if (!problems.isEmpty()) {
            return reportPortProblems(problems);
        }
        LogEvent.NODE_START_FAILED.log(LOG, failure);
        return ExitStatus.FAILED;
    }

    private void announceReady(List<Node> nodes, ProcessExit exit) {
        for (int i = 0; i < nodes.size(); i++) {
            if (configs.get(i).isOpenToAnonymous()) {
                command.err().printLines(ANONYMOUS_WARNING);
            }
            NodeStartup.logReady(configs.get(i), nodes.get(i));
            exit.awaitLog();
            printReady(configs.get(i), nodes.get(i));
        }
        hints.apply(nodes.getFirst()).forEach(command.out()::println);
    }

    private void printReady(Config config, Node node) {
        String url = config.http().url(node.httpPort());
        String managementUrl = config.management().url(node.managementPort());
        command.out().println("ready " + url + " (management " + managementUrl + "health/ready)");
        for (String host : config.openHosts()) {
            command.out().println("for other devices: " + url.replace("localhost", host));
        }
    }

    /**
     * The shutdown hook, which drains and closes the nodes. It then halts the JVM with status 0, because the exit status would otherwise be
     * 128 plus the number of the signal.
     */
    private static void drainAndHalt(List<Future<Node>> startingNodes, ProcessExit exit) {
        LogEvent.DRAINING.log(LOG);
        List<Node> nodes = startingNodes.stream()
                .filter(Future::succeeded)
                .map(Future::result)
                .toList();
        try {
            await(Future.join(nodes.stream().map(Node::drain).toList()), DRAIN_TIMEOUT_SECONDS);
            LogEvent.DRAINED.log(LOG);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            LogEvent.NOT_DRAINED.log(LOG, "why", e);
        }
        // Closing the parts of a node must not count as a failure.
        Failures.setExit((_, _) -> {});
        nodes.forEach(node -> closeQuietly(node.vertx()));
        exit.halt(ExitStatus.OK);
    }

    private List<PortDiagnosis.PortProblem> portProblems() {
        return configs.stream()
                .flatMap(config -> PortDiagnosis.problems(config).stream())
                .toList();
    }

    private int reportPortProblems(List<PortDiagnosis.PortProblem> problems) {
        problems.forEach(problem -> command.err().println(problem.message()));
        return problems.stream().allMatch(PortDiagnosis.PortProblem::isTemporary)
                ? ExitStatus.RESOURCE_IN_USE
                : ExitStatus.BAD_CONFIGURATION;
    }

    static void closeQuietly(Vertx vertx) {
        try {
            await(vertx.close(), CLOSE_TIMEOUT_SECONDS);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            LogEvent.CLOSE_FAILED.log(LOG, e);
        }
    }

    static <T> T await(Future<T> future, int timeoutSeconds)
            throws ExecutionException, TimeoutException, InterruptedException {
        return future.toCompletionStage().toCompletableFuture().get(timeoutSeconds, TimeUnit.SECONDS);
    }
}
