// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The token bucket over time. */
class RateLimitTest {

    @Test
    void requestsBeyondBurst_areAllowedAtTheAverageRate() {
        RateLimit limit = new RateLimit(10, 0);
        for (int i = 0; i < 10; i++) {
            assertThat(limit.allows(0)).isTrue();
        }
        assertThat(limit.allows(0)).isFalse();
        assertThat(limit.allows(99)).isFalse();
        assertThat(limit.allows(100)).isTrue();
        assertThat(limit.allows(100)).isFalse();
        int allowed = 0;
        for (long now = 101; now <= 10_100; now++) {
            allowed += limit.allows(now) ? 1 : 0;
        }
        assertThat(allowed).isEqualTo(100);
    }

    @Test
    void longPause_refillsNoMoreThanTheBurst() {
        RateLimit limit = new RateLimit(10, 0);
        int allowed = 0;
        while (limit.allows(3_600_000)) {
            allowed++;
        }
        assertThat(allowed).isEqualTo(10);
    }

    @Test
    void rateOfZero_allowsAll() {
        RateLimit limit = new RateLimit(0, 0);
        for (int i = 0; i < 1_000; i++) {
            assertThat(limit.allows(0)).isTrue();
        }
    }
}
