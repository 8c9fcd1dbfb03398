// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.Defect;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster with a past recovers like a new one. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class PastSimulationTest {
    static final Seeds SEEDS = new Seeds(2, 20, 200);

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void anyHistory_clusterHealsAndKeepsItsData() {
        Map<PastSimulation.Event, Integer> counts = new TreeMap<>();
        SEEDS.forEach(seed ->
                new PastSimulation(seed, Defect.NONE).run().forEach(event -> counts.merge(event, 1, Integer::sum)));
        System.out.println(counts);
        if (Seeds.REACH_RARE_CASES) {
            assertThat(counts).containsKeys(PastSimulation.Event.values());
        }
    }
}
