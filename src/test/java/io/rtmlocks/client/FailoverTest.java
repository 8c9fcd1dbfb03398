// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.client.ScriptedNode.Connected;
import io.rtmlocks.harness.Tags;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a client tries another node. {@code failover.test.js} has the same cases for the browser SDK. */
class FailoverTest {
    private static final JsonObject HELD = ScriptedNode.LOCK.copy().put("fencingToken", 7);

    private final ScriptedNode node = new ScriptedNode();

    private Grant owner() {
        return node.acquire(node.loggedIn(), 7, 10);
    }

    private Grant ownerWithOneUrl() {
        return ownerWithOneUrl(10);
    }

    private Grant ownerWithOneUrl(int ttl) {
        LocksClient client = node.open(LocksClient.builder("ws://a", "alice"));
        node.welcome(false);
        return node.acquire(client, 7, ttl);
    }

    private void waiterWhoseLoginTook(long millis) {
        LocksClient client = node.open(LocksClient.builder("ws://a", "alice"));
        node.loop.advance(millis);
        node.welcome(false);
        client.acquireAsync("c", "l", AcquireOptions.EXISTING);
        node.expect("acquireLock");
    }

    /** The spare that opens after exactly this time. */
    private Connected spareAfter(long millis) {
        int count = node.spares.size();
        node.loop.advance(millis - 1);
        assertThat(node.spares).hasSize(count);
        node.loop.advance(1);
        assertThat(node.spares).hasSize(count + 1);
        return node.spares.get(count);
    }

    private JsonObject loginOf(Connected spare) {
        node.turnTo(spare);
        spare.open();
        node.loop.advance(250);
        return node.expect("login");
    }

    @Test
    void ownerAtASilentNode_movesAtHalfOfItsValidity() {
        Grant grant = owner();
        Connected old = node.last();
        JsonObject login = loginOf(spareAfter(4_900));
        assertThat(node.last().url).hasHost("b");
        assertThat(old.closedWith).isZero();
        node.welcome(login, true, HELD);
        assertThat(old.closedWith).isEqualTo(4000);
        assertThat(grant.validFor()).hasMillis(9_550);
    }

    @Test
    void nodeThatCatchesUp_getsNoLogin() {
        ownerWithOneUrl();
        Connected spare = spareAfter(4_900);
        spare.open();
        node.expect("getLock");
        node.heartbeat(1, 0, true);
        node.heartbeat(2, 1, true);
        node.loop.advance(250);
        assertThat(node.last().closedWith).isZero();
        assertThat(spare.closedWith).isEqualTo(4000);
        node.turnTo(spare);
        node.expectNothing();
    }

    @Test
    void behindOneUrl_attemptsThatHangAreReplaced() {
        ownerWithOneUrl();
        Connected old = node.last();
        spareAfter(4_900);
        Connected unanswered = spareAfter(500);
        assertThat(loginOf(unanswered).getInteger("attempt")).isEqualTo(1);
        assertThat(loginOf(spareAfter(2_000)).getInteger("attempt")).isEqualTo(2);
        assertThat(unanswered.closedWith).isEqualTo(4000);
        assertThat(old.closedWith).isZero();
    }

    @Test
    void newNetworkIsSlowerThanTheOldOne_secondAttemptHasTimeToOpen() {
        Grant grant = ownerWithOneUrl();
        spareAfter(4_900);
        Connected slow = spareAfter(500);
        node.loop.advance(1_800);
        JsonObject login = loginOf(slow);
        node.loop.advance(600);
        node.welcome(login, true, HELD);
        assertThat(node.spares).hasSize(2);
        assertThat(grant.validFor()).hasMillis(7_150);
    }

    @Test
    void longAttemptHangsToo_theNextOnesGetHalfOfTheTimeLeft() {
        ownerWithOneUrl();
        LongStream.of(4_900, 500, 2_000, 1_200, 600, 500).forEach(this::spareAfter);
    }

