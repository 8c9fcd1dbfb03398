// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RawClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client on a real socket falls silent, and sends frames again (protocol/sessions.md). */
class SilentClientTest {

    private static final int OFFLINE_AFTER_MS = 600;

    private final RunningNode node = RunningNode.withoutRateLimits(
            "session.heartbeatMs", "100", "session.offlineAfterMs", "" + OFFLINE_AFTER_MS);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void ping_countsAsActivity() {
        try (RawClient alice = RawClient.loggedIn(node.port(), "alice")) {
            alice.write(acquire("l", 300));
            alice.nextFrame();
            TestClient bob = node.login("bob");
            bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline"));
            repeatUntilOnline(alice, RawClient.frame(0x89, (byte) 1), bob);
        }
    }

    /** The connection stays open, and the ttl runs until the next frame. */
    @Test
    void clientSilent_sessionIsOfflineUntilTheNextFrame() {
        TestClient bob = node.login("bob");
        try (RawClient alice = RawClient.loggedIn(node.port(), "alice")) {
            alice.write(acquire("l", 300));
            alice.nextFrame();
            bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline"));
            repeatUntilOnline(alice, RawClient.text("{\"op\":\"heartbeat\",\"n\":1}"), bob);
            assertThat(bob.lockView("l").getString("owner")).isEqualTo("alice");
            alice.write(RawClient.text("{\"id\":5,\"op\":\"releaseLock\",\"channel\":\"c\",\"lockName\":\"l\"}"));
            bob.awaitLock("l", lock -> lock.getString("owner").isEmpty());
        }
    }

    @Test
    void idleWaiter_isSkippedAndKeepsItsPlace() {
        TestClient bob = node.login("bob");
        TestClient carol = node.login("carol");
        bob.callLock("acquireLock", "l", "create", true, "ttl", 300);
        try (RawClient alice = RawClient.loggedIn(node.port(), "alice")) {
            alice.write(RawClient.text(
                    "{\"id\":2,\"op\":\"acquireLock\",\"channel\":\"c\",\"lockName\":\"l\",\"retry\":true}"));
            bob.awaitLock("l", lock -> lock.getInteger("waiters") == 1);
            bob.awaitLock(
                    "l", lock -> !lock.getJsonArray("queue").getJsonObject(0).getBoolean("online"));
            long acquireId = carol.sendLock("acquireLock", "l", "retry", true);
            carol.awaitReplies();
            bob.callLock("releaseLock", "l");
            assertThat(carol.reply(acquireId).getString("owner")).isEqualTo("carol");
            carol.callLock("releaseLock", "l");
            assertThat(bob.lockView("l").getString("owner")).isEmpty();
            alice.write(RawClient.frame(0x8a));
            bob.awaitLock("l", lock -> lock.getString("owner").equals("alice"));
            assertThat(alice.nextFrame().text()).contains("\"id\":2").contains("fencingToken");
        }
    }

    /** Frames on the former connection do not keep the session online, and its silence does not take the session offline. */
    @Test
    void framesOnTransferredConnection_doNotAffectTheSession() {
        TestClient bob = node.login("bob");
        try (RawClient frozen = RawClient.upgraded(node.port())) {
            frozen.write(RawClient.text("{\"id\":1,\"op\":\"login\",\"userId\":\"alice\"}"));
            String token = new JsonObject(frozen.nextFrame().text()).getString("resumeToken");
            frozen.write(acquire("l", 300));
            frozen.nextFrame();
            bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline"));
            TestClient resumed = node.connect();
            resumed.login("alice", token);
            frozen.write(RawClient.text("{\"id\":7,\"op\":\"ping\"}"));
            frozen.write(RawClient.frame(0x89, (byte) 1));
            resumed.awaitHeartbeat(20);
            bob.awaitLock("l", lock -> lock.getBoolean("ownerOnline"));
            assertThat(bob.lockView("l").getString("owner")).isEqualTo("alice");
            resumed.callSuccessfully(resumed.lockRequest("releaseLock", "l").put("id", 100));
        }
    }

    @Test
    void connectionWithoutLogin_getsNoHeartbeats() {
        TestClient client = node.connect();
        TestClient alice = node.login("alice");
        alice.awaitHeartbeat(3);
        client.socket().writePing(Buffer.buffer());
        client.callRefused(-10002, "ping");
        assertThat(client.hasHeartbeat()).isFalse();
    }

    /** One frame keeps the owner online only briefly, which a slow observer would miss. */
    private static void repeatUntilOnline(RawClient owner, byte[] frame, TestClient observer) {
        observer.awaitLock("l", lock -> {
            owner.write(frame);
            return lock.getBoolean("ownerOnline");
        });
    }

    private static byte[] acquire(String lockName, int ttl) {
        return RawClient.text("{\"id\":2,\"op\":\"acquireLock\",\"channel\":\"c\",\"lockName\":\"" + lockName
                + "\",\"create\":true,\"ttl\":" + ttl + "}");
    }
}
