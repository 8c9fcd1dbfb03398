// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.TableFiller;
import io.rtmlocks.sim.client.Frames;
import io.rtmlocks.sim.client.Worker;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever is short, every operation that keeps or frees a lock succeeds on every transport, while new work of the same user is refused
 * before it, and after it unless the freed locks have made room. The user is {@code backend}, as which a node without tokens takes the
 * callers of the HTTP API.
 */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class LocksUnderPressureTest {

    private static final String USER = "backend";

    private enum Pressure {
        FULL_DISK("DISK_FULL", 1, "data.dir", "simulated"),
        FULL_STATE("STATE_FULL", 1, "limits.stateBytes", "1000000", "limits.statePercentPerUser", "100"),
        FULL_KEYS("KEYS_FULL", 1, "limits.stateBytes", "1000000"),
        OVERLOADED_SHARD("OVERLOADED", 3),
        SPENT_ALLOWANCE("TOO_MUCH_WORK", 1, "limits.workPerSecond", "1", "limits.requestBurst", "50");

        private final String cause;
        private final int nodes;
        private final List<String> settings;

        Pressure(String cause, int nodes, String... settings) {
            this.cause = cause;
            this.nodes = nodes;
            this.settings = List.of(settings);
        }
    }

    private SimulatedCluster cluster;
    private int node;
    private boolean usesKeys;
    private int calls;

    private void start(Pressure pressure) {
        String[] settings = Stream.concat(Stream.of("cluster.shards", "1"), pressure.settings.stream())
                .toArray(String[]::new);
        usesKeys = pressure == Pressure.FULL_KEYS;
        cluster = SimulatedCluster.of(pressure.nodes, settings);
        node = IntStream.range(0, pressure.nodes)
                .filter(number -> cluster.metric("rtm_shards_led", number) == 1)
                .findAny()
                .orElseThrow();
    }

    private void apply(Pressure pressure) {
        switch (pressure) {
            case FULL_DISK -> {
                cluster.fillDisk(node);
                writeUntilRefused(number -> "one");
            }
            case FULL_STATE -> {
                writeUntilRefused(number -> "channel" + number);
                acquireUntilRefused();
            }
            case FULL_KEYS -> useKeysUntilRefused();
            case OVERLOADED_SHARD -> fillBacklog();
            case SPENT_ALLOWANCE -> {
                TestClient client = cluster.login(node, USER);
                IntStream.range(0, 10).forEach(i -> client.call("ping", "padding", "x".repeat(60_000)));
            }
        }
    }

    private void writeUntilRefused(IntFunction<String> channel) {
        for (int number = 0; ; number++) {
            TestClient filler = cluster.login(node, "filler" + number);
            JsonArray data = MetadataItems.of("k", number + "x".repeat(2_000));
            if (filler.call("setChannelMetadata", "channel", channel.apply(number), "data", data)
                            .getInteger("errorCode")
                    != 0) {
                return;
            }
        }
    }

    /** Fills the room that permanent state leaves. */
    private void acquireUntilRefused() {
        JsonObject reply;
        int number = 0;
        do {
            TestClient owner = cluster.login(node, "filler" + number++);
            reply = owner.call("acquireLock", "channel", "held" + number, "lockName", "l", "create", true);
        } while (reply.getInteger("errorCode") == 0);
    }

    private void useKeysUntilRefused() {
        JsonObject response;
        do {
            response = cluster.resultOf(api("PATCH", "storage", "data", MetadataItems.of("k", "v")));
        } while (response.getInteger("httpStatus") == 200);
    }

    /** The leader cannot commit for less time than it takes to lose its office. No user exceeds a rate or an allowance. */
    private void fillBacklog() {
        List<TestClient> crowd = IntStream.range(0, 11)
                .mapToObj(i -> cluster.login(node, "user" + i))
                .toList();
        cluster.isolate(node, 600);
        cluster.sendInOneTurn(
                node,
                () -> crowd.forEach(user ->
                        IntStream.range(0, 1_000).forEach(i -> user.send("setLock", "channel", "d", "lockName", "l"))));
        // Lets each gateway send its batch, so that no later request can overtake the backlog.
        cluster.runFor(0);
    }

    private Future<JsonObject> api(String method, String path, Object... fields) {
        JsonObject body = new JsonObject();
        for (int i = 0; i < fields.length; i += 2) {
            body.put((String) fields[i], fields[i + 1]);
        }
        return cluster.startApiCall(
                node, new Worker.Job("key" + ++calls, method, path, TableFiller.channel("c"), body, usesKeys));
    }

    private Future<JsonObject> startLease(String lockName) {
        return api("POST", "leases", "lockName", lockName, "create", true, "seconds", 20);
    }

    private void assertNewWorkIsRefused(Pressure pressure) {
        assertThat(cluster.resultOf(startLease("new")).getString("cause")).isEqualTo(pressure.cause);
    }

    static Stream<Arguments> pressuresAndTransports() {
        return Stream.of(Pressure.values()).flatMap(each -> Stream.of(arguments(each, false), arguments(each, true)));
    }

    private TestClient connect(boolean isOverHttp) {
        return isOverHttp ? cluster.connectOverHttp(node) : cluster.connect(node);
    }

    private TestClient owner(boolean isOverHttp, String... lockNames) {
        TestClient client = connect(isOverHttp);
        client.login(USER);
        client.callSuccessfully(
                "acquireLock", "channel", "c", "lockNames", JsonArray.of((Object[]) lockNames), "create", true);
        return client;
    }

    @ParameterizedTest(name = "{0}, over HTTP: {1}")
    @MethodSource("pressuresAndTransports")
    void session_keepsAndFreesItsLocks(Pressure pressure, boolean isOverHttp) {
        start(pressure);
        TestClient owner = owner(isOverHttp, "kept", "released", "committed", "first", "second");
        TestClient leaving = owner(isOverHttp, "left");
        TestClient dropped = owner(isOverHttp, "resumed");
        owner.callSuccessfully("subscribe", "channel", "watched");
        long wait = owner.queueFor("resumed");
        apply(pressure);

        assertNewWorkIsRefused(pressure);
        List<Long> requests = List.of(
                owner.send("ping"),
                owner.sendLock("acquireLock", "kept"),
                owner.send("getLock", "channel", "c", "only", "kept"),
                owner.sendLock("releaseLock", "released"),
                owner.send("releaseLock", "channel", "c", "lockNames", JsonArray.of("first", "second")),
                owner.sendLock("commitLock", "committed"),
                owner.sendLock("cancelAcquire", "resumed"),
                owner.send("unsubscribe", "channel", "watched"),
                owner.send("subscribe", "channel", "c"));
        long logout = leaving.send("logout");
        TestClient resumed = connect(isOverHttp);
        resumed.continueRequestIdsOf(dropped);
        long resume = resumed.send("login", "userId", USER, "resumeToken", dropped.resumeToken);
        cluster.runFor(4 * SimulatedConnection.DELAY_MILLIS_MAX);
        if (pressure != Pressure.FULL_STATE) {
            assertNewWorkIsRefused(pressure);
        }

        assertThat(requests.stream().map(owner::reply)).allMatch(reply -> reply.getInteger("errorCode") == 0);
        assertThat(owner.reply(wait).getJsonObject("detail").getString("cause")).isEqualTo("CANCELLED");
        assertThat(leaving.reply(logout).getInteger("errorCode")).isZero();
        assertThat(resumed.reply(resume).getBoolean("resumed")).isTrue();
        cluster.runFor(30_000);
        assertThat(heldLocks()).containsExactlyInAnyOrder("kept", "resumed");
    }

    @ParameterizedTest
    @EnumSource
    void lease_isKeptAndFreed(Pressure pressure) {
        start(pressure);
        Map<String, String> paths = Stream.of("extended", "ended", "committed")
                .collect(toMap(
                        name -> name,
                        name -> "leases/" + cluster.resultOf(startLease(name)).getString("id")));
        apply(pressure);

        assertNewWorkIsRefused(pressure);
        List<Future<JsonObject>> calls = List.of(
                api("GET", paths.get("extended")),
                api("PATCH", paths.get("extended"), "seconds", 600),
                api("DELETE", paths.get("ended")),
                api("POST", paths.get("committed") + "/commit"));
        if (pressure != Pressure.FULL_STATE) {
            assertNewWorkIsRefused(pressure);
        }

        assertThat(calls.stream().map(call -> cluster.resultOf(call).getInteger("httpStatus")))
                .containsExactly(200, 200, 204, 200);
        cluster.runFor(30_000);
        assertThat(heldLocks()).containsExactly("extended");
    }

    private List<String> heldLocks() {
        JsonObject all = cluster.admin(node, HttpMethod.GET, "locks");
        return Frames.objectsOf(all, "locks").stream()
                .filter(lock -> !lock.getString("owner").isEmpty())
                .filter(lock -> !lock.getString("owner").startsWith("filler"))
                .map(lock -> lock.getString("lockName"))
                .toList();
    }
}
