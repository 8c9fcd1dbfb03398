// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The replies of the lock operations, with every rule and error (protocol/locks.md). */
class LockOperationsTest {

    private final RunningNode node = RunningNode.withoutRateLimits();
    private final TestClient alice = node.login("alice");
    private final TestClient bob = node.login("bob");

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void ttlOutOfRangeOrMissing_isClampedOrDefaulted() {
        int[][] askedAndGiven = {{1, 10}, {0, 10}, {-5, 10}, {10, 10}, {300, 300}, {301, 300}, {2_000_000_000, 300}};
        for (int[] pair : askedAndGiven) {
            JsonObject reply = alice.callLock("setLock", "l" + pair[0], "ttl", pair[0]);
            assertThat(reply.getInteger("ttl")).as("%d", pair[0]).isEqualTo(pair[1]);
        }
        assertThat(alice.callLock("setLock", "none").getInteger("ttl")).isEqualTo(10);
        assertThat(alice.callLock("acquireLock", "created", "create", true, "ttl", 999)
                        .getInteger("ttl"))
                .isEqualTo(300);
    }

    @Test
    void setExistingLock_isRefusedOrKeepsIt() {
        alice.callLock("setLock", "l", "ttl", 30);
        alice.callRefused(-14004, alice.lockRequest("setLock", "l", "ttl", 60));
        bob.callRefused(-14004, bob.lockRequest("setLock", "l", "ifExists", "error"));
        assertThat(bob.callLock("setLock", "l", "ttl", 60, "ifExists", "keep").getInteger("ttl"))
                .isEqualTo(30);
    }

    @Test
    void updateExistingLock_changesWhatIsNamed() {
        alice.callLock("setLock", "l", "ttl", 30, "maxHoldSeconds", 60, "maxHolders", 2);
        bob.callLock("setLock", "l", "maxHolders", 0, "ifExists", "update");

        JsonObject lock = alice.lockView("l");
        assertThat(lock.getInteger("ttl")).isEqualTo(30);
        assertThat(lock.getInteger("maxHoldSeconds")).isEqualTo(60);
        assertThat(lock.containsKey("maxHolders")).isFalse();
    }

    @Test
    void removeLockOnlyIfFree_isRefusedWhileItIsOwned() {
        alice.callLock("acquireLock", "l", "create", true);
        bob.callRefused(-14007, bob.lockRequest("removeLock", "l", "onlyIfFree", true));
        alice.callLock("releaseLock", "l");
        bob.callLock("removeLock", "l", "onlyIfFree", true);
    }

    @Test
    void sharedLock_isOwnedByBoth_andGuardsWritesThatSaySo() {
        alice.callLock("acquireLock", "l", "create", true, "mode", "shared");
        bob.callLock("acquireLock", "l", "mode", "shared");
        bob.callRefused(-14007, bob.lockRequest("acquireLock", "l"));

        JsonArray data = new JsonArray().add(new JsonObject().put("key", "k").put("value", "v"));
        bob.callRefused(-12008, bob.lockRequest("setChannelMetadata", "l", "data", data));
        bob.callLock("setChannelMetadata", "l", "data", data, "mode", "shared");
    }

    @Test
    void missingLock_isRefusedWith14008() {
        for (String op : new String[] {"acquireLock", "cancelAcquire", "releaseLock", "revokeLock", "removeLock"}) {
            alice.callRefused(-14008, alice.lockRequest(op, "missing"));
        }
        alice.callRefused(-14008, alice.lockRequest("acquireLock", "missing", "retry", true));
    }

    @Test
    void acquire_repliesWithOwnerTtlAndToken() {
        JsonObject grant = alice.callLock("acquireLock", "l", "create", true, "ttl", 20);
        assertThat(grant.fieldNames())
                .containsExactlyInAnyOrder(
                        "id",
                        "errorCode",
                        "timestamp",
                        "channel",
                        "channelType",
                        "lockName",
                        "owner",
                        "ttl",
                        "fencingToken",
                        "waitedMs",
                        "mode");
        assertThat(grant.getString("mode")).isEqualTo("exclusive");
        assertThat(grant.getString("owner")).isEqualTo("alice");
        assertThat(grant.getInteger("waitedMs")).isZero();
        assertThat(grant.getLong("fencingToken")).isBetween(1L, (1L << 53) - 1);
    }

