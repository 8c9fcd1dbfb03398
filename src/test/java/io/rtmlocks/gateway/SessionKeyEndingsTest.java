// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins with a session key that arrive after the session, or its grant, has ended. */
@Tag(Tags.SIMULATION)
class SessionKeyEndingsTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, "insecure.anonymous", "true", "http.threads", "1");

    private TestClient logIn(int node, int attempt) {
        TestClient client = cluster.connect(node);
        JsonObject login = client.request(
                "login", "userId", "alice", "sessionKey", "secret", "attempt", attempt, "announcesLeave", true);
        client.loginReply = client.call(login.put("id", 100 * attempt - 1));
        return client;
    }

    private static JsonObject acquire(TestClient client, int ttl) {
        return client.lockRequest("acquireLock", "l", "create", true, "ttl", ttl)
                .put("id", 100);
    }

    private void assertKnowsOfTheLoss(TestClient client) {
        JsonObject reply = client.call(acquire(client, 10));
        cluster.runFor(100);
        assertThat(reply.getInteger("errorCode") != 0
                        || client.received().stream().anyMatch(each -> "LOCK_LOST".equals(each.getString("type"))))
                .as("%s %s %s", client.loginReply, reply, client.received())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 4000, 20", "1, 4000, 20", "0, 4000, 400", "1, 4001, 400"})
    void grantHasEnded_theRepeatedAcquireIsNoGrant(int node, int closeCode, int seconds) {
        TestClient first = logIn(0, 1);
        first.callUntilDecided(acquire(first, 10));
        first.close(closeCode);
        cluster.runFor(1000L * seconds);
        cluster.login(2, "bob").callLock("acquireLock", "l", "create", true);

        assertKnowsOfTheLoss(logIn(node, 2));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "0, false", "1, false"})
    void operatorHasEndedTheSession_theRepeatedAcquireIsNoGrant(int node, boolean isClosed) {
        TestClient first = logIn(0, 1);
        first.callUntilDecided(acquire(first, 10));
        if (isClosed) {
            first.close(4000);
        }
        cluster.admin(0, HttpMethod.POST, "users/alice/sign-out");
        cluster.runFor(1000);
        cluster.login(2, "bob").callLock("acquireLock", "l", "create", true);

        assertKnowsOfTheLoss(logIn(node, 2));
    }

    /** A script that has one key for all its runs, and numbers the requests of each run from 1. */
    private TestClient startRun(int node, @Nullable Integer attempt) {
        TestClient client = cluster.connect(node);
        client.loginReply =
                client.callSuccessfully("login", "userId", "alice", "sessionKey", "secret", "attempt", attempt);
        return client;
    }

    private void runAndLeaveTheLockToBob(@Nullable Integer attempt, String ending) {
        TestClient first = startRun(0, attempt);
        first.callLock("acquireLock", "l", "create", true);
        end(first, ending);
        cluster.login(2, "bob").callLock("acquireLock", "l", "create", true, "retry", true);
    }

    private static void end(TestClient run, String ending) {
        switch (ending) {
            case "logout" -> run.callSuccessfully("logout");
            case "close" -> run.close(1000);
            default -> run.disconnect();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1, 1, logout", "0, 1, 2, logout", "0, , , logout", "1, 1, 2, logout", "1, , , logout",
        "0, 1, 1, close", "0, , , close", "1, , , close", "0, 1, 1, crash", "1, 1, 2, close"
    })
    void keyOfAnEarlierRun_beginsANewSession(
            int node, @Nullable Integer firstAttempt, @Nullable Integer secondAttempt, String ending) {
        runAndLeaveTheLockToBob(firstAttempt, ending);

        TestClient second = startRun(node, secondAttempt);

        assertThat(second.loginReply.getBoolean("resumed")).isFalse();
        second.callRefused(-14007, second.lockRequest("acquireLock", "l", "create", true));
        second.callLock("acquireLock", "other", "create", true);
    }

    /** The node forgets the earlier run after ten minutes, or after fifteen if the script has crashed. */
    @ParameterizedTest
    @CsvSource({"1, logout, 605", "2, logout, 605", ", close, 605", "1, crash, 940"})
    void keyOfARunThatTheNodeHasForgotten_beginsANewSession(@Nullable Integer attempt, String ending, int seconds) {
        TestClient first = startRun(0, attempt == null ? null : 1);
        first.callLock("acquireLock", "l", "create", true);
        end(first, ending);
        cluster.runFor(1000L * seconds);
        cluster.login(2, "bob").callLock("acquireLock", "l", "create", true);

        TestClient second = startRun(0, attempt);

        assertThat(second.loginReply.getBoolean("resumed")).isFalse();
        second.callRefused(-14007, second.lockRequest("acquireLock", "l", "create", true));
    }

    /** A node does not search the shards for a first attempt, so it learns only from the first request that the key has been used. */
    @ParameterizedTest
    @ValueSource(strings = {"logout", "close", "crash"})
    void keyOfAnEarlierRunAtAnotherNode_isRefusedOnceAndGetsNoOldGrant(String ending) {
        runAndLeaveTheLockToBob(1, ending);

        TestClient second = startRun(1, 1);
        second.sendLock("acquireLock", "l", "create", true);

        assertThat(second.closeCode()).isEqualTo(4409);
        assertThat(second.received()).isEmpty();
        TestClient third = startRun(1, 1);
        third.callRefused(-14007, third.lockRequest("acquireLock", "l", "create", true));
    }

    @Test
    void keyAfterALogout_resumesNothing_evenWithHigherIds() {
        TestClient first = startRun(0, 1);
        first.callLock("acquireLock", "l", "create", true);
        first.callSuccessfully("logout");
        TestClient second = cluster.connect(0);
        second.continueRequestIdsOf(first);

        JsonObject reply = second.callSuccessfully("login", "userId", "alice", "sessionKey", "secret", "attempt", 2);

        assertThat(reply.getBoolean("resumed")).isFalse();
        assertThat(reply.getString("sessionId")).isNotEqualTo(first.loginReply.getString("sessionId"));
    }

    @Test
    void firstAttemptArrivesAfterTheLogoutAtTheSameNode_isRefused() {
        logIn(0, 2).callSuccessfully("logout");

        assertThat(logIn(0, 1).loginReply.getJsonObject("detail").getString("cause"))
                .isEqualTo("OUTDATED_LOGIN");
    }

    @Test
    void grantOfTheSecondAttemptHasEnded_theThirdAtTheFirstNodeIsNoGrant() {
        logIn(0, 1).close(4000);
        TestClient second = logIn(1, 2);
        second.callUntilDecided(acquire(second, 10));
        second.close(4000);
        cluster.runFor(20_000);
        cluster.login(2, "bob").callLock("acquireLock", "l", "create", true);

        assertKnowsOfTheLoss(logIn(0, 3));
    }

    @Test
    void grantOfTheSecondAttempt_isListedForTheThirdAtTheFirstNode() {
        logIn(0, 1).close(4000);
        TestClient second = logIn(1, 2);
        second.callUntilDecided(acquire(second, 300));
        second.close(4000);

        assertThat(logIn(0, 3).loginReply.getJsonArray("held")).hasSize(1);
    }

    @Test
    void firstAttemptArrivesAfterTheLogout_orphansNoLock() {
        TestClient second = logIn(1, 2);
        second.callUntilDecided(acquire(second, 300));
        second.callSuccessfully("logout");

        TestClient first = logIn(0, 1);
        first.send(acquire(first, 300));
        cluster.runFor(500);
        if (!first.isClosed()) {
            first.close(4000);
        }
        cluster.runFor(200_000);

        cluster.login(2, "bob").callLock("acquireLock", "l", "create", true);
    }
}
