// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.Seeds;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@link ClientSimulation}. {@code -Drtm.trace=true} prints its events. */
class ClientSimulationTest {
    private static final Seeds SEEDS = new Seeds(10, 20, 40);

    /** The client logs each exception of a listener. */
    private final Logger logger = Logger.getLogger(LocksClient.class.getName());

    @BeforeEach
    void muteLog() {
        logger.setLevel(Level.OFF);
    }

    @AfterEach
    void restoreLog() {
        logger.setLevel(null);
    }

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
                    .containsKeys("MAX_HOLD", "REVOKED", "REMOVED", "UNCERTAIN", "SESSION_LOST", "CLOSED", "excused")
                    .containsKeys("token", "call from a callback", "throw from a callback", "crowd at close")
                    .containsKeys("admitWaiter", "moveWaiter", "dropWaiter", "removeChannel", "CHANNEL_REMOVED")
                    .containsKeys("warning", "blocking callback", "subscription ended");
        }
    }
}
