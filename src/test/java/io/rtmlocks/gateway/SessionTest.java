// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RawClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions outlive their connections: they are resumed, taken over and logged out (protocol/sessions.md). */
class SessionTest {

    private RunningNode node = RunningNode.withoutRateLimits("lock.ttlMinSeconds", "1", "session.leaveGraceMs", "500");

    @AfterEach
    void stop() {
        node.close();
    }

    private void restart(String... settings) {
        node.close();
        node = RunningNode.withoutRateLimits(settings);
    }

    @Test
    void login_repliesWithSessionAndTimeouts() {
        JsonObject reply = node.login("alice").loginReply;
        assertThat(reply.fieldNames())
                .containsExactlyInAnyOrder(
                        "id",
                        "errorCode",
                        "timestamp",
                        "userId",
                        "sessionId",
                        "resumeToken",
                        "resumed",
                        "heartbeatMs",
                        "offlineAfterMs",
                        "node",
                        "frameBytesMax",
                        "guardsRemovals");
        assertThat(reply.getString("userId")).isEqualTo("alice");
        assertThat(reply.getBoolean("resumed")).isFalse();
        assertThat(reply.getInteger("heartbeatMs")).isEqualTo(5_000);
        assertThat(reply.getInteger("offlineAfterMs")).isEqualTo(15_000);
        assertThat(reply.getString("node")).isEqualTo("node-1");
        assertThat(reply.getString("resumeToken")).isNotBlank().isNotEqualTo(reply.getString("sessionId"));
    }

    @Test
    void twoSessionsOfOneUser_excludeEachOther() {
        TestClient one = node.login("alice");
        TestClient other = node.login("alice");
        assertThat(one.sessionId).isNotEqualTo(other.sessionId);
        one.callLock("acquireLock", "l", "create", true);
        JsonObject busy = other.callRefused(-14007, other.lockRequest("acquireLock", "l"));
        assertThat(busy.getJsonObject("detail").getString("owner")).isEqualTo("alice");
        other.callRefused(-14006, other.lockRequest("releaseLock", "l"));
    }

    @Test
    void resume_listsHeldLocksAndWaits() {
        TestClient bob = node.login("bob");
        bob.callLock("acquireLock", "busy", "create", true);
        TestClient alice = node.login("alice");
        long token = alice.callLock("acquireLock", "l", "create", true).getLong("fencingToken");
        alice.callSuccessfully(
                "acquireLock", "channel", "d", "channelType", 2, "lockName", "m", "create", true, "retry", true);
        long acquireId = alice.queueFor("busy");
        alice.disconnect();
        TestClient resumed = node.resume("alice", alice);
        assertThat(resumed.sessionId).isEqualTo(alice.sessionId);
        assertThat(resumed.resumeToken).isNotEqualTo(alice.resumeToken);
        JsonArray held = resumed.loginReply.getJsonArray("held");
        assertThat(held).hasSize(2);
        assertThat(held)
                .contains(new JsonObject()
                        .put("channel", "c")
                        .put("channelType", "MESSAGE")
                        .put("lockName", "l")
                        .put("fencingToken", token)
                        .put("mode", "exclusive"));
        assertThat(held).anySatisfy(lock -> {
            assertThat(((JsonObject) lock).getString("channel")).isEqualTo("d");
            assertThat(((JsonObject) lock).getString("channelType")).isEqualTo("STREAM");
        });
        assertThat(resumed.loginReply.getJsonArray("waiting"))
                .containsExactly(new JsonObject()
                        .put("channel", "c")
                        .put("channelType", "MESSAGE")
                        .put("lockName", "busy")
                        .put("requestId", acquireId)
                        .put("position", 1)
                        .put("mode", "exclusive"));
        bob.callLock("releaseLock", "busy");
        assertThat(resumed.reply(acquireId).getString("owner")).isEqualTo("alice");
    }

    @Test
    void sessionWithoutLocks_isResumed() {
        TestClient alice = node.login("alice");
        alice.disconnect();
        TestClient resumed = node.resume("alice", alice);
        assertThat(resumed.loginReply.getJsonArray("held")).isEmpty();
        assertThat(resumed.loginReply.getJsonArray("waiting")).isEmpty();
    }

    /** The reply with the new token may be lost, so the former one is valid until the client uses the new one. */
    @Test
    void previousResumeToken_isValidUntilTheNewOneIsUsed() {
        TestClient alice = node.login("alice");
        TestClient second = node.resume("alice", alice);
        TestClient third = node.resume("alice", alice);
        assertThat(third.resumeToken).isNotEqualTo(second.resumeToken);
        TestClient fourth = node.resume("alice", third);
        for (TestClient outdated : new TestClient[] {alice, second}) {
            assertThat(node.connect().login("alice", outdated.resumeToken).getBoolean("resumed"))
                    .isFalse();
        }
        fourth.awaitReplies();
        node.resume("alice", fourth);
    }

