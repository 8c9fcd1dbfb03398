// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * How long starting nodes wait for timers and messages, on average. Work takes no virtual time, so the figures are the same on every
 * machine. They include 500 ms in which the simulated nodes find each other.
 */
class StartTimeTest {

    private static final int SEEDS = 8;
    private static final int STEP_MILLIS = 10;

    @Test
    void newCluster_isSoonReady() {
        assertThat(IntStream.range(0, SEEDS)
                        .map(seed -> millisUntilReady(cluster(seed), 0, 1, 2))
                        .average()
                        .orElseThrow())
                .isLessThan(2_000);
    }

    @Test
    void restartedNode_isSoonReady() {
        assertThat(IntStream.range(0, SEEDS)
                        .map(StartTimeTest::millisOfRestart)
                        .average()
                        .orElseThrow())
                .isLessThan(1_100);
    }

    private static int millisOfRestart(int seed) {
        SimulatedCluster cluster = cluster(seed);
        cluster.start(0, 1, 2);
        cluster.drain(0);
        cluster.stop(0);
        cluster.runFor(8_000 + 130 * seed);
        return millisUntilReady(cluster, 0);
    }

    private static SimulatedCluster cluster(int seed) {
        return new SimulatedCluster(seed, Map.of(), 3, "data.dir", "data");
    }

    private static int millisUntilReady(SimulatedCluster cluster, int... numbers) {
        IntStream.of(numbers).forEach(cluster::launch);
        int millis = 0;
        while (!IntStream.of(numbers)
                .allMatch(each -> cluster.node(each).core().state().isReady())) {
            assertThat(millis).isLessThan(10_000);
            cluster.runFor(STEP_MILLIS);
            millis += STEP_MILLIS;
        }
        return millis;
    }
}
