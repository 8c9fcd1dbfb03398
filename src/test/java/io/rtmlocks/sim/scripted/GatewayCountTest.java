// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node has the same limits and gives the same answers with any number of gateways. Connections go to the gateways in turn. */
@ParameterizedClass
@ValueSource(strings = {"1", "8"})
@Tag(Tags.SIMULATION)
class GatewayCountTest {

    @Parameter
    private String gateways;

    private SimulatedCluster cluster;

    private void start(int nodes, String... settings) {
        Stream<String> shape = Stream.of("http.threads", gateways, "cluster.shards", "2");
        cluster = SimulatedCluster.of(
                nodes, Stream.concat(shape, Stream.of(settings)).toArray(String[]::new));
    }

    private TestClient owner(String userId, String lockName) {
        TestClient owner = cluster.login(0, userId);
        owner.callLock("acquireLock", lockName, "create", true, "ttl", 300);
        return owner;
    }

    private static long sendResume(TestClient client, TestClient previous) {
        client.continueRequestIdsOf(previous);
        return client.send(
                "login", "userId", previous.loginReply.getString("userId"), "resumeToken", previous.resumeToken);
    }

    private void resumeAndClose(int node, TestClient previous, int code) {
        TestClient client = cluster.connect(node);
        cluster.sendInOneTurn(node, () -> {
            sendResume(client, previous);
            client.close(code);
        });
    }

    @ParameterizedTest
    @CsvSource({"0, 10", "1, 30"})
    void ownerResumesAndThenDisconnects_onlyAMoveToAnotherNodeExtendsItsTtl(int node, long seconds) {
        start(3);
        TestClient bob = cluster.login(2, "bob");
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "l", "create", true, "ttl", 10);
        cluster.resume(node, alice).disconnect();

