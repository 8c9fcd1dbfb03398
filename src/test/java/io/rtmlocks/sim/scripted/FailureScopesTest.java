// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.runtime.FailurePoints;
import io.rtmlocks.sim.runtime.FailurePoints.Site;
import io.rtmlocks.telemetry.FailureScope;
import io.rtmlocks.telemetry.Label;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an exception ends, and what it leaves alone. Alice owns a lock for which Bob waits; both are at the node that leads the shard. */
class FailureScopesTest {

    private static final int CLOSED_AFTER_FAILURE = 1013;

    /** Far below what is left of an owner's grant when its next heartbeat is due. */
    private static final long NEW_TERM_MILLIS_MAX = 500;

    private final SimulatedCluster cluster = SimulatedCluster.of(3, "cluster.shards", "1");
    private int leader;
    private TestClient alice;
    private TestClient bob;
    private long bobsAcquire;

    @BeforeEach
    void takeLock() {
        leader = IntStream.range(0, 3)
                .filter(node -> cluster.metric("rtm_shards_led", node) == 1)
                .findFirst()
                .orElseThrow();
        alice = cluster.login(leader, "alice");
        bob = cluster.login(leader, "bob");
        alice.callLock("acquireLock", "l", "create", true);
        bobsAcquire = bob.queueFor("l");
    }

    /** Runs the action, and waits until the leader's node has thrown at that point of the site, and has counted it in the scope. */
    private void fail(Site site, int point, FailureScope scope, Runnable action) {
        String series = "rtm_internal_errors_total{scope=\"" + Label.lowerCaseName(scope) + "\"}";
        double before = cluster.metric(series, leader);
        AtomicInteger passed = new AtomicInteger();
        FailurePoints points = cluster.process(leader).failurePoints();
        points.arm(site, () -> passed.incrementAndGet() == point);
        action.run();
        assertThat(cluster.runUntil(() -> !points.isArmed(), 1, 60_000)).isTrue();
        assertThat(cluster.metric(series, leader)).isGreaterThan(before);
    }

    private static void assertSucceeds(TestClient client, long id) {
        assertThat(client.reply(id).getInteger("errorCode")).isZero();
    }

    private void assertBobGetsTheLock() {
        assertSucceeds(bob, bobsAcquire);
        assertThat(bob.isClosed()).isFalse();
    }

    @Test
    void frameFails_onlyItsConnectionEnds() {
        fail(Site.FRAME, 1, FailureScope.CONNECTION, () -> alice.sendLock("getLock", "l"));

        assertThat(alice.closeCode()).isEqualTo(CLOSED_AFTER_FAILURE);
        TestClient resumed = cluster.resume(leader, alice);
        assertThat(resumed.loginReply.getJsonArray("held")).hasSize(1);
        resumed.callLock("releaseLock", "l");
        assertBobGetsTheLock();
    }

    /** The first point of a batch comes before its effects. */
    @Test
    void effectOfSessionFails_onlyItsConnectionEnds() {
        TestClient carol = cluster.login(leader, "carol");

        fail(Site.EFFECT, 2, FailureScope.CONNECTION, () -> carol.sendLock("revokeLock", "l", "owner", "alice"));

        assertThat(alice.closeCode()).isEqualTo(CLOSED_AFTER_FAILURE);
        assertBobGetsTheLock();
        TestClient resumed = cluster.resume(leader, alice);
        assertThat(resumed.loginReply.getJsonArray("held")).isEmpty();
        resumed.sessionEvent("LOCK_LOST");
    }

    @Test
    void restOfBatchFails_resyncBringsItsReplies() {
        JsonObject release = alice.lockRequest("releaseLock", "l");

        fail(Site.EFFECT, 1, FailureScope.STREAM, () -> alice.send(release));

        assertSucceeds(alice, release.getLong("id"));
        assertBobGetsTheLock();
    }

    @Test
    void writeToSubscriberFails_onlyItsConnectionEnds() {
        TestClient carol = watcher("carol");
        // Connections go to the gateways in turn, and Dave has to be in Carol's round of events.
        IntStream.range(1, NodeShape.GATEWAYS).forEach(i -> cluster.connect(leader));
        TestClient dave = watcher("dave");

        fail(Site.FAN_OUT, 2, FailureScope.CONNECTION, () -> alice.sendLock("setLock", "m"));

        assertThat(carol.closeCode()).isEqualTo(CLOSED_AFTER_FAILURE);
        assertThat(dave.nextFrame().getString("lockName")).isEqualTo("m");
        assertGetsEvents(dave);
    }

    /** The clock is read when the round begins, and again after the one write. */
    @Test
    void roundOfEventsFails_subscribersGetASnapshot() {
        TestClient carol = watcher("carol");

        fail(Site.FAN_OUT, 3, FailureScope.STREAM, () -> alice.sendLock("setLock", "m"));

        assertThat(carol.nextFrame().getString("lockName")).isEqualTo("m");
        assertThat(carol.nextFrame().getString("eventType")).isEqualTo("SNAPSHOT");
        assertGetsEvents(carol);
    }

    /** Otherwise the request would never be answered, and later ones for its channel would wait behind it for ever. */
    @Test
    void replyToSubscribeFails_itsConnectionEnds() {
        TestClient carol = cluster.login(leader, "carol");
        FailurePoints points = cluster.process(leader).failurePoints();
        points.arm(Site.RECEIVED_MESSAGE, () -> FailurePoints.isIn("gateway.fanout.Subscriptions.succeed"));

        carol.send(JsonObject.of("id", 100, "op", "subscribe", "channel", "c"));

        assertClosedAfterFailure(carol, points);
    }

