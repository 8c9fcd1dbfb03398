// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.json.JsonObject;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * After most replicas have lost a shard's state, the shard starts empty and serves on every node; other shards keep
 * their locks.
 */
class QuorumLossTest {

    private static final int SHARDS = 2;
    private static final int RECOVERY_MILLIS = 30_000;
    private static final String LOST_SHARD_CHANNEL = channelOf(0);
    private static final String OTHER_SHARD_CHANNEL = channelOf(1);

    private final SimulatedCluster cluster = SimulatedCluster.of(3, "cluster.shards", String.valueOf(SHARDS));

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

    /** @return the fencing token */
    private static long acquireFreeLock(TestClient client, String channel) {
        JsonObject reply = acquire(client, channel);
        assertThat(reply.getInteger("errorCode")).as(reply.encode()).isZero();
        return reply.getLong("fencingToken");
    }

    @Test
    void majorityOfReplicasRestarted_onlyThatShardIsBootstrappedAgain() {
        TestClient alice = cluster.login(0, "alice");
        long tokenBefore = acquireFreeLock(alice, LOST_SHARD_CHANNEL);
        acquireFreeLock(cluster.login(0, "carol"), OTHER_SHARD_CHANNEL);

        cluster.restartReplicas(0, 1, 2);
        cluster.runFor(RECOVERY_MILLIS);

        TestClient bob = cluster.login(1, "bob");
        assertThat(acquireFreeLock(bob, LOST_SHARD_CHANNEL)).isGreaterThan(tokenBefore);
        assertSessionLost(alice);
        JsonObject refused = acquire(bob, OTHER_SHARD_CHANNEL);
        assertThat(refused.getJsonObject("detail").getString("owner"))
                .as(refused.encode())
                .isEqualTo("carol");
    }

    @Test
    void majorityOfNodesRestarted_clusterServesAgain() {
        TestClient alice = cluster.login(0, "alice");
        long tokenBefore = acquireFreeLock(alice, LOST_SHARD_CHANNEL);
        cluster.stop(1);
        cluster.stop(2);

        cluster.start(1, 2);

        assertThat(acquireFreeLock(cluster.login(0, "bob"), LOST_SHARD_CHANNEL)).isGreaterThan(tokenBefore);
        assertThat(acquireFreeLock(cluster.login(1, "carol"), OTHER_SHARD_CHANNEL))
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
