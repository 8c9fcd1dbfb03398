// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A session moves between nodes: one node has it at a time, and its locks, losses and waits move with it (protocol/sessions.md). */
@Tag(Tags.SIMULATION)
class SessionTransferTest {
    private static final int NODES = 3;

    private final SimulatedCluster cluster = SimulatedCluster.of(
            NODES, "insecure.anonymous", "true", "session.heartbeatMs", "200", "session.offlineAfterMs", "3000");

    @Test
    void secondResumeWithOneToken_closesTheFirst() {
        TestClient home = cluster.login(0, "alice");
        home.callLock("acquireLock", "once", "create", true);
        TestClient first = cluster.resume(1, home);

        TestClient second = cluster.resume(2, home);

        assertThat(first.closeCode()).isEqualTo(4409);
        assertThat(second.loginReply.getJsonArray("held")).hasSize(1);
        second.callLock("releaseLock", "once");
    }

    /** Without the refusal, the login would wait a second for the former node, and the shards 750 ms for their leaders. */
    @Test
    void formerNodeIsDead_resumeWaitsForNoTimeout() {
        TestClient home = cluster.login(0, "alice");
        home.callLock("acquireLock", "kept", "create", true);
        long beforeMillis = home.callSuccessfully(home.request("ping")).getLong("timestamp");
        cluster.kill(0);

        TestClient resumed = cluster.resume(1, home);

        assertThat(resumed.loginReply.getJsonArray("held")).hasSize(1);
        assertThat(resumed.loginReply.getLong("timestamp") - beforeMillis).isLessThan(400);
    }

    @Test
    void cutOffNode_refusesItsOwnSessionAtOnce_andKeepsTheConnection() {
        TestClient home = cluster.login(0, "alice");
        home.callLock("acquireLock", "kept", "create", true);
        cluster.isolate(0, 60_000);
        cluster.runFor(8_000);

        JsonObject reply =
                cluster.connect(0).callRefused(-14009, "login", "userId", "alice", "resumeToken", home.resumeToken);

        assertThat(reply.getString("reason")).contains("cannot reach a quorum");
        assertThat(home.isClosed()).isFalse();
    }

    /** No shard knows the session, so only the new node can tell the former one. */
    @Test
    void resumeWithoutLocks_closesTheFormerConnection() {
        TestClient home = cluster.login(0, "alice");

        cluster.resume(1, home);

        assertThat(home.closeCode()).isEqualTo(4409);
    }

    /** The reply to the third login is lost, so the client returns with the token of the second. */
    @Test
    void lateLoginWithAnOldToken_doesNotEndTheSessionForItsNode() {
        TestClient home = cluster.login(0, "ines");
        home.callLock("acquireLock", "late", "create", true, "ttl", 300);
        TestClient second = cluster.resume(1, home);
        cluster.resume(2, second);
        assertThat(cluster.connect(1).login("ines", home.resumeToken).getBoolean("resumed"))
                .isFalse();

        assertThat(cluster.resume(1, second).loginReply.getJsonArray("held")).hasSize(1);
    }

    @Test
    void concurrentResumesWithOneToken_oneStaysAndKeepsTheLocks() {
        for (int i = 0; i < 5; i++) {
            TestClient home = cluster.login(0, "bob");
            String lock = "race " + i;
            home.callLock("acquireLock", lock, "create", true);
            List<TestClient> all = Stream.of(0, 1, 2).map(cluster::connect).toList();
            all.forEach(each -> each.continueRequestIdsOf(home));
            all.forEach(each -> each.send("login", "userId", "bob", "resumeToken", home.resumeToken));

            assertThat(home.closeCode()).isEqualTo(4409);
            cluster.runFor(2_000);
            assertThat(all).filteredOn(TestClient::isClosed).hasSize(NODES - 1);
            TestClient here =
                    all.stream().filter(each -> !each.isClosed()).findFirst().orElseThrow();
            here.awaitHeartbeat(1);
            JsonObject view = here.lockView(lock);
            assertThat(view.getString("owner")).isEqualTo("bob");
            assertThat(view.getBoolean("ownerOnline")).isTrue();
            here.callLock("releaseLock", lock);
        }
    }

    @Test
    void waitEndedWhileOffline_isAnsweredAtTheOtherNode() {
        TestClient carol = cluster.login(0, "carol");
        carol.callLock("acquireLock", "gone", "create", true);
        TestClient dave = cluster.login(1, "dave");
        long wait = dave.sendLock("acquireLock", "gone", "retry", true);
        carol.awaitLock("gone", view -> view.getInteger("waiters") == 1);
        dave.disconnect();
        carol.awaitLock(
                "gone", view -> !view.getJsonArray("queue").getJsonObject(0).getBoolean("online"));
        carol.callLock("removeLock", "gone");

        TestClient resumed = cluster.resume(2, dave);

        assertThat(resumed.loginReply.getJsonArray("waiting")).isEmpty();
        TestClient.assertRefused(-14008, resumed.reply(wait));
    }

    @Test
    void waitEndedByClose1000_isAnsweredAtTheOtherNode() {
        TestClient gina = cluster.login(0, "gina");
        gina.callLock("acquireLock", "left", "create", true);
        TestClient hugo = cluster.login(1, "hugo");
        long wait = hugo.sendLock("acquireLock", "left", "retry", true);
        gina.awaitLock("left", view -> view.getInteger("waiters") == 1);
        hugo.close(1000);
        gina.awaitLock("left", view -> view.getInteger("waiters") == 0);

        TestClient resumed = cluster.resume(2, hugo);

        assertThat(resumed.loginReply.getJsonArray("waiting")).isEmpty();
        TestClient.assertRefused(-14007, resumed.reply(wait));
    }

    @Test
    void acknowledgedLockLost_isNotSentAgainAtAnotherNode() {
        TestClient erin = cluster.login(0, "erin");
        erin.callLock("acquireLock", "lost", "create", true);
        TestClient frank = cluster.login(1, "frank");
        frank.callLock("revokeLock", "lost");
        erin.sessionEvent("LOCK_LOST");
        erin.awaitHeartbeat(3);
        erin.awaitReplies();
        erin.awaitHeartbeat(6);
        erin.callLock("acquireLock", "lost");

        TestClient resumed = cluster.resume(2, erin);

        assertThat(resumed.loginReply.getJsonArray("held")).hasSize(1);
        resumed.awaitReplies();
        assertThat(resumed.received()).isEmpty();
    }
}
