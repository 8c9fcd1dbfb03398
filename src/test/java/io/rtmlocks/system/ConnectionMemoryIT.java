// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.HeapShares;
import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.RawClient;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.memory.ConnectionMemory;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.support.tls.TestCertificate;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever a connection brings to a real node is dropped, or counted in a share of the heap. */
@Tag(Tags.PROCESS)
class ConnectionMemoryIT {
    private static final int CONNECTIONS = 100;
    private static final int MANY_GATEWAYS = 32;
    private static final int SEATS = 2_000;
    private static final long SHARE_BYTES =
            (long) new HeapShares(256L << 20).connections() * HeapShares.CONNECTION_BYTES;
    private static final String LONG = "x".repeat(28_000);
    private static final String COOKIE = "Cookie: a=" + LONG + "\r\n";

    private final List<RawClient> clients = new ArrayList<>();
    private SocketFactory sockets = SocketFactory.getDefault();
    private ProcessCluster node;

    @TempDir
    private Path directory;

    private void start(Map<String, String> more) throws IOException {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("RTM_LIMITS_HANDSHAKES_PER_SECOND_PER_ADDRESS", "0");

        settings.put("RTM_LIMITS_HANDSHAKE_WITHIN_MS", "10m");
        settings.put("RTM_LIMITS_BYTES_PER_SECOND", "0");
        settings.put("RTM_LIMITS_WORK_PER_SECOND", "0");
        settings.put("RTM_SESSION_LOGIN_WITHIN_MS", "10m");
        settings.put("RTM_SESSION_OFFLINE_AFTER_MS", "5m");
        node = new ProcessCluster(1, directory, settings);
    }

    @AfterEach
    void stop() {
        clients.forEach(RawClient::close);
        node.close();
    }

    @Test
    void largeRequests_leaveNothingUncounted() throws Exception {
        start(Map.of());
        SoftAssertions all = new SoftAssertions();
        for (String request : List.of(
                upgrade(COOKIE),
                upgrade("X-Identity: " + LONG + "\r\n"),
                upgrade("").replace("/rtm", "/rtm?a=" + LONG),
                upgrade("").replace("Host: ", "Host: " + LONG),
                post("/rtm", COOKIE, "{\"received\":0}\n{\"id\":1,\"op\":\"ping\"}\n"),
                post("/v1/channels/c/leases", COOKIE, LONG))) {
            all.assertThat(uncountedBytesOf(i -> send(request)))
                    .as(request.replace(LONG, "…"))
                    .isLessThan(HeapShares.CONNECTION_BYTES);
        }
        all.assertAll();
    }

    @Test
    void webSocketOverTls_staysWithinItsEstimate() throws Exception {
        TestCertificate own = new TestCertificate(directory, "localhost");
        start(Map.of(
                "RTM_HTTP_TLS_CERTIFICATE",
                own.certificate().toString(),
                "RTM_HTTP_TLS_KEY",
                own.privateKey().toString()));
        sockets = own.trustingContext().getSocketFactory();

        // A session and its subscriptions take the other part.
        int socketBytes = HeapShares.CONNECTION_BYTES * 2 / 3;
        assertThat(uncountedBytesOf(i -> send(upgrade(COOKIE)))).isLessThan(socketBytes + ConnectionMemory.TLS_BYTES);
    }

    @Test
    void manySubscriptions_stayWithinTheirEstimate() throws Exception {
        start(Map.of());
        int subscriptions = 20;

        long bytes = uncountedBytesOf(i -> {
            TestClient page = node.login(0, "page-" + i);
            IntStream.range(0, subscriptions)
                    .forEach(each -> page.callSuccessfully("subscribe", "channel", i + "-" + each));
        });

        assertThat(bytes)
                .isLessThan((ConnectionMemory.SOCKET_BYTES + ConnectionMemory.CLIENT_BYTES)
                        + (long) subscriptions
                                * (ConnectionMemory.SUBSCRIPTION_BYTES
                                        + ConnectionMemory.CHANNEL_BYTES
                                        + ConnectionMemory.AUDIENCE_BYTES));
    }

    @Test
    void furtherGateways_stayWithinTheirEstimate_andShareTheStaticFiles() throws Exception {
        long withOne = heapAfterVisitsWith(1);
        stop();

        assertThat(heapAfterVisitsWith(MANY_GATEWAYS) - withOne)
                .isLessThan((MANY_GATEWAYS - 1L) * ConnectionMemory.GATEWAY_BYTES);
    }

