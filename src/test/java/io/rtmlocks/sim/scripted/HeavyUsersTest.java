// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.client.Frames;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who gives way on a node with default limits, and what bounds the requests that keep or free a lock; in virtual time. */
@Tag(Tags.SIMULATION)
class HeavyUsersTest {

    private static final int RATE_LIMITED = -10_021;

    private SimulatedCluster cluster;

    private static Map<String, Long> outcomes(TestClient client, List<Long> ids) {
        return ids.stream()
                .map(client::reply)
                .map(reply -> reply.getJsonObject("detail", JsonObject.of())
                        .getString("cause", "" + reply.getInteger("errorCode")))
                .collect(groupingBy(outcome -> outcome, counting()));
    }

    private static List<Long> send(int count, IntToLongFunction request) {
        return IntStream.range(0, count).mapToLong(request).boxed().toList();
    }

    /** Sends a read that cannot share the previous one, because it has to see the request between them. */
    private static long readAlone(TestClient client, String operation, String channel) {
        client.send("removeLock", "channel", channel, "lockName", "none");
        return client.send(operation, "channel", channel);
    }

    /** Costs more than 100 units. */
    private static JsonObject largeRemoval(TestClient client) {
        JsonArray keys = new JsonArray(IntStream.range(0, 400)
                .mapToObj(i -> JsonObject.of("key", "k" + i))
                .toList());
        return client.request("removeChannelMetadata", "channel", "c", "data", keys);
    }

    @Test
    @Tag(Tags.SLOW)
    void backlog_refusesTheHeaviestUser_andOnlyWhileItLasts() {
        cluster = SimulatedCluster.of(3, "cluster.shards", "1");
        TestClient service = cluster.login(0, "service");
        List<TestClient> flooders =
                IntStream.range(0, 2).mapToObj(i -> cluster.login(0, "mallory")).toList();
        TestClient alice = cluster.login(0, "alice");
        for (int i = 0; i < 500; i++) {
            service.callSuccessfully(largeRemoval(service));
        }

        cluster.isolate(0, 600);
        List<List<Long>> floods = flooders.stream()
                .map(each -> send(100, i -> each.send(largeRemoval(each))))
                .toList();
        cluster.runFor(SimulatedConnection.DELAY_MILLIS_MAX);
        long ofService = service.send(largeRemoval(service));
        long ofAlice = alice.sendLock("acquireLock", "l", "create", true);
        cluster.runFor(SimulatedConnection.DELAY_MILLIS_MAX);
        assertThat(cluster.metric("rtm_overloaded_threads", 0)).isEqualTo(NodeShape.GATEWAYS);

        assertThat(outcomes(flooders.get(1), floods.get(1))).containsKey("TOO_MUCH_WORK");
        assertThat(service.reply(ofService).getInteger("errorCode")).isZero();
        assertThat(alice.reply(ofAlice).getInteger("errorCode")).isZero();
        cluster.runFor(1_000);
        assertThat(cluster.metric("rtm_overloaded_threads", 0)).isZero();
        flooders.get(0).callSuccessfully(largeRemoval(flooders.get(0)));
    }

    @Test
    void copiesOfALargeChannel_areBoundedByTheBuffers_andThoseOfASmallOneAreNot() {
        cluster = SimulatedCluster.of(1, "limits.bufferBytes", "1000000", "limits.requestBurst", "2000");
        TestClient mallory = cluster.login(0, "mallory");
        outcomes(mallory, send(250, i -> mallory.send("setLock", "channel", "hall", "lockName", "seat" + i)));
        mallory.callLock("setLock", "l");

        assertThat(outcomes(mallory, send(300, i -> readAlone(mallory, "getLock", "c"))))
                .containsOnlyKeys("0");
        Map<String, Long> ofHall = outcomes(mallory, send(300, i -> readAlone(mallory, "getLock", "hall")));
        assertThat(ofHall).containsOnlyKeys("0", "OVERLOADED");
        assertThat(ofHall.get("0")).isBetween(10L, 100L);
        cluster.runFor(1_000);
        mallory.callSuccessfully("getLock", "channel", "hall");
    }

    @Test
    void copiesOfALargeStorage_takeASmallPartOfTheBuffers_becauseEachIsCopiedOnItsWay() {
        cluster = SimulatedCluster.of(1, "limits.bufferBytes", "4000000");
        TestClient mallory = cluster.login(0, "mallory");
        JsonArray text = JsonArray.of(JsonObject.of("key", "k", "value", "x".repeat(16_000)));
        mallory.callSuccessfully("setChannelMetadata", "channel", "c", "data", text);

        Map<String, Long> reads = outcomes(mallory, send(200, i -> readAlone(mallory, "getChannelMetadata", "c")));
        assertThat(reads).containsOnlyKeys("0", "OVERLOADED");
        assertThat(reads.get("0")).isBetween(10L, 60L);
    }

    @Test
    void copiesOfALargeStorage_areBoundedForAllUsersTogether() {
        cluster = SimulatedCluster.of(3, "limits.bufferBytes", "1000000", "cluster.shards", "1");
        List<TestClient> users = IntStream.range(0, 120)
                .mapToObj(i -> cluster.login(0, "user-" + i))
                .toList();
        JsonArray text = JsonArray.of(JsonObject.of("key", "k", "value", "x".repeat(16_000)));
        users.get(0).callSuccessfully("setChannelMetadata", "channel", "c", "data", text);

        cluster.isolate(0, 600);
        JsonArray item = JsonArray.of(JsonObject.of("key", "n", "value", "1"));
        List<Long> ids = send(120, i -> users.get(i).send("setChannelMetadata", "channel", "c", "data", item));

        assertThat(IntStream.range(0, 120)
                        .filter(i -> users.get(i).reply(ids.get(i)).getInteger("errorCode") == 0))
                .hasSizeBetween(50, 80);
    }

