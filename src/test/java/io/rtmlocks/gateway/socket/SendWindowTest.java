// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SendWindowTest {

    private static final int KIB = 1024;

    private long nowMillis;
    private long heartbeat;
    private boolean promises;
    private boolean needsPongs;
    private final SendWindow window = new SendWindow(() -> nowMillis, () -> needsPongs);

    private void send(int kib) {
        window.onSent(kib * KIB);
        window.onHeartbeatSent(++heartbeat);
    }

    private void read(int kib, int millis) {
        sendAndWait(kib, millis);
        window.onAnswer(heartbeat, promises);
    }

    private void sendAndWait(int kib, int millis) {
        send(kib);
        nowMillis += millis;
    }

    private void assertWindowIs(int kib) {
        send(kib);
        assertThat(window.hasRoomForReply()).isTrue();
        window.onSent(KIB);
        assertThat(window.hasRoomForReply()).isFalse();
    }

    private void assertWaitsFor(int millis) {
        nowMillis += millis - 1;
        assertThat(window.hasRoomForReply()).isFalse();
        nowMillis++;
        assertThat(window.hasRoomForReply()).isTrue();
    }

    @Test
    void unmeasuredLine_hasAFixedWindow() {
        read(0, 10);

        assertWindowIs(256);
    }

    @Test
    void slowNetwork_getsWhatItCarriesInASecond() {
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

        assertThat(window.hasRoomForReply()).isTrue();
    }

    @Test
    void skippedHeartbeatAheadOfAReply_isAwaitedBriefly() {
        read(0, 10);
        assertThat(window.needsHeartbeatBeforeReply(300 * KIB)).isTrue();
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
    void clientThatHasPromisedToAnswer_keepsItsWindowAfterAPause() {
        promises = true;
        read(0, 10);
        read(1, 7_000);

        assertWindowIs(256);
    }

    @Test
    void scriptThatAnswersLate_hasNoWindowUntilItAnswersInTime() {
        read(0, 3_000);
        send(10_000);
        assertThat(window.hasRoomForReply()).isTrue();
        nowMillis += 60_000;
        window.onAnswer(++heartbeat, promises);

        read(0, 10);

        assertWindowIs(256);
    }

    @Test
    void blockedClientThatHasPromisedToAnswer_getsNothingMore() {
        promises = true;
        read(0, 10);
        sendAndWait(300, 9_999);
        assertThat(window.isBlocked()).isFalse();
        assertThat(window.hasRoomForEvents(0)).isFalse();

        nowMillis += 300_000;

        assertThat(window.isBlocked()).isTrue();
        assertThat(window.hasRoomForReply()).isFalse();
        assertThat(window.releaseEvents()).isFalse();
    }

    @Test
    void clientThatNeverAnswers_getsAllEventsAndOneExtraHeartbeat() {
        assertThat(window.needsHeartbeatBeforeEvents(33 * KIB)).isTrue();

        sendAndWait(10_000, 60_000);
        window.onSent(10_000 * KIB);

        assertThat(window.needsHeartbeatBeforeEvents(33 * KIB)).isFalse();
        assertThat(window.needsHeartbeat()).isFalse();
        assertThat(window.hasRoomForEvents(0)).isTrue();
    }

    @Test
    void longRoundTrip_isNoLag() {
        read(0, 600);
        sendAndWait(1_000, 700);

        assertThat(window.hasRoomForEvents(0)).isTrue();
    }

    @Test
    void fastClientAfterAStall_keepsItsWindowWhileItIsIdle() {
        read(0, 100);
        sendAndWait(400, 1_500);
        assertThat(window.hasRoomForEvents(0)).isFalse();
        window.onAnswer(heartbeat, promises);
        window.releaseEvents();
        read(40, 105);
        read(0, 100);
        sendAndWait(1_000, 100);

        assertThat(window.hasRoomForEvents(0)).isTrue();
    }

    @Test
    void blockedPageWithFewEvents_getsThem() {
        promises = true;
        read(0, 10);
        sendAndWait(32, 60_000);

        assertThat(window.hasRoomForEvents(0)).isTrue();
    }

    @Test
    void pageThatNeedsItsPongs_neverHasMoreUnreadThanItsBrowserBuffers() {
        needsPongs = true;
        read(0, 10);
        send(40);
        assertThat(window.hasRoomForEvents(0)).isTrue();

        window.onSent(1);

        assertThat(window.hasRoomForEvents(0)).isFalse();
    }

    @Test
    void burst_isAllowedForARoundTripAndThenWaitsForItsOwnAnswer() {
        read(0, 10);
        sendAndWait(10_000, 260);
        assertThat(window.hasRoomForEvents(0)).isTrue();

        nowMillis++;
        assertThat(window.hasRoomForEvents(0)).isFalse();
        window.onAnswer(1, promises);
        assertThat(window.releaseEvents()).isFalse();

        window.onAnswer(heartbeat, promises);
        assertThat(window.releaseEvents()).isTrue();
        assertThat(window.hasRoomForEvents(0)).isTrue();
    }

    @Test
    void clientThatWasBehind_getsWhatItReadsInASecondUntilItHasKeptUpForAWhile() {
        read(0, 0);
        sendAndWait(200, 2_000);
        assertThat(window.hasRoomForEvents(0)).isFalse();
        window.onAnswer(heartbeat, promises);
        window.releaseEvents();
        send(100);
        assertThat(window.hasRoomForEvents(0)).isTrue();
        window.onSent(1);
        assertThat(window.hasRoomForEvents(0)).isFalse();

        read(0, 1_000);
        window.releaseEvents();
        nowMillis += 30_000;
        send(10_000);

        assertThat(window.hasRoomForEvents(0)).isTrue();
    }

    @Test
    void scriptThatStopsAnswering_missesItsEventsOnlyForALimitedTime() {
        read(0, 10);
        sendAndWait(1_000, 14_999);
        assertThat(window.hasRoomForEvents(0)).isFalse();
        assertThat(window.releaseEvents()).isFalse();

        nowMillis++;

        assertThat(window.releaseEvents()).isTrue();
        send(1_000);
        assertThat(window.hasRoomForEvents(0)).isTrue();
    }
}