    @Test
    void grantOutlastsTheSession_attemptsLeaveTimeToMoveWhileItIsOnline() {
        ownerWithOneUrl(60);
        LongStream.of(7_500, 500, 2_000, 2_500, 1_250, 625).forEach(this::spareAfter);
    }

    @Test
    void muchTimeIsLeft_attemptsDouble() {
        LocksClient client = node.open(LocksClient.builder("ws://a", "alice"));
        node.reply(node.accept(), Map.of("resumeToken", "r1", "heartbeatMs", 5_000, "offlineAfterMs", 60_000));
        node.acquire(client, 7, 60);
        LongStream.of(7_500, 500, 2_000, 4_000, 8_000, 10_000).forEach(this::spareAfter);
    }

    @ParameterizedTest
    @CsvSource({"10, 0, 660", "10, 2, 380", "10, 3, 180", "10, 4, 80", "15, 0, 800", "15, 2, 800"})
    @Tag(Tags.SLOW)
    void firstSparesMeetADeadNode_ownerKeepsItsGrantUpToARoundTrip(int ttl, int deadSpares, int roundTripMillisMax) {
        for (int roundTripMillis = 20; roundTripMillis <= roundTripMillisMax; roundTripMillis += 20) {
            assertThat(new FailoverTest().keepsGrant(ttl, deadSpares, roundTripMillis))
                    .as("with round trips of %d ms", roundTripMillis)
                    .isTrue();
        }
    }

    /** A spare opens in three round trips, and its login takes a fourth. */
    private boolean keepsGrant(int ttl, int deadSpares, int roundTripMillis) {
        Grant grant = ownerWithOneUrl(ttl);
        int openingMillis = 0;
        while (node.spares.size() <= deadSpares || openingMillis < 3 * roundTripMillis) {
            int count = node.spares.size();
            node.loop.advance(10);
            openingMillis = node.spares.size() == count ? openingMillis + 10 : 0;
            if (grant.validFor().isZero()) {
                return false;
            }
        }
        JsonObject login = loginOf(node.spares.get(node.spares.size() - 1));
        node.loop.advance(roundTripMillis);
        node.welcome(login, true, HELD);
        return !grant.validFor().isZero();
    }

    @Test
    void attemptsThatAreRefused_doNotUseUpTheLongOne() {
        ownerWithOneUrl();
        spareAfter(4_900).close("no network");
        spareAfter(500);
        spareAfter(500).close("no network");
        spareAfter(500);
        spareAfter(2_000);
    }

    @Test
    void onlyTokenIsRefusedOnASpare_clientFails() {
        LocksClient client = node.open(node.settings().token("expired"));
        node.welcome(false);
        node.acquire(client, 7, 10);
        Connected old = node.last();
        node.refuse(loginOf(spareAfter(4_900)), -10_009);
        CompletableFuture<Grant> later = client.acquireAsync("c", "m", AcquireOptions.EXISTING);
        node.loop.run();
        assertThat(later).isCompletedExceptionally();
        assertThat(old.closedWith).isEqualTo(4000);
    }

    /** Its id is above that of the login, so the new node takes it for a first copy. */
    @Test
    void requestAfterTheLoginIsRefusedAtTheNewNode_itsOutcomeIsUnknown() {
        LocksClient client = node.loggedIn();
        node.acquire(client, 7, 10);
        Connected old = node.last();
        Connected spare = spareAfter(4_900);
        JsonObject login = loginOf(spare);
        node.turnTo(old);
        node.expect("getLock");
        CompletableFuture<?> removal = client.request("removeLock", Map.of("channel", "c", "lockName", "m"));
        assertThat(node.expect("removeLock").getLong("id")).isGreaterThan(login.getLong("id"));
        node.turnTo(spare);
        node.welcome(login, true, HELD);
        while (!removal.isDone()) {
            for (JsonObject frame = node.poll(); frame != null; frame = node.poll()) {
                node.refuse(frame, -14_009, "OVERLOADED");
            }
            node.loop.advance(100);
        }
        assertThatThrownBy(removal::join)
                .cause()
                .isInstanceOfSatisfying(
                        LocksException.class,
                        failure -> assertThat(failure.code()).isEqualTo(-14_002));
    }

