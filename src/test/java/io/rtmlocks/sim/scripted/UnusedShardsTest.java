// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.Snapshot;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A connected session leaves the shards that it has stopped using, and its client does not notice. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class UnusedShardsTest {

    /** The time for which replies are kept, and three heartbeats. */
    private static final long LEAVING_MILLIS = 75_000;

    private static final long EARLY_LEAVING_MILLIS = 14_000;
    private static final long REMEMBERED_MILLIS = 300_000;
    private static final int SHARDS = 4;
    private static final int DOCUMENTS = 12;

    private SimulatedCluster cluster;

    @BeforeEach
    void start() {
        cluster = SimulatedCluster.of(3, "cluster.shards", "" + SHARDS);
    }

    private static void openDocuments(TestClient page) {
        for (int i = 0; i < DOCUMENTS; i++) {
            page.callSuccessfully("acquireLock", "channel", "doc" + i, "lockName", "edit", "create", true);
            page.callSuccessfully("releaseLock", "channel", "doc" + i, "lockName", "edit");
        }
    }

    private static JsonObject write(TestClient page, String value) {
        return page.request("setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", value));
    }

    private static String storage(TestClient client) {
        return client.callSuccessfully("getChannelMetadata", "channel", "c").encode();
    }

    /** Starts a cluster in which held locks take more than half of the memory for state. */
    private void makeMemoryShort() {
        cluster = SimulatedCluster.of(
                3, "cluster.shards", "" + SHARDS, "limits.stateBytes", "1000000", "limits.statePercentPerUser", "100");
        TestClient crowd = cluster.login(2, "crowd");
        for (int i = 0; cluster.metric("rtm_state_bytes", 0) < 750_000; i++) {
            crowd.callSuccessfully("acquireLock", "channel", "crowded" + i % 40, "lockName", "l" + i, "create", true);
            cluster.runFor(200);
        }
    }

    private long shardsKnowing(TestClient client) {
        List<Snapshot> tables = cluster.resultOf(
                cluster.node(2).core().shards().callAll(shard -> shard.scan().toSnapshot()));
        return tables.stream()
                .flatMap(table -> table.sessions().stream())
                .filter(session -> session.id().equals(client.sessionId))
                .count();
    }

    private TestClient afterLeaving(int node) {
        TestClient alice = cluster.login(node, "alice");
        openDocuments(alice);
        assertThat(shardsKnowing(alice)).isEqualTo(SHARDS);
        cluster.runFor(LEAVING_MILLIS);
        assertThat(shardsKnowing(alice)).isZero();
        return alice;
    }

    @Test
    void session_staysOnlyWhereItOwnsOrWaits_andComesBackWithItsNextRequest() {
        TestClient alice = cluster.login(0, "alice");
        TestClient bob = cluster.login(1, "bob");
        alice.callLock("acquireLock", "held", "create", true);
        long wait = bob.queueFor("held");
        List.of(alice, bob).forEach(UnusedShardsTest::openDocuments);

        cluster.runFor(55_000);
        assertThat(shardsKnowing(alice)).isEqualTo(SHARDS);
        cluster.runFor(LEAVING_MILLIS - 55_000);
        assertThat(shardsKnowing(alice)).isOne();
        assertThat(shardsKnowing(bob)).isOne();
        assertThat(alice.lastHeartbeat().getBoolean("quorum")).isTrue();

        openDocuments(alice);
        alice.callLock("releaseLock", "held");
        assertThat(bob.reply(wait).getInteger("errorCode")).isZero();
    }

    @Test
    void requestThatTheClientHeldBack_isExecutedAfterLeaving() {
        TestClient alice = cluster.login(0, "alice");
        JsonObject heldBack = write(alice, "held back");
        alice.callSuccessfully(write(alice, "first"));
        cluster.runFor(LEAVING_MILLIS);
        assertThat(shardsKnowing(alice)).isZero();

        alice.callSuccessfully(heldBack);
    }

    @Test
    void afterLeavingEarly_oldRequestIsNotExecutedAgain_evenIfItsNodeDies() {
        makeMemoryShort();
        TestClient alice = cluster.login(0, "alice");
        JsonObject old = write(alice, "old");
        alice.callSuccessfully(old);
        cluster.runFor(EARLY_LEAVING_MILLIS);
        assertThat(shardsKnowing(alice)).isZero();
        alice.callSuccessfully(write(alice, "new"));

        alice.callRefused(-12018, old);
        cluster.kill(0);
        cluster.runFor(8_000);
        TestClient moved = cluster.resume(1, alice);
        moved.callRefused(-12018, old);

        assertThat(storage(moved)).contains("\"new\"");
    }

    @Test
    void afterLeavingEarly_requestThatTheClientHeldBack_isRefusedOnlyWhileRepliesAreKept() {
        makeMemoryShort();
        TestClient alice = cluster.login(0, "alice");
        JsonObject heldBack = write(alice, "held back");

        for (int round = 0; round < 4; round++) {
            alice.callSuccessfully(write(alice, "round " + round));
            cluster.runFor(EARLY_LEAVING_MILLIS);
            alice.callRefused(-12018, heldBack);
        }
        cluster.runFor(EARLY_LEAVING_MILLIS);

        alice.callSuccessfully(heldBack);
    }

    @Test
    void sessionThatHasResumed_keepsItsReplies_alsoWhenMemoryIsShortAndItsNodeDies() {
        makeMemoryShort();
        TestClient alice = cluster.login(0, "alice");
        JsonObject unanswered = write(alice, "alice");
        alice.callSuccessfully(unanswered);
        alice.disconnect();
        TestClient resumed = cluster.resume(0, alice);
        TestClient bob = cluster.login(1, "bob");
        bob.callSuccessfully(write(bob, "bob"));
        cluster.runFor(EARLY_LEAVING_MILLIS);

        cluster.kill(0);
        cluster.runFor(8_000);
        TestClient moved = cluster.resume(1, resumed);
        moved.callSuccessfully(unanswered);

        assertThat(moved.loginReply.getBoolean("resumed")).isTrue();
        assertThat(storage(moved)).contains("\"bob\"").doesNotContain("\"alice\"");
    }

    @Test
    void requestsAroundTheMomentOfLeaving_succeed() {
        cluster = SimulatedCluster.of(3, "cluster.shards", "1", "limits.answerKeptMs", "1s");
        TestClient alice = cluster.login(0, "alice");
        for (int round = 0; round < 20; round++) {
            alice.callLock("acquireLock", "l", "create", true);
            alice.callLock("releaseLock", "l");
            Runnable[] answer = {null};
            cluster.runFor(5_000);
            alice.answerHeartbeats(next -> answer[0] = next);
            cluster.runUntil(() -> answer[0] != null, 1, 10_000);
            cluster.runFor(1_000);
            alice.answerHeartbeats(Runnable::run);

            long[] id = {0};
            long delayMillis = round;
            cluster.sendInOneTurn(0, () -> {
                answer[0].run();
                if (delayMillis == 0) {
                    id[0] = alice.sendLock("acquireLock", "l");
                }
            });
            cluster.runFor(Math.max(0, delayMillis - 1));
            JsonObject reply = alice.reply(delayMillis == 0 ? id[0] : alice.sendLock("acquireLock", "l"));
            assertThat(reply.getInteger("errorCode")).as(reply.encode()).isZero();
        }
    }

    @Test
    void subscription_goesOn() {
        TestClient alice = cluster.login(0, "alice");
        alice.subscribe();
        openDocuments(alice);
        cluster.runFor(LEAVING_MILLIS);
        assertThat(shardsKnowing(alice)).isZero();

        cluster.login(1, "bob").callLock("acquireLock", "l", "create", true);

        assertThat(alice.lockEvent("ACQUIRED").encode()).contains("bob");
        alice.callSuccessfully("unsubscribe", "channel", "c");
    }

    @Test
    void failover_doesNotBringTheSessionBack() {
        TestClient alice = afterLeaving(0);

        cluster.kill(1);
        cluster.runFor(20_000);

        assertThat(shardsKnowing(alice)).isZero();
        openDocuments(alice);
    }

    @Test
    void afterItsNodeDied_theSessionKeepsItsLock_andItsShardsUntilThatNodeCannotReturn() {
        TestClient alice = afterLeaving(0);
        alice.callLock("acquireLock", "held", "create", true);

        cluster.kill(0);
        cluster.runFor(8_000);
        TestClient moved = cluster.resume(1, alice);
        assertThat(moved.loginReply.getJsonArray("held")).hasSize(1);
        openDocuments(moved);

        cluster.runFor(LEAVING_MILLIS);
        assertThat(shardsKnowing(moved)).isEqualTo(SHARDS);
        cluster.runFor(REMEMBERED_MILLIS - LEAVING_MILLIS + 10_000);
        assertThat(shardsKnowing(moved)).isOne();
    }

    @Test
    void sessionThatMovedInOrder_leavesItsShardsAsUsual() {
        TestClient moved = cluster.resume(1, afterLeaving(0));
        openDocuments(moved);

        cluster.runFor(LEAVING_MILLIS);

        assertThat(shardsKnowing(moved)).isZero();
    }

    @Test
    void lossThatTheClientHasNotAcknowledged_keepsTheSession() {
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "l", "create", true);
        alice.ignoreHeartbeats();
        cluster.login(1, "bob").callLock("revokeLock", "l", "owner", "alice");

        for (long millis = 0; millis < LEAVING_MILLIS; millis += 5_000) {
            alice.callSuccessfully("ping");
            cluster.runFor(5_000);
        }

        assertThat(shardsKnowing(alice)).isOne();
    }

    @Test
    void logout_isAnsweredAtOnce() {
        TestClient alice = afterLeaving(0);
        long startMillis = cluster.scheduler().nowMillis();

        alice.callSuccessfully("logout");

        assertThat(cluster.scheduler().nowMillis() - startMillis).isLessThan(1_000);
    }

    @Test
    void signOut_stillEndsTheSession() {
        TestClient alice = afterLeaving(0);

        cluster.tryAdmin(1, "users/alice/sign-out", new JsonObject());

        cluster.await("the end of the connection", alice::isClosed);
    }
}
