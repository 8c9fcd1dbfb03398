// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static io.rtmlocks.gateway.MisbehaviourScenario.tokenOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.gateway.MisbehaviourScenario;
import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.gateway.socket.ClientSocket;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.node.SimulatedNode;
import io.rtmlocks.sim.client.Worker;
import io.rtmlocks.sim.runtime.SimulatedCall;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a user causes or leaves behind counts for that user, and takes nothing from the others. */
@Tag(Tags.SIMULATION)
class UserFootprintTest {

    private static final int RATE_LIMITED = -10021;
    private static final int BUDGET_BYTES = 400_000;
    private static final String[] SMALL_ALLOWANCE = {"limits.workPerSecond", "1", "limits.requestBurst", "50"};

    private SimulatedCluster cluster;

    @Test
    void closedSessionsBeyondTheBudget_thoseOfTheHeavyUserAreForgotten() {
        cluster = SimulatedCluster.of(1, "limits.closedSessionBytes", "" + BUDGET_BYTES);
        TestClient idle = closed(cluster.login(0, "alice"));
        TestClient ownerOfBob = closed(owner("bob"));
        TestClient firstOfBob = closed(cluster.login(0, "bob"));

        IntStream.range(0, 150).forEach(i -> closed(cluster.login(0, "bob")));
        cluster.runFor(500);

        assertThat(cluster.metric("rtm_closed_session_bytes", 0)).isBetween(BUDGET_BYTES * 0.75, BUDGET_BYTES * 1.0);
        assertThat(cluster.metric("rtm_refusals_total{limit=\"closed_session_bytes\"}", 0))
                .isPositive();
        assertThat(cluster.connect(0).login("bob", firstOfBob.resumeToken).getBoolean("resumed"))
                .isFalse();
        cluster.resume(0, idle);
        assertThat(cluster.resume(0, ownerOfBob).loginReply.getJsonArray("held"))
                .hasSize(1);
    }

    @Test
    void closedSessionsOfManyUsers_anOwnerOutlastsThoseWithNothing() {
        cluster = SimulatedCluster.of(1, "limits.closedSessionBytes", "" + BUDGET_BYTES);
        TestClient owner = closed(owner("alice"));

        IntStream.range(0, 150).forEach(i -> closed(cluster.login(0, "user" + i)));
        cluster.runFor(500);

        assertThat(cluster.metric("rtm_closed_session_bytes", 0)).isLessThanOrEqualTo(BUDGET_BYTES);
        assertThat(cluster.resume(0, owner).loginReply.getJsonArray("held")).hasSize(1);
    }

    @Test
    void forgottenSession_isNotKeptForItsPendingRequests() {
        cluster = SimulatedCluster.of(1, "limits.closedSessionBytes", "1");
        owner("alice");
        long bytesBefore = reachableSessionBytes();
        TestClient bob = cluster.login(0, "bob");
        bob.queueFor("l");
        cluster.runFor(4_000);

        bob.disconnect();
        cluster.runFor(3_000);

        assertThat(cluster.metric("rtm_closed_session_bytes", 0)).isZero();
        assertThat(reachableSessionBytes()).isEqualTo(bytesBefore);
    }

    @Test
    void closedSession_doesNotKeepTheLoginThatResumedIt() {
        cluster = SimulatedCluster.of(1);
        TestClient bob = closed(cluster.resume(0, owner("bob")));

        cluster.runFor(20_000);

        assertThat(ReachableHeap.bytesByClass(cluster.node(0).core().gateways()))
                .containsKey(ClientSession.class.getName())
                .doesNotContainKeys("io.rtmlocks.gateway.Login", ClientSocket.class.getName());
        cluster.resume(0, bob);
    }

    @Test
    void lossesThatAConnectedSessionRemembers_areCountedAndForgotten() {
        cluster = SimulatedCluster.of(1, "limits.closedSessionBytes", "20000");
        TestClient loser = cluster.login(0, "bob");
        TestClient taker = cluster.login(0, "bob");
        long bytesBefore = reachableBytes();

        for (int i = 0; i < 60; i++) {
            String name = "ł" + i + "x".repeat(240);
            loser.callLock("acquireLock", name, "create", true);
            taker.callLock("removeLock", name);
            loser.sessionEvent("LOCK_LOST");
            assertThat(cluster.metric("rtm_closed_session_bytes", 0)).isLessThan(30_000);
        }
        cluster.runFor(1_000);

        assertThat(reachableBytes() - bytesBefore).isLessThan(25_000);
        loser.callSuccessfully("ping");
    }

