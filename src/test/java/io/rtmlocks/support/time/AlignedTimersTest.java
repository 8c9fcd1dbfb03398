// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.sim.runtime.Stub;
import io.vertx.core.Handler;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Periodic tasks run at the multiples of their period, whenever they were started. */
class AlignedTimersTest {

    private static final long PERIOD_MILLIS = 250;
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(PERIOD_MILLIS);
    private static final int REPETITIONS = 40;

    private final List<Long> delaysNanos = new ArrayList<>();
    private final List<Handler<?>> dueHandlers = new ArrayList<>();
    private final Timer timer = new Stub()
            .run("onSuccess", given -> dueHandlers.add((Handler<?>) given[0]))
            .as(Timer.class);
    private final Vertx vertx = new Stub().answer("timer", this::timer).as(Vertx.class);
    private long nowNanos;
    private final AlignedTimers alignedTimers = new AlignedTimers(vertx, () -> nowNanos);

    private Timer timer(Object[] given) {
        delaysNanos.add(((TimeUnit) given[1]).toNanos((Long) given[0]));
        return timer;
    }

    private void onTimer(long lateNanos) {
        nowNanos += delaysNanos.get(delaysNanos.size() - 1) + lateNanos;
        dueHandlers.remove(0).handle(null);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 124_999_999, 125_000_000, 249_999_999, 12_345_678_901L, -1, -12_345_678_901L})
    void periodicTask_runsAtMultiplesOfPeriod(long startNanos) {
        nowNanos = startNanos;
        List<Long> runNanos = new ArrayList<>();
        alignedTimers.schedulePeriodic(PERIOD_MILLIS, () -> runNanos.add(nowNanos));
        for (int i = 0; i < REPETITIONS; i++) {
            onTimer(i % 3);
        }
        assertThat(delaysNanos.get(0)).isBetween(PERIOD_NANOS / 2, PERIOD_NANOS * 3 / 2);
        assertThat(runNanos).hasSize(REPETITIONS).allMatch(moment -> Math.floorMod(moment, PERIOD_NANOS) < 3);
        assertThat(runNanos.get(REPETITIONS - 1) - runNanos.get(0))
                .isBetween((REPETITIONS - 1) * PERIOD_NANOS - 2, (REPETITIONS - 1) * PERIOD_NANOS + 2);
    }

    @Test
    void contextLate_missedRunsAreSkipped() {
        List<Long> runNanos = new ArrayList<>();
        alignedTimers.schedulePeriodic(PERIOD_MILLIS, () -> runNanos.add(nowNanos));
        onTimer(10 * PERIOD_NANOS);
        onTimer(0);
        assertThat(runNanos).containsExactly(11 * PERIOD_NANOS, 12 * PERIOD_NANOS);
    }

    @Test
    void taskThrows_nextRunIsScheduled() {
        alignedTimers.schedulePeriodic(PERIOD_MILLIS, () -> {
            throw new IllegalStateException("planted");
        });
        assertThatThrownBy(() -> onTimer(0)).hasMessage("planted");
        assertThat(dueHandlers).hasSize(1);
    }

    @Test
    void taskCancelled_neverRunsAgain() {
        List<Long> runNanos = new ArrayList<>();
        AlignedTimers.PeriodicTask periodicTask =
                alignedTimers.schedulePeriodic(PERIOD_MILLIS, () -> runNanos.add(nowNanos));
        periodicTask.cancel();
        onTimer(0);
        assertThat(runNanos).isEmpty();
        assertThat(dueHandlers).isEmpty();
    }
}
