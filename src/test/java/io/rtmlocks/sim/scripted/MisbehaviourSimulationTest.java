// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A user who misbehaves gains nothing, and costs the others nothing. {@link Simulation} has such a user too, amid faults. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class MisbehaviourSimulationTest {

    /** {@link MisbehaviourMutationTest} shows that the fixed ones find the faults that it plants. */
    static final Seeds SEEDS = new Seeds(2, 12, 200);

    private static final int TURNS = 120;

    @Test
    void userMisbehaves_othersAreServed_andItsMemoryIsCounted() {
        Map<String, Long> counts = new TreeMap<>();
        SEEDS.forEach(seed -> run(seed).forEach((what, count) -> counts.merge(what, count, Long::sum)));

        System.out.println("misbehaviour: " + counts);
        if (Seeds.ARE_FIXED) {
            assertThat(counts).containsKeys("sessions", "resumes", "tickets", "leases", "invented connections");
        }
    }

    static Map<String, Long> run(long seed) {
        MisbehaviourSimulation simulation =
                new MisbehaviourSimulation(seed, seed % 2 == 0 ? 3 : 1, new SplittableRandom(seed)::nextInt);
        for (int turn = 0; turn < TURNS; turn++) {
            simulation.takeTurn();
        }
        return simulation.finish();
    }
}
