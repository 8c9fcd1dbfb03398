// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RealTime;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes form one service: clients use any node, and locks survive the loss of one node. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag(Tags.PROCESS)
class ClusterIT {

    private static final int LOCKS = 12;
    /** Longer than every timeout with which the other nodes detect a failure. */
    private static final int STOPPED_MILLIS = 12_000;

    @TempDir
    private static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ProcessCluster(
                3, directory, Map.of("RTM_LIMITS_ACQUIRE_PER_SECOND", "0", "RTM_LIMITS_OPS_PER_SECOND", "0"));
        ShardLeaders.awaitBalanced(IntStream.range(0, cluster.size()).map(cluster::managementPort));
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    private static JsonObject acquire(TestClient client, String channel) {
        return client.callSuccessfully("acquireLock", "channel", channel, "lockName", "l", "create", true, "ttl", 30);
    }

    private static String owner(TestClient client, String channel) {
        JsonObject reply = client.callSuccessfully("getLock", "channel", channel);
        return reply.getJsonArray("locks").getJsonObject(0).getString("owner");
    }

    @Test
    @Order(1)
    void lockReleased_waiterOnOtherNodeAcquires() {
        TestClient alice = cluster.login(0, "alice");
        TestClient bob = cluster.login(1, "bob");
        TestClient carol = cluster.login(2, "carol");
        carol.callSuccessfully("subscribe", "channel", "c1");
        JsonObject firstGrant = acquire(alice, "c1");
        long waitingRequestId = bob.send("acquireLock", "channel", "c1", "lockName", "l", "retry", true);
        carol.lockEvent("ACQUIRED");

        alice.callSuccessfully("releaseLock", "channel", "c1", "lockName", "l");

        JsonObject secondGrant = bob.reply(waitingRequestId);
        assertThat(secondGrant.getLong("fencingToken")).isGreaterThan(firstGrant.getLong("fencingToken"));
        assertThat(carol.lockEvent("RELEASED").getString("previousOwner")).isEqualTo("alice");
        assertThat(carol.lockEvent("ACQUIRED").getString("owner")).isEqualTo("bob");
    }

    @Test
    @Order(2)
    void clientReconnectsToOtherNode_locksAreKept() {
        TestClient alice = cluster.login(0, "alice");
        long token = acquire(alice, "c2").getLong("fencingToken");
        TestClient reconnected = cluster.connect(1);
        reconnected.continueRequestIdsOf(alice);

        JsonObject welcome = reconnected.login("alice", alice.resumeToken);

        assertThat(welcome.getBoolean("resumed")).isTrue();
        assertThat(welcome.getString("sessionId")).isEqualTo(alice.sessionId);
        assertThat(welcome.getJsonArray("held").getJsonObject(0).getLong("fencingToken"))
                .isEqualTo(token);
        assertThat(alice.closeCode()).isEqualTo(4409);
        reconnected.callSuccessfully("releaseLock", "channel", "c2", "lockName", "l", "fencingToken", token);
    }

    @Test
    @Order(3)
    void forgedResumeToken_isRefused() {
        TestClient alice = cluster.login(0, "alice");
        TestClient reconnected = cluster.connect(2);
        assertThat(reconnected.login("alice", alice.resumeToken).getBoolean("resumed"))
                .isTrue();
        TestClient mallory = cluster.connect(1);
        assertThat(mallory.login("mallory", reconnected.resumeToken).getBoolean("resumed"))
                .isFalse();
        TestClient forger = cluster.connect(1);
        assertThat(forger.login("alice", reconnected.resumeToken + "x").getBoolean("resumed"))
                .isFalse();
    }

    @Test
    @Order(4)
    void nodeKilled_locksAreKept() throws Exception {
        TestClient alice = cluster.login(0, "alice");
        TestClient bob = cluster.login(1, "bob");
        TestClient carol = cluster.login(2, "carol");
        List<Long> tokens = new ArrayList<>();
        List<Long> waitingRequestIds = new ArrayList<>();
        for (int i = 0; i < LOCKS; i++) {
            carol.callSuccessfully("subscribe", "channel", "k" + i);
            tokens.add(acquire(alice, "k" + i).getLong("fencingToken"));
            waitingRequestIds.add(bob.send("acquireLock", "channel", "k" + i, "lockName", "l", "retry", true));
        }

        cluster.kill(0);

        TestClient reconnected = cluster.resume(2, alice);
        assertThat(reconnected.loginReply.getJsonArray("held")).hasSize(LOCKS);
        for (int i = 0; i < LOCKS; i++) {
            reconnected.callSuccessfully(
                    "releaseLock", "channel", "k" + i, "lockName", "l", "fencingToken", tokens.get(i));
            assertThat(bob.reply(waitingRequestIds.get(i)).getLong("fencingToken"))
                    .isGreaterThan(tokens.get(i));
            assertThat(owner(carol, "k" + i)).isEqualTo("bob");
        }
        cluster.restart(0);
        cluster.awaitReady(0);
    }