    @Test
    void loginFailsBeforeItHasAnAccount_itsConnectionEnds() {
        TestClient carol = cluster.connect(leader);
        FailurePoints points = cluster.process(leader).failurePoints();
        points.arm(Site.FRAME, () -> FailurePoints.isIn("gateway.budget.Accounts.onConnected"));

        carol.send(JsonObject.of("id", 1, "op", "login", "userId", "carol"));

        assertClosedAfterFailure(carol, points);
    }

    /** This reply is caused by a message from the session's former gateway, and not by a frame or an effect of the session. */
    @Test
    void replyToLoginOfMovingSessionFails_itsConnectionEnds() {
        String resumeToken = cluster.login((leader + 1) % 3, "carol").resumeToken;
        TestClient carol = cluster.connect(leader);
        FailurePoints points = cluster.process(leader).failurePoints();
        points.arm(Site.RECEIVED_MESSAGE, () -> FailurePoints.isIn("gateway.Login.reply"));

        carol.send(JsonObject.of("id", 100, "op", "login", "userId", "carol", "resumeToken", resumeToken));

        assertClosedAfterFailure(carol, points);
    }

    /** The gateway already has the session when the login fails, but has not yet asked which shards know it. */
    @Test
    void loginOfMovingSessionFails_nextLoginThereReportsItsLocks() {
        int other = (leader + 1) % 3;
        TestClient failing = cluster.connect(other);
        FailurePoints points = cluster.process(other).failurePoints();
        points.arm(Site.FRAME, () -> FailurePoints.isIn("gateway.Login.resume"));

        failing.send(JsonObject.of("id", 100, "op", "login", "userId", "alice", "resumeToken", alice.resumeToken));

        assertClosedAfterFailure(failing, points);
        TestClient resumed = cluster.resume(other, alice);
        assertThat(resumed.loginReply.getJsonArray("held")).hasSize(1);
        resumed.callLock("releaseLock", "l");
        assertBobGetsTheLock();
    }

    /** A gateway acts on each block only once, so a session that it skipped would stay signed in. */
    @Test
    void signOutFailsForOneSession_allConnectionsOfTheUserEnd() {
        List<TestClient> tabs = List.of(alice, cluster.login(leader, "alice"), cluster.login(leader, "alice"));
        FailurePoints points = cluster.process(leader).failurePoints();
        points.arm(Site.RECEIVED_MESSAGE, () -> FailurePoints.isIn("gateway.Presence.evict"));

        cluster.admin((leader + 1) % 3, HttpMethod.POST, "users/alice/sign-out");
        cluster.runFor(1_000);

        assertThat(points.isArmed()).isFalse();
        assertThat(tabs).allMatch(TestClient::isClosed);
        assertBobGetsTheLock();
    }

    private void assertClosedAfterFailure(TestClient client, FailurePoints points) {
        assertThat(cluster.runUntil(() -> !points.isArmed(), 1, 10_000)).isTrue();
        cluster.runFor(100);
        assertThat(client.isClosed()).isTrue();
        assertThat(client.closeCode()).isEqualTo(CLOSED_AFTER_FAILURE);
    }

    private TestClient watcher(String userId) {
        TestClient client = cluster.login(leader, userId);
        client.subscribe();
        return client;
    }

    private void assertGetsEvents(TestClient watcher) {
        alice.callLock("setLock", "n");
        assertThat(watcher.nextFrame().getString("lockName")).isEqualTo("n");
    }

    /** Otherwise the request would be neither pending nor answered, and later ones for its channel would wait behind it for ever. */
    @Test
    void timeoutOfRequestFails_itsConnectionEnds() {
        TestClient carol = cluster.login(leader, "carol");
        FailurePoints points = cluster.process(leader).failurePoints();
        points.arm(Site.GATEWAY_TIMER, () -> FailurePoints.isIn("gateway.ClientConnection.fail"));
        cluster.isolate(leader, 10_000);

        carol.send(JsonObject.of("id", 100, "op", "subscribe", "channel", "c"));

        assertClosedAfterFailure(carol, points);
    }

    @Test
    void routingFails_nextLeaderSendsTheReplies() {
        JsonObject release = alice.lockRequest("releaseLock", "l");

        fail(Site.ROUTING, 1, FailureScope.TERM, () -> alice.send(release));

        cluster.runFor(NEW_TERM_MILLIS_MAX);
        assertThat(cluster.metric("rtm_shards_led", leader)).isZero();
        assertThat(cluster.metric("rtm_shards_led", 0, 1, 2)).isOne();
        assertSucceeds(alice, release.getLong("id"));
        assertBobGetsTheLock();
    }

    @Test
    void timerOfLeaderFails_locksStillExpire() {
        alice.disconnect();

        fail(Site.LEADER_TIMER, 1, FailureScope.TERM, () -> {});

        cluster.runFor(NEW_TERM_MILLIS_MAX);
        assertThat(cluster.metric("rtm_shards_led", leader)).isZero();
        assertBobGetsTheLock();
    }

    @Test
    void periodicTaskFails_itRunsAgain() {
        for (int run = 0; run < 2; run++) {
            fail(Site.GATEWAY_TIMER, 1, FailureScope.TASK, () -> {});
        }
    }
}