    @Test
    void foreignOrInvalidResumeToken_startsANewSession() {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true);
        for (String token : new String[] {alice.resumeToken, "", "x", alice.sessionId, alice.resumeToken + " "}) {
            TestClient mallory = node.connect();
            JsonObject reply = mallory.login("mallory", token);
            assertThat(reply.getBoolean("resumed")).isFalse();
            assertThat(reply.getString("sessionId")).isNotEqualTo(alice.sessionId);
            assertThat(reply.containsKey("held")).isFalse();
        }
        alice.awaitReplies();
    }

    @Test
    void transfer_closesTheOldConnection4409AndKeepsTheLocks() {
        TestClient alice = node.login("alice");
        alice.subscribe();
        alice.callLock("acquireLock", "l", "create", true, "ttl", 1);
        TestClient resumed = node.resume("alice", alice);
        assertThat(alice.closeCode()).isEqualTo(4409);
        assertThat(resumed.loginReply.getJsonArray("held")).hasSize(1);
        assertThat(resumed.lockView("l").getBoolean("ownerOnline")).isTrue();
        assertThat(resumed.received()).isEmpty();
        resumed.callLock("releaseLock", "l");
    }

    @Test
    void close1000_releasesLocksAtOnce() {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true);
        TestClient bob = node.login("bob");
        bob.subscribe();
        alice.close(1000);
        JsonObject released = bob.lockEvent("RELEASED");
        assertThat(released.getString("cause")).isEqualTo("LOGOUT");
        assertThat(released.getString("previousOwner")).isEqualTo("alice");
    }

    /** The token still resumes the session, which has no locks and no waits any more. */
    @Test
    void close1000_endsWaitsAndResumeFindsNothing() {
        TestClient bob = node.login("bob");
        bob.callLock("acquireLock", "l", "create", true);
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "mine", "create", true);
        alice.queueFor("l");
        alice.close(1000);
        bob.awaitLock("l", lock -> lock.getInteger("waiters") == 0);
        assertThat(bob.lockView("mine").getString("owner")).isEmpty();
        JsonObject reply = node.connect().login("alice", alice.resumeToken);
        assertThat(reply.getJsonArray("held", new JsonArray())).isEmpty();
        assertThat(reply.getJsonArray("waiting", new JsonArray())).isEmpty();
    }

    /** The gateway reads no frames until the shards have reported the session. The close frame counts nevertheless. */
    @ParameterizedTest
    @ValueSource(ints = {1000, 1001})
    void closeRightAfterResume_releasesLocks(int code) {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 300);
        TestClient bob = node.login("bob");
        bob.subscribe();
        alice.disconnect();
        RawClient resumed = RawClient.upgraded(node.port());
        JsonObject login = alice.request("login", "userId", "alice", "resumeToken", alice.resumeToken);

        resumed.write(Buffer.buffer(RawClient.text(login.encode()))
                .appendBytes(RawClient.frame(0x88, (byte) (code >> 8), (byte) code))
                .getBytes());

        assertThat(bob.lockEvent("RELEASED").getString("cause")).isEqualTo("LOGOUT");
    }

    @Test
    void otherCloseCodeOrNone_startsTheTtl() {
        TestClient bob = node.login("bob");
        bob.subscribe();
        long left = System.nanoTime();
        for (int code : new int[] {0, 1002, 1011, 3000, 4000}) {
            TestClient alice = node.login("alice");
            alice.callLock("acquireLock", "l" + code, "create", true, "ttl", 1);
            if (code == 0) {
                alice.disconnect();
            } else {
                alice.close(code);
            }
        }
        for (int i = 0; i < 5; i++) {
            JsonObject expired = bob.lockEvent("EXPIRED");
            assertThat(expired.getString("cause")).isEqualTo("OFFLINE");
            assertThat(expired.getString("owner")).isEmpty();
            assertThat(expired.getString("previousOwner")).isEqualTo("alice");
            assertThat(System.nanoTime() - left).isGreaterThan(950_000_000L);
        }
    }

    @Test
    void logout_releasesLocksThenRepliesThenCloses1000() {
        TestClient bob = node.login("bob");
        bob.callLock("acquireLock", "busy", "create", true);
        bob.subscribe();
        TestClient alice = node.login("alice");
        alice.subscribe();
        for (int i = 0; i < 5; i++) {
            alice.callSuccessfully("acquireLock", "channel", "c" + i, "lockName", "l", "create", true);
        }
        alice.callLock("acquireLock", "mine", "create", true);
        long acquireId = alice.sendLock("acquireLock", "busy", "retry", true);
        long logout = alice.send("logout");
        alice.send("ping");
        JsonObject ended = TestClient.assertRefused(-14007, alice.reply(acquireId));
        assertThat(ended.getJsonObject("detail").getString("cause")).isEqualTo("LOGOUT");
        assertThat(alice.reply(logout).getInteger("errorCode")).isZero();
        assertThat(alice.closeCode()).isEqualTo(1000);
        assertThat(bob.lockEvent("RELEASED").getString("cause")).isEqualTo("LOGOUT");
        for (int i = 0; i < 5; i++) {
            JsonObject locks = bob.callSuccessfully("getLock", "channel", "c" + i);
            assertThat(locks.getJsonArray("locks").getJsonObject(0).getString("owner"))
                    .isEmpty();
        }
        assertThat(bob.lockView("busy").getInteger("waiters")).isZero();
        assertThat(node.connect().login("alice", alice.resumeToken).getBoolean("resumed"))
                .isFalse();
    }

    @Test
    void logoutWithoutLocks_isAnswered() {
        TestClient alice = node.login("alice");
        alice.callSuccessfully("logout");
        assertThat(alice.closeCode()).isEqualTo(1000);
    }

    /** Requests may follow the login before its reply. */
    @Test
    void requestsRightAfterLogin_areServed() {
        TestClient alice = node.connect();
        long first = alice.send("login", "userId", "alice");
        long second = alice.sendLock("acquireLock", "l", "create", true);
        long third = alice.send("subscribe", "channel", "c");
        String token = alice.reply(first).getString("resumeToken");
        assertThat(alice.reply(second).getInteger("errorCode")).isZero();
        alice.reply(third);
        alice.lockEvent("SNAPSHOT");
        TestClient resumed = node.connect();
        JsonObject login = resumed.request("login", "userId", "alice", "resumeToken", token);
        JsonObject subscribe = resumed.request("subscribe", "channel", "c").put("id", 101);
        JsonObject release = resumed.lockRequest("releaseLock", "l").put("id", 102);
        resumed.send(login);
        resumed.send(subscribe);
        resumed.send(release);
        assertThat(resumed.nextFrame().getLong("id")).isEqualTo(login.getLong("id"));
        assertThat(resumed.nextFrame().getLong("id")).isEqualTo(101);
        assertThat(resumed.nextFrame().getString("eventType")).isEqualTo("SNAPSHOT");
        assertThat(resumed.reply(102).getInteger("errorCode")).isZero();
        assertThat(resumed.lockEvent("RELEASED").getString("previousOwner")).isEqualTo("alice");
    }

    @Test
    void waiterOfflineLongerThanTtl_losesItsPlace() {
        TestClient bob = node.login("bob");
        bob.callLock("setLock", "l", "ttl", 1);
        bob.callLock("acquireLock", "l");
        TestClient alice = node.login("alice");
        long acquireId = alice.queueFor("l");
        alice.disconnect();
        bob.awaitLock("l", lock -> lock.getInteger("waiters") == 0);
        TestClient resumed = node.resume("alice", alice);
        JsonObject reply = TestClient.assertRefused(-14007, resumed.reply(acquireId));
        assertThat(reply.getJsonObject("detail").getString("cause")).isEqualTo("OFFLINE");
    }

    /** The node keeps nothing of a session that was not resumed in time. */
    @Test
    void sessionOfflineForLong_isRemoved() {
        restart("session.rememberedMs", "1000", "lock.ttlMinSeconds", "1", "lock.ttlMaxSeconds", "1");
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true);
        TestClient bob = node.login("bob");
        bob.subscribe();
        alice.disconnect();
        bob.lockEvent("EXPIRED");
        Awaitility.await().until(() -> Futures.await(node.node().counts()).sessions() == 1);
        assertThat(node.connect().login("alice", alice.resumeToken).getBoolean("resumed"))
                .isFalse();
    }

    @Test
    void connectionEnds_subscriptionsEnd() {
        TestClient alice = node.login("alice");
        alice.subscribe();
        alice.disconnect();
        TestClient resumed = node.resume("alice", alice);
        resumed.callLock("setLock", "l");
        resumed.awaitReplies();
        assertThat(resumed.received()).isEmpty();
    }
}