    @Test
    void ownerAcquiresAgain_keepsItsTokenAndOneReleaseFrees() {
        long token = alice.callLock("acquireLock", "l", "create", true).getLong("fencingToken");
        bob.subscribe();
        assertThat(alice.callLock("acquireLock", "l").getLong("fencingToken")).isEqualTo(token);
        assertThat(alice.callLock("acquireLock", "l", "retry", true).getLong("fencingToken"))
                .isEqualTo(token);
        alice.callLock("releaseLock", "l");
        assertThat(bob.nextFrame().getString("eventType")).isEqualTo("RELEASED");
        alice.callRefused(-14006, alice.lockRequest("releaseLock", "l"));
    }

    @Test
    void lockRecreatedOrPassedOn_fencingTokenGrows() {
        long last = 0;
        for (int i = 0; i < 5; i++) {
            for (TestClient client : new TestClient[] {alice, bob}) {
                long token = client.callLock("acquireLock", "l", "create", true).getLong("fencingToken");
                assertThat(token).isGreaterThan(last);
                last = token;
                client.callLock(i % 2 == 0 ? "removeLock" : "releaseLock", "l");
            }
        }
    }

    @Test
    void acquireHeldLock_refusalNamesTheOwner() {
        alice.callLock("acquireLock", "l", "create", true);
        JsonObject busy = bob.callRefused(-14007, bob.lockRequest("acquireLock", "l"));
        assertThat(busy.getJsonObject("detail").getString("owner")).isEqualTo("alice");
        assertThat(busy.getString("reason")).contains("alice");
    }

    @Test
    void lockReleased_waitersAreGrantedInOrderWithoutGap() {
        alice.callLock("acquireLock", "l", "create", true);
        TestClient[] waiting = new TestClient[5];
        long[] ids = new long[waiting.length];
        for (int i = 0; i < waiting.length; i++) {
            waiting[i] = node.login("w" + i);
            ids[i] = waiting[i].sendLock("acquireLock", "l", "retry", true);
            waiting[i].awaitReplies();
        }
        JsonArray queue = bob.lockView("l").getJsonArray("queue");
        assertThat(queue.stream().map(waiter -> ((JsonObject) waiter).getString("userId")))
                .containsExactly("w0", "w1", "w2", "w3", "w4");
        alice.callLock("releaseLock", "l");
        for (int i = 0; i < waiting.length; i++) {
            assertThat(waiting[i].reply(ids[i]).getLong("waitedMs")).isNotNegative();
            bob.callRefused(-14007, bob.lockRequest("acquireLock", "l"));
            waiting[i].callLock("releaseLock", "l");
        }
        assertThat(bob.lockView("l").getString("owner")).isEmpty();
    }

    @Test
    void secondPendingAcquire_isRefusedWith14003() {
        alice.callLock("acquireLock", "l", "create", true);
        long acquireId = bob.sendLock("acquireLock", "l", "retry", true);
        bob.callRefused(-14003, bob.lockRequest("acquireLock", "l", "retry", true));
        bob.callRefused(-14003, bob.lockRequest("acquireLock", "l"));
        alice.callLock("releaseLock", "l");
        assertThat(bob.reply(acquireId).getInteger("errorCode")).isZero();
    }

    @Test
    void waitTimesOut_isRefusedWith14007() {
        alice.callLock("acquireLock", "l", "create", true);
        long before = System.nanoTime();
        JsonObject reply =
                bob.callRefused(-14007, bob.lockRequest("acquireLock", "l", "retry", true, "timeoutMs", 150));
        assertThat(System.nanoTime() - before).isGreaterThan(140_000_000L);
        assertThat(reply.getJsonObject("detail").getString("cause")).isEqualTo("TIMEOUT");
        assertThat(alice.lockView("l").getInteger("waiters")).isZero();
    }

