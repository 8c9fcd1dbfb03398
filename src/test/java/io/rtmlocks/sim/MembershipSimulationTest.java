// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.replica.GroupSimulation;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Nodes join, leave, die and return beside all other faults of {@link SimulationTest}, in memory and with disks.
 */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class MembershipSimulationTest {

    static final Seeds REPLICA_SEEDS = new Seeds(1, 20, 20);
    private static final Seeds NODE_SEEDS = new Seeds(1, 5, 5);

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
        Seeds seeds = subject.isReplicas() ? REPLICA_SEEDS : NODE_SEEDS;
        seeds.forEach(seed -> subject.simulate(seed).forEach((what, count) -> counts.merge(what, count, Long::sum)));
        System.out.println(subject + ": " + counts);
        if (Seeds.REACH_RARE_CASES) {
            assertThat(counts).containsKeys("joins", "nodes removed", "deaths");
        }
    }
}
