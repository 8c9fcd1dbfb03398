// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplyWindowTest {

    private static final int KIB = 1024;

    private long nowMillis;
    private long heartbeat;
    private final ReplyWindow window = new ReplyWindow(() -> nowMillis);

    private void send(int kib) {
        window.onSent(kib * KIB);
        window.onHeartbeatSent(++heartbeat);
    }

    private void read(int kib, int millis) {
        send(kib);
        nowMillis += millis;
        window.onAnswer(heartbeat);
    }

    private void assertWindowIs(int kib) {
        send(kib);
        assertThat(window.hasRoom()).isTrue();
        window.onSent(KIB);
        assertThat(window.hasRoom()).isFalse();
    }

    private void assertWaitsFor(int millis) {
        nowMillis += millis - 1;
        assertThat(window.hasRoom()).isFalse();
        nowMillis++;
        assertThat(window.hasRoom()).isTrue();
    }

    @Test
    void unmeasuredLine_hasAFixedWindow() {
        read(0, 10);

        assertWindowIs(256);
    }

    @Test
    void slowLine_getsWhatItCarriesInASecond() {
        read(0, 0);
        read(200, 2_000);

        assertWindowIs(100);
    }

    @Test
    void distantFastLine_getsMegabytesAfterOneRoundTrip() {
        read(0, 200);
        read(260, 240);

        assertWindowIs(260 * 1_200 / 40);
    }

    @Test
    void measurement_expires() {
        read(0, 0);
        read(1_000, 10);
        nowMillis += 10_000;

        assertWindowIs(256);
    }

    @Test
    void clientThatNeverAnswers_waitsOnlyOnce() {
        send(0);
        send(300);
        assertWaitsFor(1_000);

        send(10_000);

        assertThat(window.hasRoom()).isTrue();
    }

    @Test
    void skippedHeartbeatAheadOfAReply_isAwaitedBriefly() {
        read(0, 10);
        assertThat(window.needsHeartbeatBefore(300 * KIB)).isTrue();
        send(0);
        send(300);

        assertWaitsFor(1_500);
    }

    @Test
    void heartbeatBehindAReply_isRepeatedAndAwaitedLonger() {
        read(0, 10);
        send(300);
        assertThat(window.needsHeartbeatAgain()).isFalse();
        nowMillis += 500;
        assertThat(window.needsHeartbeatAgain()).isTrue();
        send(0);

        assertWaitsFor(9_500);
    }

    @Test
    void clientThatAnswersLate_hasNoWindowUntilItAnswersInTime() {
        read(0, 3_000);
        send(10_000);
        assertThat(window.hasRoom()).isTrue();
        nowMillis += 60_000;
        window.onAnswer(++heartbeat);

        read(0, 10);

        assertWindowIs(256);
    }
}
