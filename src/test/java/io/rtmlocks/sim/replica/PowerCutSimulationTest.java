// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.Simulation;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The power of one node, of several and of all fails at any moment, above all right after they promised something, on disks that lose or
 * tear what was not synced: no acknowledged change is lost, no number goes back, no lock has two holders, and no replica votes twice.
 */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class PowerCutSimulationTest {

    static final Seeds SHARD_SEEDS = new Seeds(2, 24, 24);

    private enum Subject {
        /** The logs of one shard, without gateways and clients: a hundred power cuts in a moment. */
        SHARD(SHARD_SEEDS) {
            @Override
            Map<String, Long> simulate(long seed) {
                ReplicaSimulation simulation = new ReplicaSimulation(seed);
                simulation.run();
                return simulation.counts();
            }
        },

        /** Whole nodes and their clients. */
        CLUSTER(new Seeds(1, 1, 4)) {
            @Override
            Map<String, Long> simulate(long seed) {
                Simulation simulation = new Simulation(seed, true);
                simulation.run();
                return simulation.counts();
            }
        };

        private final Seeds seeds;

        Subject(Seeds seeds) {
            this.seeds = seeds;
        }

        /** @return how often what happened */
        abstract Map<String, Long> simulate(long seed);
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void powerFails_allInvariantsHold(Subject subject) {
        Map<String, Long> counts = new TreeMap<>();
        subject.seeds.forEach(
                seed -> subject.simulate(seed).forEach((what, count) -> counts.merge(what, count, Long::sum)));
        System.out.println(subject + ": " + counts);
        if (Seeds.ARE_FIXED) {
            assertThat(counts).containsKey("power cuts");
        }
    }
}
