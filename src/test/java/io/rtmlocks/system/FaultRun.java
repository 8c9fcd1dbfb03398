// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.harness.RealTime;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs three nodes under load, injects one fault after the other, and checks the recorded history. */
final class FaultRun implements AutoCloseable {

    private static final int NODES = 3;
    private static final int SHARDS = ProcessCluster.SHARDS;
    private static final long RECOVERY_MILLIS = 1_500;
    private static final long PAUSE_MILLIS = 4_000;
    private static final long PARTITION_MILLIS_MIN = 6_000;
    private static final long SERVES_SECONDS_MAX = 45;
    private static final long REFUSES_SECONDS_MAX = 15;
    private static final long POLL_MILLIS = 50;

    private final FaultPlan plan;
    private final NetworkNamespaces namespaces;
    private final Path directory;
    private final ProcessCluster cluster;
    private final ClientNetwork network;
    private final FaultLoad load;
    private final FaultReport report = new FaultReport();
    private final Queue<Prober.Probe> probes = new ConcurrentLinkedQueue<>();
    private final List<Prober> probers;
    private final long startNanos = System.nanoTime();

    /**
     * @param directory for logs
     * @param data for the folders of the nodes
     */
    private FaultRun(FaultPlan plan, NetworkNamespaces namespaces, Path directory, Path data) throws Exception {
        List<NodeAddresses> addresses = namespaces.addresses();
        this.plan = plan;
        this.namespaces = namespaces;
        this.directory = directory;
        cluster = new ProcessCluster(
                addresses,
                directory,
                Map.of(
                        "RTM_DATA_DIR",
                        data.toString(),
                        "RTM_LIMITS_ACQUIRE_PER_SECOND",
                        "0",
                        "RTM_LIMITS_OPS_PER_SECOND",
                        "0",
                        "RTM_CLUSTER_SECRET",
                        ClientNetwork.SECRET,
                        "RTM_AUTH_MODE",
                        "jwt",
                        "RTM_AUTH_HMAC_SECRET",
                        ClientNetwork.SECRET));
        network = new ClientNetwork(addresses);
        load = new FaultLoad(network);
        ShardMap map = new ShardMap(SHARDS);
        List<String> channels = IntStream.range(0, SHARDS)
                .mapToObj(shard -> Stream.iterate(0, i -> i + 1)
                        .map(i -> "probe" + i)
                        .filter(name -> map.shardOf(new ChannelKey(ChannelType.MESSAGE, name)) == shard)
                        .findFirst()
                        .orElseThrow())
                .toList();
        probers = IntStream.range(0, NODES)
                .mapToObj(node -> new Prober(network, node, channels, probes))
                .toList();
    }

    /**
     * The program that runs inside a {@link Sandbox}.
     *
     * @param arguments the plan, a directory for logs and one for data
     */
    public static void main(String[] arguments) {
        Sandbox.exitWithParent();
        int status = 2;
        try {
            NetworkNamespaces namespaces = new NetworkNamespaces(NODES);
            System.out.println(namespaces.describeClocks());
            FaultPlan plan = FaultPlan.parse(arguments[0]);
            Path logs = Path.of(arguments[1]);
            Path data = Path.of(arguments[2]);
            try (FaultRun run = new FaultRun(plan, namespaces, logs, data)) {
                status = run.findings().isEmpty() ? 0 : 1;
            }
        } catch (Exception | Error e) {
            e.printStackTrace();
        }
        System.out.flush();
        Runtime.getRuntime().halt(status);
    }

    /** Runs the plan, prints the report, and returns the violations. */
    List<String> findings() throws Exception {
        System.out.printf("faults: %s%n", plan);
        load.start();
        probers.forEach(Prober::connect);
        List<String> notServing = new ArrayList<>();
        awaitServing(allNodes(), notServing, "after the start");
        int next = 0;
        for (FaultPlan.Fault fault : plan.faults()) {
            probes.clear();
            RealTime.sleepMillis(RECOVERY_MILLIS);
            int node = next++ % NODES;
            System.out.printf("%4d s: %s n%d%n", elapsedSeconds(), fault, node);
            inject(fault, node);
            awaitServing(allNodes(), notServing, "after " + fault + " of n" + node);
        }
        RealTime.sleepMillis(RECOVERY_MILLIS);
        probers.forEach(Prober::stop);
        load.stop();
        checkHistory(notServing);
        return report.findings();
    }

    private void checkHistory(List<String> notServing) throws IOException {
        LoadRecorder recorder = load.recorder;
        System.out.printf("%4d s: checking %d records%n", elapsedSeconds(), recorder.history.size());
        List<String> unexplained = new ArrayList<>(recorder.history.linearizabilityViolations());
        unexplained.addAll(recorder.unexplainedFailures);
        report.addFindings("lost changes and unexplained failures", unexplained);
        report.addFindings("double grants", recorder.history.exclusionViolations());
        report.addFindings("events lost", recorder.history.eventViolations());
        report.addFindings("nodes that did not recover", notServing);
        report.addFindings("kills without a measured outage", killsWithoutOutage());
        report.addFigures();
        report.addLine("guarded increments", String.valueOf(recorder.additions.get()), "");
        report.addLine("locks lost by online clients", String.valueOf(recorder.locksLost.get()), "");
        report.addLine("refusals (-14009, -12019)", String.valueOf(recorder.refusals.get()), "");
        System.out.println(report.table());
        report.shortenedFindings().forEach(System.out::println);
        if (!report.findings().isEmpty()) {
            Path findingsFile = Files.write(directory.resolve("findings.txt"), report.findings());
            System.out.println("all findings: " + findingsFile);
        }
    }

