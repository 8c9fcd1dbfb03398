// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.FirstSeed;
import io.rtmlocks.TestSize;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Nodes join, leave, die and return beside all other faults of {@link SimulationTest}, in memory and with disks.
 *
 * <p>Every build runs the same seeds. {@code -Drtm.sim.elastic=N} runs N new seeds of whole nodes and five times as many of replicas, of
 * each kind, and counts all that fail. {@code -Drtm.seed=N} runs one seed again.
 */
class MembershipSimulationTest {

    private static final String SEARCH = "rtm.sim.elastic";
    private static final int SEEDS = Integer.getInteger(SEARCH, TestSize.of(1, 2));
    private static final int REPLICA_SEEDS = Integer.getInteger(SEARCH) == null ? TestSize.of(1, 5) : 5 * SEEDS;

    private enum Subject {
        REPLICAS_IN_MEMORY,
        REPLICAS_WITH_DISKS,
        REPLICAS_WITH_COMMON_FAULTS,
        NODES_IN_MEMORY,
        NODES_WITH_DISKS;

        /** Only the replicas of a shard, without gateways and clients. */
        private boolean isReplicas() {
            return this != NODES_IN_MEMORY && this != NODES_WITH_DISKS;
        }

        /** @return how often what happened */
        Map<String, Long> simulate(long seed) {
            boolean hasDisks = this == REPLICAS_WITH_DISKS || this == NODES_WITH_DISKS;
            if (isReplicas()) {
                GroupSimulation simulation = this == REPLICAS_WITH_COMMON_FAULTS
                        ? GroupSimulation.withCommonFaults(seed)
                        : new GroupSimulation(seed, hasDisks);
                simulation.run();
                return simulation.counts();
            }
            Simulation simulation = new Simulation(seed, hasDisks, true);
            simulation.run();
            return simulation.counts();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void nodesComeAndGo_allInvariantsHold(Subject subject) {
        Map<String, Long> counts = new TreeMap<>();
        SeedSearch search = new SeedSearch(
                seed -> subject.simulate(seed).forEach((what, count) -> counts.merge(what, count, Long::sum)));
        Long chosenSeed = Long.getLong("rtm.seed");
        if (chosenSeed == null) {
            new SplittableRandom(FirstSeed.of(SEARCH))
                    .longs(subject.isReplicas() ? REPLICA_SEEDS : SEEDS)
                    .forEach(search::run);
        } else {
            search.run(chosenSeed);
        }
        System.out.println(subject + ": " + search + System.lineSeparator() + counts);
        search.check("mvn -q test -Dtest=MembershipSimulationTest -Drtm.seed=");
        if (chosenSeed == null && TestSize.IS_FULL) {
            assertThat(counts).containsKeys("joins", "nodes removed", "deaths");
        }
    }
}