    private long heapAfterVisitsWith(int gateways) throws Exception {
        start(Map.of("RTM_HTTP_THREADS", String.valueOf(gateways)));
        IntStream.range(0, MANY_GATEWAYS).forEach(i -> send("HEAD /sdk/rtm-locks.tgz HTTP/1.1\r\nHost: x\r\n\r\n"));
        IntStream.range(0, MANY_GATEWAYS)
                .forEach(i -> node.login(0, "page-" + i).subscribe());
        return node.liveHeapBytes(0);
    }

    @Test
    void copiesOfLargeChannels_stayWithinOneLimitForAllGateways() throws Exception {
        start(Map.of("RTM_HTTP_THREADS", String.valueOf(MANY_GATEWAYS), "RTM_LIMITS_OPS_PER_SECOND", "0"));
        List<String> halls = List.of("a", "b", "c", "d");
        for (String hall : halls) {
            TestClient clerk = node.login(0, "clerk-" + hall);
            IntStream.range(0, SEATS)
                    .forEach(i -> clerk.callSuccessfully("setLock", "channel", hall, "lockName", "s" + i));
        }
        long before = node.liveHeapBytes(0);

        // A gateway keeps a copy from its second read on.
        for (int i = 0; i < 2 * MANY_GATEWAYS; i++) {
            TestClient page = node.login(0, "page-" + i);
            for (String hall : halls) {
                page.callSuccessfully("subscribe", "channel", hall);
                assertThat(page.lockEvent("SNAPSHOT").getJsonArray("snapshot")).hasSize(SEATS);
            }
        }

        assertThat(node.liveHeapBytes(0) - before).isLessThan(SHARE_BYTES / 8);
    }

    @Test
    void tokensWithManyRules_fillTheNodeEarlier_untilTheirPagesLeave() throws Exception {
        start(Map.of(
                "RTM_AUTH_MODE", "jwt", "RTM_AUTH_HMAC_SECRET", ApiClient.SECRET, "RTM_LIMITS_STATE_BYTES", "4194304"));
        String[] rules = IntStream.range(0, 500).mapToObj(i -> i + "/a=*").toArray(String[]::new);

        boolean hasRoom = true;
        while (hasRoom && clients.size() < 1_200) {
            hasRoom = logsIn(rules);
        }

        assertThat(hasRoom).isFalse();
        assertThat(node.liveHeapBytes(0)).isBetween(SHARE_BYTES / 2, HeapShares.PROCESS_BYTES + SHARE_BYTES);
        clients.get(0).write(RawClient.text("{\"id\":2,\"op\":\"logout\"}"));
        Awaitility.await().until(() -> logsIn(rules));
    }

    /** @return false if the node is full */
    private boolean logsIn(String[] rules) {
        String user = "page-" + clients.size();
        RawClient page = RawClient.upgraded(node.webPort(0));
        clients.add(page);
        page.write(RawClient.text(JsonObject.of("id", 1, "op", "login", "userId", user)
                .put("token", ApiClient.token(user, rules))
                .encode()));
        RawClient.Received answer = page.nextFrame();
        if (answer.outcome().equals("close 1013")) {
            return false;
        }
        assertThat(answer.payload()).asString(US_ASCII).contains("\"errorCode\":0");
        return true;
    }

    private static String upgrade(String headers) {
        return new String(RawClient.upgradeRequest(headers), US_ASCII);
    }

    private static String post(String path, String headers, String body) {
        return "POST " + path + " HTTP/1.1\r\nHost: x\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n"
                + body;
    }

    private void send(String request) {
        RawClient client = new RawClient(sockets, node.webPort(0));
        clients.add(client);
        client.write(request.getBytes(US_ASCII));
        assertThat(client.readResponseHead()).startsWith("HTTP/1.1 ");
    }

    /** The heap of one connection, less what the buffer budget counts. */
    private long uncountedBytesOf(IntConsumer connect) throws Exception {
        IntStream.range(-CONNECTIONS / 10, 0).forEach(connect);
        long before = uncountedBytes();
        IntStream.range(0, CONNECTIONS).forEach(connect);
        return (uncountedBytes() - before) / CONNECTIONS;
    }

    private long uncountedBytes() throws Exception {
        long countedBytes = (long) Scrape.of(node.managementPort(0)).value("rtm_buffer_bytes");
        return node.liveHeapBytes(0) - countedBytes;
    }
}
