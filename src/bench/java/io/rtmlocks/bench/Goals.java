// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import static io.rtmlocks.bench.Goal.atLeast;
import static io.rtmlocks.bench.Goal.atMost;
import static io.rtmlocks.bench.Measure.CPU_MICROS_HOLDING;
import static io.rtmlocks.bench.Measure.CPU_PERCENT_PER_NODE;
import static io.rtmlocks.bench.Measure.HEAP_KIB_PER_LOCK;
import static io.rtmlocks.bench.Measure.KIB_PER_CONNECTION;
import static io.rtmlocks.bench.Measure.OPS_PER_SECOND;
import static io.rtmlocks.bench.Measure.P50_MICROS;
import static io.rtmlocks.bench.Measure.P99_MICROS;
import static io.rtmlocks.bench.Measure.READY_MILLIS;
import static io.rtmlocks.bench.Measure.SERVER_CPU_MICROS;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** All that is to be reached, in the order of the table. */
final class Goals {
    private static final String SEQUENTIAL = "pairs-64";
    private static final String PIPELINED = "pairs-64x16";
    private static final String SINGLE_CLIENT = "pairs-1";
    private static final String HANDOFF = "handoff-8";
    private static final String HANDOFF_ACROSS_NODES = "handoff-8-across";
    private static final String FANOUT = "fanout-1000";
    private static final String HELD = "held-50000";

    /** Three nodes that sync each change, as etcd and ZooKeeper do. */
    private static final String DURABLE = "own-3-disk";

    static final List<Goal> ALL = Stream.of(oneNode(), threeNodes(), handOff(), otherGoals())
            .flatMap(List::stream)
            .toList();

    private Goals() {}

    private static List<Goal> oneNode() {
        return List.of(
                atLeast(0.80, "one node / floor, pairs/s, 64 clients one at a time", rate(SEQUENTIAL, "own", "floor")),
                atLeast(0.80, "one node / floor, pairs/s, pipelined", rate(PIPELINED, "own", "floor")),
                atLeast(1.5, "one node / Redis, pairs/s, pipelined", rate(PIPELINED, "own", "redis")),
                atLeast(5, "one node / Redisson RLock, pairs/s, pipelined", rate(PIPELINED, "own", "redisson")),
                atMost(
                        1.2,
                        "one node / floor, acquire p50, 1 client",
                        ratio(SINGLE_CLIENT, P50_MICROS, "own", "floor")));
    }

    private static List<Goal> threeNodes() {
        Stream<Goal> throughput = Stream.of(
                        pairs(0.5, 0.5, "own-3", "one node", "own"),
                        pairs(2, 2, "own-3", "Redisson RLock", "redisson"),
                        pairs(0.8, 0.8, "own-3", "Redis", "redis"),
                        pairs(2, 2, DURABLE, "etcd", "etcd-3"),
                        pairs(2, 2, DURABLE, "ZooKeeper", "zookeeper-3"))
                .flatMap(List::stream);
        Stream<Goal> latency = Stream.of(
                atMost(
                        1,
                        "three nodes / (floor + 2 event-bus round trips), acquire p50, 1 client",
                        Goals::latencyToBaselineWithRoundTrips),
                atMost(
                        0.5,
                        "three nodes on disk / etcd, acquire p50, 1 client",
                        ratio(SINGLE_CLIENT, P50_MICROS, DURABLE, "etcd-3")),
                atMost(
                        0.5,
                        "three nodes on disk / ZooKeeper, acquire p50, 1 client",
                        ratio(SINGLE_CLIENT, P50_MICROS, DURABLE, "zookeeper-3")));
        return Stream.concat(throughput, latency).toList();
    }

    /** What three nodes are to reach beside another, asked one at a time and pipelined. */
    private static List<Goal> pairs(
            double minimum, double pipelinedMinimum, String target, String baselineName, String baseline) {
        String name = "three nodes%s / %s, pairs/s, ".formatted(target.equals(DURABLE) ? " on disk" : "", baselineName);
        return List.of(
                atLeast(minimum, name + "64 clients one at a time", rate(SEQUENTIAL, target, baseline)),
                atLeast(pipelinedMinimum, name + "pipelined", rate(PIPELINED, target, baseline)));
    }