    @Test
    void waitCancelled_isAnsweredBeforeTheCancel() {
        alice.callLock("acquireLock", "l", "create", true);
        long acquireId = bob.sendLock("acquireLock", "l", "retry", true);
        long cancelId = bob.sendLock("cancelAcquire", "l");
        JsonObject ended = TestClient.assertRefused(-14007, bob.nextFrame());
        assertThat(ended.getLong("id")).isEqualTo(acquireId);
        assertThat(ended.getJsonObject("detail").getString("cause")).isEqualTo("CANCELLED");
        JsonObject cancelled = bob.nextFrame();
        assertThat(cancelled.getLong("id")).isEqualTo(cancelId);
        assertThat(cancelled.getBoolean("cancelled")).isTrue();
        assertThat(bob.callLock("cancelAcquire", "l").getBoolean("cancelled")).isFalse();
        assertThat(alice.callLock("cancelAcquire", "l").getBoolean("cancelled")).isFalse();
        assertThat(alice.lockView("l").getString("owner")).isEqualTo("alice");
    }

    @Test
    void releaseByOthersOrWithOldToken_isRefused() {
        long first = alice.callLock("acquireLock", "l", "create", true).getLong("fencingToken");
        bob.callRefused(-14006, bob.lockRequest("releaseLock", "l"));
        bob.callRefused(-14006, bob.lockRequest("releaseLock", "l", "fencingToken", first));
        alice.callLock("releaseLock", "l", "fencingToken", first);
        long second = alice.callLock("acquireLock", "l").getLong("fencingToken");
        alice.callRefused(-14006, alice.lockRequest("releaseLock", "l", "fencingToken", first));
        assertThat(alice.callLock("releaseLock", "l", "fencingToken", second).fieldNames())
                .containsExactlyInAnyOrder("id", "errorCode", "timestamp", "channel", "channelType", "lockName");
    }

    @Test
    void revokeWithMatchingOwner_isAllowedForAnyUser() {
        alice.callLock("acquireLock", "l", "create", true);
        JsonObject mismatch = bob.callRefused(-14006, bob.lockRequest("revokeLock", "l", "owner", "carol"));
        assertThat(mismatch.getString("reason")).contains("alice");
        assertThat(bob.callLock("revokeLock", "l", "owner", "alice").getString("owner"))
                .isEqualTo("alice");
        bob.callRefused(-14006, bob.lockRequest("revokeLock", "l"));
        alice.callLock("acquireLock", "l");
        assertThat(alice.callLock("revokeLock", "l").getString("owner")).isEqualTo("alice");
        alice.callRefused(-14006, alice.lockRequest("releaseLock", "l"));
    }

    @Test
    void lockRemoved_ownerAndWaitersAreNotified() {
        alice.callLock("acquireLock", "l", "create", true);
        long acquireId = bob.sendLock("acquireLock", "l", "retry", true);
        bob.awaitReplies();
        node.login("carol").callLock("removeLock", "l");
        JsonObject ended = TestClient.assertRefused(-14008, bob.reply(acquireId));
        assertThat(ended.getJsonObject("detail").getString("cause")).isEqualTo("REMOVED");
        assertThat(alice.sessionEvent("LOCK_LOST").getString("cause")).isEqualTo("REMOVED");
        alice.callRefused(-14008, alice.lockRequest("releaseLock", "l"));
        bob.callLock("setLock", "l");
        alice.callRefused(-14006, alice.lockRequest("releaseLock", "l"));
    }

