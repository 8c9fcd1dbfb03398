// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Stopwatch;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.Times;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single node with {@code data.dir} keeps its locks, queues, storage and sessions over a restart. */
class RestartTest {

    @TempDir
    private Path folder;

    private RunningNode node;

    @BeforeEach
    void start() {
        node = startNode("cluster.shards", "4");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private RunningNode startNode(String... settings) {
        String[] all = new String[settings.length + 2];
        System.arraycopy(settings, 0, all, 2, settings.length);
        all[0] = "data.dir";
        all[1] = folder.toString();
        return RunningNode.withoutRateLimits(all);
    }

    private void restart() {
        node.close();
        start();
    }

    @Test
    void heldLock_isKeptAndResumed() {
        TestClient alice = node.login("alice");
        long token =
                alice.callLock("acquireLock", "l", "create", true, "ttl", 60).getLong("fencingToken");

        restart();

        TestClient bob = node.login("bob");
        bob.callRefused(-14007, bob.lockRequest("acquireLock", "l"));
        TestClient resumed = node.resume("alice", alice);
        assertThat(resumed.loginReply.getJsonArray("held"))
                .containsExactly(new JsonObject()
                        .put("channel", "c")
                        .put("channelType", "MESSAGE")
                        .put("lockName", "l")
                        .put("fencingToken", token)
                        .put("mode", "exclusive"));
        resumed.callLock("releaseLock", "l");
        assertThat(bob.callLock("acquireLock", "l").getLong("fencingToken")).isGreaterThan(token);
    }

    @Test
    void wait_goesOnAndIsAnswered() {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 60);
        TestClient bob = node.login("bob");
        long waitId = bob.queueFor("l");

        restart();

        TestClient bobAgain = node.resume("bob", bob);
        JsonArray waiting = bobAgain.loginReply.getJsonArray("waiting");
        assertThat(waiting.getJsonObject(0).getLong("requestId")).isEqualTo(waitId);
        node.resume("alice", alice).callLock("releaseLock", "l");
        assertThat(bobAgain.reply(waitId).getString("owner")).isEqualTo("bob");
    }

    @Test
    void retriedRequest_getsTheSameReply() {
        TestClient alice = node.login("alice");
        JsonObject request = alice.lockRequest("acquireLock", "l").put("create", true);
        JsonObject reply = alice.call(request);

        restart();

        assertThat(node.resume("alice", alice).call(request)).isEqualTo(reply);
    }

    /** The client knows that from the last heartbeat. */
    @Test
    void ownerThatStaysAway_keepsTheLockForReturnMsInPlaceOfAShorterTtl() {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "short", "create", true, "ttl", 10);
        alice.callLock("acquireLock", "long", "create", true, "ttl", 60);

        Stopwatch stopwatch = new Stopwatch();
        Futures.await(node.node().drain());
        assertThat(alice.closeCode()).isEqualTo(1001);
        restart();

        assertThat(alice.lastHeartbeat().getInteger("returnMs")).isEqualTo(Times.RETURN_MILLIS);
        TestClient bob = node.login("bob");
        assertThat(bob.lockView("short").getLong("expiresInMs"))
                .isBetween(Times.RETURN_MILLIS - stopwatch.elapsedMillis(), (long) Times.RETURN_MILLIS);
        assertThat(bob.lockView("long").getLong("expiresInMs")).isBetween(60_000 - stopwatch.elapsedMillis(), 60_000L);
    }

    @Test
    void folderInUse_isRefused() {
        assertThatThrownBy(() -> startNode("cluster.shards", "4")).hasMessageContaining("is in use by another process");
    }

    @Test
    void folderOfAnotherNodeOrShardCount_isRefused() {
        node.close();
        assertThatThrownBy(() -> startNode("cluster.shards", "4", "node.name", "other"))
                .hasMessageContaining("belongs to node node-1 of cluster rtm-locks");
        assertThatThrownBy(() -> startNode("cluster.shards", "8"))
                .hasMessageContaining("was written with 4 shards, but cluster.shards is 8");
        start();
    }
}
