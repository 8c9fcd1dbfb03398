// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client states in its login holds on every node: its attempt, its rights, how it leaves, and that it wants to know its grants. */
class MovingSessionTest {

    private static final String SECRET = "a-secret-that-is-long-enough-to-sign-with";
    private static final String ALL = "*=*";
    private static final String NO_REVOKE = "c=acquire,get";

    private final SimulatedCluster cluster = SimulatedCluster.of(
            3,
            "auth.mode",
            "jwt",
            "auth.hmacSecret",
            SECRET,
            "auth.nameClaim",
            "name",
            "session.heartbeatMs",
            "200",
            "session.leaveGraceMs",
            "0",
            "limits.opsPerSecond",
            "0");

    private final TestClient observer = login(0, "observer");

    private static String token(String userId, String allow) {
        return new TokenBuilder(userId, Instant.now().plusSeconds(3_600))
                .allow(List.of(allow))
                .claim("name", "Dr " + userId)
                .claim("picture", "https://example.com/private.png")
                .sign(TokenKey.ofSecret(SECRET));
    }

    private static JsonObject loginRequest(TestClient client, String userId, String allow, Object... more) {
        return client.request("login", more).put("userId", userId).put("token", token(userId, allow));
    }

    private TestClient login(int node, String userId, Object... more) {
        TestClient client = cluster.connect(node);
        client.loginReply = client.callSuccessfully(loginRequest(client, userId, ALL, more));
        return client;
    }

    /** @return the client, with the reply whether it is a success or not */
    private TestClient resume(int node, TestClient previous, String allow, Object... more) {
        TestClient client = cluster.connect(node);
        client.continueRequestIdsOf(previous);
        JsonObject former = previous.loginReply;
        client.loginReply = client.call(loginRequest(client, former.getString("userId"), allow, more)
                .put("resumeToken", former.getString("resumeToken")));
        return client;
    }

    private TestClient owner(String lockName, Object... more) {
        TestClient alice = login(0, "alice", more);
        alice.callLock("acquireLock", lockName, "create", true, "ttl", 300);
        return alice;
    }