    @Test
    @Order(5)
    void nodesKilledInTurn_lockIsKept() throws Exception {
        TestClient alice = cluster.login(2, "alice");
        acquire(alice, "inTurn");
        for (int node = 0; node < 2; node++) {
            cluster.kill(node);
            assertThat(owner(alice, "inTurn")).isEqualTo("alice");
            cluster.restart(node);
            cluster.awaitReady(node);
        }
        assertThat(owner(cluster.login(0, "bob"), "inTurn")).isEqualTo("alice");
    }

    @Test
    @Order(6)
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void nodeDiesWithinASecondOfJoining_returnsAndLockIsKept() {
        TestClient alice = cluster.login(0, "alice");
        long token = acquire(alice, "o").getLong("fencingToken");

        new Seeds(1, 1, 2).forEach(seed -> {
            cluster.kill(2);
            assertThat(owner(alice, "o")).isEqualTo("alice");

            long joins = joinsOfLastNode();
            cluster.restart(2);
            retrying()
                    .pollInterval(Duration.ofMillis(20))
                    .untilAsserted(() ->
                            assertThat(joinsOfLastNode()).as(cluster.logText(0)).isGreaterThan(joins));
            RealTime.sleepMillis(new SplittableRandom(seed).nextInt(1_000));
            cluster.kill(2);
            cluster.restart(2);
            cluster.awaitReady(2);

            assertThat(owner(cluster.login(2, "bob"), "o")).isEqualTo("alice");
            assertThat(acquire(alice, "o").getLong("fencingToken")).isEqualTo(token);
        });
    }

    /** As the first node reports them in its log. */
    private static long joinsOfLastNode() {
        return cluster.logText(0)
                .lines()
                .filter(line -> line.contains("\"node-joined\",\"node\":\"n2\""))
                .count();
    }

    @Test
    @Order(7)
    void quorumLost_requestIsRefused() throws Exception {
        TestClient alice = cluster.login(0, "alice");
        acquire(alice, "m");
        cluster.signal(1, "STOP");
        cluster.signal(2, "STOP");
        try {
            JsonObject last = new JsonObject();
            for (int i = 0; i < 10 && last.getInteger("errorCode", 0) != -14009; i++) {
                last = alice.call("acquireLock", "channel", "m" + i, "lockName", "l", "create", true);
            }
            assertThat(last.getInteger("errorCode")).as(last.encode()).isEqualTo(-14009);
            assertThat(last.getBoolean("retryable")).isTrue();
        } finally {
            cluster.signal(1, "CONT");
            cluster.signal(2, "CONT");
        }
        for (int node = 0; node < cluster.size(); node++) {
            assertThat(ownerEventually(node, "m")).isEqualTo("alice");
        }
        TestClient carol = cluster.login(2, "carol");
        carol.callSuccessfully("subscribe", "channel", "m");
        alice.callSuccessfully("releaseLock", "channel", "m", "lockName", "l");
        assertSeesLockFree(carol);
    }

    @Test
    @Order(8)
    void nodeStoppedForLong_rejoins() throws Exception {
        TestClient alice = cluster.login(0, "alice");
        acquire(alice, "w");
        cluster.signal(1, "STOP");
        RealTime.sleepMillis(STOPPED_MILLIS);
        cluster.signal(1, "CONT");

        assertThat(ownerEventually(1, "w")).isEqualTo("alice");
        TestClient bob = cluster.login(1, "bob");
        bob.callSuccessfully("subscribe", "channel", "w");
        alice.callSuccessfully("releaseLock", "channel", "w", "lockName", "l");
        assertSeesLockFree(bob);
    }

    @Test
    @Order(9)
    void nodeFailed_isLoggedOnce() {
        for (int node = 0; node < cluster.size(); node++) {
            assertThat(cluster.logText(node))
                    .contains("\"event\":\"node-left\"")
                    .doesNotContain("Promise already completed");
        }
    }

    /** The client gets the event, or a new snapshot if the leader of the shard has changed. */
    private static void assertSeesLockFree(TestClient client) {
        JsonObject seen = client.take(
                "an event or snapshot with the free lock",
                frame -> "RELEASED".equals(frame.getString("eventType"))
                        || ("SNAPSHOT".equals(frame.getString("eventType"))
                                && frame.getJsonArray("snapshot")
                                        .getJsonObject(0)
                                        .getString("owner")
                                        .isEmpty()));
        assertThat(seen.getString("event")).isEqualTo("lock");
    }

    /** Retries until the node has joined the other nodes again. */
    private static String ownerEventually(int node, String channel) {
        try {
            return retrying().until(() -> owner(cluster.login(node, "reader"), channel), Objects::nonNull);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("node " + node + "; its log: " + cluster.logText(node), e);
        }
    }

    private static ConditionFactory retrying() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .atMost(Duration.ofMinutes(3))
                .ignoreExceptionsInstanceOf(AssertionError.class);
    }
}
