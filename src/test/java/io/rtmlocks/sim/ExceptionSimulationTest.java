// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.runtime.FailurePoints.Site;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The nodes throw exceptions in the middle of their steps, among all other faults: every invariant holds, and the cluster recovers. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class ExceptionSimulationTest {

    private static final Seeds SEEDS = new Seeds(1, 6, 24);

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void randomExceptions_allInvariantsHold() {
        Map<String, Long> counts = new TreeMap<>();
        SEEDS.forEach(seed -> {
            Simulation simulation = new Simulation(seed, seed % 2 != 0);
            simulation.add(Mode.EXCEPTIONS);
            simulation.run();
            simulation.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
        });
        System.out.println("simulation with exceptions: " + counts);
        if (Seeds.REACH_RARE_CASES) {
            assertThat(counts.keySet())
                    .containsAll(Stream.of(Site.values())
                            .map(ExceptionInjector::countOf)
                            .toList());
        }
    }
}
