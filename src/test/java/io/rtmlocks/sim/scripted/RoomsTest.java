// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Channels that are removed or expire, and queues with a host, on several nodes. */
@Tag(Tags.SIMULATION)
class RoomsTest {

    private static final JsonArray ITEMS = JsonArray.of(JsonObject.of("key", "k", "value", "v"));
    private static final String EXPIRY = "expiry.channels";

    private SimulatedCluster cluster;

    private void start(int size, String... settings) {
        cluster = SimulatedCluster.of(
                size,
                Stream.concat(Stream.of("cluster.shards", "3"), Stream.of(settings))
                        .toArray(String[]::new));
    }

    private static void fill(TestClient client, String... channels) {
        for (String channel : channels) {
            client.callSuccessfully("setLock", "channel", channel, "lockName", "l");
            client.callSuccessfully("setChannelMetadata", "channel", channel, "data", ITEMS);
        }
    }

    /** Unlike a client's read, this does not count as a use. */
    private double channelCount(int... nodes) {
        return cluster.metric("rtm_channels", nodes);
    }

    @Test
    void removal_givesEachSubscriberEmptySnapshots_andTheChannelCanBeginAgain() {
        start(3);
        TestClient alice = cluster.login(0, "alice");
        fill(alice, "c");
        long token = alice.callLock("acquireLock", "l").getLong("fencingToken");
        TestClient viewer = cluster.login(1, "viewer");
        viewer.subscribe("withStorage", true);
        long revision = viewer.storageEvent("SNAPSHOT").getLong("majorRevision");
        TestClient reader = cluster.login(2, "reader");
        reader.callSuccessfully("subscribe", "channel", "c", "withLock", false, "withStorage", true);
        reader.storageEvent("SNAPSHOT");

        cluster.login(2, "host").callSuccessfully("removeChannel", "channel", "c");

        assertThat(alice.sessionEvent("LOCK_LOST").getString("cause")).isEqualTo("CHANNEL_REMOVED");
        assertThat(viewer.lockEvent("SNAPSHOT").getJsonArray("snapshot")).isEmpty();
        for (TestClient subscriber : List.of(viewer, reader)) {
            JsonObject storage = subscriber.storageEvent("SNAPSHOT");
            assertThat(storage.getJsonObject("metadata")).isEmpty();
            assertThat(storage.getLong("majorRevision")).isGreaterThan(revision);
        }
        alice.callLock("acquireLock", "l", "create", true);
        assertThat(viewer.lockEvent("ACQUIRED").getLong("fencingToken")).isGreaterThan(token);
    }

    @Test
    void removalOfAFullChannel_sendsASubscriberOneFrame() {
        start(1, "limits.acquirePerSecond", "0", "limits.opsPerSecond", "0");
        TestClient alice = cluster.login(0, "alice");
        for (int first = 0; first < 2_000; first += 100) {
            List<String> names =
                    IntStream.range(first, first + 100).mapToObj(i -> "l" + i).toList();
            alice.callSuccessfully("acquireLock", "channel", "c", "lockNames", names, "create", true);
        }
        TestClient viewer = cluster.login(0, "viewer");
        viewer.subscribe();

        JsonObject reply = cluster.login(0, "host").callSuccessfully("removeChannel", "channel", "c");
        cluster.runFor(2_000);

        assertThat(reply.getInteger("removedLocks")).isEqualTo(2_000);
        assertThat(viewer.received())
                .filteredOn(frame -> "lock".equals(frame.getString("event")))
                .hasSize(1);
        assertThat(alice.received())
                .filteredOn(frame -> "LOCK_LOST".equals(frame.getString("type")))
                .hasSize(2_000);
    }

    @Test
    void wholeQueue_listsEveryWaiterInTheHostsOrder() {
        start(3);
        TestClient host = cluster.login(0, "host");
        host.callLock("setLock", "stage", "moderated", true);
        for (int i = 0; i < 120; i++) {
            cluster.login(i % 3, "student" + i).queueFor("stage");
        }

        host.callLock("moveWaiter", "stage", "userId", "student119", "position", 1);
        JsonObject reply = host.callSuccessfully("getLock", "channel", "c", "only", "stage", "whole", true);

        assertThat(reply.getJsonArray("locks").getJsonObject(0).getJsonArray("queue"))
                .map(waiter -> ((JsonObject) waiter).getString("userId"))
                .hasSize(120)
                .startsWith("student119", "student0")
                .endsWith("student118");
    }

