// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames over HTTP have the limits and the end of those over a WebSocket (protocol/http-transport.md). */
class FramesOverHttpTest {

    private static final String LOGIN = "{\"id\":1,\"op\":\"login\",\"userId\":\"alice\"}\n";

    private final HttpClient http = HttpClient.newHttpClient();
    private RunningNode node = RunningNode.with().overHttp();

    @AfterEach
    void stop() {
        node.close();
    }

    private void restartWith(String... settings) {
        node.close();
        node = RunningNode.with(settings).overHttp();
    }

    private HttpResponse<String> post(String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + "/rtm"))
                .POST(BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static String connectionOf(HttpResponse<String> response) {
        return new JsonObject(response.body().lines().findFirst().orElseThrow()).getString("connectionId");
    }

    private static String envelope(String connection, String fields) {
        return "{\"connectionId\":\"" + connection + "\"," + fields + "}\n";
    }

    @Test
    void firstRequest_opensTheConnectionAndLogsIn() {
        HttpResponse<String> response = post("{\"received\":0}\n" + LOGIN);

        assertThat(response.body().lines().toList())
                .hasSize(2)
                .last()
                .asString()
                .contains("\"sessionId\"");
        assertThat(response.headers().firstValue("Cache-Control")).hasValue("no-store, no-transform");
        assertThat(response.headers().firstValue("X-Accel-Buffering")).hasValue("no");
    }

    @Test
    void requestThatIsSentAgain_hasItsEffectOnce() {
        String connection = connectionOf(post("{\"received\":0}\n" + LOGIN));
        String ping = envelope(connection, "\"sent\":1") + "{\"id\":2,\"op\":\"ping\"}\n";
        assertThat(post(ping).body()).isEmpty();
        assertThat(post(ping).body()).isEmpty();

        String pongs = post(envelope(connection, "\"received\":1")).body();

        assertThat(pongs.lines().filter(line -> line.contains("\"id\":2"))).hasSize(1);
    }

    @Test
    void timeoutMs_endsAResponseWithoutFrames() {
        String connection = connectionOf(post("{\"received\":0}\n" + LOGIN));

        String response =
                post(envelope(connection, "\"received\":1,\"timeoutMs\":1")).body();

        assertThat(response.lines()).as("not even a heartbeat").hasSize(1);
        assertThat(post(envelope(connection, "\"received\":1,\"timeoutMs\":25001"))
                        .body())
                .contains("from 1 to 25000");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag(Tags.SLOW)
    void pong_countsOnlyForAVisiblePage(boolean isVisible) {
        restartWith("session.heartbeatMs", "200", "session.offlineAfterMs", "1500");
        TestClient bob = node.login("bob");
        bob.callLock("setLock", "l", "ttl", 100);
        String connection = connectionOf(post("{\"received\":0}\n" + LOGIN));
        post(envelope(connection, "\"sent\":1") + """
                {"op":"heartbeat","n":0,"visible":%s}
                {"id":2,"op":"acquireLock","channel":"c","lockName":"l"}
                """.formatted(isVisible));
        bob.awaitLock("l", lock -> lock.getString("owner").equals("alice") && !lock.getBoolean("ownerOnline"));

        // One pong keeps the owner online only briefly, which a slow observer would miss.
        Awaitility.await().until(() -> {
            assertThat(post(envelope(connection, "\"pong\":true")).body()).isEmpty();
            boolean isOnline = bob.lockView("l").getBoolean("ownerOnline");
            assertThat(isOnline && !isVisible).as("a hidden page is online").isFalse();
            return isOnline == isVisible;
        });
    }

    @Test
    void unknownConnection_isOver() {
        String own = connectionOf(post("{\"received\":0}\n" + LOGIN));
        String address = own.substring(0, own.indexOf('/'));
        for (String connection : List.of("x", address + "/guess", "node.other/guess", "shards/guess")) {
            assertThat(post(envelope(connection, "\"received\":0")).body()).contains("\"close\":1006");
        }
    }

    @Test
    void malformedRequest_isRefusedWithAReason() {
        assertThat(post("").statusCode()).isEqualTo(400);
        assertThat(post("hello").body()).isEqualTo("invalid first line: the frame is not JSON\n");
        assertThat(post("{\"received\":-1}").body()).contains("'received' must be an integer from 0");
        assertThat(post("{}").body()).contains("to open a connection, 'received'");
        assertThat(post("{\"received\":0}\n" + "x".repeat(200_000)).statusCode())
                .isEqualTo(413);
        assertThat(post("{\"received\":0}\n" + LOGIN).statusCode()).isEqualTo(200);
    }

    @Test
    void pageOfAnotherOrigin_learnsWhyItMayNotConnect() {
        HttpResponse<String> refused = post("{\"received\":0}\n" + LOGIN, "Origin", "https://evil.example.com");
        assertThat(refused.body()).contains("\"close\":4403").doesNotContain("sessionId");
        assertThat(refused.headers().firstValue("Access-Control-Allow-Origin")).hasValue("*");

        String connection = connectionOf(post("{\"received\":0}\n" + LOGIN));
        assertThat(post(envelope(connection, "\"received\":0"), "Origin", "https://evil.example.com")
                        .statusCode())
                .isEqualTo(403);
    }

    private static String form(String lines) {
        return "lines="
                + Base64.getUrlEncoder().withoutPadding().encodeToString(lines.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void form_carriesTheSameLines_upToTheSameSize() {
        String opening = "{\"received\":0}\n" + LOGIN.replace("alice", "zoe???");
        assertThat(post(form(opening)).body()).contains("\"userId\":\"zoe???\"");
        assertThat(post(opening, "Content-Type", "application/x-www-form-urlencoded")
                        .body())
                .contains("sessionId");
        assertThat(post(form(opening + "\n".repeat(130_000))).statusCode()).isEqualTo(200);
        assertThat(post(form(opening + "\n".repeat(132_000))).statusCode()).isEqualTo(413);
        assertThat(post("lines=%7B%7D").body()).contains("base64url");
    }

    @Test
    void preflight_isAllowed() throws Exception {
        HttpRequest preflight = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + "/rtm"))
                .method("OPTIONS", BodyPublishers.noBody())
                .headers("Origin", "https://app.example.com", "Access-Control-Request-Headers", "traceparent")
                .build();

        HttpResponse<String> response = http.send(preflight, BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(204);
        assertThat(response.headers().firstValue("Access-Control-Allow-Origin")).hasValue("*");
        assertThat(response.headers().firstValue("Access-Control-Allow-Headers"))
                .hasValue("traceparent");
    }

    @Test
    void onlyAPageThatMayConnect_maySendCookies() {
        restartWith("http.allowedOrigins", "https://app.example.com");

        for (String body : List.of("{}", "{\"received\":0}\n" + LOGIN)) {
            assertThat(post(body, "Origin", "https://app.example.com").headers().map())
                    .containsEntry("access-control-allow-origin", List.of("https://app.example.com"))
                    .containsEntry("access-control-allow-credentials", List.of("true"))
                    .containsEntry("vary", List.of("Origin"));
            assertThat(post(body, "Origin", "https://evil.example.com")
                            .headers()
                            .map())
                    .doesNotContainKey("access-control-allow-credentials");
        }
    }

    /** What browsers send under {@code Referrer-Policy: no-referrer}. */
    @Test
    void beaconWithoutOrigin_mayCloseAConnectionOrASession_andNothingElse() {
        restartWith("session.leaveGraceMs", "100", "lock.ttlDefaultSeconds", "300");
        TestClient bob = node.login("bob");
        String acquire = "{\"id\":2,\"op\":\"acquireLock\",\"channel\":\"c\",\"lockName\":\"l\",\"create\":true}\n";
        for (boolean hasConnection : new boolean[] {true, false}) {
            HttpResponse<String> opened = post("{\"received\":0}\n" + LOGIN + acquire);
            String token = new JsonObject(opened.body().lines().toList().get(1)).getString("resumeToken");
            bob.awaitLock("l", lock -> lock.getString("owner").equals("alice"));
            assertThat(post(envelope(connectionOf(opened), "\"sent\":2"), "Origin", "null")
                            .statusCode())
                    .isEqualTo(403);
            String resume =
                    new JsonObject(LOGIN).put("id", 3).put("resumeToken", token).encode();
            String beacon = hasConnection
                    ? envelope(connectionOf(opened), "\"sent\":2,\"close\":4001")
                    : "{\"received\":0,\"close\":4001}\n" + resume;

            assertThat(post(form(beacon), "Origin", "null").body()).doesNotContain("sessionId");

            bob.awaitLock("l", lock -> lock.getString("owner").isEmpty());
        }
        assertThat(post("{\"received\":0,\"close\":4001}\n" + LOGIN + acquire, "Origin", "null")
                        .body())
                .contains("4403");
        assertThat(post("{\"received\":0}\n" + LOGIN, "Origin", "null").body()).contains("4403");
    }

    @Test
    void closeCodes_decideAboutTheLocks() {
        TestClient bob = node.login("bob");
        for (int code : new int[] {1000, 4001}) {
            TestClient alice = node.login("alice");
            alice.callLock("acquireLock", "l", "create", true);
            long waiting = bob.queueFor("l");
            alice.close(code);
            assertThat(bob.reply(waiting).getInteger("errorCode")).isZero();
            bob.callLock("releaseLock", "l");
        }
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true);
        alice.close(4000);
        assertThat(bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline")).getString("owner"))
                .isEqualTo("alice");
    }

    @Test
    void clientWithoutLogin_isClosed() {
        restartWith("session.loginWithinMs", "100");
        assertThat(node.connect().closeCode()).isEqualTo(4408);
    }

    @Test
    void silentClient_isOfflineUntilItAnswers() {
        restartWith("session.heartbeatMs", "100", "session.offlineAfterMs", "500");
        TestClient alice = node.login("alice");
        TestClient bob = node.login("bob");
        alice.callLock("acquireLock", "l", "create", true);
        alice.ignoreHeartbeats();
        bob.awaitLock("l", lock -> !lock.getBoolean("ownerOnline"));

        alice.awaitReplies();

        bob.awaitLock("l", lock -> lock.getBoolean("ownerOnline"));
    }

    @Test
    void tooManyConnections_areRefused() {
        restartWith("limits.connections", "1");
        node.login("alice");
        assertThat(node.connect().closeCode()).isEqualTo(1013);

        restartWith("limits.handshakesPerSecondPerAddress", "1");
        post("{\"received\":0}\n" + LOGIN);
        Awaitility.await().until(() -> post("{\"received\":0}\n" + LOGIN).statusCode() == 429);
    }

    @Test
    void frameOverTheLimit_closes1009() {
        TestClient alice = node.login("alice");
        alice.sendText("x".repeat(70_000));
        assertThat(alice.closeCode()).isEqualTo(1009);
    }

    @Test
    void bytesOverTheRate_areRefused() {
        restartWith("limits.bytesPerSecond", "1000");
        TestClient alice = node.login("alice");
        alice.send("ping", "x", "x".repeat(60_000));
        assertThat(alice.call("ping").getJsonObject("detail").getString("cause"))
                .isEqualTo("TOO_MANY_BYTES");
    }

    @Test
    @Tag(Tags.SLOW)
    void responseMayTakeLonger_thanARequest() {
        restartWith("limits.handshakeWithinMs", "3000", "session.heartbeatMs", "3500");
        TestClient alice = node.login("alice");
        alice.awaitHeartbeat(1);
        alice.awaitReplies();
        assertThat(alice.isClosed()).isFalse();
    }

    @Test
    void drainedNode_tellsHowLongLocksWait(@TempDir Path folder) {
        restartWith("data.dir", folder.toString());
        TestClient alice = node.login("alice");
        node.node().drain();
        assertThat(alice.take("the last heartbeat", frame -> frame.containsKey("returnMs"))
                        .getInteger("returnMs"))
                .isPositive();
        assertThat(alice.closeCode()).isEqualTo(1001);
    }

    /** As between two responses, where a proxy holds them back. */
    @Test
    void clientWithoutOpenRequest_learnsThatItsNodeStops() {
        String connection = connectionOf(post("{\"received\":0}\n" + LOGIN));
        Future<Void> stopped = node.node().vertx().close();

        assertThat(post(envelope(connection, "\"received\":1")).body()).contains("\"close\":1001");

        Futures.await(stopped);
    }

    @Test
    void metrics_countClientsOverHttp() {
        node.login("alice");
        assertThat(Scrape.of(node.node().managementPort()).value("rtm_http_connections"))
                .isEqualTo(1);
    }

    /** A load balancer sends each request to another node than the one before. */
    @Test
    void anyNode_takesTheRequestsOfAConnection() {
        SimulatedCluster cluster = SimulatedCluster.of(3);
        List<TestClient> clients = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            clients.add(cluster.connectOverHttp(i, (i + 1) % 3, (i + 2) % 3));
            clients.get(i).login("u" + i);
            clients.get(i).subscribe();
        }
        for (int i = 0; i < 30; i++) {
            TestClient client = clients.get(i % 3);
            client.callLock("acquireLock", "l", "create", true, "retry", true);
            client.callLock("releaseLock", "l");
        }
        for (TestClient client : clients) {
            for (int i = 0; i < 30; i++) {
                client.lockEvent("RELEASED");
            }
        }

        TestClient throughOthers = cluster.connectOverHttp(0, 1);
        throughOthers.login("v");
        cluster.stop(0);
        cluster.await("the end of the connection", throughOthers::isClosed);
    }
}
