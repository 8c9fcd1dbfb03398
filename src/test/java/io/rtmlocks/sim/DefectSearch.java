// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.assertj.core.api.Assertions.fail;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.sim.invariant.InvariantViolation;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** Runs a simulation with a {@link Defect} on one seed after another, until the expected invariant fails. */
public final class DefectSearch {

    private DefectSearch() {}

    /**
     * @param seeds those of the test that runs this simulation without a defect, which would therefore detect this one
     * @param simulation runs one seed
     */
    public static void assertViolates(String invariant, Seeds seeds, LongConsumer simulation) {
        Map<String, Integer> others = new TreeMap<>();
        for (long seed : seeds.fixed()) {
            try {
                simulation.accept(seed);
            } catch (InvariantViolation violation) {
                if (violation.invariant().equals(invariant)) {
                    System.out.printf("seed %d: %.100s%n", seed, violation.getMessage());
                    return;
                }
                others.merge(violation.invariant(), 1, Integer::sum);
            }
        }
        fail("%s held in %d seeds. Other invariants failed: %s", invariant, seeds.full(), others);
    }
}
