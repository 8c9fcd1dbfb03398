// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** A loop that does not run its task counts as blocked, for the time of the missed probes. */
class EventLoopMonitorTest {
    private final Queue<Runnable> firstLoop = new ArrayDeque<>();
    private final Queue<Runnable> secondLoop = new ArrayDeque<>();
    private final List<Long> lags = new ArrayList<>();
    private long nanos;
    private final EventLoopMonitor monitor =
            new EventLoopMonitor(List.of(firstLoop::add, secondLoop::add), () -> nanos, lags::add);

    @Test
    void runningLoop_reportsLagAndIsNotStuck() {
        for (int i = 1; i <= 3; i++) {
            monitor.probeAll();
            nanos += i;
            runTasks(firstLoop);
            runTasks(secondLoop);
            assertThat(monitor.stuckMillis()).isZero();
        }
        assertThat(lags).containsExactly(1L, 1L, 2L, 2L, 3L, 3L);
    }

    @Test
    void blockedLoop_isStuckFromSecondProbeUntilItRuns() {
        for (int i = 0; i < 5; i++) {
            monitor.probeAll();
            runTasks(firstLoop);
        }
        assertThat(monitor.stuckMillis()).isEqualTo(4 * EventLoopMonitor.PROBE_INTERVAL_MILLIS);
        assertThat(secondLoop).hasSize(1);

        runTasks(secondLoop);
        monitor.probeAll();
        assertThat(monitor.stuckMillis()).isZero();
    }

    @Test
    void pausedProcess_isNotStuck() {
        monitor.probeAll();
        nanos += 3_600_000_000_000L;
        monitor.probeAll();
        assertThat(monitor.stuckMillis()).isEqualTo(EventLoopMonitor.PROBE_INTERVAL_MILLIS);
    }

    private static void runTasks(Queue<Runnable> loop) {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }
}
