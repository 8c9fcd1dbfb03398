// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.Config;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Allowances refill more slowly while replies are late, and only then. */
class RefillClockTest {

    private long nowMillis = -5_000;
    private final Allowances allowances = new Allowances(Config.of(Map.of()).limits(), () -> nowMillis);
    private final RefillClock clock = allowances.clock();

    /** In each quarter of a second there are twenty replies, of which some are slow. */
    private void pass(int seconds, int usualMillis, int slowCount, int slowMillis) {
        for (int update = 0; update < 4 * seconds; update++) {
            for (int i = 0; i < 20; i++) {
                clock.onReply(TimeUnit.MILLISECONDS.toNanos(i < slowCount ? slowMillis : usualMillis));
            }
            nowMillis += 250;
            long before = clock.millis();
            clock.update();
            assertThat(clock.millis()).isEqualTo(before);
        }
    }

    private static int drawAll(Allowance allowance) {
        int units = 0;
        while (allowance.draw(1) == 0) {
            units++;
        }
        return units;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 80})
    void steadyRepliesWithRareOutliers_areNoCongestion(int usualMillis) {
        pass(200, usualMillis, 1, 1_000);

        assertThat(clock.speed()).isOne();
        assertThat(clock.millis()).isEqualTo(nowMillis);
    }

    @Test
    void lateReplies_slowDownWhoHasUsedUpTheAllowance_butLeaveBurstsAlone() {
        Allowance mallory = allowances.ofUser("mallory");
        pass(2, 1, 2, 20);
        drawAll(mallory);

        pass(10, 1, 2, 20);

        assertThat(drawAll(mallory)).isBetween(1_490, 1_510);
        assertThat(drawAll(allowances.ofUser("alice"))).isEqualTo(15_000);
        mallory.charge(150);
        long waitMillis = mallory.retryAfterMillis();
        assertThat(waitMillis).isBetween(1_000L, 1_020L);
        nowMillis += waitMillis;
        assertThat(mallory.draw(1)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void flood_isRefusedAfterTenSeconds_withAndWithoutCongestion(int slowCount) {
        pass(2, 1, slowCount, 20);
        Allowance mallory = allowances.ofUser("mallory");
        long startMillis = nowMillis;

        do {
            nowMillis += mallory.pace(100, 1);
        } while (mallory.draw(100) == 0);

        assertThat(nowMillis - startMillis).isBetween(8_000L, 10_000L);
    }

    @Test
    void fullSpeed_returnsWithinHalfAMinute_evenWithoutReplies() {
        pass(2, 1, 2, 20);

        for (int update = 0; update < 100; update++) {
            nowMillis += 250;
            clock.update();
        }

        assertThat(clock.speed()).isOne();
    }

    @Test
    void clusterThatHasBecomeSlowerForGood_countsAsCongestedOnlyForMinutes() {
        pass(10, 1, 0, 0);
        pass(10, 50, 0, 0);
        assertThat(clock.speed()).isEqualTo(0.1);

        pass(130, 50, 0, 0);

        assertThat(clock.speed()).isOne();
    }
}
