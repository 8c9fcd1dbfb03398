// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static io.rtmlocks.gateway.MisbehavingUser.SECRET;
import static io.rtmlocks.gateway.MisbehavingUser.SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.HttpRequests;
import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Honest users beside a {@link MisbehavingUser} and its {@link MisbehavingCaller}, on any kind of cluster. Alice owns a lock all the time,
 * a backend has leases, Bob and Carol take turns at another lock, and a watcher follows them. Each of their requests must succeed, and they
 * must get every event.
 */
public final class MisbehaviourScenario {

    public static final int HONEST_USERS = 4;

    private static final String LOGIN_SECRET = "a secret that signs the login tokens of this test";

    private final TestClient alice;
    private final TestClient watcher;
    private final long tokenOfAlice;
    private final HttpRequests http;
    private final String tokenOfBackend = tokenOf("backend", List.of("*=*"));
    private final Map<String, JsonObject> leasesByChannel = new TreeMap<>();
    private final MisbehavingUser mallory;
    private final MisbehavingCaller caller;
    private TestClient owner;
    private TestClient next;
    private long seq;
    private int disturbances;

    /** The settings that the nodes need, and further keys and values. */
    public static String[] settings(String... more) {
        Stream<String> own = Stream.of(
                "auth.mode",
                "jwt",
                "auth.hmacSecret",
                LOGIN_SECRET,
                "cluster.secret",
                "a secret of the cluster, from which tickets get their key",
                "cluster.shards",
                "2");
        return Stream.concat(own, Stream.of(more)).toArray(String[]::new);
    }

    public static String tokenOf(String userId, List<String> rights) {
        return new TokenBuilder(userId, Instant.now().plus(Duration.ofHours(2)))
                .allow(rights)
                .sign(TokenKey.ofSecret(LOGIN_SECRET));
    }

    /** See {@link MisbehavingUser#MisbehavingUser}. */
    public MisbehaviourScenario(Supplier<TestClient> connector, HttpRequests http, IntUnaryOperator choices) {
        this.http = http;
        alice = logIn(connector, "alice");
        watcher = logIn(connector, "watcher");
        owner = logIn(connector, "bob");
        next = logIn(connector, "carol");
        for (String channel : List.of(SECRET, SHARED)) {
            alice.callSuccessfully("setChannelMetadata", "channel", channel, "data", MetadataItems.of("k", "private"));
            JsonObject lease =
                    JsonObject.of("lockName", MisbehavingCaller.LEASED_LOCK, "seconds", 7_200, "create", true);
            leasesByChannel.put(channel, callAsBackend("POST", channel, "leases", lease));
        }
        alice.callSuccessfully("acquireLock", "channel", SECRET, "lockName", "held", "create", true);
        tokenOfAlice = alice.callLock("acquireLock", "held", "create", true).getLong("fencingToken");
        owner.callLock("acquireLock", "turn", "create", true);
        seq = watcher.subscribe().getLong("seq");
        mallory = new MisbehavingUser(
                connector, choices, rights -> tokenOf(MisbehavingUser.NAME, rights), List.of("held", "turn"));
        caller = new MisbehavingCaller(
                http,
                choices,
                tokenOf(MisbehavingUser.NAME, MisbehavingUser.RIGHTS),
                leasesByChannel.values().stream()
                        .map(lease -> lease.getString("id"))
                        .toList(),
                mallory.counts());
    }

    private JsonObject callAsBackend(String method, String channel, String path, JsonObject body) {
        HttpRequests.Response response = http.call(
                MisbehavingCaller.apiRequest(tokenOfBackend, MisbehavingCaller.KEY, method, channel, path, body));
        assertThat(response.status()).as(response.body()).isBetween(200, 201);
        return new JsonObject(response.body());
    }

    private static TestClient logIn(Supplier<TestClient> connector, String userId) {
        TestClient client = connector.get();
        client.callSuccessfully("login", "userId", userId, "token", tokenOf(userId, List.of("*=*")));
        return client;
    }

    public MisbehavingUser mallory() {
        return mallory;
    }

    /** The lock passes to the next honest user while the other one acts. */
    public void takeTurn() {
        mallory.act();
        JsonObject wait = next.lockRequest("acquireLock", "turn", "retry", true, "create", true);
        mallory.act();
        next.send(wait);
        caller.act();
        owner.callLock("releaseLock", "turn");
        mallory.act();
        if (next.reply(wait.getLong("id")).getInteger("errorCode") != 0) {
            disturbances++;
            next.callSuccessfully(wait);
        }
        awaitEventsUpTo(seq + 2);
        TestClient former = owner;
        owner = next;
        next = former;
    }

    private void awaitEventsUpTo(long lastSeq) {
        while (seq < lastSeq) {
            JsonObject event = watcher.nextFrame();
            if ("SNAPSHOT".equals(event.getString("eventType"))) {
                disturbances++;
                seq = event.getLong("seq");
            } else {
                assertThat(event.getLong("seq")).as(event.encode()).isEqualTo(++seq);
            }
        }
    }

    /** How often a request had to be repeated, or a snapshot took the place of events. Only an election is a reason for that. */
    public int disturbances() {
        return disturbances;
    }

    public JsonArray locksOfMallory() {
        return alice.callSuccessfully("getLock", "channel", MisbehavingUser.OWN).getJsonArray("locks");
    }

    /** The user who misbehaves goes away. The others have kept their connections and grants. */
    public void finish() {
        mallory.vanish();
        caller.hangUp();
        leasesByChannel.forEach((channel, lease) -> {
            JsonObject now = callAsBackend("GET", channel, "leases/" + lease.getString("id"), JsonObject.of());
            assertThat(now.getJsonArray("locks")).isEqualTo(lease.getJsonArray("locks"));
        });
        alice.callLock("getTicket", "held", "fencingToken", tokenOfAlice);
        owner.callLock("getTicket", "turn");
        for (TestClient honest : List.of(alice, owner, next)) {
            assertThat(honest.received()).noneMatch(frame -> frame.containsKey("event"));
        }
    }
}
