// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@link ClusterLifeSimulation}. {@code -Drtm.trace=true} prints what was drawn. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class ClusterLifeSimulationTest {
    private static final Seeds SEEDS = new Seeds(3, 30, 600);

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void anyHistoryInAnyOrder_oneClusterGrants_andNoDataIsLost() {
        Set<ClusterLifeSimulation.Event> events = EnumSet.noneOf(ClusterLifeSimulation.Event.class);
        SEEDS.forEach(seed -> events.addAll(simulate(seed)));
        if (Seeds.REACH_RARE_CASES) {
            assertThat(events).contains(ClusterLifeSimulation.Event.values());
        }
    }

    /** In this history, an old node returns during the pause of a restored one, and grants a lease in the moment before they meet. */
    @Test
    void oldNodeGrantsRightAfterItsStart_theLeaseHasOneOwner() {
        List<ClusterLifeSimulation.Event> events = simulate(7_314_612);

        assertThat(events).startsWith(ClusterLifeSimulation.Event.RESTORED);
    }

    private static List<ClusterLifeSimulation.Event> simulate(long seed) {
        return new ClusterLifeSimulation(new Random(new SplittableRandom(seed).nextLong())).run();
    }
}
