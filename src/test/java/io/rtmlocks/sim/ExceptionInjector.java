// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.sim.runtime.FailurePoints;
import io.rtmlocks.sim.runtime.FailurePoints.Site;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;

/** Throws exceptions at seeded {@link FailurePoints} of the nodes of a {@link Simulation}, beside its other faults. */
final class ExceptionInjector {

    private static final int INTERVAL_MILLIS_MAX = 2_000;
    private static final int POINTS_PER_FAILURE = 3;

    private final Simulation simulation;
    private final VirtualScheduler scheduler;
    private final SplittableRandom random;
    private final Set<ObservedNode> nodesWithStoppedReplica = new HashSet<>();
    private boolean isStopped;

    ExceptionInjector(Simulation simulation, VirtualScheduler scheduler, long seed) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.random = new SplittableRandom(Long.reverse(seed) + 1);
    }

    static String countOf(Site site) {
        return "exceptions at " + site.name().toLowerCase(Locale.ROOT);
    }

    void scheduleNext() {
        scheduler.after(random.nextInt(INTERVAL_MILLIS_MAX), () -> {
            if (!isStopped) {
                String name = simulation
                        .nodeNames()
                        .get(random.nextInt(simulation.nodeNames().size()));
                ObservedNode node = simulation.node(name);
                Site site = Site.values()[random.nextInt(Site.values().length)];
                node.process().failurePoints().arm(site, () -> isFailing(node, site));
                scheduleNext();
            }
        });
    }

    /** Like a crash, an exception that stops a replica must leave a majority. */
    private boolean isFailing(ObservedNode node, Site site) {
        boolean stopsReplica = site == Site.ENTRY || FailurePoints.isInScopeOfReplica();
        if (random.nextInt(POINTS_PER_FAILURE) != 0 || (stopsReplica && !simulation.isHealthy())) {
            return false;
        }
        if (stopsReplica) {
            nodesWithStoppedReplica.add(node);
        }
        simulation.trace(() -> node.process().name() + " throws at " + site);
        simulation.count(countOf(site));
        return true;
    }

    /** Whether a replica that an exception has stopped has yet to be replaced. */
    boolean hasStoppedReplica() {
        nodesWithStoppedReplica.removeIf(node -> !simulation.isRunning(node)
                || node.logsByShard().values().stream().noneMatch(ShardLog::isCatchingUp));
        return !nodesWithStoppedReplica.isEmpty();
    }

    void stop() {
        isStopped = true;
        simulation
                .nodeNames()
                .forEach(name -> simulation.node(name).process().failurePoints().disarm());
    }
}
