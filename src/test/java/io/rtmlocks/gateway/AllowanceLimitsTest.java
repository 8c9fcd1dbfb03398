// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Tags;
import io.rtmlocks.admin.AdminClient;
import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.ops.Scrape;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The allowance of a user and of an address, as clients meet it (protocol.md §4). */
@Tag(Tags.SLOW)
class AllowanceLimitsTest {

    private static final String SECRET = "0123456789012345678901234567890123456789";

    private RunningNode node;

    @AfterEach
    void stop() {
        node.close();
    }

    private static void assertRefused(String cause, JsonObject reply) {
        TestClient.assertRefused(-10021, reply);
        assertThat(reply.getJsonObject("detail").getString("cause")).isEqualTo(cause);
        assertThat(reply.getLong("retryAfterMs")).isPositive();
    }

    /** A large ping is never refused. It leaves the allowance so far in debt that it takes ten seconds to recover. */
    private static void useUp(TestClient client) {
        client.callSuccessfully("ping", "x", "x".repeat(60_000));
    }

    @Test
    void usedUpAllowance_refusesAllSessionsOfTheUser_butKeepsAndFreesLocks() {
        node = RunningNode.with("limits.workPerSecond", "2", "limits.requestBurst", "8", "http.threads", "2");
        TestClient first = node.login("alice");
        TestClient overHttp = node.overHttp().login("alice");
        first.callLock("acquireLock", "l", "create", true);
        useUp(overHttp);
        assertRefused("TOO_MUCH_WORK", first.call("subscribe", "channel", "c"));
        useUp(first);
        assertRefused("TOO_MUCH_WORK", overHttp.call("getLock", "channel", "c"));
        useUp(overHttp);
        assertRefused("TOO_MUCH_WORK", node.connect().call("login", "userId", "alice"));
        TestClient resumed = node.resume("alice", first);
        resumed.callSuccessfully("getLock", "channel", "c", "only", "l");
        resumed.callLock("releaseLock", "l");
        node.login("bob").callLock("acquireLock", "l");
    }

    @Test
    void sessionsOverTheLimit_areRefusedUntilOneCloses_butResume() {
        node = RunningNode.with("limits.sessionsPerUser", "2");
        TestClient first = node.login("alice");
        TestClient second = node.login("alice");
        TestClient third = node.connect();
        assertRefused("TOO_MANY_SESSIONS", third.call("login", "userId", "alice"));
        assertThat(third.closeCode()).isEqualTo(1013);
        node.login("bob");
        node.resume("alice", first);
        second.close(1000);
        Awaitility.await()
                .until(() -> node.connect().call("login", "userId", "alice").getInteger("errorCode") == 0);
    }

