// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.RawClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.ops.Scrape;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever connections leave in the buffers of a node counts towards one budget, and a user with a login outlasts them. */
@Tag(Tags.SLOW)
class BufferLimitsTest {

    private static final int BUDGET_BYTES = 1 << 20;
    private static final String BUFFER_BYTES = "rtm_buffer_bytes";

    private final List<RawClient> clients = new ArrayList<>();
    private RunningNode node;

    @AfterEach
    void stop() {
        clients.forEach(RawClient::close);
        node.close();
    }

    /** No timeout closes a connection during the test. */
    private void start(int budgetBytes, String... more) {
        List<String> settings = new ArrayList<>(List.of(
                "limits.bufferBytes",
                "" + budgetBytes,
                "limits.handshakeWithinMs",
                "10m",
                "session.loginWithinMs",
                "10m"));
        settings.addAll(List.of(more));
        node = RunningNode.withoutRateLimits(settings.toArray(String[]::new));
    }

    private RawClient send(int port, String text) {
        RawClient client = new RawClient(port);
        clients.add(client);
        client.write(text.getBytes(StandardCharsets.US_ASCII));
        return client;
    }

    private static String post(int length) {
        return "POST /rtm HTTP/1.1\r\nHost: x\r\nContent-Length: " + length + "\r\n\r\n";
    }

    private double metric(String series) {
        return Scrape.of(node.node().managementPort()).valueOrZero(series);
    }

    /** The budget may close the connection of a scrape as well. */
    private void assertBudgetIsFreed() {
        clients.forEach(RawClient::close);
        Awaitility.await().ignoreExceptions().until(() -> metric(BUFFER_BYTES) == 0);
    }

    @Test
    void unfinishedBodiesHeadsAndFrames_areClosedBeforeAUser() {
        start(BUDGET_BYTES);
        RawClient alice = RawClient.loggedIn(node.port(), "alice");
        clients.add(alice);
        byte[] ping = RawClient.text("{\"id\":2,\"op\":\"ping\",\"x\":\"" + "x".repeat(64_000) + "\"}");
        alice.write(Arrays.copyOf(ping, ping.length - 1));
        List<Runnable> kinds = List.of(
                () -> send(node.port(), post(100_000) + "x".repeat(50_000)),
                () -> send(node.port(), "GET / HTTP/1.1\r\n" + "a:\r\n".repeat(1_500)),
                () -> {
                    RawClient stranger = RawClient.upgraded(node.port());
                    clients.add(stranger);
                    stranger.write(Arrays.copyOf(ping, 50_000));
                });
        for (Runnable kind : kinds) {
            List.copyOf(clients).stream().skip(1).forEach(RawClient::close);
            Awaitility.await().ignoreExceptions().until(() -> metric(BUFFER_BYTES) < 2 * ping.length);
            double before = metric("rtm_refusals_total{limit=\"buffer_bytes\"}");
            for (int i = 0; i < 20; i++) {
                kind.run();
            }
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> metric("rtm_refusals_total{limit=\"buffer_bytes\"}") > before);
        }
        alice.write(new byte[] {ping[ping.length - 1]});
        assertThat(alice.nextFrame().text()).contains("\"errorCode\":0");
        assertBudgetIsFreed();
    }

    @Test
    void resentLargeRequest_countsOnce_andOnlyUntilItsReply() {
        start(64 * BUDGET_BYTES);
        TestClient alice = node.login("alice");
        TestClient bob = node.login("bob");
        alice.callLock("acquireLock", "l", "create", true);
        JsonObject wait = bob.lockRequest("acquireLock", "l", "retry", true, "padding", "x".repeat(10_000));
        for (int i = 0; i < 10; i++) {
            bob.send(wait);
        }
        bob.awaitReplies();
        Awaitility.await().untilAsserted(() -> assertThat(metric(BUFFER_BYTES)).isBetween(10_000.0, 100_000.0));

        alice.callLock("releaseLock", "l");

        assertBudgetIsFreed();
        assertThat(bob.lockView("l").getString("owner")).isEqualTo("bob");
    }

    @Test
    void pipelinedRequests_areAnsweredOnlyAsTheClientReads() {
        start(64 * BUDGET_BYTES);
        send(node.port(), "GET /sdk/rtm-locks.js HTTP/1.1\r\nHost: x\r\n\r\n".repeat(1_000));
        Awaitility.await().until(() -> metric(BUFFER_BYTES) > 0);
        node.login("alice").callLock("acquireLock", "l", "create", true);
        assertThat(metric(BUFFER_BYTES)).isLessThan(BUDGET_BYTES);
        assertBudgetIsFreed();
    }

    @Test
    void pipelinedRequests_areAllAnsweredInOrder_onBothPorts() {
        start(BUDGET_BYTES);
        for (int port : new int[] {node.port(), node.node().managementPort()}) {
            RawClient client = send(
                    port,
                    "HEAD /health/ready HTTP/1.1\r\nHost: x\r\n\r\nHEAD /no.js HTTP/1.1\r\nHost: x\r\n\r\n"
                            .repeat(150));
            for (int i = 0; i < 300; i++) {
                assertThat(client.readResponseHead()).startsWith(i % 2 == 0 ? "HTTP/1.1 200" : "HTTP/1.1 404");
            }
        }
    }

    @Test
    void managementPort_countsTowardsTheSameBudget() {
        start(BUDGET_BYTES);
        send(node.node().managementPort(), "GET /metrics HTTP/1.1\r\n" + "a:\r\n".repeat(1_500));
        Awaitility.await().until(() -> metric(BUFFER_BYTES) > 100_000);
        assertBudgetIsFreed();
    }

    /** The reads come one by one, because the output limit would refuse most of a burst. */
    @Test
    void framesThatAClientOverHttpDoesNotFetch_closeItsConnection() {
        start(BUDGET_BYTES, "limits.queuedBytesPerConnection", "100000000");
        TestClient alice = node.login("alice");
        alice.callSuccessfully("setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", "x".repeat(16_000)));
        TestClient slow = node.overHttp().login("slow");
        slow.pauseReading();

        Awaitility.await().pollInterval(Duration.ofMillis(10)).until(() -> {
            slow.send("getChannelMetadata", "channel", "c");
            return Futures.await(node.node().counts()).httpConnections() == 0;
        });

        assertThat(metric("rtm_refusals_total{limit=\"buffer_bytes\"}")).isOne();
        alice.callLock("acquireLock", "l", "create", true);
        assertBudgetIsFreed();
    }

    @Test
    void oversizedBody_gets413BeforeItEnds() {
        start(BUDGET_BYTES);
        String chunked = "POST /rtm HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n100000\r\n";
        for (String start : List.of(
                post(50_000_000),
                post(50_000_000).replace("/rtm", "/other"),
                post(140_000) + "{\"received\":0}",
                chunked + "x".repeat(140_000))) {
            assertThat(send(node.port(), start).readResponseHead()).startsWith("HTTP/1.1 413");
        }
    }

    @Test
    void connectionsOverHttp_countTowardsTheLimitOfTheirAddress() {
        start(BUDGET_BYTES, "limits.connectionsPerAddress", "3");
        node.login("alice");
        String opening = "{\"received\":0,\"timeoutMs\":1}";
        RawClient client = send(node.port(), (post(opening.length()) + opening).repeat(3));
        for (String status : List.of("200", "200", "429")) {
            assertThat(client.readResponseHead()).contains("HTTP/1.1 " + status);
        }
    }
}
