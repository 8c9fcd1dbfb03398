// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Seeds;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@link ClientSimulation}. {@code -Drtm.trace=true} prints its events. */
class ClientSimulationTest {
    private static final Seeds SEEDS = new Seeds(10, 20, 40);

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void clientsKeepTheirPromises() {
        Map<String, Long> counts = new TreeMap<>();
        SEEDS.forEach(seed -> {
            ClientSimulation simulation = new ClientSimulation(seed, counts);
            try {
                simulation.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("at " + simulation.clock.nowMillis() + " ms", e);
            }
        });
        System.out.println("client simulation: " + counts);

        if (Seeds.REACH_RARE_CASES) {
            assertThat(counts)
                    .as("calls that have succeeded, and causes of losses")
                    .containsKeys("acquire", "tryAcquire", "acquireAll", "renew", "release", "handOver", "close")
                    .containsKeys("promoteWait", "demoteWait", "ticket", "setLock", "revokeLock", "removeLock")
                    .containsKeys("MAX_HOLD", "REVOKED", "REMOVED", "UNCERTAIN", "SESSION_LOST", "CLOSED", "excused");
        }
    }
}
