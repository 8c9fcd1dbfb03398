// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session costs only the shards that it uses, wherever it resumes, and an idle one costs none. */
@Tag(Tags.SIMULATION)
class SessionShardsInClusterTest {

    private static final int SHARDS = 8;
    private static final int FAILOVER_MILLIS = 3_000;

    private final SimulatedCluster cluster =
            SimulatedCluster.of(3, "cluster.shards", "" + SHARDS, "session.heartbeatMs", "600");

    @Test
    void idleOwner_getsExtraHeartbeatsAndReadsWithoutTheLog() {
        TestClient watcher = cluster.login(1, "watcher");
        TestClient owner = cluster.login(0, "owner");
        acquire(owner, 0);

        double commands = logCommands();

        owner.callSuccessfully("getChannelMetadata", "channel", channelOf(0));
        owner.callSuccessfully("getLock", "channel", channelOf(0), "only", "owner");
        watcher.awaitHeartbeat(10);

        assertThat(logCommands()).isEqualTo(commands);
        assertThat(owner.lastHeartbeat().getLong("n")).isGreaterThan(14);
        assertThat(sessionsByShard()).containsExactly(1, 0, 0, 0, 0, 0, 0, 0);
    }

    @Test
    void resumeAtOtherNodes_reachesOnlyTheShardsInUse() {
        TestClient first = cluster.login(0, "mover");
        acquire(first, 1);

        TestClient third = cluster.resume(2, cluster.resume(1, first));

        assertThat(third.loginReply.getJsonArray("held")).hasSize(1);
        assertThat(sessionsByShard()).containsExactly(0, 1, 0, 0, 0, 0, 0, 0);
    }

