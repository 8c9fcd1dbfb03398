// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Commands throw on all replicas or on one, while nodes lose their power, join, leave and take snapshots; see {@link PlantedFailures}.
 */
@Tag(Tags.SLOW)
class FailingCommandSimulationTest {

    private static final Seeds SEEDS = new Seeds(1, 2, 4);

    private enum Subject {
        POWER_CUTS,
        MEMBERSHIP_IN_MEMORY,
        MEMBERSHIP_WITH_DISKS;

        /** @return how often what happened */
        Map<String, Long> simulate(long seed) {
            if (this == POWER_CUTS) {
                ReplicaSimulation simulation = new ReplicaSimulation(seed, PlantedFailures.random(seed));
                simulation.run();
                return simulation.counts();
            }
            GroupSimulation simulation =
                    new GroupSimulation(seed, this == MEMBERSHIP_WITH_DISKS, PlantedFailures.random(seed));
            simulation.run();
            return simulation.counts();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void commandsThrow_replicasAgreeAndEffectsStayTrue(Subject subject) {
        Map<String, Long> counts = new TreeMap<>();
        SEEDS.forEach(seed -> subject.simulate(seed).forEach((what, count) -> counts.merge(what, count, Long::sum)));
        System.out.println(subject + ": " + counts);
        if (Seeds.ARE_FIXED) {
            assertThat(counts.get("confirmed skips")).isPositive();
        }
    }
}
