// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The events that subscribers get: their fields and their order (protocol/channels.md). */
class LockEventsTest {

    private final RunningNode node = RunningNode.withoutRateLimits("lock.ttlMinSeconds", "1");
    private final TestClient alice = node.login("alice");
    private final TestClient bob = node.login("bob");
    private final TestClient watcher = node.login("watcher");

    @AfterEach
    void stop() {
        node.close();
    }

    private static void assertLockEvent(JsonObject event, String type, Object... fields) {
        assertThat(event.getString("event")).isEqualTo("lock");
        assertThat(event.getString("eventType")).as(event.encode()).isEqualTo(type);
        assertThat(event.getString("channel")).isEqualTo("c");
        assertThat(event.getString("channelType")).isEqualTo("MESSAGE");
        assertThat(event.getString("lockName")).isEqualTo("l");
        assertThat(event.getLong("timestamp")).isPositive();
        for (int i = 0; i < fields.length; i += 2) {
            assertThat(event.getValue((String) fields[i])).as(event.encode()).isEqualTo(fields[i + 1]);
        }
    }

    @Test
    void subscribe_isAnsweredThenSendsASnapshot() {
        long id = watcher.send("subscribe", "channel", "c");
        JsonObject reply = watcher.nextFrame();
        assertThat(reply.getLong("id")).isEqualTo(id);
        assertThat(reply.getLong("seq")).isZero();
        JsonObject snapshot = watcher.nextFrame();
        assertThat(snapshot.getString("eventType")).isEqualTo("SNAPSHOT");
        assertThat(snapshot.getJsonArray("snapshot")).isEmpty();
        assertThat(snapshot.getLong("seq")).isZero();
        long token = alice.callLock("acquireLock", "l", "create", true).getLong("fencingToken");
        JsonObject later = bob.subscribe();
        assertThat(later.getLong("seq")).isEqualTo(2);
        JsonObject lock = later.getJsonArray("snapshot").getJsonObject(0);
        assertThat(lock.getString("owner")).isEqualTo("alice");
        assertThat(lock.getLong("fencingToken")).isEqualTo(token);
    }

    /** Every subscriber gets every change, the acting client included. */
    @Test
    void eachChange_sendsItsEventToAllSubscribers() {
        TestClient[] all = {watcher, alice, bob};
        for (TestClient client : all) {
            client.subscribe();
        }
        alice.callLock("setLock", "l", "ttl", 30);
        long first = alice.callLock("acquireLock", "l").getLong("fencingToken");
        alice.callLock("releaseLock", "l");
        long second = alice.callLock("acquireLock", "l").getLong("fencingToken");
        bob.callLock("revokeLock", "l");
        bob.callLock("removeLock", "l");
        long third = bob.callLock("acquireLock", "l", "create", true).getLong("fencingToken");
        alice.callLock("removeLock", "l");
        for (TestClient client : all) {
            assertThat(nextEvents(client, 9))
                    .containsExactly(
                            "1 SET, ttl 30, by alice",
                            "2 ACQUIRED by alice, token " + first,
                            "3 RELEASED, was alice's, RELEASED, by alice, token " + first,
                            "4 ACQUIRED by alice, token " + second,
                            "5 RELEASED, was alice's, REVOKED, by bob, token " + second,
                            "6 REMOVED, was 's, by bob",
                            "7 SET, ttl 10, by bob",
                            "8 ACQUIRED by bob, token " + third,
                            "9 REMOVED, was bob's, REMOVED, by alice, token " + third);
        }
        watcher.awaitReplies();
        assertThat(watcher.received()).isEmpty();
    }