    @Test
    void resumeAfterTheNodeDied_reachesOnlyTheShardsInUse() {
        TestClient owner = cluster.login(2, "survivor");
        acquire(owner, 4);
        cluster.kill(2);
        cluster.runFor(FAILOVER_MILLIS);

        TestClient resumed = cluster.resume(0, owner);

        assertThat(resumed.loginReply.getJsonArray("held")).hasSize(1);
        assertThat(resumed.loginReply.containsKey("partial")).isFalse();
        assertThat(sessionsByShard()).containsExactly(0, 0, 0, 0, 1, 0, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void requestThatACutOffNodeDeliversLate_isListedAtTheNextLogin(int node) {
        // Both shards have one leader, so the node sends the request before it hears that the session has moved.
        List<Integer> shards = cluster.shardsLedBy(0).subList(0, 2);
        TestClient first = cluster.login(2, "late");
        acquire(first, shards.get(0));
        cluster.isolate(2, FAILOVER_MILLIS + 1_000);
        first.send(first.request(
                "acquireLock", "channel", channelOf(shards.get(1)), "lockName", "l", "create", true, "retry", true));
        cluster.runFor(FAILOVER_MILLIS);
        TestClient second = cluster.resume(0, first);
        assertThat(second.loginReply.getJsonArray("held")).hasSize(1);

        cluster.runFor(FAILOVER_MILLIS);

        assertThat(cluster.resume(node, second).loginReply.getJsonArray("held")).hasSize(2);
        assertThat(sessionsByShard())
                .containsExactlyElementsOf(IntStream.range(0, SHARDS)
                        .mapToObj(shard -> shards.contains(shard) ? 1 : 0)
                        .toList());
    }

    /** The node may hear that the session has moved before it reaches the second leader, and then drops the request. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void requestOfACutOffNodeForAnotherLeader_isListedIfItTookEffect(int leader) {
        TestClient first = cluster.login(2, "late");
        acquire(first, cluster.shardsLedBy(0).get(0));
        String channel = channelOf(cluster.shardsLedBy(leader).get(0));
        cluster.isolate(2, FAILOVER_MILLIS + 1_000);
        first.send(first.request("acquireLock", "channel", channel, "lockName", "l", "create", true, "retry", true));
        cluster.runFor(FAILOVER_MILLIS);
        TestClient second = cluster.resume(0, first);
        cluster.runFor(FAILOVER_MILLIS);

        TestClient third = cluster.resume(1, second);

        cluster.runFor(FAILOVER_MILLIS);
        assertThat(third.loginReply.getJsonArray("held"))
                .hasSameSizeAs(cluster.admin(0, HttpMethod.GET, "locks").getJsonArray("locks"));
    }

    @Test
    void lockThatAnAbandonedLoginGotInAVacatedShard_isListedAtTheNextLogin() {
        TestClient first = cluster.login(2, "late");
        first.callLock("setLock", "l", "ttl", 300);
        cluster.isolate(2, FAILOVER_MILLIS + 1_000);
        cluster.runFor(FAILOVER_MILLIS);
        TestClient second = cluster.resume(0, first);
        second.disconnect();
        cluster.runFor(FAILOVER_MILLIS);
        cluster.isolate(0, FAILOVER_MILLIS + 1_000);
        cluster.runFor(FAILOVER_MILLIS);
        cluster.resume(1, first).callLock("acquireLock", "l");
        cluster.runFor(FAILOVER_MILLIS);

        assertThat(cluster.resume(2, second).loginReply.getJsonArray("held")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void twoNodesResumeWithOneToken_theNextLoginListsTheLocksOfBoth(int node) {
        TestClient first = cluster.login(0, "forked");
        acquire(first, 1);
        TestClient abandoned = cluster.resume(1, first);
        abandoned.disconnect();
        cluster.isolate(1, 2 * FAILOVER_MILLIS);
        cluster.runFor(FAILOVER_MILLIS);
        TestClient second = cluster.resume(2, first);
        acquire(second, 4);
        cluster.runFor(2 * FAILOVER_MILLIS);
        cluster.isolate(2, FAILOVER_MILLIS + 1_000);
        cluster.runFor(FAILOVER_MILLIS);
        cluster.resume(1, first);
        assertThat(second.closeCode()).isEqualTo(4409);

        TestClient third = cluster.resume(node, second);
        if (third.loginReply.getJsonArray("held").size() < 2) {
            // The node that was cut off has yet to find the leader of a shard with a lock.
            assertThat(third.loginReply.getBoolean("partial")).isTrue();
            assertThat(third.closeCode()).isEqualTo(1013);
            third = cluster.resume(node, third);
        }
        assertThat(third.loginReply.getJsonArray("held")).hasSize(2);
    }

    @Test
    void loginThatOutlastsTheIdleTimeout_isRefusedInsteadOfOmittingLocks() {
        SimulatedCluster impatient = SimulatedCluster.of(
                3, "cluster.shards", "" + SHARDS, "session.heartbeatMs", "200", "session.offlineAfterMs", "700");
        TestClient owner = impatient.login(2, "owner");
        IntStream.range(0, SHARDS).forEach(shard -> acquire(owner, shard));
        // Its machine is lost too, so no refused connection shortens the wait.
        impatient.isolate(2, FAILOVER_MILLIS);
        impatient.kill(2);

        JsonObject reply = impatient.connect(0).call("login", "userId", "owner", "resumeToken", owner.resumeToken);

        assertThat(reply.getInteger("errorCode")).as(reply.encode()).isEqualTo(-14009);
        impatient.runFor(FAILOVER_MILLIS);
        assertThat(impatient.resume(0, owner).loginReply.getJsonArray("held")).hasSize(SHARDS);
    }

    private static String channelOf(int shard) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "c" + i)
                .filter(name -> new ShardMap(SHARDS).shardOf(new ChannelKey(ChannelType.MESSAGE, name)) == shard)
                .findFirst()
                .orElseThrow();
    }

    private static void acquire(TestClient client, int shard) {
        String lockName = client.loginReply.getString("userId");
        client.callSuccessfully(
                "acquireLock", "channel", channelOf(shard), "lockName", lockName, "create", true, "ttl", 300);
    }

    private double logCommands() {
        return cluster.metric("rtm_log_commands_total", 0, 1, 2);
    }

    private List<Integer> sessionsByShard() {
        return cluster.admin(0, HttpMethod.GET, "shards").getJsonArray("shards").stream()
                .map(shard -> ((JsonObject) shard).getInteger("sessions"))
                .toList();
    }
}
