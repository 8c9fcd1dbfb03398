// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EventWindowTest {

    private static final int KIB = 1024;

    private long nowMillis;
    private long heartbeat;
    private final EventWindow window = new EventWindow(() -> nowMillis);

    private void sendAndWait(int kib, int millis) {
        window.onSent(kib * KIB);
        window.onHeartbeatSent(++heartbeat);
        nowMillis += millis;
    }

    private void read(int kib, int millis) {
        sendAndWait(kib, millis);
        window.onAnswer(heartbeat);
    }

    @Test
    void clientThatNeverAnswers_isNeverBehindAndGetsOneExtraHeartbeat() {
        assertThat(window.needsFirstHeartbeat(33 * KIB)).isTrue();

        sendAndWait(10_000, 60_000);

        assertThat(window.needsFirstHeartbeat(33 * KIB)).isFalse();
        assertThat(window.needsHeartbeat()).isFalse();
        assertThat(window.isBehind()).isFalse();
    }

    @Test
    void longRoundTrip_isNoLag() {
        read(0, 600);
        sendAndWait(1_000, 700);

        assertThat(window.isBehind()).isFalse();
    }

    @Test
    void fastClientAfterAStall_keepsItsWindowWhileItIsIdle() {
        read(0, 100);
        read(400, 1_500);
        read(40, 105);
        read(0, 100);
        sendAndWait(1_000, 100);

        assertThat(window.isBehind()).isFalse();
    }

    @Test
    void blockedPageWithFewEvents_isNotBehind() {
        read(0, 10);
        sendAndWait(32, 60_000);

        assertThat(window.isBehind()).isFalse();
    }

    @Test
    void burst_isAllowedForARoundTripAndThenWaitsForItsOwnAnswer() {
        read(0, 10);
        sendAndWait(10_000, 260);
        assertThat(window.isBehind()).isFalse();

        sendAndWait(0, 1);
        assertThat(window.onAnswer(1)).isFalse();
        assertThat(window.isBehind()).isTrue();

        assertThat(window.onAnswer(heartbeat)).isTrue();
        assertThat(window.isBehind()).isFalse();
    }

    @Test
    void clientThatWasBehind_getsWhatItReadsInASecondUntilItHasKeptUpForAWhile() {
        read(0, 0);
        read(200, 2_000);
        sendAndWait(100, 0);
        assertThat(window.isBehind()).isFalse();
        window.onSent(1);
        assertThat(window.isBehind()).isTrue();

        read(0, 1_000);
        nowMillis += 30_000;
        sendAndWait(10_000, 0);

        assertThat(window.isBehind()).isFalse();
    }

    @Test
    void clientThatStopsAnswering_isBehindOnlyForALimitedTime() {
        read(0, 10);
        sendAndWait(1_000, 14_999);
        assertThat(window.giveUpIfSilent()).isFalse();
        assertThat(window.isBehind()).isTrue();

        nowMillis++;

        assertThat(window.giveUpIfSilent()).isTrue();
        assertThat(window.isBehind()).isFalse();
    }
}
