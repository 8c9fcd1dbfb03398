// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logins with a session key that arrive after the session, or its grant, has ended. */
class SessionKeyEndingsTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, "insecure.anonymous", "true", "http.threads", "1");

    private TestClient logIn(int node, int attempt) {
        TestClient client = cluster.connect(node);
        client.loginReply = client.call(client.request(
                "login", "userId", "alice", "sessionKey", "secret", "attempt", attempt, "announcesLeave", true));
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