    @Test
    void clientsOfACrowdedNode_giveEachAttemptLonger() {
        ownerWithOneUrl();
        node.say(new JsonObject(Map.of("event", "heartbeat", "n", 1, "quorum", true, "spreadMs", 4_000)));
        spareAfter(4_900);
        spareAfter(2_000);
    }

    @Test
    void ownLoginThatClosesTheOldConnection_endsNoGrant() {
        Grant grant = owner();
        Connected old = node.last();
        Connected spare = spareAfter(4_900);
        JsonObject login = loginOf(spare);
        node.turnTo(old);
        node.hangUp(4409);
        node.turnTo(spare);
        node.welcome(login, true, HELD);
        assertThat(grant.validFor()).hasMillis(9_550);
        node.hangUp(4409);
        assertThat(grant.validFor()).as("this one was another client's").isZero();
    }

    @Test
    void afterALoginWithoutAReply_oldHeartbeatsProveNothing_andTheMoveGoesOn() {
        Grant grant = owner();
        Connected old = node.last();
        loginOf(spareAfter(4_900));
        node.hangUp(1006);
        node.turnTo(old);
        node.expect("getLock");
        node.heartbeat(1, 0, true);
        node.heartbeat(2, 1, true);
        assertThat(grant.validFor()).hasMillis(4_650);
        spareAfter(250);
        node.hangUp(4409);
        node.loop.advance(250);
        node.welcome(true, HELD);
        assertThat(grant.validFor()).hasMillis(9_800);
    }

    @Test
    void waiterOnASlowNetwork_givesEachAttemptLonger_thoughItHasHadNoReply() {
        waiterWhoseLoginTook(900);
        spareAfter(7_500);
        spareAfter(1_800);
    }

    @Test
    void waiterWhoseLoginHasStalledOnce_waitsAtMostFourSecondsForTheNextOne() {
        waiterWhoseLoginTook(1_500);
        loginOf(spareAfter(7_500));
        spareAfter(4_000);
    }

    @Test
    void ownerOnASlowNetwork_waitsFourBaseTimeoutsForALogin() {
        LocksClient client = node.open(LocksClient.builder("ws://a", "alice"));
        node.loop.advance(500);
        node.welcome(false);
        node.acquire(client, 7, 60);
        loginOf(spareAfter(7_500));
        spareAfter(4_000);
    }

    @Test
    void waiterReconnectsToAFrozenNode_triesOthersWhileItHasItsPlace() {
        node.loggedIn().acquireAsync("c", "l", AcquireOptions.EXISTING);
        node.expect("acquireLock");
        node.hangUp(1006);

        assertThat(spareAfter(5_000).url).hasHost("a");
        LongStream.of(1_000, 2_000).forEach(this::spareAfter);
    }

    @Test
    void reconnectOnASlowNetwork_isNotCutShortByItsSpares() {
        Grant grant = owner();
        node.hangUp(1006);
        spareAfter(4_900);
        node.loop.advance(3_000);
        node.welcome(true, HELD);
        assertThat(grant.validFor()).hasMillis(2_150);
    }

    @ParameterizedTest
    @CsvSource({"true, 7500", "false, 15000"})
    void otherClientsAtANodeWithoutQuorum_moveAfterTheOwners(boolean isWaiter, long millis) {
        LocksClient client = node.loggedIn();
        if (isWaiter) {
            client.acquireAsync("c", "l", AcquireOptions.EXISTING);
            node.expect("acquireLock");
        }
        node.heartbeat(1, 0, false);
        node.loop.advance(5_000);
        node.heartbeat(2, 1, true);
        node.loop.advance(5_000);
        node.heartbeat(3, 2, false);
        assertThat(spareAfter(millis - 5_000).url).hasHost("b");
    }
}