    private static double latencyToBaselineWithRoundTrips(Samples.Round round) {
        return round.value(SINGLE_CLIENT, "own-3", P50_MICROS)
                / (round.value(SINGLE_CLIENT, "floor", P50_MICROS) + 2 * round.value(SINGLE_CLIENT, "bus", P50_MICROS));
    }

    private static List<Goal> handOff() {
        return List.of(
                atMost(1.3, "one node / floor, hand-off p50", ratio(HANDOFF, P50_MICROS, "own", "floor")),
                atMost(0.35, "one node / best peer, hand-off p50", bestPeer(HANDOFF, "own")),
                atMost(0.35, "three nodes, all clients at one / best peer, hand-off p50", bestPeer(HANDOFF, "own-3")),
                atMost(0.6, "three nodes, across / best peer, hand-off p50", bestPeer(HANDOFF_ACROSS_NODES, "own-3")),
                atMost(2, "one node, hand-off p99, 2,000 waiters / 1 waiter", latencyByQueueLength("own")),
                atMost(2, "three nodes, hand-off p99, 2,000 waiters / 1 waiter", latencyByQueueLength("own-3")));
    }

    private static ToDoubleFunction<Samples.Round> bestPeer(String workload, String target) {
        return round -> round.value(workload, target, P50_MICROS)
                / WorkloadPlan.PEERS.stream()
                        .mapToDouble(peer -> round.value(workload, peer, P50_MICROS))
                        .filter(value -> !Double.isNaN(value))
                        .min()
                        .orElse(Double.NaN);
    }

    private static ToDoubleFunction<Samples.Round> latencyByQueueLength(String target) {
        return round -> round.value("handoff-2000", target, P99_MICROS) / round.value("handoff-1", target, P99_MICROS);
    }

    private static List<Goal> otherGoals() {
        return List.of(
                atMost(
                        1.2,
                        "one node / ws, change → last of 1,000 subscribers, p50",
                        ratio(FANOUT, P50_MICROS, "own", "ws")),
                atMost(
                        0.6,
                        "one node / Socket.IO, change → last of 1,000, p50",
                        ratio(FANOUT, P50_MICROS, "own", "socketio")),
                atMost(1.2, "three nodes / ws, change → last of 1,000, p50", ratio(FANOUT, P50_MICROS, "own-3", "ws")),
                atMost(
                        0.6,
                        "three nodes / Socket.IO, change → last of 1,000, p50",
                        ratio(FANOUT, P50_MICROS, "own-3", "socketio")),
                atMost(30, "KiB resident per idle connection, 5,000", value("idle-5000", "own", KIB_PER_CONNECTION)),
                atMost(
                        1.1,
                        "CPU per operation with 50,000 held locks / empty",
                        round -> round.value(HELD, "own", CPU_MICROS_HOLDING)
                                / round.value(HELD, "own", SERVER_CPU_MICROS)),
                atMost(1.5, "KiB of heap per held lock", value(HELD, "own", HEAP_KIB_PER_LOCK)),
                atMost(
                        0.8,
                        "codec / JsonObject decode + encode",
                        ratio("codec", Measure.NANOS_PER_OP, "ours", "JsonObject")),
                atMost(
                        1.8,
                        "one node / bare Vert.x, ready",
                        round -> round.value("start", "own", READY_MILLIS)
                                / round.value("start", "bare-own", READY_MILLIS)),
                atMost(
                        2,
                        "one node on disk with 50,000 locks / empty, ready",
                        round -> round.value("restart-50000", "own-disk", READY_MILLIS)
                                / round.value("start", "own-disk", READY_MILLIS)),
                atMost(
                        1.5,
                        "three nodes in one process / bare clustered Vert.x, ready",
                        round -> round.value("start-3", "own-dev3", READY_MILLIS)
                                / round.value("start-3", "bare-own-3", READY_MILLIS)),
                atMost(3, "% of a core, each of three idle nodes", value("idle-nodes", "own-3", CPU_PERCENT_PER_NODE)));
    }

    private static ToDoubleFunction<Samples.Round> rate(String workload, String target, String baseline) {
        return ratio(workload, OPS_PER_SECOND, target, baseline);
    }

    private static ToDoubleFunction<Samples.Round> ratio(
            String workload, Measure measure, String target, String baseline) {
        return round -> round.value(workload, target, measure) / round.value(workload, baseline, measure);
    }

    private static ToDoubleFunction<Samples.Round> value(String workload, String target, Measure measure) {
        return round -> round.value(workload, target, measure);
    }
}
