// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Adds, removes and replaces nodes at random, one after the other, as an operator does. Three nodes at least are to stay. */
final class MembershipChanges {

    private static final int NODES_MAX = 6;
    private static final int PAUSE_MILLIS_MAX = 8_000;
    private static final int CHECK_MILLIS = 500;
    private static final int DEAD_MILLIS_MAX = 40_000;

    private final Simulation simulation;
    private final VirtualScheduler scheduler;
    private final SplittableRandom random;
    private boolean isStopped;

    MembershipChanges(Simulation simulation, VirtualScheduler scheduler, SplittableRandom random) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.random = random;
    }

    void start() {
        scheduleNext();
    }

    void stop() {
        isStopped = true;
    }

    private void scheduleNext() {
        scheduler.after(random.nextInt(PAUSE_MILLIS_MAX), this::changeOne);
    }

    private void changeOne() {
        List<String> nodes = simulation.nodeNames();
        if (isStopped || !simulation.isHealthy()) {
            if (!isStopped) {
                scheduleNext();
            }
            return;
        }
        String chosen = nodes.get(random.nextInt(nodes.size()));
        if (nodes.size() == Simulation.NODES.size() || (nodes.size() < NODES_MAX && random.nextBoolean())) {
            join();
            scheduleNext();
        } else if (random.nextInt(3) == 0) {
            die(chosen);
        } else {
            simulation.count("removals");
            remove(chosen, simulation.node(chosen));
        }
    }

    private void join() {
        List<String> free = new ArrayList<>();
        for (int i = 0; i < NODES_MAX; i++) {
            free.add("n" + i);
        }
        free.removeAll(simulation.nodeNames());
        simulation.count("joins");
        simulation.start(free.get(random.nextInt(free.size())));
    }

    /** Asks until the node has no replicas, then stops it. Gives up when it has started again meanwhile. */
    private void remove(String name, ObservedNode node) {
        if (simulation.node(name) != node || node.process().isDead()) {
            scheduleNext();
        } else if (simulation.hasReplicas(name)) {
            simulation.remove(name);
            scheduler.after(CHECK_MILLIS, () -> remove(name, node));
        } else {
            simulation.count("nodes removed");
            simulation.retire(name);
            scheduleNext();
        }
    }

    /** The node fails for so long that others may get its replicas, and returns. */
    private void die(String name) {
        simulation.count("deaths");
        simulation.kill(name);
        scheduler.after(random.nextInt(DEAD_MILLIS_MAX), () -> {
            simulation.start(name);
            scheduleNext();
        });
    }
}
