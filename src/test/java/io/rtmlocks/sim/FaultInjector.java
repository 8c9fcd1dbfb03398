// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import io.rtmlocks.shard.raft.ReplicatedLog;
import io.rtmlocks.sim.runtime.LoadFault;
import io.rtmlocks.sim.runtime.Network;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.List;
import java.util.SplittableRandom;

/** Injects faults, also several at once. A majority of the nodes always lives. */
final class FaultInjector {

    private static final int PERCENT = 100;
    private static final int INTERVAL_MILLIS_MIN = 2_000;
    private static final int INTERVAL_MILLIS_MAX = 20_000;
    private static final int DOWN_MILLIS_MAX = 8_000;
    private static final int LONG_PAUSES_PERCENT = 25;
    private static final int LONG_PAUSE_MILLIS_MAX = 60_000;
    private static final int PAUSE_MILLIS_MAX = 9_000;
    private static final int PARTITION_MILLIS_MAX = 9_000;
    private static final int LONG_PARTITION_MILLIS = 60_000;
    private static final int LONG_PARTITIONS_PERCENT = 20;
    private static final long CLOCK_JUMP_MILLIS_MAX = 3_600_000;
    private static final int MTU_BYTES_MIN = 200;
    private static final int MTU_BYTES_MAX = 1_500;
    private static final int POWER_CUTS_PERCENT = 40;
    private static final int LOAD_FAULT_MILLIS_MAX = 25_000;
    private static final int POWER_CUT_MILLIS = 50;
    private static final int DRAIN_MILLIS_MIN = 100;
    private static final int DRAIN_MILLIS_MAX = 3_000;
    private static final long START_MILLIS = 2_000;

    private final Simulation simulation;
    private final VirtualScheduler scheduler;
    private final Network network;
    private final SplittableRandom random;

    /** Short intervals give many faults at once, long ones give slow processes the time to finish. */
    private final int intervalMillisMax;

    private boolean isStopped;

