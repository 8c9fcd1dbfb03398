// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Tags;
import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.gateway.RunningCluster;
import io.rtmlocks.gateway.TestClient;
import io.rtmlocks.lock.ChannelKey;
import io.rtmlocks.lock.ChannelType;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * After most replicas have lost a shard's state, the shard starts empty and serves on every node; other shards keep
 * their locks.
 */
@Tag(Tags.SLOW)
class QuorumLossTest {

    private static final int SHARDS = 2;
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
    private static final String LOST_SHARD_CHANNEL = channelOf(0);
    private static final String OTHER_SHARD_CHANNEL = channelOf(1);

    private final RunningCluster cluster = RunningCluster.of(3, "cluster.shards", String.valueOf(SHARDS));

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static String channelOf(int shard) {
        ShardMap map = new ShardMap(SHARDS);
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "c" + i)
                .filter(name -> map.shardOf(new ChannelKey(ChannelType.MESSAGE, name)) == shard)
                .findFirst()
                .orElseThrow();
    }

    private static JsonObject acquire(TestClient client, String channel) {
        return client.call("acquireLock", "channel", channel, "lockName", "l", "create", true);
    }

    /** @return the fencing token of the lock, which is free once the shard has a leader again */
    private static long acquireEventually(TestClient client, String channel) {
        return Awaitility.await()
                .atMost(RECOVERY_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> acquire(client, channel), reply -> reply.getInteger("errorCode") == 0)
                .getLong("fencingToken");
    }

    @Test
    void majorityOfReplicasRestarted_onlyThatShardIsBootstrappedAgain() {
        TestClient alice = cluster.login(0, "alice");
        long tokenBefore = acquireEventually(alice, LOST_SHARD_CHANNEL);
        acquireEventually(cluster.login(0, "carol"), OTHER_SHARD_CHANNEL);
        List<RestartRequest> restartRequests =
                List.of(RestartRequest.capture(cluster.node(1), 0), RestartRequest.capture(cluster.node(2), 0));

        restartRequests.forEach(RestartRequest::send);

        TestClient bob = cluster.login(1, "bob");
        assertThat(acquireEventually(bob, LOST_SHARD_CHANNEL)).isGreaterThan(tokenBefore);
        assertSessionLost(alice);
        JsonObject refused = acquire(bob, OTHER_SHARD_CHANNEL);
        assertThat(refused.getJsonObject("detail").getString("owner"))
                .as(refused.encode())
                .isEqualTo("carol");
    }

    @Test
    void majorityOfNodesRestarted_clusterServesAgain() {
        TestClient alice = cluster.login(0, "alice");
        long tokenBefore = acquireEventually(alice, LOST_SHARD_CHANNEL);
        cluster.stop(1);
        cluster.stop(2);

        cluster.restart(1, 2);

        assertThat(acquireEventually(cluster.login(0, "bob"), LOST_SHARD_CHANNEL))
                .isGreaterThan(tokenBefore);
        assertThat(acquireEventually(cluster.login(1, "carol"), OTHER_SHARD_CHANNEL))
                .isPositive();
        assertSessionLost(alice);
    }

    /** The connection to a live node ends, and the session cannot be resumed. */
    private void assertSessionLost(TestClient client) {
        assertThat(client.closeCode()).isEqualTo(1013);
        TestClient reconnected = cluster.connect(0);
        assertThat(reconnected.login("alice", client.resumeToken).getBoolean("resumed"))
                .isFalse();
    }
}
