// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadLagTest {

    private static final int KIB = 1024;

    private long nowMillis;
    private long heartbeat;
    private final ReadLag lag = new ReadLag(() -> nowMillis);

    private void sendAndWait(int kib, int millis) {
        lag.onSent(kib * KIB);
        lag.onHeartbeatSent(++heartbeat);
        nowMillis += millis;
    }

    private void read(int kib, int millis) {
        sendAndWait(kib, millis);
        lag.onAnswer(heartbeat);
    }

    @Test
    void clientThatNeverAnswers_isNeverBehindAndGetsOneExtraHeartbeat() {
        assertThat(lag.needsFirstHeartbeat(33 * KIB)).isTrue();

        sendAndWait(10_000, 60_000);

        assertThat(lag.needsFirstHeartbeat(33 * KIB)).isFalse();
        assertThat(lag.needsHeartbeat()).isFalse();
        assertThat(lag.isBehind()).isFalse();
    }

    @Test
    void longRoundTrip_isNoLag() {
        read(0, 600);
        sendAndWait(1_000, 700);

        assertThat(lag.isBehind()).isFalse();
    }

    @Test
    void fastClientAfterAStall_keepsItsWindowWhileItIsIdle() {
        read(0, 100);
        read(400, 1_500);
        read(40, 105);
        read(0, 100);
        sendAndWait(1_000, 100);

        assertThat(lag.isBehind()).isFalse();
    }

    @Test
    void blockedPageWithFewEvents_isNotBehind() {
        read(0, 10);
        sendAndWait(32, 60_000);

        assertThat(lag.isBehind()).isFalse();
    }

    @Test
    void burst_isAllowedForARoundTripAndThenWaitsForItsOwnAnswer() {
        read(0, 10);
        sendAndWait(10_000, 260);
        assertThat(lag.isBehind()).isFalse();

        sendAndWait(0, 1);
        assertThat(lag.onAnswer(1)).isFalse();
        assertThat(lag.isBehind()).isTrue();

        assertThat(lag.onAnswer(heartbeat)).isTrue();
        assertThat(lag.isBehind()).isFalse();
    }

    @Test
    void clientThatWasBehind_getsWhatItReadsInASecondUntilItHasKeptUpForAWhile() {
        read(0, 0);
        read(200, 2_000);
        sendAndWait(100, 0);
        assertThat(lag.isBehind()).isFalse();
        lag.onSent(1);
        assertThat(lag.isBehind()).isTrue();

        read(0, 1_000);
        nowMillis += 30_000;
        sendAndWait(10_000, 0);

        assertThat(lag.isBehind()).isFalse();
    }
}
