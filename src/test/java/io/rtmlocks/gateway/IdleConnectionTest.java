// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.LeaderAnnouncement;
import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RawClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An idle connection is closed when its session expires. One that becomes active again stays open. */
@Tag(Tags.SLOW)
class IdleConnectionTest {

    private static final int HEARTBEAT_MS = 100;
    private static final int REMEMBERED_MS = 3_000;
    private static final int SHARDS = 16;

    private final RunningNode node = RunningNode.withoutRateLimits(
            "cluster.shards",
            "" + SHARDS,
            "session.heartbeatMs",
            "" + HEARTBEAT_MS,
            "session.offlineAfterMs",
            "600",
            "session.rememberedMs",
            "" + REMEMBERED_MS,
            "lock.ttlMinSeconds",
            "1",
            "lock.ttlMaxSeconds",
            "3");

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void idleConnection_isClosedWhenItsSessionExpires() {
        try (RawClient alice = RawClient.loggedIn(node.port(), "alice")) {
            Awaitility.await().until(() -> Futures.await(node.node().counts()).connections() == 0);
        }
    }

    /** A new leader does not know the subscriptions of offline sessions, so the client would get no more events. */
    @Test
    void idleDuringLeaderChange_getsANewSnapshot() {
        TestClient bob = node.login("bob");
        try (RawClient alice = RawClient.loggedIn(node.port(), "alice")) {
            acquire(alice);
            alice.write(RawClient.text("{\"id\":3,\"op\":\"subscribe\",\"channel\":\"c\"}"));
            assertThat(alice.nextFrame().text()).contains("\"id\":3");
            assertThat(alice.nextFrame().text()).contains("\"SNAPSHOT\"");
            bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline"));
            String address = node.node().busAddress();
            int shard = new ShardMap(SHARDS).shardOf(new ChannelKey(ChannelType.MESSAGE, "c"));
            LeaderAnnouncement announcement =
                    new LeaderAnnouncement(shard, "", 2, address, List.of(), FormatVersion.CURRENT, 0, false, false);
            node.node().vertx().eventBus().send(address, NodeMessages.encode(announcement));

            alice.write(RawClient.text("{\"op\":\"heartbeat\",\"n\":1}"));

            assertThat(alice.nextFrame().text()).contains("\"SNAPSHOT\"");
        }
    }

    private static void acquire(RawClient client) {
        client.write(RawClient.text(
                "{\"id\":2,\"op\":\"acquireLock\",\"channel\":\"c\",\"lockName\":\"l\",\"create\":true,\"ttl\":300}"));
        client.nextFrame();
    }

    @Test
    void connectionActiveAgain_isNotClosed() {
        TestClient bob = node.login("bob");
        try (RawClient alice = RawClient.loggedIn(node.port(), "alice")) {
            acquire(alice);
            bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline"));
            bob.awaitLock("l", lock -> {
                alice.write(RawClient.text("{\"op\":\"heartbeat\",\"n\":1}"));
                return lock.getBoolean("ownerOnline");
            });

            TestClient clock = node.login("clock");
            for (int n = 1; n <= 2 * REMEMBERED_MS / HEARTBEAT_MS; n++) {
                clock.awaitHeartbeat(n);
                alice.write(RawClient.text("{\"op\":\"heartbeat\",\"n\":1}"));
            }
            alice.write(RawClient.text("{\"id\":3,\"op\":\"ping\"}"));
            assertThat(alice.nextFrame().text()).contains("\"id\":3");
        }
    }
}