    /** The session begins at node 0. */
    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "1, 0", "1, 1", "1, 2"})
    void lateLogin_isRefusedAndLeavesTheNewerConnectionAlone(int newerNode, int lateNode) {
        String lock = "late " + newerNode + lateNode;
        TestClient home = owner(lock);
        TestClient newer = resume(newerNode, home, ALL, "attempt", 2);

        TestClient late = resume(lateNode, home, ALL, "attempt", 1);

        assertThat(TestClient.assertRefused(-14009, late.loginReply)
                        .getJsonObject("detail")
                        .getString("cause"))
                .isEqualTo("OUTDATED_LOGIN");
        assertThat(late.closeCode()).isEqualTo(1013);
        assertThat(newer.lockView(lock).getBoolean("ownerOnline")).isTrue();
        for (int channel = 0; channel < 16; channel++) {
            newer.callSuccessfully("getLock", "channel", "c" + channel);
        }
        assertThat(resume(lateNode, home, ALL, "attempt", 3).loginReply.getJsonArray("held"))
                .hasSize(1);
        assertThat(newer.closeCode()).isEqualTo(4409);
    }

    @ParameterizedTest
    @ValueSource(ints = {1000, 1001})
    void closeCodeOfAProxy_leavesTheLocksTheirTtl(int code) {
        String lock = "proxy " + code;
        TestClient alice = owner(lock, "announcesLeave", true);
        TestClient leaving = owner(lock + " and page", "announcesLeave", true);

        alice.close(code);
        observer.awaitLock(lock, view -> !view.getBoolean("ownerOnline"));
        leaving.close(4001);
        observer.awaitLock(lock + " and page", view -> view.getString("owner").isEmpty());

        assertThat(observer.lockView(lock).getLong("expiresInMs")).isGreaterThan(200_000);
    }

    @Test
    void repeatedReplyOfAnEndedGrant_isMissingInTheHeartbeat() {
        TestClient home = owner("still held");
        JsonObject acquire = home.lockRequest("acquireLock", "ended", "create", true);
        home.callSuccessfully(acquire);
        TestClient moved = resume(1, home, ALL, "withHeld", true);
        moved.callLock("releaseLock", "ended");
        moved.callLock("acquireLock", "new", "create", true);

        moved.callSuccessfully(acquire);

        long next = moved.awaitHeartbeat(1).getLong("n") + moved.received().size() + 1;
        JsonArray held = moved.take(
                        "a later heartbeat", frame -> frame.containsKey("held") && frame.getLong("n") > next)
                .getJsonArray("held");
        assertThat(held)
                .extracting(grant -> ((JsonObject) grant).getString("lockName"))
                .containsExactlyInAnyOrder("still held", "new");
    }

    /** The notice is over when the caller comes back, so only a verdict in the same step can stop the take-over. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void takeOver_endsWhenTheSessionIsResumedWithoutTheRight(int node) {
        String lock = "right " + node;
        TestClient alice = owner(lock);
        TestClient chief = login(0, "chief");
        long acquireId = chief.sendLock(
                "acquireLock", lock, "retry", true, "takeOver", new JsonObject().put("noticeSeconds", 2));
        alice.sessionEvent("LOCK_ENDING");
        chief.disconnect();
        observer.awaitLock(lock, view -> view.getLong("endsInMs") == 1);

        TestClient resumed = resume(node, chief, NO_REVOKE);

        assertThat(resumed.loginReply.getJsonArray("waiting")).isEmpty();
        TestClient.assertRefused(-14010, resumed.reply(acquireId));
        alice.sessionEvent("LOCK_KEPT");
        assertThat(observer.lockView(lock).getString("owner")).isEqualTo("alice");
    }

    @Test
    void promotedWait_keepsItsPlaceWhenTheRightToRevokeGoes() {
        TestClient alice = owner("promoted");
        TestClient bob = login(1, "bob");
        TestClient carol = login(2, "carol");
        long firstId = bob.queueFor("promoted");
        long secondId = carol.queueFor("promoted");
        JsonObject notice = new JsonObject().put("noticeSeconds", 60);
        carol.callLock("changeWait", "promoted", "takeOver", notice);
        alice.sessionEvent("LOCK_ENDING");

        carol.callSuccessfully("renewToken", "token", token("carol", NO_REVOKE));

        alice.sessionEvent("LOCK_KEPT");
        carol.callRefused(-14010, carol.lockRequest("changeWait", "promoted", "takeOver", notice));
        alice.callLock("releaseLock", "promoted");
        assertThat(bob.reply(firstId).getString("owner")).isEqualTo("bob");
        bob.callLock("releaseLock", "promoted");
        assertThat(carol.reply(secondId).getString("owner")).isEqualTo("carol");
    }

    @Test
    void moveOfOwnLock_needsNoRightToRevoke_andSurvivesAResume() {
        TestClient alice = owner("moved");
        TestClient phone = login(1, "alice");
        phone.callSuccessfully("renewToken", "token", token("alice", NO_REVOKE));
        JsonObject move = JsonObject.of("own", true, "noticeSeconds", 60);
        long acquireId = phone.sendLock("acquireLock", "moved", "retry", true, "takeOver", move);
        assertThat(alice.sessionEvent("LOCK_ENDING").getString("revokedBy")).isEqualTo("alice");

        TestClient resumed = resume(2, phone, NO_REVOKE);

        assertThat(resumed.loginReply.getJsonArray("waiting").getJsonObject(0).getBoolean("takeOver"))
                .isTrue();
        alice.callLock("releaseLock", "moved");
        assertThat(resumed.reply(acquireId).getString("owner")).isEqualTo("alice");
    }

    @Test
    void claimThatTheOperatorHasNamed_isShownOnEveryNode() {
        owner("named");

        assertThat(login(1, "bob").lockView("named").getJsonObject("profile"))
                .isEqualTo(JsonObject.of("name", "Dr alice"));
    }
}
