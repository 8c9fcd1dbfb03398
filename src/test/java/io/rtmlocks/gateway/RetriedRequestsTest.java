// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A repeated request with the same id is applied once, and gets the first reply again (protocol/locks.md, rule 6). */
class RetriedRequestsTest {

    private final RunningNode node = RunningNode.withoutRateLimits();
    private final TestClient alice = node.login("alice");

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void requestRetriedAfterReconnect_getsTheSameReply() {
        TestClient watcher = node.login("watcher");
        watcher.subscribe();
        JsonObject set = alice.lockRequest("setLock", "l", "ttl", 30);
        JsonObject acquire = alice.lockRequest("acquireLock", "l");
        JsonObject release = alice.lockRequest("releaseLock", "l");
        JsonObject refused = alice.lockRequest("releaseLock", "l");
        JsonObject write = alice.request("setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", "v"));
        JsonObject[] requests = {set, acquire, release, refused, write};
        JsonObject[] replies = new JsonObject[requests.length];
        for (int i = 0; i < requests.length; i++) {
            replies[i] = alice.call(requests[i]);
        }
        alice.disconnect();
        TestClient resumed = node.resume("alice", alice);
        for (int i = 0; i < requests.length; i++) {
            assertThat(resumed.call(requests[i])).isEqualTo(replies[i]);
        }
        assertThat(watcher.lockEvent("SET").getLong("seq")).isEqualTo(1);
        assertThat(watcher.lockEvent("ACQUIRED").getLong("seq")).isEqualTo(2);
        assertThat(watcher.lockEvent("RELEASED").getLong("seq")).isEqualTo(3);
        watcher.awaitReplies();
        assertThat(watcher.received()).isEmpty();
        assertThat(resumed.callSuccessfully("getChannelMetadata", "channel", "c")
                        .getLong("majorRevision"))
                .isEqualTo(1);
    }

    /** The first reply comes again, also when the request would have another outcome now. */
    @Test
    void acquireRetriedAfterRevoke_getsTheOriginalReply() {
        JsonObject acquire = alice.lockRequest("acquireLock", "l", "create", true);
        long token = alice.callSuccessfully(acquire).getLong("fencingToken");
        node.login("bob").callLock("revokeLock", "l");
        alice.sessionEvent("LOCK_LOST");
        assertThat(alice.callSuccessfully(acquire).getLong("fencingToken")).isEqualTo(token);
        assertThat(alice.lockView("l").getString("owner")).isEmpty();
    }

    @Test
    void pendingAcquireRetried_keepsItsPlaceAndIsAnsweredOnce() {
        TestClient bob = node.login("bob");
        TestClient carol = node.login("carol");
        bob.callLock("acquireLock", "l", "create", true);
        JsonObject acquire = alice.lockRequest("acquireLock", "l", "retry", true, "withPosition", true);
        alice.send(acquire);
        alice.sessionEvent("WAITING");
        carol.sendLock("acquireLock", "l", "retry", true);
        carol.awaitReplies();
        alice.disconnect();
        TestClient resumed = node.resume("alice", alice);
        resumed.send(acquire);
        assertThat(resumed.sessionEvent("WAITING").getInteger("position")).isEqualTo(1);
        resumed.send(acquire);
        resumed.awaitReplies();
        assertThat(bob.lockView("l").getInteger("waiters")).isEqualTo(2);
        bob.callLock("releaseLock", "l");
        assertThat(resumed.reply(acquire.getLong("id")).getString("owner")).isEqualTo("alice");
        resumed.awaitReplies();
        assertThat(resumed.received().stream().filter(frame -> frame.containsKey("id")))
                .isEmpty();
    }

    /** The subscription ended with the connection, so the repeated request subscribes again. */
    @Test
    void subscribeRetriedAfterReconnect_subscribesAgain() {
        JsonObject subscribe = alice.request("subscribe", "channel", "c");
        alice.callSuccessfully(subscribe);
        alice.lockEvent("SNAPSHOT");
        alice.disconnect();
        TestClient resumed = node.resume("alice", alice);
        resumed.callSuccessfully(subscribe);
        resumed.lockEvent("SNAPSHOT");
        resumed.callLock("setLock", "l");
        resumed.lockEvent("SET");
    }

    @Test
    void idReusedForAnotherRequest_isRefusedWith10014() {
        JsonObject set = alice.lockRequest("setLock", "l");
        alice.callSuccessfully(set);
        JsonObject other = alice.lockRequest("removeLock", "l").put("id", set.getLong("id"));
        alice.callRefused(-10014, other);
        TestClient bob = node.login("bob");
        bob.callLock("acquireLock", "l");
        JsonObject pendingAcquire = alice.lockRequest("acquireLock", "l", "retry", true);
        alice.send(pendingAcquire);
        alice.send(alice.lockRequest("removeLock", "l").put("id", pendingAcquire.getLong("id")));
        TestClient.assertRefused(-10014, alice.reply(pendingAcquire.getLong("id")));
        bob.callLock("releaseLock", "l");
        assertThat(alice.reply(pendingAcquire.getLong("id")).getString("owner")).isEqualTo("alice");
    }

    /** Each session has its own ids. */
    @Test
    void sameIdInAnotherSession_isAnotherRequest() {
        TestClient bob = node.login("bob");
        alice.callSuccessfully(alice.lockRequest("setLock", "l").put("id", 500));
        bob.callRefused(-14004, bob.lockRequest("setLock", "l").put("id", 500));
    }
}