    FaultInjector(Simulation simulation, VirtualScheduler scheduler, Network network, SplittableRandom random) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.network = network;
        this.random = random;
        this.intervalMillisMax = random.nextInt(INTERVAL_MILLIS_MIN, INTERVAL_MILLIS_MAX);
    }

    void start() {
        scheduler.after(START_MILLIS, this::injectNext);
    }

    void stopAndHeal() {
        isStopped = true;
        network.heal();
        simulation.setLoadFault(LoadFault.NONE);
        for (String name : simulation.nodeNames()) {
            simulation.node(name).process().resume();
        }
    }

    private void injectNext() {
        if (isStopped) {
            return;
        }
        String node = randomNode();
        int percent = random.nextInt(PERCENT);
        if (simulation.hasDisks() && random.nextInt(PERCENT) < POWER_CUTS_PERCENT) {
            cutPower();
        } else if (percent < 8) {
            restartReplicas(node);
        } else if (percent < 16) {
            crash(node);
        } else if (percent < 28) {
            drainAndRestart(node);
        } else if (percent < 40) {
            pause(node);
        } else if (percent < 70) {
            partition(node);
        } else if (percent < 74) {
            limitPackets(node);
        } else if (percent < 90) {
            network.changeFaultRates(random);
        } else {
            long jump = random.nextLong(-CLOCK_JUMP_MILLIS_MAX, CLOCK_JUMP_MILLIS_MAX);
            simulation.node(node).process().jumpUtcClock(jump);
            simulation.count("clock jumps");
        }
        scheduler.after(random.nextInt(intervalMillisMax), this::injectNext);
    }

    /** Cuts the power of one node, of several or of all. */
    private void cutPower() {
        List<String> nodes = simulation.nodeNames().stream()
                .filter(each -> !simulation.node(each).process().isDead())
                .toList();
        boolean isEverywhere = random.nextInt(4) == 0;
        if (isEverywhere && simulation.has(Mode.LOAD_FAULTS)) {
            simulation.setLoadFault(random.nextBoolean() ? LoadFault.RESTORE : LoadFault.READ);
            scheduler.after(random.nextInt(LOAD_FAULT_MILLIS_MAX), () -> simulation.setLoadFault(LoadFault.NONE));
        }
        String first = randomNode();
        for (String node : nodes) {
            if (isEverywhere || node.equals(first) || random.nextInt(4) == 0) {
                simulation.cutPower(node);
                simulation.count("power cuts");
                scheduler.after(POWER_CUT_MILLIS + random.nextInt(DOWN_MILLIS_MAX), () -> simulation.start(node));
            }
        }
    }

    private String randomNode() {
        List<String> names = simulation.nodeNames();
        return names.get(random.nextInt(names.size()));
    }

    /** Restarts some replicas of a running node. */
    private void restartReplicas(String node) {
        ObservedNode simulatedNode = simulation.node(node);
        if (simulation.isHealthy()) {
            simulatedNode
                    .process()
                    .run(() -> simulatedNode.logsByShard().values().stream()
                            .filter(log -> random.nextBoolean() && simulation.isHealthy())
                            .map(ReplicatedLog.Host.class::cast)
                            .forEach(replica -> {
                                replica.onRemoved();
                                simulation.count("replicas restarted");
                            }));
        }
    }

    private void crash(String node) {
        if (simulation.isHealthy()) {
            simulation.kill(node);
            simulation.count("kills");
            scheduler.after(random.nextInt(DOWN_MILLIS_MAX), () -> simulation.start(node));
        }
    }

    /** Drains and restarts a node, as an operator does; some are killed while they close the connections. */
    private void drainAndRestart(String node) {
        if (simulation.isHealthy()) {
            ObservedNode simulatedNode = simulation.node(node);
            simulatedNode.drain();
            scheduler.after(random.nextInt(DRAIN_MILLIS_MIN, DRAIN_MILLIS_MAX), () -> {
                if (simulation.isRunning(simulatedNode) && simulation.isHealthy()) {
                    simulation.kill(node);
                    simulation.count("restarts");
                    scheduler.after(random.nextInt(DOWN_MILLIS_MAX), () -> simulation.start(node));
                }
            });
        }
    }

    private void pause(String node) {
        SimulatedProcess process = simulation.node(node).process();
        if (random.nextBoolean()) {
            process.pause();
        } else {
            process.block();
        }
        simulation.count("pauses");
        boolean isLong = random.nextInt(PERCENT) < LONG_PAUSES_PERCENT;
        scheduler.after(random.nextInt(isLong ? LONG_PAUSE_MILLIS_MAX : PAUSE_MILLIS_MAX), process::resume);
    }

    /** Gives one or all of the node's links a wrong MTU, in one direction or both. The messages of a simulation are small, and so is it. */
    private void limitPackets(String node) {
        int bytesMax = random.nextInt(MTU_BYTES_MIN, MTU_BYTES_MAX);
        int millis = random.nextInt(LONG_PARTITION_MILLIS);
        for (String other : random.nextBoolean() ? List.of(randomNode()) : simulation.nodeNames()) {
            network.limitPackets(node, other, bytesMax, millis);
            network.limitPackets(other, node, bytesMax, random.nextBoolean() ? millis : 0);
        }
        simulation.count("wrong MTUs");
    }

    private void partition(String node) {
        List<String> others = simulation.nodeNames().stream()
                .filter(each -> !each.equals(node))
                .toList();
        int kind = random.nextInt(4);
        boolean isLong = random.nextInt(PERCENT) < LONG_PARTITIONS_PERCENT;
        int millis = isLong ? LONG_PARTITION_MILLIS : random.nextInt(PARTITION_MILLIS_MAX);
        network.partition(node, kind == 0 ? others.subList(0, 1) : others, kind != 1, kind != 2, millis);
        simulation.count("cuts");
        if (millis % 2 == 1) {
            network.refuse(node, kind == 0 ? others.subList(0, 1) : others, millis);
            simulation.count("refusals");
        }
    }
}
