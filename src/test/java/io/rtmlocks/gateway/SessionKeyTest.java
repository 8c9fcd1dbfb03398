// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.json.JsonObject;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that has missed the reply to its first login resumes the session with its key (protocol/sessions.md). */
@Tag(Tags.SIMULATION)
class SessionKeyTest {
    private static final long ACQUIRE_ID = 100;

    private final SimulatedCluster cluster = SimulatedCluster.of(3, "insecure.anonymous", "true", "http.threads", "2");

    private TestClient logIn(int node, String userId, int attempt, Object... more) {
        TestClient client = cluster.connect(node);
        JsonObject login = client.request("login", "userId", userId, "sessionKey", "secret", "attempt", attempt);
        client.loginReply = client.call(login.mergeIn(client.request("login", more)));
        return client;
    }

    private static JsonObject acquire(TestClient client) {
        return client.lockRequest("acquireLock", "l", "create", true, "ttl", 300)
                .put("id", ACQUIRE_ID);
    }

    private static long fencingTokenOf(TestClient client) {
        return client.callUntilDecided(acquire(client)).getLong("fencingToken");
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "1, true"})
    void repeatedLogin_getsTheGrantOfTheFirst(int node, boolean isFirstNodeDead) {
        TestClient first = logIn(0, "alice", 1);
        long fencingToken = fencingTokenOf(first);
        if (isFirstNodeDead) {
            cluster.kill(0);
        }

        TestClient second = logIn(node, "alice", 2);

        assertThat(first.loginReply.getBoolean("resumed")).isFalse();
        assertThat(second.loginReply.getJsonArray("held")).hasSize(1);
        assertThat(fencingTokenOf(second)).isEqualTo(fencingToken);
        assertThat(first.closeCode()).isEqualTo(isFirstNodeDead ? 1006 : 4409);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void resumeTokenOfAnEndedSession_fallsBackOnTheKey(int node) {
        TestClient former = cluster.login(0, "alice");
        former.callSuccessfully("logout");
        long fencingToken = fencingTokenOf(logIn(1, "alice", 1, "resumeToken", former.resumeToken));

        assertThat(fencingTokenOf(logIn(node, "alice", 2, "resumeToken", former.resumeToken)))
                .isEqualTo(fencingToken);
    }

    /** During a rolling upgrade, the attempts of one login can reach nodes of two releases. */
    @Test
    void sessionId_isThatWhichEarlierReleasesDerive() {
        assertThat(logIn(0, "alice", 1).loginReply.getString("sessionId"))
                .isEqualTo("V0Ob-SjuYP19d-57kvtRhNpXemBMsvug");
    }

    @Test
    void resumeTokenThatSpellsAKey_resumesNothing() {
        TestClient first = logIn(0, "alice", 1);
        fencingTokenOf(first);

        JsonObject reply = cluster.connect(0).login("alice", "alice\nsecret");

        assertThat(reply.getBoolean("resumed")).isFalse();
        first.callLock("releaseLock", "l");
    }

    /** The runs of a script take turns at the two gateways of a node, and each leaves its shard with nothing but cached replies. */
    @Test
    void keyOfARunThatReleasedItsLock_getsNoOldGrant() {
        assertThat(Stream.generate(this::acquireReleaseAndExit).limit(6)).doesNotHaveDuplicates();
    }

    private long acquireReleaseAndExit() {
        TestClient client = logIn(0, "alice", 1);
        long fencingToken = fencingTokenOf(client);
        client.callLock("releaseLock", "l");
        client.disconnect();
        cluster.runFor(1_000);
        return fencingToken;
    }

    /** Each connection of these tests gives its login the id 1. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void laterAttemptWithTheSameId_getsTheCachedReplies_althoughNothingIsHeld(int node) {
        TestClient first = logIn(0, "alice", 1);
        long fencingToken = fencingTokenOf(first);
        first.callLock("releaseLock", "l");

        assertThat(fencingTokenOf(logIn(node, "alice", 2))).isEqualTo(fencingToken);
    }

    @Test
    void firstLoginArrivesLast_doesNotTakeTheSession() {
        TestClient second = logIn(1, "alice", 2);
        long fencingToken = fencingTokenOf(second);

        TestClient first = logIn(0, "alice", 1);
        first.send(acquire(first));

        assertThat(second.loginReply.getBoolean("resumed")).isFalse();
        assertThat(first.closeCode()).isEqualTo(4409);
        second.callLock("releaseLock", "l", "fencingToken", fencingToken);
    }

    @Test
    void acquireBehindTheFirstLoginArrivesLate_belongsToTheSameSession() {
        TestClient first = logIn(0, "alice", 1);
        TestClient second = logIn(1, "alice", 2);

        assertThat(fencingTokenOf(first)).isEqualTo(fencingTokenOf(second));
        assertThat(first.closeCode()).isEqualTo(4409);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void sameKeyOfAnotherUser_isAnotherSession(int node) {
        TestClient alice = logIn(0, "alice", 1);
        fencingTokenOf(alice);

        TestClient bob = logIn(node, "bob", 2);

        assertThat(bob.loginReply.getBoolean("resumed")).isFalse();
        assertThat(bob.loginReply.getString("sessionId")).isNotEqualTo(alice.loginReply.getString("sessionId"));
        alice.callLock("releaseLock", "l");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void afterTheFirstResume_theKeyResumesNothing(int node) {
        TestClient first = logIn(0, "alice", 1);
        fencingTokenOf(first);
        TestClient resumed = logIn(1, "alice", 1, "resumeToken", first.loginReply.getString("resumeToken"));

        assertThat(logIn(node, "alice", 2).loginReply.getBoolean("resumed")).isFalse();
        resumed.callLock("releaseLock", "l");
    }
}