    /** A kill of every node must hit a leader. If no probe shows an outage, the probes do not work. */
    private List<String> killsWithoutOutage() {
        return plan.kills() >= NODES && report.failoverMillis.isEmpty()
                ? List.of("no probe failed after " + plan.kills() + " kills")
                : List.of();
    }

    private long elapsedSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    }

    private static Set<Integer> allNodes() {
        return IntStream.range(0, NODES).boxed().collect(Collectors.toSet());
    }

    private static Set<Integer> allNodesExcept(int node) {
        Set<Integer> others = allNodes();
        others.remove(node);
        return others;
    }

    private void inject(FaultPlan.Fault fault, int node) throws Exception {
        switch (fault) {
            case KILL -> kill(node);
            case KILL_ALL -> killAll();
            case PAUSE -> {
                cluster.signal(node, "STOP");
                RealTime.sleepMillis(PAUSE_MILLIS);
                cluster.signal(node, "CONT");
            }
            case FULL_PARTITION -> partitionAndMeasure(node, () -> namespaces.partition(node));
            case OUTBOUND_PARTITION -> partitionAndMeasure(node, () -> namespaces.dropOutbound(node));
            case INBOUND_PARTITION -> partitionAndMeasure(node, () -> namespaces.dropInbound(node));
            case INBOUND_PARTITION_FROM_ONE ->
                partitionTemporarily(node, () -> namespaces.dropInboundFrom(node, (node + 1) % NODES));
            case CLIENT_PARTITION -> partitionTemporarily(node, () -> namespaces.partitionFromClients(node));
            case ROLLING_RESTART -> rollingRestart();
        }
    }

    private void kill(int node) throws Exception {
        long faultNanos = System.nanoTime();
        cluster.kill(node);
        awaitServing(allNodesExcept(node), new ArrayList<>(), "");
        RealTime.sleepMillis(RECOVERY_MILLIS);
        report.failoverMillis.addAll(new Outage(probes, faultNanos).stallsMillis(allNodesExcept(node)));
        cluster.restart(node);
        cluster.awaitReady(node);
    }

    private void killAll() throws IOException {
        cluster.killAll();
        for (int node = 0; node < NODES; node++) {
            cluster.restart(node);
        }
        allNodes().forEach(cluster::awaitReady);
    }

    private void partitionAndMeasure(int node, Runnable partition) throws InterruptedException {
        long faultNanos = System.nanoTime();
        partition.run();
        Set<Integer> majority = allNodesExcept(node);
        await(
                SERVES_SECONDS_MAX,
                () -> outage(faultNanos).servesAfterMillis(majority, SHARDS).isPresent());
        await(
                REFUSES_SECONDS_MAX,
                () -> outage(faultNanos)
                        .refusesAfterMillis(Set.of(node), SHARDS)
                        .isPresent());
        long remainingMillis = PARTITION_MILLIS_MIN - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - faultNanos);
        RealTime.sleepMillis(Math.max(0, remainingMillis));
        namespaces.heal(node);
        long timeoutMillis = TimeUnit.SECONDS.toMillis(SERVES_SECONDS_MAX);
        report.majorityServesAfterMillis.add(
                outage(faultNanos).servesAfterMillis(majority, SHARDS).orElse(timeoutMillis));
        report.minorityRefusesAfterMillis.add(
                outage(faultNanos).refusesAfterMillis(Set.of(node), SHARDS).orElse(timeoutMillis));
    }

    private Outage outage(long faultNanos) {
        return new Outage(probes, faultNanos);
    }

    private void partitionTemporarily(int node, Runnable partition) throws InterruptedException {
        partition.run();
        RealTime.sleepMillis(PARTITION_MILLIS_MIN);
        namespaces.heal(node);
    }

    private void rollingRestart() throws Exception {
        int locksLostBefore = load.recorder.locksLost.get();
        int errorsBefore = load.recorder.refusals.get();
        for (int node = 0; node < NODES; node++) {
            cluster.drain(node);
            cluster.restart(node);
            cluster.awaitReady(node);
        }
        report.rollingLocksLost += load.recorder.locksLost.get() - locksLostBefore;
        report.rollingDefiniteErrors += load.recorder.refusals.get() - errorsBefore;
    }

    /** Waits until each node has answered a new probe for every shard. Adds a finding for each node that does not. */
    private void awaitServing(Set<Integer> nodes, List<String> findings, String situation) throws InterruptedException {
        long startedNanos = System.nanoTime();
        for (int node : nodes) {
            if (!await(
                    SERVES_SECONDS_MAX,
                    () -> outage(startedNanos)
                            .servesAfterMillis(Set.of(node), SHARDS)
                            .isPresent())) {
                findings.add("n" + node + " does not serve " + situation + "; its log: " + cluster.logText(node));
            }
        }
    }

    private static boolean await(long seconds, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            RealTime.sleepMillis(POLL_MILLIS);
        }
        return true;
    }

    @Override
    public void close() {
        network.close();
        cluster.close();
    }
}
