// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Moment;
import org.junit.jupiter.api.Test;

/** The clock does not count the time for which the process was paused. */
class ShardClockTest {

    private static final int PAUSE_MILLIS = 1_000;
    private static final int GRACE_MILLIS = 15_000;

    private long utcMillis = 1_000_000;
    private long nanos = -5_000_000_000L;
    private final ShardClock clock = new ShardClock(() -> utcMillis, () -> nanos, PAUSE_MILLIS, GRACE_MILLIS);

    private long advance(long millis) {
        nanos += millis * 1_000_000;
        return clock.millis();
    }

    @Test
    void readRegularly_followsMonotonicSource() {
        long start = clock.millis();
        for (int i = 1; i <= 100; i++) {
            assertThat(advance(PAUSE_MILLIS)).isEqualTo(start + (long) i * PAUSE_MILLIS);
        }
    }

    /** The clock skips the excess of a pause, then stands still for the grace period. */
    @Test
    void afterPause_standsStillDuringGracePeriod() {
        long start = clock.millis();
        long paused = advance(60_000);
        assertThat(paused - start).isLessThanOrEqualTo(PAUSE_MILLIS);
        for (int i = 0; i < 14; i++) {
            assertThat(advance(1_000)).isEqualTo(paused);
        }
        advance(1_000);
        long later = advance(1_000);
        assertThat(advance(500)).isEqualTo(later + 500);
    }

    /** Clients see it as the timestamp. */
    @Test
    void afterPause_timeOfDayGoesOn() {
        clock.now();
        for (int i = 0; i < 3; i++) {
            advance(60_000);
            utcMillis += 60_000;
            assertThat(clock.now().utcMillis()).isEqualTo(utcMillis);
        }
    }

    @Test
    void utcClockJumps_monotonicTimeIsUnaffected() {
        clock.now();
        utcMillis -= 100_000;
        long later = advance(1);
        assertThat(clock.now()).isEqualTo(new Moment(utcMillis, later));
    }

    @Test
    void pauseDuringTheGracePeriod_restartsItWithoutAddingToIt() {
        long paused = advance(5_000);
        for (int i = 0; i < 10; i++) {
            advance(500);
            assertThat(advance(5_000)).isEqualTo(paused);
        }
        for (int i = 0; i < 14; i++) {
            assertThat(advance(1_000)).isEqualTo(paused);
        }

        assertThat(advance(1_000)).isEqualTo(paused + 1_000);
    }
}