    @Test
    void getLock_listsLocksOfTheChannel() {
        JsonObject empty = alice.callSuccessfully("getLock", "channel", "c");
        assertThat(empty.fieldNames())
                .containsExactlyInAnyOrder(
                        "id", "errorCode", "timestamp", "channel", "channelType", "totalLocks", "locks", "seq");
        assertThat(empty.getInteger("totalLocks")).isZero();
        alice.callLock("setLock", "free", "ttl", 30);
        long token = alice.callLock("acquireLock", "held", "create", true).getLong("fencingToken");
        bob.sendLock("acquireLock", "held", "retry", true);
        bob.awaitReplies();
        JsonObject reply = alice.callSuccessfully("getLock", "channel", "c");
        assertThat(reply.getInteger("totalLocks")).isEqualTo(2);
        assertThat(reply.getLong("seq")).isEqualTo(3);
        JsonObject free = reply.getJsonArray("locks").getJsonObject(0);
        assertThat(free.getString("lockName")).isEqualTo("free");
        assertThat(free.getString("owner")).isEmpty();
        assertThat(free.getInteger("ttl")).isEqualTo(30);
        JsonObject held = reply.getJsonArray("locks").getJsonObject(1);
        assertThat(held.fieldNames())
                .containsExactlyInAnyOrder(
                        "lockName", "owner", "ttl", "fencingToken", "since", "ownerOnline", "waiters");
        assertThat(held.getString("owner")).isEqualTo("alice");
        assertThat(held.getLong("fencingToken")).isEqualTo(token);
        assertThat(held.getBoolean("ownerOnline")).isTrue();
        assertThat(held.getInteger("waiters")).isEqualTo(1);
        JsonObject waiter = alice.lockView("held").getJsonArray("queue").getJsonObject(0);
        assertThat(waiter.fieldNames()).containsExactlyInAnyOrder("userId", "since", "online");
    }

    @Test
    void sameNameOfAnotherChannelType_isAnotherChannel() {
        Object[][] channelTypes = {
            {null, "MESSAGE"}, {1, "MESSAGE"}, {"MESSAGE", "MESSAGE"}, {2, "STREAM"}, {"STREAM", "STREAM"}
        };
        for (Object[] channelType : channelTypes) {
            JsonObject request = alice.lockRequest("setLock", "l", "ifExists", "keep");
            JsonObject reply = alice.callSuccessfully(
                    channelType[0] == null ? request : request.put("channelType", channelType[0]));
            assertThat(reply.getString("channelType")).isEqualTo(channelType[1]);
        }
        alice.callSuccessfully("acquireLock", "channel", "c", "channelType", 2, "lockName", "l");
        bob.callLock("acquireLock", "l");
        assertThat(alice.callSuccessfully("getLock", "channel", "C").getInteger("totalLocks"))
                .isZero();
    }

    @Test
    void legalCharacters_areAcceptedInEveryName() {
        String legal = "azAZ09 !#$%&()+,-:;<=>?@[]^_`{|}~";
        String longest = legal + "x".repeat(64 - legal.length());
        TestClient client = node.login(longest);
        JsonObject reply =
                client.callSuccessfully("acquireLock", "channel", longest, "lockName", longest, "create", true);
        assertThat(reply.getString("channel")).isEqualTo(longest);
        assertThat(reply.getString("lockName")).isEqualTo(longest);
        assertThat(reply.getString("owner")).isEqualTo(longest);
        for (char c : legal.toCharArray()) {
            client.callSuccessfully("getLock", "channel", "" + c);
        }
    }

    /** The ttl runs only when the session was subscribed, until it subscribes again. */
    @Test
    void unsubscribe_sessionCountsAsOfflineForTheChannel() {
        alice.subscribe();
        alice.callLock("acquireLock", "l", "create", true);
        alice.callSuccessfully("acquireLock", "channel", "d", "lockName", "l", "create", true);
        bob.callLock("acquireLock", "busy", "create", true);
        long acquireId = alice.sendLock("acquireLock", "busy", "retry", true);
        alice.callSuccessfully("unsubscribe", "channel", "c");
        JsonObject ended = TestClient.assertRefused(-14007, alice.reply(acquireId));
        assertThat(ended.getJsonObject("detail").getString("cause")).isEqualTo("UNSUBSCRIBED");
        assertThat(bob.lockView("l").getBoolean("ownerOnline")).isFalse();
        assertThat(bob.callSuccessfully("getLock", "channel", "d")
                        .getJsonArray("locks")
                        .getJsonObject(0)
                        .getBoolean("ownerOnline"))
                .isTrue();
        alice.callSuccessfully("subscribe", "channel", "c");
        assertThat(bob.lockView("l").getBoolean("ownerOnline")).isTrue();
    }

    @Test
    void ownerNeverSubscribed_staysOnline() {
        alice.callLock("acquireLock", "l", "create", true);
        assertThat(alice.callSuccessfully("unsubscribe", "channel", "c").getString("channel"))
                .isEqualTo("c");
        assertThat(bob.lockView("l").getBoolean("ownerOnline")).isTrue();
    }
}