    @Test
    void refusedTokens_useUpTheAllowanceOfTheirAddress_whichStillResumes() {
        node = RunningNode.with(
                "auth.mode", "jwt", "auth.hmacSecret", SECRET, "limits.handshakesPerSecondPerAddress", "10");
        String token = new TokenBuilder("alice", Instant.now().plusSeconds(600)).sign(TokenKey.ofSecret(SECRET));
        String resumeToken = login("alice", token, "").getString("resumeToken");
        Awaitility.await()
                .ignoreExceptions()
                .untilAsserted(() -> assertRefused("TOO_MUCH_WORK", login("bob", "wrong", "")));
        Awaitility.await()
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(login("alice", token, resumeToken).getBoolean("resumed"))
                                .isTrue());
    }

    private JsonObject login(String userId, String token, String resumeToken) {
        JsonObject request = new JsonObject()
                .put("id", 1)
                .put("op", "login")
                .put("userId", userId)
                .put("token", token);
        return node.connect()
                .call(
                        resumeToken.isEmpty()
                                ? request.put("x", "x".repeat(60_000))
                                : request.put("resumeToken", resumeToken));
    }

    @Test
    void connectionsWithoutALogin_getTheirAddressRefused_whileItsUsersCarryOn() {
        node = RunningNode.with("limits.handshakesPerSecond", "0", "limits.handshakesPerSecondPerAddress", "1000");
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true);
        byte[] head = ("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(500)).getBytes(StandardCharsets.US_ASCII);
        int port = node.node().managementPort();

        Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> {
            for (int i = 0; i < 500; i++) {
                try (RawClient stranger = new RawClient(node.port())) {
                    stranger.write(head);
                } catch (UncheckedIOException reset) {
                    break;
                }
            }
            return Scrape.of(port).valueOrZero("rtm_refusals_total{limit=\"work_per_address\"}") > 0;
        });

        alice.callLock("releaseLock", "l");
        Awaitility.await().ignoreExceptions().untilAsserted(() -> node.login("bob"));
    }

    @Test
    void largeReplies_costByTheirSize() {
        node = RunningNode.with("limits.workPerSecond", "100", "limits.requestBurst", "0", "limits.opsPerSecond", "0");
        node.login("bob")
                .callSuccessfully(
                        "setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", "x".repeat(16_000)));
        TestClient alice = node.login("alice");
        long startNanos = System.nanoTime();
        int served = 0;
        while (alice.call("getChannelMetadata", "channel", "c").getInteger("errorCode") == 0) {
            served++;
        }
        long refilled = 100 * (System.nanoTime() - startNanos) / 1_000_000_000;
        assertThat(served * 5L).isBetween(970L, 1_005 + refilled);
    }

    @Test
    void writes_costByTheirItems_andByTheEventsThatTheyMake() {
        node = RunningNode.with("http.threads", "1");
        node.login("bob").subscribe("withStorage", true);
        JsonArray items = new JsonArray(IntStream.range(0, 400)
                .mapToObj(i -> JsonObject.of("key", "k" + i, "value", ""))
                .toList());
        node.login("alice").callSuccessfully("setChannelMetadata", "channel", "c", "data", items);
        TestClient carol = node.login("carol");

        for (int i = 0; i < 20; i++) {
            carol.callSuccessfully("setChannelMetadata", "channel", "c", "data", MetadataItems.of("k0", "" + i));
        }

        assertThat(workOf("alice")).isGreaterThan(400 / 4);
        assertThat(workOf("carol")).as("each event has 30 KB").isGreaterThan(20 * 6);
    }

    @Test
    void event_costsItsPublisherForEachSubscriber_upToSixtyFour() {
        node = RunningNode.with("http.threads", "1");
        node.login("owner")
                .callSuccessfully(
                        "setChannelMetadata", "channel", "c", "data", MetadataItems.of("large", "x".repeat(8_192)));
        IntStream.range(0, 100).forEach(i -> node.login("buyer" + i).subscribe("withStorage", true));

        node.login("alice").callSuccessfully("setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", "v"));
        // A login costs 20, and the figures fade with time.
        assertThat(workOf("alice")).isBetween(100L, 20 + 64 * 3L);

        TestClient bob = node.login("bob");
        for (int i = 0; i < 20; i++) {
            bob.callLock("setLock", "l" + i);
        }

        assertThat(workOf("bob")).isBetween(20 + 20 * 2 + 10L, 20 + 20 * 7L);
        assertThat(workOf("buyer0")).isLessThan(40);
    }

    @Test
    void backendThatFillsAHallWhileACrowdWatches_meetsNoLimit() {
        node = RunningNode.with("http.threads", "1");
        IntStream.range(0, 100)
                .forEach(
                        i -> node.login("buyer" + i).callSuccessfully("subscribe", "channel", "hall", "compact", true));
        List<TestClient> pool =
                IntStream.range(0, 4).mapToObj(i -> node.login("shop")).toList();

        for (int seat = 0; seat < 2_000; seat++) {
            pool.get(seat % 4).callSuccessfully("setLock", "channel", "hall", "lockName", "seat-" + seat);
        }

        assertThat(workOf("shop")).isGreaterThan(2_000 * 3L);
    }

    private long workOf(String userId) {
        return new AdminClient(node.node().managementPort())
                .get("users/" + userId)
                .getJsonObject("user")
                .getLong("work");
    }

    @Test
    void eventsForManySessionsOfAUser_areReplacedBySnapshots_whileOthersGetThemAll() {
        node = RunningNode.with("limits.workPerSecond", "100", "limits.bytesPerSecond", "0");
        List<TestClient> tabs =
                IntStream.range(0, 20).mapToObj(i -> node.login("alice")).toList();
        tabs.forEach(tab -> tab.subscribe("withStorage", true));
        TestClient bob = node.login("bob");
        bob.subscribe("withStorage", true);
        bob.callSuccessfully(
                "setChannelMetadata", "channel", "c", "data", MetadataItems.of("large", "x".repeat(16_000)));
        List<TestClient> writers =
                IntStream.range(1, 100).mapToObj(i -> node.login("writer" + i)).toList();
        writers.forEach(each -> each.send("setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", "v")));
        for (long revision = 1; revision <= 100; revision++) {
            assertThat(bob.storageEvent("UPDATE").getLong("majorRevision")).isEqualTo(revision);
        }
        tabs.forEach(tab -> tab.take(
                "the last state",
                frame -> "storage".equals(frame.getString("event")) && frame.getLong("majorRevision") == 100));
        assertThat(tabs.stream()
                        .flatMap(tab -> tab.received().stream())
                        .filter(frame -> "UPDATE".equals(frame.getString("eventType"))))
                .hasSizeLessThan(20 * 99);
    }

    @Test
    void thirtyTabsAndAPoolThatFillsAHall_meetNoLimit() {
        node = RunningNode.with();
        List<TestClient> sessions =
                IntStream.range(0, 30).mapToObj(i -> node.login("alice")).toList();
        List<Runnable> checks = new ArrayList<>();
        for (int seat = 0; seat < 2_000; seat++) {
            expectSuccess(checks, sessions.get(seat % 4), "setLock", "channel", "hall", "lockName", "s" + seat);
        }
        for (int row = 0; row < 20; row++) {
            int first = row * 100;
            JsonArray seats = new JsonArray(
                    IntStream.range(first, first + 100).mapToObj(i -> "s" + i).toList());
            expectSuccess(
                    checks, sessions.get(row), "acquireLock", "channel", "hall", "lockNames", seats, "create", true);
        }
        checks.forEach(Runnable::run);
        checks.clear();
        for (TestClient tab : sessions) {
            expectSuccess(checks, tab, "subscribe", "channel", "hall");
            expectSuccess(checks, tab, "getLock", "channel", "hall");
            for (int i = 0; i < 10; i++) {
                expectSuccess(checks, tab, "subscribe", "channel", "document" + i);
            }
        }
        checks.forEach(Runnable::run);
    }

    /** A loaded machine may time a request out, which is no limit. */
    private static void expectSuccess(List<Runnable> checks, TestClient client, String op, Object... fields) {
        long id = client.send(op, fields);
        checks.add(() ->
                assertThat(client.reply(id).getInteger("errorCode")).as(op).isIn(0, -14002, -14004, -14009));
    }
}
