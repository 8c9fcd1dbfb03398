// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which frames keep a session online, and what heartbeats say (protocol.md §2). */
class HeartbeatTest {

    private static final int OFFLINE_AFTER_MS = 600;

    private final RunningNode node = RunningNode.withoutRateLimits(
            "session.heartbeatMs", "100", "session.offlineAfterMs", "" + OFFLINE_AFTER_MS, "lock.ttlMinSeconds", "1");

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void heartbeats_countUpAndCarryTheLastAcknowledged() {
        TestClient alice = node.login("alice");
        for (long n = 1; n <= 3; n++) {
            JsonObject heartbeat = alice.awaitHeartbeat(n);
            assertThat(heartbeat.getLong("n")).isEqualTo(n);
            assertThat(heartbeat.getLong("acked")).isLessThan(n);
            assertThat(heartbeat.getBoolean("quorum")).isTrue();
        }
        assertThat(alice.take("an answered heartbeat", frame -> frame.getLong("acked", 0L) >= 3)
                        .getString("event"))
                .isEqualTo("heartbeat");
    }

    @Test
    void spread_growsWithTheClientsOfTheNodeUpToALimit() {
        assertThat(IntStream.of(100, 4_000, 17_000, 100_000).map(Heartbeats::spreadMillis))
                .containsExactly(0, 8_000, 15_000, 15_000);
    }

    /** The client computes from {@code acked} until when its locks are safe, so a wrong acknowledgement must not move it. */
    @Test
    void unsentOrOldHeartbeatAcknowledged_ackedStaysCorrect() {
        TestClient alice = node.connect();
        alice.ignoreHeartbeats();
        alice.login("alice");
        assertThat(alice.awaitHeartbeat(2).getLong("acked")).isZero();
        alice.sendText("{\"op\":\"heartbeat\",\"n\":1000000}");
        alice.awaitReplies();
        assertThat(alice.awaitHeartbeat(4).getLong("acked")).isZero();
        alice.sendText("{\"op\":\"heartbeat\",\"n\":2}");
        alice.sendText("{\"op\":\"heartbeat\",\"n\":1}");
        alice.awaitReplies();
        assertThat(alice.awaitHeartbeat(7).getLong("acked")).isEqualTo(2);
        assertThat(alice.received()).isEmpty();
    }

    /** A simple client in another language. */
    @Test
    void clientAnswersPingsOnly_sessionStaysOnline() {
        TestClient alice = node.connect();
        alice.ignoreHeartbeats();
        alice.login("alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 1);
        alice.awaitHeartbeat(20);
        assertThat(node.login("bob").lockView("l").getBoolean("ownerOnline")).isTrue();
    }

    /** A frozen tab: its browser still answers pings. */
    @Test
    void clientStopsAnsweringHeartbeats_sessionIsOfflineUntilTheNextAnswer() {
        TestClient bob = node.login("bob");
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 300);
        alice.awaitHeartbeat(2);
        alice.ignoreHeartbeats();

        bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline"));
        long later = alice.awaitHeartbeat(20).getLong("n");
        assertThat(bob.lockView("l").getBoolean("ownerOnline")).isFalse();
        alice.sendText("{\"op\":\"heartbeat\",\"n\":" + later + "}");

        bob.awaitLock("l", lock -> lock.getBoolean("ownerOnline"));
    }

    /** A page behind a dialog: its code stands still, and its user sees it. */
    @Test
    void visiblePageStopsAnsweringHeartbeats_sessionStaysOnline() {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 1);
        alice.awaitHeartbeat(2);
        alice.ignoreHeartbeats();
        alice.sendText("{\"op\":\"heartbeat\",\"n\":1,\"visible\":true}");

        assertThat(alice.awaitHeartbeat(25).getBoolean("quorum")).isTrue();
        assertThat(node.login("bob").lockView("l").getBoolean("ownerOnline")).isTrue();
    }

    @Test
    void clientSendsPings_sessionStaysOnline() {
        try (RawClient alice = RawClient.loggedIn(node.port(), "alice")) {
            alice.write(acquire("l", 300));
            alice.nextFrame();
            TestClient bob = node.login("bob");
            for (int n = 2; n <= 20; n += 2) {
                bob.awaitHeartbeat(n);
                alice.write(RawClient.frame(0x89, (byte) n));
                assertThat(bob.lockView("l").getBoolean("ownerOnline")).isTrue();
            }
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
            alice.write(RawClient.text("{\"op\":\"heartbeat\",\"n\":1}"));
            bob.awaitLock("l", lock -> lock.getBoolean("ownerOnline"));
            assertThat(bob.lockView("l").getString("owner")).isEqualTo("alice");
            alice.write(RawClient.text("{\"id\":5,\"op\":\"releaseLock\",\"channel\":\"c\",\"lockName\":\"l\"}"));
            bob.awaitLock("l", lock -> lock.getString("owner").isEmpty());
        }
    }

    @Test
    void idleOwner_losesTheLockAfterTtlAndGetsLockLostFirst() {
        TestClient bob = node.login("bob");
        try (RawClient alice = RawClient.loggedIn(node.port(), "alice")) {
            alice.write(acquire("l", 1));
            alice.nextFrame();
            alice.write(RawClient.text("{\"id\":3,\"op\":\"subscribe\",\"channel\":\"c\"}"));
            assertThat(alice.nextFrame().text()).contains("\"id\":3");
            assertThat(alice.nextFrame().text()).contains("SNAPSHOT");
            bob.subscribe();
            bob.call(bob.lockRequest("acquireLock", "l", "retry", true));
            bob.lockEvent("EXPIRED");
            alice.write(RawClient.text("{\"id\":9,\"op\":\"ping\"}"));
            String frames = "";
            while (!frames.contains("SNAPSHOT")) {
                frames += alice.nextFrame().text() + "\n";
            }
            assertThat(frames.indexOf("LOCK_LOST")).as(frames).isNotNegative();
            assertThat(frames.indexOf("ACQUIRED")).as(frames).isNegative();
            assertThat(frames.indexOf("LOCK_LOST")).as(frames).isLessThan(frames.indexOf("SNAPSHOT"));
            assertThat(frames.substring(frames.indexOf("SNAPSHOT"))).contains("\"owner\":\"bob\"");
            bob.callLock("releaseLock", "l");
            assertThat(alice.nextFrame().text()).contains("RELEASED");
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
    void framesOnTakenOverConnection_doNotAffectTheSession() {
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
            assertThat(bob.lockView("l").getBoolean("ownerOnline")).isTrue();
            assertThat(bob.lockView("l").getString("owner")).isEqualTo("alice");
            resumed.callSuccessfully(resumed.lockRequest("releaseLock", "l").put("id", 100));
        }
    }

    /** An online owner keeps the lock without renewing it. */
    @Test
    void onlineOwner_keepsTheLockBeyondTtl() {
        TestClient alice = node.login("alice");
        long token =
                alice.callLock("acquireLock", "l", "create", true, "ttl", 1).getLong("fencingToken");
        alice.awaitHeartbeat(25);
        assertThat(alice.lockView("l").getLong("fencingToken")).isEqualTo(token);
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

    private static byte[] acquire(String lockName, int ttl) {
        return RawClient.text("{\"id\":2,\"op\":\"acquireLock\",\"channel\":\"c\",\"lockName\":\"" + lockName
                + "\",\"create\":true,\"ttl\":" + ttl + "}");
    }
}