    @Test
    void largeAcquire_isNotKeptAfterItsReply_evenBehindAWait() {
        cluster = SimulatedCluster.of(1);
        owner("alice");
        TestClient bob = cluster.login(0, "bob");
        bob.queueFor("l");
        long bytesBefore = reachableBytes();

        bob.call("acquireLock", "channel", "c", "lockNames", names(100, "x".repeat(240)));
        cluster.runFor(1_000);

        assertThat(reachableBytes() - bytesBefore).isLessThan(4_000);
    }

    @Test
    void resume_writesNoWaitThatTheShardHas_andIsChargedForThem() {
        cluster = SimulatedCluster.of(1, "cluster.shards", "1");
        JsonArray names = names(100, "");
        cluster.login(0, "alice").callSuccessfully("acquireLock", "channel", "c", "lockNames", names, "create", true);
        TestClient bob = cluster.login(0, "bob");
        names.forEach(name -> bob.sendLock("acquireLock", (String) name, "retry", true));
        cluster.runFor(1_000);
        double commandsBefore = cluster.metric("rtm_log_commands_total", 0);
        long workBefore = workOf("bob");

        assertThat(cluster.resume(0, bob).loginReply.getJsonArray("waiting")).hasSize(100);

        assertThat(cluster.metric("rtm_log_commands_total", 0) - commandsBefore).isLessThan(5);
        assertThat(workOf("bob") - workBefore).isGreaterThan(100);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "0, false", "1, true", "1, false"})
    @Tag(Tags.SLOW)
    void resume_reportsThePositionOfAWaitThatIsNotSentAgain(int node, boolean wasClosed) {
        cluster = SimulatedCluster.of(3);
        owner("alice");
        TestClient bob = cluster.login(0, "bob");
        bob.sendLock("acquireLock", "l", "retry", true, "withPosition", true);
        bob.sessionEvent("WAITING");
        if (wasClosed) {
            bob.disconnect();
        }
        cluster.runFor(1_000);

        TestClient resumed = cluster.resume(node, bob);
        cluster.runFor(1_000);

        assertThat(resumed.received()).anyMatch(frame -> "WAITING".equals(frame.getString("type")));
    }

    @Test
    void spentAllowance_aSessionIsResumedFiveTimesASecond() {
        cluster = SimulatedCluster.of(1, SMALL_ALLOWANCE);
        TestClient bob = owner("bob");
        spendAllowanceOf("bob");
        List<TestClient> connections =
                IntStream.range(0, 8).mapToObj(i -> cluster.connect(0)).toList();

        cluster.sendInOneTurn(
                0,
                () -> connections.forEach(each -> each.send("login", "userId", "bob", "resumeToken", bob.resumeToken)));
        cluster.runFor(1_000);

        assertThat(connections.stream().flatMap(each -> each.received().stream()))
                .filteredOn(reply -> reply.getInteger("errorCode") == RATE_LIMITED)
                .hasSize(3);
    }

    @Test
    void spentAllowance_theTokenOfAnEndedSessionOpensNoNewOne() {
        cluster = SimulatedCluster.of(1, SMALL_ALLOWANCE);
        TestClient ended = cluster.login(0, "bob");
        ended.callSuccessfully("logout");
        spendAllowanceOf("bob");

        cluster.connect(0).callRefused(RATE_LIMITED, "login", "userId", "bob", "resumeToken", ended.resumeToken);
    }

    @Test
    void spentAllowance_inventedLeasesAreRefusedOnceTheUnverifiedLimitIsReached() {
        cluster = SimulatedCluster.of(1, SMALL_ALLOWANCE);
        spendAllowanceOf("backend");

        List<Integer> statuses = new ArrayList<>();
        for (int i = 0; i < 2_600; i++) {
            JsonObject response =
                    cluster.resultOf(cluster.startApiCall(0, "GET", "c", "leases/invented" + i, new JsonObject()));
            statuses.add(response.getInteger("httpStatus"));
        }

        assertThat(statuses.subList(0, 2_000)).containsOnly(410);
        assertThat(statuses.subList(2_000, 2_600)).contains(429);
    }

    @Test
    void spentAllowance_inventedLeasesCountAsUnverifiedIfTheCallerHangsUp() {
        cluster = SimulatedCluster.of(3, SMALL_ALLOWANCE);
        spendAllowanceOf("backend");
        SimulatedNode node = cluster.node(0);

        for (int i = 0; i < 2_100; i++) {
            ChannelKey channel = new ChannelKey(ChannelType.MESSAGE, "c");
            Worker.Job job = new Worker.Job("", "DELETE", "leases/invented" + i, channel, new JsonObject(), false);
            SimulatedCall call = new SimulatedCall(job, "", (status, body) -> {});
            node.process().run(() -> node.platform().accept(call.asRequest()));
            cluster.runFor(0);
            call.close(node.process()::run);
            cluster.runFor(0);
        }

        assertThat(cluster.metric("rtm_refusals_total{limit=\"work_per_user\"}", 0))
                .isGreaterThan(50);
    }

    @Test
    void ticketsThatAreBeingSigned_countAsRequestsInFlight() {
        cluster = SimulatedCluster.of(1, "cluster.secret", "s".repeat(32), "limits.inFlightPerSession", "3");
        TestClient bob = owner("bob");
        List<Long> ids = IntStream.range(0, 3)
                .mapToObj(i -> bob.sendLock("getTicket", "l"))
                .toList();
        cluster.runFor(100);

        bob.callRefused(RATE_LIMITED, bob.lockRequest("getTicket", "l"));

        assertThat(ids).allMatch(id -> bob.reply(id).containsKey("ticket"));
        bob.callLock("getTicket", "l");
    }

    @Test
    void acquireWithoutCreate_makesNoLockPermanent_evenWithTheRightSet() {
        cluster = SimulatedCluster.of(1, MisbehaviourScenario.settings());
        for (String right : List.of("create", "set")) {
            TestClient bob = cluster.connect(0);
            bob.callSuccessfully(
                    "login", "userId", "bob", "token", tokenOf("bob", List.of("c=acquire,release," + right)));
            bob.callLock("acquireLock", right, "create", true);
            bob.callLock("releaseLock", right);
            bob.callLock("acquireLock", right);
            bob.callSuccessfully("logout");
        }

        cluster.runFor(310_000);

        TestClient alice = cluster.connect(0);
        alice.callSuccessfully("login", "userId", "alice", "token", tokenOf("alice", List.of("c=get")));
        assertThat(alice.callSuccessfully("getLock", "channel", "c").getJsonArray("locks"))
                .isEmpty();
    }

    /** The gateway knows such a wait only from the shard's report, and sends it again if the shard has forgotten the session. */
    @Test
    void waitFromAnotherNode_makesNoLockPermanentWhenItIsSentAgain() {
        // Bob has to return to the same gateway, which remembers his session a second longer than the shard.
        cluster = SimulatedCluster.of(
                3,
                MisbehaviourScenario.settings(
                        "session.rememberedMs", "40000", "lock.ttlMaxSeconds", "10", "http.threads", "1"));
        TestClient alice = page(0, "alice", null);
        alice.callLock("acquireLock", "l", "create", true);
        TestClient bob = page(0, "bob", null);
        bob.send(bob.lockRequest("acquireLock", "l", "create", true, "retry", true)
                .put("id", 100));
        cluster.runFor(1_000);
        TestClient moved = closed(page(1, "bob", bob.loginReply.getString("resumeToken")));
        cluster.runFor(40_500);

        TestClient returned = page(1, "bob", moved.loginReply.getString("resumeToken"));
        assertThat(returned.loginReply.getJsonArray("waiting")).hasSize(1);
        returned.callSuccessfully("logout");
        alice.callLock("releaseLock", "l");
        cluster.runFor(90_000);

        assertThat(alice.callSuccessfully("getLock", "channel", "c").getJsonArray("locks"))
                .isEmpty();
    }

    private TestClient page(int node, String userId, String resumeToken) {
        TestClient client = cluster.connect(node);
        String token = tokenOf(userId, List.of("c=get,create,acquire,release"));
        client.loginReply =
                client.callSuccessfully("login", "userId", userId, "token", token, "resumeToken", resumeToken);
        return client;
    }

    private TestClient owner(String userId) {
        TestClient client = cluster.login(0, userId);
        client.callLock("acquireLock", "l", "create", true, "ttl", 60);
        return client;
    }

    private static TestClient closed(TestClient client) {
        client.disconnect();
        return client;
    }

    private static JsonArray names(int count, String suffix) {
        return new JsonArray(IntStream.range(0, count).mapToObj(i -> i + suffix).toList());
    }

    private void spendAllowanceOf(String userId) {
        TestClient client = cluster.login(0, userId);
        IntStream.range(0, 10).forEach(i -> client.call("ping", "padding", "x".repeat(60_000)));
    }

    private long workOf(String userId) {
        return cluster.node(0).core().accounts().usageOf(userId).work();
    }

    private long reachableSessionBytes() {
        return ReachableHeap.bytesByClass(cluster.node(0).core().gateways())
                .getOrDefault(ClientSession.class.getName(), 0L);
    }

    private long reachableBytes() {
        return ReachableHeap.bytesOf(cluster.node(0).core().gateways());
    }
}