    @Test
    @Tag(Tags.SLOW)
    void requestsUnderWay_areBoundedForAllUsersTogether_butNotAFirstOneOrARelease() {
        cluster = SimulatedCluster.of(3, "limits.bufferBytes", "1000000", "cluster.shards", "1");
        List<TestClient> users = IntStream.range(0, 24)
                .mapToObj(i -> cluster.login(0, "user-" + i))
                .toList();
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "l", "create", true);

        cluster.isolate(0, 1_500);
        users.forEach(user -> send(900, i -> user.send("getLock", "channel", "other")));
        cluster.runFor(500);
        long first = alice.send("getLock", "channel", "c");
        long second = alice.send("getLock", "channel", "c");
        long release = alice.sendLock("releaseLock", "l");

        assertThat(outcomes(alice, List.of(second))).containsOnlyKeys("TOO_MANY_IN_FLIGHT");
        assertThat(outcomes(alice, List.of(first, release))).containsOnlyKeys("0");
    }

    @Test
    void grant_excusesAFewRequestsOfEachKind_andNoneForOtherLocks() {
        cluster = SimulatedCluster.of(
                1, "limits.acquirePerSecond", "1", "limits.opsPerSecond", "1", "limits.requestBurst", "1");
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "mine", "create", true);
        alice.callLock("setLock", "other");

        alice.callRefused(RATE_LIMITED, alice.lockRequest("releaseLock", "other"));
        assertThat(outcomes(alice, send(50, i -> alice.send("getLock", "channel", "c", "only", "mine"))))
                .isEqualTo(Map.of("0", 5L, "" + RATE_LIMITED, 45L));
        alice.callLock("releaseLock", "mine");
        alice.callRefused(RATE_LIMITED, alice.lockRequest("releaseLock", "mine"));
    }

    @Test
    void renewal_passesTheRate_unlessItHasUsedItUpItself() {
        cluster = SimulatedCluster.of(1, "limits.acquirePerSecond", "1", "limits.requestBurst", "2");
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "first", "create", true);
        alice.callLock("acquireLock", "second", "create", true);

        alice.callRefused(RATE_LIMITED, alice.lockRequest("acquireLock", "second"));
        alice.callLock("acquireLock", "first");
    }

    @Test
    void release_passesTheLimitsOfItsSession_alsoBeforeTheGrantIsKnown() {
        cluster = SimulatedCluster.of(1, "limits.inFlightPerSession", "2", "limits.bytesPerSecond", "2000");
        TestClient alice = cluster.login(0, "alice");
        cluster.login(0, "bob").callLock("acquireLock", "busy", "create", true);
        alice.queueFor("busy");

        long acquire = alice.sendLock("acquireLock", "l", "create", true);
        alice.send("ping", "padding", "x".repeat(10_000));
        long other = alice.sendLock("setLock", "other");
        long release = alice.sendLock("releaseLock", "l");
        assertThat(outcomes(alice, List.of(acquire, release))).containsOnlyKeys("0");
        assertThat(outcomes(alice, List.of(other))).containsOnlyKeys("TOO_MANY_BYTES");
    }

    @Test
    void junk_slowsDownItsConnection_andNoOtherOfTheUser() {
        cluster = SimulatedCluster.of(1, "limits.bytesPerSecond", "1000");
        TestClient flooder = cluster.login(0, "mallory");
        TestClient tab = cluster.login(0, "mallory");
        tab.callLock("acquireLock", "l", "create", true);

        String heartbeat = JsonObject.of("op", "heartbeat", "n", 0, "padding", "x".repeat(60_000))
                .encode();
        IntStream.range(0, 300).forEach(i -> flooder.sendText(heartbeat));
        long ping = flooder.send("ping");
        tab.callLock("releaseLock", "l");
        assertThat(flooder.received()).isEmpty();
        assertThat(cluster.metric("rtm_delays_total{limit=\"work_per_user\"}", 0))
                .isPositive();
        flooder.reply(ping);
    }

    @Test
    void defaultLimitOfSessions_appliesOnceHalfOfTheConnectionsAreInUse() {
        cluster = SimulatedCluster.of(1, "limits.connections", "2100");
        List<TestClient> pool = IntStream.range(0, 1_050)
                .mapToObj(i -> cluster.login(0, "service"))
                .toList();

        JsonObject refusal = cluster.connect(0).callRefused(RATE_LIMITED, "login", "userId", "service");
        assertThat(refusal.getJsonObject("detail").getString("cause")).isEqualTo("TOO_MANY_SESSIONS");
        cluster.resume(0, pool.get(0));
        cluster.login(0, "alice");
    }

    @Test
    void leasesTakenForOthers_areShownAsThoseOfTheirTaker() {
        cluster = SimulatedCluster.of(1);
        JsonObject terms = JsonObject.of("lockName", "seat", "create", true, "seconds", 600, "for", "guest");
        cluster.resultOf(cluster.startApiCall(0, "POST", "hall", "leases", terms));

        JsonObject listed = Frames.objectsOf(cluster.admin(0, HttpMethod.GET, "locks"), "locks")
                .get(0);
        JsonObject shown =
                cluster.admin(0, HttpMethod.GET, "locks/MESSAGE/hall/seat").getJsonObject("lock");
        assertThat(List.of(listed, shown.getJsonObject("heldBy")))
                .allMatch(view -> "backend".equals(view.getString("takenBy")));
        assertThat(cluster.admin(0, HttpMethod.GET, "users/backend")
                        .getJsonObject("user")
                        .getLong("locks"))
                .isEqualTo(1);
    }
}