    /** Describes the next lock events. */
    private static List<String> nextEvents(TestClient client, int count) {
        List<String> lines = new ArrayList<>();
        while (lines.size() < count) {
            JsonObject event = client.take("lock event", frame -> "lock".equals(frame.getString("event")));
            String type = event.getString("eventType");
            assertLockEvent(event, type);
            String owner = event.getString("owner");
            String cause = event.getString("cause");
            lines.add(event.getLong("seq") + " " + type
                    + (type.equals("SET") ? ", ttl " + event.getInteger("ttl") : "")
                    + (owner.isEmpty() ? "" : " by " + owner)
                    + (event.containsKey("previousOwner") ? ", was " + event.getString("previousOwner") + "'s" : "")
                    + (cause == null ? "" : ", " + cause)
                    + (owner.isEmpty() ? ", by " + event.getString("publisher") : "")
                    + (event.containsKey("fencingToken") ? ", token " + event.getLong("fencingToken") : ""));
        }
        return lines;
    }

    @Test
    void lockExpires_eventCarriesTheExpiredToken() {
        watcher.subscribe();
        long token =
                alice.callLock("acquireLock", "l", "create", true, "ttl", 1).getLong("fencingToken");
        alice.disconnect();
        assertLockEvent(
                watcher.lockEvent("EXPIRED"),
                "EXPIRED",
                "owner",
                "",
                "previousOwner",
                "alice",
                "cause",
                "OFFLINE",
                "fencingToken",
                token,
                "seq",
                3);
    }

    /** The former owner gets LOCK_LOST before any client gets ACQUIRED, which names it as the previous owner. */
    @Test
    void lockRevoked_ownerGetsLockLostBeforeTheNextAcquired() {
        alice.subscribe();
        long token = alice.callLock("acquireLock", "l", "create", true).getLong("fencingToken");
        long acquireId = bob.sendLock("acquireLock", "l", "retry", true);
        bob.awaitReplies();
        watcher.callLock("revokeLock", "l");
        long next = bob.reply(acquireId).getLong("fencingToken");
        alice.take("SET", frame -> "SET".equals(frame.getString("eventType")));
        assertLockEvent(alice.nextFrame(), "ACQUIRED", "owner", "alice");
        JsonObject lost = alice.nextFrame();
        assertThat(lost.getString("type")).isEqualTo("LOCK_LOST");
        assertThat(lost.getString("event")).isEqualTo("session");
        assertThat(lost.getString("lockName")).isEqualTo("l");
        assertThat(lost.getLong("fencingToken")).isEqualTo(token);
        assertThat(lost.getString("cause")).isEqualTo("REVOKED");
        assertLockEvent(alice.nextFrame(), "RELEASED", "cause", "REVOKED");
        assertLockEvent(
                alice.nextFrame(),
                "ACQUIRED",
                "owner",
                "bob",
                "publisher",
                "bob",
                "fencingToken",
                next,
                "previousOwner",
                "alice",
                "cause",
                "REVOKED");
    }

    /** Only the session that lost the lock gets LOCK_LOST, subscribed or not. */
    @Test
    void ownerNotSubscribed_getsLockLost() {
        alice.callLock("acquireLock", "l", "create", true);
        bob.callLock("revokeLock", "l");
        assertThat(alice.sessionEvent("LOCK_LOST").getString("cause")).isEqualTo("REVOKED");
        alice.callLock("acquireLock", "l");
        alice.callLock("releaseLock", "l");
        alice.awaitReplies();
        bob.awaitReplies();
        assertThat(alice.received()).isEmpty();
        assertThat(bob.received()).isEmpty();
    }

