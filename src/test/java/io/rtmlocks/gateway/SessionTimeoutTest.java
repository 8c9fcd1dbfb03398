// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens before and after the deadlines of a session: for its login, its return and its waits (protocol/sessions.md). */
class SessionTimeoutTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(
            1, "lock.ttlMinSeconds", "1", "session.leaveGraceMs", "500", "session.loginWithinMs", "100");

    @Test
    void noLoginInTime_closes4408() {
        TestClient client = cluster.connect(0);
        client.callRefused(-10002, "ping");
        assertThat(client.closeCode()).isEqualTo(4408);
        TestClient alice = cluster.login(0, "alice");
        assertThat(cluster.connect(0).closeCode()).isEqualTo(4408);
        alice.awaitReplies();
    }

    @ParameterizedTest
    @ValueSource(ints = {1001, 4001})
    void closeOfPageThatLeft_releasesLocksAfterTheGracePeriod(int code) {
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "l", "create", true);
        TestClient bob = cluster.login(0, "bob");
        bob.subscribe();
        long left = alice.call("ping").getLong("timestamp");
        alice.close(code);
        bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline"));
        assertThat(bob.lockView("l").getString("owner")).isEqualTo("alice");
        JsonObject released = bob.lockEvent("RELEASED");
        assertThat(released.getString("cause")).isEqualTo("LOGOUT");
        assertThat(released.getLong("timestamp") - left).isGreaterThanOrEqualTo(500);
    }

    @Test
    void resumeWithinGracePeriod_keepsTheLocks() {
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "l", "create", true);
        alice.close(1001);
        TestClient resumed = cluster.resume(0, alice);
        assertThat(resumed.loginReply.getJsonArray("held")).hasSize(1);
        TestClient bob = cluster.login(0, "bob");
        JsonObject timedOut = bob.call(bob.lockRequest("acquireLock", "l", "retry", true, "timeoutMs", 800));
        assertThat(timedOut.getJsonObject("detail").getString("cause")).isEqualTo("TIMEOUT");
        assertThat(resumed.lockView("l").getString("owner")).isEqualTo("alice");
    }

    @Test
    void waitEndedWhileOffline_isAnsweredAfterTheLogin() {
        TestClient bob = cluster.login(0, "bob");
        bob.callLock("acquireLock", "l", "create", true);
        bob.callLock("acquireLock", "m", "create", true);
        TestClient alice = cluster.login(0, "alice");
        long removed = alice.sendLock("acquireLock", "l", "retry", true);
        long timedOut = alice.sendLock("acquireLock", "m", "retry", true, "timeoutMs", 1_000);
        alice.awaitReplies();
        alice.disconnect();
        bob.awaitLock("l", lock -> !lock.getJsonArray("queue").getJsonObject(0).getBoolean("online"));
        bob.callLock("removeLock", "l");
        bob.awaitLock("m", lock -> lock.getInteger("waiters") == 0);
        TestClient resumed = cluster.resume(0, alice);
        assertThat(resumed.loginReply.getJsonArray("waiting")).isEmpty();
        JsonObject reply = TestClient.assertRefused(-14008, resumed.reply(removed));
        assertThat(reply.getJsonObject("detail").getString("cause")).isEqualTo("REMOVED");
        reply = TestClient.assertRefused(-14007, resumed.reply(timedOut));
        assertThat(reply.getJsonObject("detail").getString("cause")).isEqualTo("TIMEOUT");
    }

    @Test
    void locksLostWhileOffline_areSentRightAfterTheLogin() {
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("setLock", "expires", "ttl", 1);
        long expired = alice.callLock("acquireLock", "expires").getLong("fencingToken");
        long revoked = alice.callLock("acquireLock", "revoked", "create", true).getLong("fencingToken");
        long removed = alice.callLock("acquireLock", "removed", "create", true).getLong("fencingToken");
        alice.disconnect();
        TestClient bob = cluster.login(0, "bob");
        bob.subscribe();
        bob.callLock("revokeLock", "revoked");
        bob.callLock("removeLock", "removed");
        bob.lockEvent("EXPIRED");
        TestClient resumed = cluster.connect(0);
        resumed.send(resumed.request("login", "userId", "alice", "resumeToken", alice.resumeToken));
        resumed.send(resumed.request("subscribe", "channel", "c").put("id", 100));
        assertThat(resumed.nextFrame().getBoolean("resumed")).isTrue();
        for (Object[] lost : new Object[][] {
            {"revoked", "REVOKED", revoked}, {"removed", "REMOVED", removed}, {"expires", "OFFLINE", expired}
        }) {
            JsonObject event = resumed.nextFrame();
            assertThat(event.getString("type")).isEqualTo("LOCK_LOST");
            assertThat(event.getString("channel")).isEqualTo("c");
            assertThat(event.getString("channelType")).isEqualTo("MESSAGE");
            assertThat(event.getString("lockName")).isEqualTo(lost[0]);
            assertThat(event.getString("cause")).isEqualTo(lost[1]);
            assertThat(event.getLong("fencingToken")).isEqualTo(lost[2]);
        }
        assertThat(resumed.nextFrame().getLong("id")).isEqualTo(100);
    }
}
