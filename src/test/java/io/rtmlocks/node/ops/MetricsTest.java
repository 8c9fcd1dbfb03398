// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Stopwatch;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each metric changes by the right amount when a client causes the event. */
class MetricsTest {
    private RunningNode node;
    private Scrape before;

    @AfterEach
    void stop() {
        node.close();
    }

    private void start(String... settings) {
        node = RunningNode.with(settings);
        before = scrape();
    }

    private Scrape scrape() {
        return Scrape.of(node.node().managementPort());
    }

    /** The node may count an event after the client has seen it. */
    private void expectChange(String series, double change) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(scrape().increaseSince(before, series))
                        .as(series)
                        .isEqualTo(change));
    }

    @Test
    void singleNode_leadsAllShardsAndIsNotReadyAfterDrain() {
        start("cluster.shards", "4");
        assertThat(before.value("rtm_shards_hosted")).isEqualTo(4);
        assertThat(before.value("rtm_shards_led")).isEqualTo(4);
        assertThat(before.value("rtm_shards_without_leader")).isZero();
        assertThat(before.value("rtm_leader_changes_total{change=\"gained\"}")).isEqualTo(4);
        assertThat(before.value("rtm_quorum")).isEqualTo(1);
        assertThat(before.value("rtm_nodes")).isEqualTo(1);
        assertThat(before.value("rtm_cluster_size")).isEqualTo(1);
        assertThat(before.value("rtm_ready")).isEqualTo(1);
        assertThat(before.value("rtm_anonymous"))
                .as("rtm_anonymous of a node that listens only on loopback")
                .isZero();
        node.login("alice");

        Futures.await(node.node().drain());

        expectChange("rtm_ready", -1);
        expectChange("rtm_connections_closed_total{code=\"1001\"}", 1);
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> scrape().increaseSince(before, "rtm_event_loop_lag_seconds_count") > 0);
    }

    @Test
    void nodeWithDataFolder_measuresItsDisk(@TempDir Path folder) {
        start("data.dir", folder.toString());
        assertThat(before.value("rtm_disk_log_bytes")).isPositive();
        assertThat(before.value("rtm_disk_free_bytes")).isPositive();
        assertThat(before.value("rtm_disk_full")).isZero();

        node.login("alice").callLock("setLock", "l");

        assertThat(scrape().increaseSince(before, "rtm_disk_sync_seconds_count"))
                .isPositive();
    }

    @Test
    void anonymousNode_setsAnonymousGauge() {
        start("insecure.anonymous", "true", "http.host", "0.0.0.0");
        assertThat(before.value("rtm_anonymous")).isEqualTo(1);
    }

    @Test
    void connectionsAndSessions_areCounted() {
        start();
        TestClient alice = node.login("alice");
        node.connect();
        expectChange("rtm_connections", 2);
        expectChange("rtm_connections_opened_total", 2);
        expectChange("rtm_sessions{state=\"online\"}", 1);
        expectChange("rtm_logins_total{result=\"new\"}", 1);
        expectChange("rtm_commands_total{code=\"0\",op=\"login\"}", 1);

        alice.disconnect();
        expectChange("rtm_connections", 1);
        expectChange("rtm_sessions{state=\"online\"}", 0);
        expectChange("rtm_sessions{state=\"offline\"}", 1);
        expectChange("rtm_connections_closed_total{code=\"peer\"}", 1);

        node.resume("alice", alice);
        expectChange("rtm_sessions{state=\"online\"}", 1);
        expectChange("rtm_logins_total{result=\"resumed\"}", 1);
    }

    @Test
    void refusedLogin_isCounted() {
        start("auth.mode", "jwt", "auth.hmacSecret", "0123456789012345678901234567890123456789");
        assertThat(before.value("rtm_anonymous")).isZero();
        TestClient client = node.connect();
        client.callRefused(-10005, "login", "userId", "alice", "token", "no token");
        expectChange("rtm_logins_total{result=\"refused\"}", 1);
        expectChange("rtm_commands_total{code=\"-10005\",op=\"login\"}", 1);
        expectChange("rtm_connections_closed_total{code=\"4401\"}", 1);
        expectChange("rtm_logins_total{result=\"new\"}", 0);
    }

    @Test
    void framesAndBytes_areCounted() {
        start("session.heartbeatMs", "60000", "session.offlineAfterMs", "180000");
        TestClient alice = node.login("alice");
        before = scrape();
        String ping = alice.request("ping").encode();
        alice.callSuccessfully(new JsonObject(ping));
        expectChange("rtm_frames_total{direction=\"in\"}", 1);
        expectChange("rtm_frame_bytes_total{direction=\"in\"}", ping.length());
        expectChange("rtm_frames_total{direction=\"out\"}", 1);
        assertThat(scrape().increaseSince(before, "rtm_frame_bytes_total{direction=\"out\"}"))
                .isBetween(20.0, 200.0);
        expectChange("rtm_commands_total{code=\"0\",op=\"ping\"}", 1);
    }

    @Test
    void commands_areCountedByOperationAndCode() {
        start();
        TestClient alice = node.login("alice");
        alice.callLock("setLock", "l");
        alice.callRefused(-14004, alice.lockRequest("setLock", "l"));
        alice.callRefused(-14008, alice.lockRequest("releaseLock", "other"));
        alice.callRefused(-14005, alice.lockRequest("setLock", "_admin"));
        alice.sendText("{");
        alice.awaitReplies();
        expectChange("rtm_commands_total{code=\"0\",op=\"setLock\"}", 1);
        expectChange("rtm_commands_total{code=\"-14004\",op=\"setLock\"}", 1);
        expectChange("rtm_commands_total{code=\"-14005\",op=\"setLock\"}", 1);
        expectChange("rtm_commands_total{code=\"-14008\",op=\"releaseLock\"}", 1);
        expectChange("rtm_commands_total{code=\"-10014\",op=\"none\"}", 1);
        expectChange("rtm_command_seconds_count{op=\"setLock\"}", 2);
        assertThat(scrape().increaseSince(before, "rtm_command_seconds_sum{op=\"setLock\"}"))
                .isBetween(1e-6, 30.0);
    }

    @Test
    void waitHandOffAndHold_areMeasured() {
        Stopwatch stopwatch = new Stopwatch();
        start("session.leaveGraceMs", "0");
        TestClient alice = node.login("alice");
        TestClient bob = node.login("bob");
        alice.callLock("acquireLock", "l", "create", true);
        long acquireId = bob.queueFor("l");
        expectChange("rtm_channels", 1);
        expectChange("rtm_locks", 1);
        expectChange("rtm_locks_held", 1);
        expectChange("rtm_waiters", 1);
        expectChange("rtm_requests_in_flight", 1);
        alice.callLock("releaseLock", "l");
        double waitedMs = bob.reply(acquireId).getLong("waitedMs");
        expectChange("rtm_handoffs_total{cause=\"released\"}", 1);
        expectChange("rtm_lock_events_total{type=\"set\"}", 1);
        expectChange("rtm_lock_events_total{type=\"acquired\"}", 2);
        expectChange("rtm_lock_events_total{type=\"released\"}", 1);
        expectChange("rtm_wait_seconds_count", 1);
        expectChange("rtm_wait_seconds_sum", waitedMs / 1_000);
        expectChange("rtm_hold_seconds_count", 1);
        assertThat(scrape().increaseSince(before, "rtm_hold_seconds_sum"))
                .isBetween(waitedMs / 1_000, stopwatch.elapsedMillis() / 1e3);
        expectChange("rtm_waiters", 0);
        expectChange("rtm_queued_commands", 0);

        bob.callLock("acquireLock", "l");
        expectChange("rtm_wait_seconds_count", 1);
        alice.callLock("removeLock", "l");
        expectChange("rtm_lock_events_total{type=\"removed\"}", 1);
        expectChange("rtm_hold_seconds_count", 2);
        expectChange("rtm_locks", 0);
    }

    @Test
    void event_isCountedPerSocket() {
        start();
        TestClient alice = node.login("alice");
        TestClient bob = node.login("bob");
        alice.subscribe();
        bob.subscribe();
        alice.callLock("setLock", "l");
        bob.lockEvent("SET");
        expectChange("rtm_subscriptions", 2);
        expectChange("rtm_events_delivered_total{stream=\"lock\"}", 2);
        expectChange("rtm_events_delivered_total{stream=\"storage\"}", 0);
        expectChange("rtm_event_delivery_seconds_count", Math.min(2, NodeShape.GATEWAYS));
        assertThat(scrape().increaseSince(before, "rtm_event_delivery_seconds_sum"))
                .isBetween(1e-6, 30.0);
    }

    @Test
    void slowSubscriber_fallsBehindAndGetsNewSnapshot() {
        start("limits.opsPerSecond", "0", "limits.bytesPerSecond", "0");
        TestClient alice = node.login("alice");
        TestClient slow = node.login("slow");
        slow.subscribe("withStorage", true);
        slow.pauseReading();
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
            for (int i = 0; i < 200; i++) {
                alice.callSuccessfully("setChannelMetadata", "channel", "c", "data", data("k", i + "x".repeat(15_000)));
            }
            return scrape().increaseSince(before, "rtm_subscriptions_fell_behind_total") == 1;
        });
        expectChange("rtm_snapshots_renewed_total", 0);
        slow.resumeReading();
        expectChange("rtm_snapshots_renewed_total", 1);
    }

    @Test
    void clientNotReadingReplies_isDisconnected() {
        start("limits.queuedBytesPerConnection", "200000", "limits.bytesPerSecond", "0");
        TestClient slow = node.login("slow");
        slow.callSuccessfully("setChannelMetadata", "channel", "c", "data", data("k", "x".repeat(15_000)));
        slow.pauseReading();
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
            for (int i = 0; i < 200; i++) {
                slow.send("getChannelMetadata", "channel", "c");
            }
            return scrape().increaseSince(before, "rtm_slow_consumer_cuts_total") == 1;
        });
        expectChange("rtm_refusals_total{limit=\"queued_bytes\"}", 1);
        expectChange("rtm_connections_closed_total{code=\"1013\"}", 1);
    }

    private static JsonArray data(String key, String value) {
        return new JsonArray().add(new JsonObject().put("key", key).put("value", value));
    }

    static Stream<Arguments> limits() {
        return Stream.of(
                limit("acquire_per_second", "limits.acquirePerSecond", "1", a -> sendBurst(a, "acquireLock", "l")),
                limit("ops_per_second", "limits.opsPerSecond", "1", a -> sendBurst(a, "getLock", "l")),
                limit("subscriptions_per_session", "limits.subscriptionsPerSession", "1", a -> {
                    a.send("subscribe", "channel", "c");
                    a.send("subscribe", "channel", "d");
                }),
                limit("locks_per_channel", "limits.locksPerChannel", "1", a -> {
                    a.sendLock("setLock", "l");
                    a.sendLock("setLock", "m");
                }),
                limit("channels_per_shard", "limits.channelsPerShard", "1", a -> {
                    for (int i = 0; i < 18; i++) {
                        a.send("setChannelMetadata", "channel", "c" + i, "data", data("k", "v"));
                    }
                }),
                limit(
                        "metadata_bytes",
                        "limits.metadataBytes",
                        "1",
                        a -> a.send("setChannelMetadata", "channel", "c", "data", data("key", "value"))),
                limit("state_bytes", "limits.stateBytes", "1", a -> a.sendLock("setLock", "l")),
                limit("state_per_user", "limits.stateBytes", "100000", a -> {
                    a.callSuccessfully("setChannelMetadata", "channel", "c", "data", data("k", "v".repeat(10_000)));
                    a.sendLock("setLock", "l");
                }),
                limit("frame_bytes", "http.frameBytesMax", "1024", a -> a.sendText("x".repeat(2_000))),
                limit("bad_frames", "limits.badFramesPerMinute", "1", a -> a.sendText("{")));
    }

    private static Arguments limit(String limit, String key, String value, Consumer<TestClient> exceedLimit) {
        return Arguments.of(limit, key, value, exceedLimit);
    }

    private static void sendBurst(TestClient client, String op, String lock) {
        for (int i = 0; i < 10; i++) {
            client.sendLock(op, lock);
        }
    }

    @ParameterizedTest
    @MethodSource("limits")
    void exceededLimit_isCountedUnderItsLabel(
            String limit, String key, String value, Consumer<TestClient> exceedLimit) {
        start("limits.requestBurst", "0", key, value);
        exceedLimit.accept(node.login("alice"));
        expectRefusalsOnlyFor(limit);
    }

    @Test
    void requestsInFlightOverLimit_areCountedUnderTheirLabel() {
        start("limits.inFlightPerSession", "1");
        node.login("bob").callLock("acquireLock", "l", "create", true);
        TestClient alice = node.login("alice");
        alice.sendLock("acquireLock", "l", "retry", true);
        alice.sendLock("setLock", "m");
        expectRefusalsOnlyFor("in_flight_per_session");
    }

    private void expectRefusalsOnlyFor(String limit) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> scrape().increaseSince(before, "rtm_refusals_total{limit=\"" + limit + "\"}") >= 1);
        Scrape after = scrape();
        assertThat(after.series().keySet().stream()
                        .filter(each -> each.startsWith("rtm_refusals_total"))
                        .filter(each -> after.increaseSince(before, each) > 0))
                .containsExactly("rtm_refusals_total{limit=\"" + limit + "\"}");
    }

    @Test
    void connectionWithoutLogin_isClosedAfterTimeout() {
        start("session.loginWithinMs", "100");
        assertThat(node.connect().closeCode()).isEqualTo(4408);
        expectChange("rtm_refusals_total{limit=\"login_time\"}", 1);
        expectChange("rtm_connections_closed_total{code=\"4408\"}", 1);
    }

    @Test
    void connectionOverLimit_isRefused() {
        start("limits.connections", "1");
        node.login("alice");
        assertThat(node.connect().closeCode()).isEqualTo(1013);
        expectChange("rtm_refusals_total{limit=\"connections\"}", 1);
        expectChange("rtm_connections_closed_total{code=\"1013\"}", 1);
    }

    @Test
    void fullLockQueue_isCounted() {
        start("limits.waitersPerLock", "0");
        node.login("alice").callLock("acquireLock", "l", "create", true);
        TestClient bob = node.login("bob");
        bob.callRefused(-14007, bob.lockRequest("acquireLock", "l", "retry", true));
        expectChange("rtm_refusals_total{limit=\"waiters_per_lock\"}", 1);
    }
}