    @Test
    void keptSeat_canBeReclaimed_afterTheStageHasGrown() {
        start(1);
        TestClient host = cluster.login(0, "host");
        host.callLock("setLock", "stage", "moderated", true);
        TestClient speaker = cluster.login(0, "speaker");
        speaker.send("acquireLock", "channel", "c", "lockName", "stage", "retry", true, "keepSeconds", 60);
        cluster.runFor(100);
        host.callLock("admitWaiter", "stage", "userId", "speaker");
        host.callLock("setLock", "stage", "maxHolders", 3, "ifExists", "update");
        speaker.callSuccessfully("logout");

        assertThat(cluster.login(0, "speaker").callLock("acquireLock", "stage").getLong("fencingToken"))
                .isPositive();
    }

    @Test
    void expiry_removesOnlyMatchingChannelsThatNobodyUses() {
        start(3, EXPIRY, "room-*=1m");
        TestClient alice = cluster.login(0, "alice");
        fill(alice, "other", "room-abandoned", "room-owned", "room-watched", "room-read");
        alice.callSuccessfully("acquireLock", "channel", "room-owned", "lockName", "l");
        cluster.login(1, "viewer").callSuccessfully("subscribe", "channel", "room-watched");

        cluster.runFor(58_000);
        assertThat(channelCount(0, 1, 2)).isEqualTo(5);
        for (int i = 0; i < 3; i++) {
            alice.callSuccessfully("getChannelMetadata", "channel", "room-read");
            cluster.runFor(58_000);
        }

        assertThat(channelCount(0, 1, 2)).isEqualTo(4);
        assertThat(alice.callSuccessfully("getLock", "channel", "room-abandoned")
                        .getInteger("totalLocks"))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void expiry_countsFromTheLastSubscriber(boolean withLock) {
        start(1, EXPIRY, "c=1m");
        TestClient alice = cluster.login(0, "alice");
        fill(alice, "c");
        alice.callSuccessfully("subscribe", "channel", "c", "withLock", withLock);
        cluster.runFor(200_000);

        alice.close(1000);
        cluster.runFor(60_000);
        assertThat(channelCount(0)).isEqualTo(1);
        cluster.runFor(10_000);
        assertThat(channelCount(0)).isZero();
    }

    @Test
    void readJustBeforeACrash_stillCounts_andTheOutageDoesNot() {
        start(1, EXPIRY, "c=1m", "data.dir", "simulated");
        TestClient alice = cluster.login(0, "alice");
        fill(alice, "c");
        cluster.runFor(55_000);

        alice.callSuccessfully("getLock", "channel", "c");
        cluster.kill(0);
        cluster.runFor(600_000);
        cluster.start(0);

        cluster.runFor(50_000);
        assertThat(channelCount(0)).isEqualTo(1);
        cluster.runFor(25_000);
        assertThat(channelCount(0)).isZero();
    }

    @Test
    void restartsOfAnIdleNode_doNotPostponeExpiryForEver() {
        start(1, EXPIRY, "c=1m", "data.dir", "simulated");
        TestClient alice = cluster.login(0, "alice");
        fill(alice, "c");

        for (int i = 0; i < 3; i++) {
            cluster.runFor(30_000);
            cluster.kill(0);
            cluster.start(0);
        }
        cluster.runFor(3_000);

        assertThat(channelCount(0)).isZero();
    }

    @Test
    void whileNodesDisagree_nothingExpires() {
        start(3, EXPIRY, "c=1m");
        cluster.stop(2);
        cluster.configure(EXPIRY, "c=1m, c*=1h");
        cluster.start(2);
        fill(cluster.login(0, "alice"), "c");

        cluster.runFor(120_000);
        assertThat(channelCount(0, 1, 2)).isEqualTo(1);

        cluster.stop(2);
        cluster.runFor(120_000);
        assertThat(channelCount(0, 1))
                .as("while the node that disagrees is down")
                .isEqualTo(1);

        cluster.configure(EXPIRY, "c=60s");
        cluster.start(2);
        cluster.runFor(5_000);
        assertThat(channelCount(0, 1, 2)).isZero();
    }
}
