// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.sim.SimulatedCluster;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The clients of a lost node resume at another one, in virtual time. Those whose logins are urgent go first. */
class OwnerRushTest {
    private static final int LOST = 2;
    private static final int RUSH_OWNERS = 100;
    private static final int GAP_MILLIS = OwnerRush.QUIET_MILLIS / 2;

    private final SimulatedCluster cluster = SimulatedCluster.of(3, "insecure.anonymous", "true");
    private final Queue<TestClient> crowd = new ArrayDeque<>();
    private TestClient formerOwner;

    @BeforeEach
    void loseNode() {
        for (int i = 0; i < 2 * RUSH_OWNERS; i++) {
            crowd.add(cluster.login(LOST, "user-" + i));
        }
        formerOwner = cluster.login(LOST, "owner");
        formerOwner.callLock("acquireLock", "l", "create", true, "ttl", 60);
        cluster.kill(LOST);
        cluster.runFor(5_000);
    }

    @Test
    void rush_defersWatchersAndSubscriptionsUntilItIsOver() {
        beginRush();
        TestClient watcher = resume(crowd.remove(), false);
        TestClient owner = resume(formerOwner, true);
        long subscribe = owner.send("subscribe", "channel", "c");

        continueRush(2_000);
        assertThat(repliesTo(watcher)).isZero();
        assertThat(repliesTo(owner)).as("only that to its login").isOne();
        assertThat(owner.lastHeartbeat().getBoolean("quorum")).isTrue();

        cluster.runFor(2 * OwnerRush.QUIET_MILLIS);
        assertThat(repliesTo(watcher)).isOne();
        assertThat(repliesTo(owner)).isEqualTo(2);
        assertThat(owner.reply(subscribe).getInteger("errorCode")).isZero();
    }

    @Test
    void endlessRush_defersForALimitedTime() {
        beginRush();
        TestClient watcher = resume(crowd.remove(), false);
        TestClient owner = resume(formerOwner, true);
        owner.send("subscribe", "channel", "c");

        continueRush(OwnerRush.DEFERRAL_MILLIS_MAX + 1_000);

        assertThat(repliesTo(watcher)).isOne();
        assertThat(repliesTo(owner)).isEqualTo(2);
    }

    @Test
    void releaseDuringARush_isNotDelayedAndFollowsTheSubscription() {
        beginRush();
        TestClient owner = resume(formerOwner, true);
        owner.send("subscribe", "channel", "c");
        owner.sendLock("releaseLock", "l");

        continueRush(1_000);

        assertThat(repliesTo(owner)).isEqualTo(3);
        assertThat(owner.received().stream().filter(frame -> frame.containsKey("eventType")))
                .extracting(frame -> frame.getString("eventType"))
                .containsExactly("SNAPSHOT", "RELEASED");
    }

    @Test
    void connectionEndsDuringARush_leavesNoSubscription() {
        beginRush();
        TestClient owner = resume(formerOwner, true);
        owner.send("subscribe", "channel", "c");
        continueRush(1_000);

        owner.disconnect();
        cluster.runFor(OwnerRush.DEFERRAL_MILLIS_MAX);

        assertThat(cluster.metric("rtm_subscriptions", 0)).isZero();
    }

    @Test
    void pageOfALivingNode_reloadsWithoutDelayDuringARush() {
        TestClient former = cluster.login(1, "neighbour");
        beginRush();

        assertServedAtOnce(resume(former, false));
    }

    @Test
    void fewOwners_delayNobody() {
        continueRush(1_000);

        assertServedAtOnce(resume(crowd.remove(), false));
    }

    private void assertServedAtOnce(TestClient watcher) {
        watcher.send("subscribe", "channel", "c");
        continueRush(1_000);
        assertThat(repliesTo(watcher)).isEqualTo(2);
    }

    private void beginRush() {
        for (int i = 0; i < RUSH_OWNERS; i++) {
            resume(crowd.remove(), true);
        }
        cluster.runFor(GAP_MILLIS);
    }

    private void continueRush(long millis) {
        for (long passed = 0; passed < millis; passed += GAP_MILLIS) {
            resume(crowd.remove(), true);
            cluster.runFor(GAP_MILLIS);
        }
    }

    private TestClient resume(TestClient former, boolean isUrgent) {
        TestClient client = cluster.connect(0);
        client.continueRequestIdsOf(former);
        client.send(
                "login",
                "userId",
                former.loginReply.getString("userId"),
                "resumeToken",
                former.resumeToken,
                "urgent",
                isUrgent);
        return client;
    }

    /** The number of successful ones. */
    private static long repliesTo(TestClient client) {
        return client.received().stream()
                .filter(frame -> frame.getInteger("errorCode", -1) == 0)
                .count();
    }
}