    @Test
    void subscriber_getsOnlyTheEventKindsItAskedFor() {
        alice.callSuccessfully("subscribe", "channel", "c", "withLock", false, "withStorage", true);
        alice.storageEvent("SNAPSHOT");
        bob.callSuccessfully("subscribe", "channel", "c", "withLock", false);
        watcher.subscribe();
        alice.callLock("setLock", "l");
        alice.callSuccessfully("setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", "v"));
        watcher.lockEvent("SET");
        JsonObject update = alice.nextFrame();
        assertThat(update.getString("event")).isEqualTo("storage");
        for (TestClient client : new TestClient[] {alice, bob, watcher}) {
            client.awaitReplies();
            assertThat(client.received()).isEmpty();
        }
    }

    @Test
    void resubscribe_sendsANewSnapshotAndUnsubscribeEndsEvents() {
        watcher.subscribe();
        alice.callLock("setLock", "l");
        watcher.lockEvent("SET");
        assertThat(watcher.subscribe().getLong("seq")).isEqualTo(1);
        alice.callLock("acquireLock", "l");
        assertLockEvent(watcher.nextFrame(), "ACQUIRED", "seq", 2);
        watcher.callSuccessfully("unsubscribe", "channel", "c");
        alice.callLock("releaseLock", "l");
        watcher.awaitReplies();
        assertThat(watcher.received()).isEmpty();
        assertThat(watcher.subscribe().getLong("seq")).isEqualTo(3);
    }

    /** Requests before the unsubscribe still take effect, and their events come (protocol/README.md). */
    @Test
    void unsubscribeRightAfterAChange_isAnsweredAfterItsEvent() {
        watcher.subscribe();
        long set = watcher.sendLock("setLock", "l");
        long unsubscribed = watcher.send("unsubscribe", "channel", "c");

        assertThat(watcher.nextFrame().getLong("id")).isEqualTo(set);
        assertLockEvent(watcher.nextFrame(), "SET", "seq", 1);
        assertThat(watcher.nextFrame().getLong("id")).isEqualTo(unsubscribed);
        alice.callLock("acquireLock", "l");
        watcher.awaitReplies();
        assertThat(watcher.received()).isEmpty();
    }

    @Test
    void repeatedUnsubscribe_isAnsweredEachTimeAndALaterSubscribeCounts() {
        watcher.subscribe();
        JsonObject leaving = watcher.request("unsubscribe", "channel", "c");
        watcher.send(leaving);
        watcher.send(leaving);
        long again = watcher.send("unsubscribe", "channel", "c");
        long resubscribeId = watcher.send("subscribe", "channel", "c");

        for (long id : new long[] {leaving.getLong("id"), again, resubscribeId}) {
            assertThat(watcher.reply(id).getInteger("errorCode")).isZero();
        }
        watcher.lockEvent("SNAPSHOT");
        alice.callLock("setLock", "l");
        assertLockEvent(watcher.lockEvent("SET"), "SET", "seq", 1);
        watcher.awaitReplies();
        assertThat(watcher.received()).noneMatch(frame -> frame.containsKey("event"));
    }

    /** A client subscribes repeatedly while others change the channel. After each snapshot it gets every number once. */
    @Test
    void resubscribeDuringChanges_eachSeqAfterASnapshotComesOnce() {
        alice.callLock("setLock", "l");
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 10; i++) {
                alice.sendLock("acquireLock", "l");
                alice.sendLock("releaseLock", "l");
            }
            long subscribed = watcher.send("subscribe", "channel", "c");
            alice.awaitReplies();
            watcher.reply(subscribed);
        }
        long last = alice.callSuccessfully("getLock", "channel", "c").getLong("seq");
        long seq = -1;
        while (seq < last) {
            JsonObject event = watcher.nextFrame();
            boolean isSnapshot = event.getString("eventType").equals("SNAPSHOT");
            long next = event.getLong("seq");
            assertThat(next).as(event.encode()).isGreaterThanOrEqualTo(seq);
            if (!isSnapshot) {
                assertThat(next).as(event.encode()).isEqualTo(seq + 1);
            }
            seq = next;
        }
        watcher.awaitReplies();
        // the last snapshot may have the number of the last event
        assertThat(watcher.received()).allMatch(event -> "SNAPSHOT".equals(event.getString("eventType")));
    }

    @Test
    void waiterWithPosition_getsItAtOnceAndOnEachChange() {
        alice.callLock("acquireLock", "l", "create", true);
        bob.sendLock("acquireLock", "l", "retry", true);
        bob.awaitReplies();
        long acquireId = watcher.sendLock("acquireLock", "l", "retry", true, "withPosition", true);
        JsonObject place = watcher.nextFrame();
        assertThat(place)
                .isEqualTo(new JsonObject()
                        .put("event", "session")
                        .put("type", "WAITING")
                        .put("requestId", acquireId)
                        .put("channel", "c")
                        .put("channelType", "MESSAGE")
                        .put("lockName", "l")
                        .put("position", 2)
                        .put("waiters", 2));
        bob.callLock("cancelAcquire", "l");
        place = watcher.sessionEvent("WAITING");
        assertThat(place.getInteger("position")).isEqualTo(1);
        assertThat(place.getInteger("waiters")).isEqualTo(1);
        alice.callLock("releaseLock", "l");
        assertThat(watcher.reply(acquireId).getString("owner")).isEqualTo("watcher");
    }

    /** A position that changes often is sent at most four times a second, and the last event is up to date. */
    @Test
    void positionChangesOften_isSentAtMostFourTimesASecond() {
        alice.callLock("acquireLock", "l", "create", true);
        List<TestClient> others = addWaiters();
        long start = System.nanoTime();
        bob.sendLock("acquireLock", "l", "retry", true, "withPosition", true);
        assertThat(bob.sessionEvent("WAITING").getInteger("position")).isEqualTo(26);
        others.forEach(other -> other.callLock("cancelAcquire", "l"));
        int eventCount = 1;
        while (bob.sessionEvent("WAITING").getInteger("position") > 1) {
            eventCount++;
        }
        assertThat(eventCount).isLessThanOrEqualTo(quarterSecondsSince(start) + 2);
    }

    @Test
    void queueChangesOften_firstTwentyAreSentAtMostFourTimesASecond() {
        alice.callLock("acquireLock", "l", "create", true);
        watcher.subscribe("withQueue", true);
        long start = System.nanoTime();
        List<TestClient> others = addWaiters();
        int eventCount = countQueueEventsUntil(25);
        others.forEach(other -> other.callLock("cancelAcquire", "l"));
        eventCount += countQueueEventsUntil(0);
        assertThat(eventCount).isLessThanOrEqualTo(quarterSecondsSince(start) + 2);
        JsonObject snapshot = bob.subscribe("withQueue", true);
        assertThat(snapshot.getString("eventType")).isEqualTo("SNAPSHOT");
        bob.awaitReplies();
        assertThat(bob.received()).isEmpty();
    }

    private List<TestClient> addWaiters() {
        List<TestClient> waiters = new ArrayList<>();
        for (int i = 0; i < 25; i++) {
            TestClient one = node.login("w" + i);
            one.queueFor("l");
            waiters.add(one);
        }
        return waiters;
    }

    /** Waits for the QUEUE event with this number of waiters. */
    private int countQueueEventsUntil(int waiters) {
        for (int eventCount = 1; ; eventCount++) {
            JsonObject queue = watcher.lockEvent("QUEUE");
            assertThat(queue.getString("lockName")).isEqualTo("l");
            assertThat(queue.containsKey("seq")).isFalse();
            assertThat(queue.getJsonArray("queue").size()).isEqualTo(Math.min(20, queue.getInteger("waiters")));
            if (queue.getInteger("waiters") == waiters) {
                if (waiters > 0) {
                    JsonObject first = queue.getJsonArray("queue").getJsonObject(0);
                    assertThat(first.getString("userId")).isEqualTo("w0");
                    assertThat(first.fieldNames()).containsExactlyInAnyOrder("userId", "since", "online");
                }
                return eventCount;
            }
        }
    }

    private static int quarterSecondsSince(long startNanos) {
        return (int) ((System.nanoTime() - startNanos) / 250_000_000L);
    }
}