        cluster.runFor((seconds - 1) * 1_000);
        bob.callRefused(-14007, bob.lockRequest("acquireLock", "l"));
        cluster.runFor(2_000);
        bob.callLock("acquireLock", "l");
    }

    @ParameterizedTest
    @CsvSource({"0, 1000", "0, 1001", "0, 4001", "1, 1000", "1, 4001"})
    void closeDuringAResume_releasesTheLocks(int node, int code) {
        start(3);
        TestClient alice = owner("alice", "l");
        TestClient bob = cluster.login(2, "bob");
        bob.subscribe();
        alice.disconnect();

        resumeAndClose(node, alice, code);

        assertThat(bob.lockEvent("RELEASED").getString("cause")).isEqualTo("LOGOUT");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void reloadDuringAResume_keepsTheLocks_alsoOfAUserWhoWasOnceSignedOut(int node) {
        start(3);
        cluster.admin(0, HttpMethod.POST, "users/alice/sign-out");
        cluster.runFor(2_000);
        TestClient alice = owner("alice", "l");
        alice.disconnect();

        resumeAndClose(node, alice, 4001);
        cluster.runFor(200);
        TestClient reloaded = cluster.resume(2, alice);
        cluster.runFor(30_000);

        assertThat(reloaded.lockView("l").getString("owner")).isEqualTo("alice");
        reloaded.callLock("releaseLock", "l");
    }

    /** Without {@code attempt}, chance decides which of two logins has the higher epoch, so there are several owners. */
    @Test
    void reloadDuringAFailover_closedConnectionLeavesTheSessionToItsSuccessor() {
        start(3);
        List<TestClient> owners =
                IntStream.range(0, 8).mapToObj(i -> owner("alice", "l" + i)).toList();
        cluster.kill(0);
        cluster.runFor(15_000);

        // Node 1 finds the shard of the sessions no earlier than node 2.
        List<TestClient> closed =
                owners.stream().map(each -> cluster.connect(1)).toList();
        List<TestClient> reloaded = new ArrayList<>();
        for (int i = 0; i < owners.size(); i++) {
            cluster.process(1).pause();
            sendResume(closed.get(i), owners.get(i));
            closed.get(i).close(4001);
            reloaded.add(cluster.connect(2));
            sendResume(reloaded.get(i), owners.get(i));
            cluster.runFor(150);
            cluster.process(1).resume();
            cluster.runFor(500);
        }
        cluster.runFor(30_000);

        assertThat(reloaded).noneMatch(TestClient::isClosed);
        IntStream.range(0, owners.size()).forEach(i -> reloaded.get(i).callLock("releaseLock", "l" + i));
    }

    @Test
    void adminApi_namesTheNodeOfAnOwnerAtAnyGateway() {
        start(1);
        for (int i = 0; i < 8; i++) {
            owner("alice", "l" + i);

            JsonObject lock =
                    cluster.admin(0, HttpMethod.GET, "locks/MESSAGE/c/l" + i).getJsonObject("lock");
            assertThat(lock.getJsonObject("heldBy").getString("node")).isEqualTo("n0");
        }
    }

    /** The event has a little more than 8 KiB, which is two units for each receiver. The first gateway has no receiver of it at first. */
    @ParameterizedTest
    @CsvSource({"5, 10", "30, 60", "100, 128"})
    void event_costsItsPublisherForTheReceiversAtAllGateways(int receivers, long units) {
        start(1);
        TestClient clerk = cluster.login(0, "clerk");
        clerk.subscribe();
        clerk.callSuccessfully(
                "setChannelMetadata", "channel", "c", "data", MetadataItems.of("large", "x".repeat(8_192)));
        List<TestClient> audience = IntStream.range(0, receivers)
                .mapToObj(i -> cluster.login(0, "buyer" + i))
                .toList();
        long withoutAudience = costOfAWrite("alice");

        audience.forEach(each -> each.subscribe("withStorage", true));
        assertThat(costOfAWrite("bob") - withoutAudience).isBetween(units - 1, units + units / 10);

        audience.stream().skip(1).forEach(each -> each.callSuccessfully("unsubscribe", "channel", "c"));
        assertThat(costOfAWrite("carol") - withoutAudience).isEqualTo(2);

        audience.forEach(each -> each.subscribe("withStorage", true));
        audience.forEach(TestClient::subscribe);
        assertThat(costOfAWrite("dave") - withoutAudience).isLessThanOrEqualTo(2);
    }

    private long costOfAWrite(String userId) {
        cluster.login(0, userId)
                .callSuccessfully("setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", userId));
        return cluster.node(0).core().accounts().usageOf(userId).work();
    }

    @Test
    void lease_exemptsFiveRequestsASecondAtTheWholeNode() {
        start(1, "limits.workPerSecond", "1", "limits.requestBurst", "50");
        JsonObject terms = JsonObject.of("lockName", "l", "seconds", 300, "create", true);
        String lease = cluster.resultOf(cluster.startApiCall(0, "POST", "c", "leases", terms))
                .getString("id");
        TestClient backend = cluster.login(0, "backend");
        IntStream.range(0, 10).forEach(i -> backend.call("ping", "padding", "x".repeat(60_000)));

        for (int round = 0; round < 2; round++) {
            List<Future<JsonObject>> calls = IntStream.range(0, 40)
                    .mapToObj(i -> cluster.startApiCall(0, "GET", "c", "leases/" + lease, JsonObject.of()))
                    .toList();

            assertThat(calls)
                    .filteredOn(call -> cluster.resultOf(call).getInteger("httpStatus") == 200)
                    .hasSize(5);
            cluster.runFor(1_500);
        }
    }

    @Test
    void resumesBeyondFourHundred_waitForTheirTurn() {
        start(1);
        List<TestClient> owners = IntStream.range(0, 440)
                .mapToObj(i -> owner("user" + i, "l" + i))
                .toList();
        List<TestClient> clients =
                owners.stream().map(each -> cluster.connect(0)).toList();

        cluster.sendInOneTurn(0, () -> IntStream.range(0, 440).forEach(i -> sendResume(clients.get(i), owners.get(i))));

        clients.forEach(each -> each.take("a resumed session", frame -> frame.getBoolean("resumed", false)));
        assertThat(cluster.metric("rtm_delays_total{limit=\"login_queue\"}", 0)).isEqualTo(40);
    }
}
