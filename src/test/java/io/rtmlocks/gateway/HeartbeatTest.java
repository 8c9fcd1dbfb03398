// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.json.JsonObject;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which frames keep a session online, and what heartbeats say (protocol/sessions.md). */
class HeartbeatTest {

    private final SimulatedCluster cluster = SimulatedCluster.of(
            1,
            "cluster.shards",
            "1",
            "session.heartbeatMs",
            "100",
            "session.offlineAfterMs",
            "600",
            "lock.ttlMinSeconds",
            "1");

    @Test
    void heartbeats_countUpAndCarryTheLastAcknowledged() {
        TestClient alice = cluster.login(0, "alice");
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
        TestClient alice = cluster.connect(0);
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
        TestClient alice = cluster.connect(0);
        alice.ignoreHeartbeats();
        alice.login("alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 1);
        alice.awaitHeartbeat(20);
        assertThat(cluster.login(0, "bob").lockView("l").getBoolean("ownerOnline"))
                .isTrue();
    }

    /** A frozen tab: its browser still answers pings. */
    @Test
    void clientStopsAnsweringHeartbeats_sessionIsOfflineUntilTheNextAnswer() {
        TestClient bob = cluster.login(0, "bob");
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 300);
        alice.awaitHeartbeat(2);
        alice.ignoreHeartbeats();

        bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline"));
        long later = alice.awaitHeartbeat(20).getLong("n");
        assertThat(bob.lockView("l").getBoolean("ownerOnline")).isFalse();
        alice.sendText("{\"op\":\"heartbeat\",\"n\":" + later + "}");

        bob.awaitLock("l", lock -> lock.getBoolean("ownerOnline"));
    }

    @Test
    void idleOwner_losesTheLockAfterTtlAndGetsLockLostFirst() {
        TestClient bob = cluster.login(0, "bob");
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 1);
        alice.subscribe();
        alice.awaitHeartbeat(2);
        alice.ignoreHeartbeats();
        bob.subscribe();
        bob.callLock("acquireLock", "l", "retry", true);
        bob.lockEvent("EXPIRED");

        alice.awaitReplies();

        assertThat(alice.nextFrame().getString("type")).isEqualTo("LOCK_LOST");
        assertThat(alice.nextFrame().encode()).contains("SNAPSHOT", "\"owner\":\"bob\"");
        bob.callLock("releaseLock", "l");
        assertThat(alice.nextFrame().getString("eventType")).isEqualTo("RELEASED");
    }

    /** A page behind a dialog: its code stands still, and its user sees it. */
    @Test
    void visiblePageStopsAnsweringHeartbeats_sessionStaysOnline() {
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 1);
        alice.awaitHeartbeat(2);
        alice.ignoreHeartbeats();
        alice.sendText("{\"op\":\"heartbeat\",\"n\":1,\"visible\":true}");

        assertThat(alice.awaitHeartbeat(25).getBoolean("quorum")).isTrue();
        assertThat(cluster.login(0, "bob").lockView("l").getBoolean("ownerOnline"))
                .isTrue();
    }

    /** An online owner keeps the lock without renewing it. */
    @Test
    void onlineOwner_keepsTheLockBeyondTtl() {
        TestClient alice = cluster.login(0, "alice");
        long token =
                alice.callLock("acquireLock", "l", "create", true, "ttl", 1).getLong("fencingToken");
        alice.awaitHeartbeat(25);
        assertThat(alice.lockView("l").getLong("fencingToken")).isEqualTo(token);
    }
}
