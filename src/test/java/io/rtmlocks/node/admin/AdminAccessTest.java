// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Unauthorized, cross-origin and invalid requests are refused with a reason and without an effect. */
@Execution(ExecutionMode.SAME_THREAD)
class AdminAccessTest {
    private static final String TOKEN = "0123456789012345678901234567890123456789";
    private static final RunningNode LOOPBACK_NODE = RunningNode.with();
    private static final RunningNode TOKEN_NODE =
            RunningNode.with("management.token", TOKEN, "management.host", "0.0.0.0");
    private static final RunningNode REMOTE_NODE_WITHOUT_TOKEN = RunningNode.with("management.host", "0.0.0.0");

    @AfterAll
    static void close() {
        List.of(LOOPBACK_NODE, TOKEN_NODE, REMOTE_NODE_WITHOUT_TOKEN).forEach(RunningNode::close);
    }

    @Test
    void nodeWithToken_acceptsOnlyItsToken() {
        assertThat(new AdminClient(port(TOKEN_NODE), "Authorization", "Bearer " + TOKEN).get("nodes"))
                .isNotNull();
        for (String wrong :
                List.of("Bearer " + TOKEN + "0", "Bearer " + TOKEN.substring(1), "Bearer ", "Basic " + TOKEN, TOKEN)) {
            AdminClient.Reply reply =
                    new AdminClient(port(TOKEN_NODE), "Authorization", wrong).send("GET", "nodes", null);
            assertThat(reply.status()).as(wrong).isEqualTo(401);
            assertThat(reply.error()).contains("management.token").doesNotContain(TOKEN);
        }
        assertThat(new AdminClient(port(TOKEN_NODE)).send("GET", "nodes", null).status())
                .isEqualTo(401);
        assertThat(new AdminClient(port(TOKEN_NODE)).getPage("/admin/").statusCode())
                .isEqualTo(200);
    }

    @Test
    void remoteNodeWithoutToken_refusesAdministration() {
        AdminClient operator = new AdminClient(port(REMOTE_NODE_WITHOUT_TOKEN));
        assertThat(operator.send("GET", "nodes", null).error()).contains("RTM_MANAGEMENT_TOKEN");
        assertThat(operator.send("GET", "nodes", null).status()).isEqualTo(403);
        assertThat(operator.getPage("/admin/").statusCode()).isEqualTo(403);
        assertThat(operator.getPage("/health/ready").statusCode()).isEqualTo(200);
    }

    /** DNS rebinding: a foreign name that resolves to this machine must not give its page access. */
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:9,200",
        "localhost,200",
        "[::1]:9080,200",
        "evil.example:9080,403",
        "localhost.evil.example,403"
    })
    void nodeWithoutToken_acceptsOnlyLoopbackHostHeader(String host, int status) throws IOException {
        assertThat(exchange(
                        LOOPBACK_NODE,
                        "GET /admin/api/v1/nodes HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 " + status);
    }

    static Stream<Arguments> requestOrigins() {
        String own = "http://127.0.0.1:" + port(LOOPBACK_NODE);
        String json = "application/json";
        return Stream.of(
                arguments(json, null, null, 404),
                arguments(json + "; charset=utf-8", own, "same-origin", 404),
                arguments(json, null, "none", 404),
                arguments(json, "http://evil.example", null, 403),
                arguments(json, "null", null, 403),
                arguments(json, "http://127.0.0.1:1", null, 403),
                arguments(json, null, "cross-site", 403),
                arguments(json, null, "same-site", 403),
                arguments(json, own, "cross-site", 403),
                arguments("text/plain", own, null, 415),
                arguments("application/x-www-form-urlencoded", own, null, 415),
                arguments("application/jsonx", own, null, 415),
                arguments(null, own, null, 415));
    }

    /** Status 404 means that the request was accepted; the lock does not exist. */
    @ParameterizedTest
    @MethodSource("requestOrigins")
    void crossOriginAction_isRefused(String contentType, String origin, String fetchSite, int status)
            throws IOException {
        String request = "POST /admin/api/v1/locks/MESSAGE/c/no/revoke HTTP/1.1\r\nHost: 127.0.0.1:"
                + port(LOOPBACK_NODE)
                + header("Content-Type", contentType) + header("Origin", origin) + header("Sec-Fetch-Site", fetchSite)
                + "\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}";
        assertThat(exchange(LOOPBACK_NODE, request)).startsWith("HTTP/1.1 " + status);
    }

    private static String header(String name, String value) {
        return value == null ? "" : "\r\n" + name + ": " + value;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET|nothing||404",
                "POST|nodes|{}|405",
                "GET|disconnect||405",
                "DELETE|locks/MESSAGE/c/l||405",
                "GET|locks/TEXT/c/l||400",
                "GET|locks/MESSAGE/_admin/l||400",
                "GET|locks/MESSAGE/c/%09||400",
                "GET|locks?limit=501||400",
                "GET|locks?limit=0||400",
                "GET|locks?held=maybe||400",
                "GET|locks?holder=a||400",
                "GET|locks?after=x||400",
                "GET|locks?after=x/y/z||400",
                "GET|locks?channelType=STREAM||400",
                "POST|locks/MESSAGE/c/l/revoke|{\"ownr\":\"alice\"}|400",
                "POST|locks/MESSAGE/c/l/revoke|{\"owner\":5}|400",
                "POST|locks/MESSAGE/c/l/revoke|{\"owner\":\"a\\nb\"}|400",
                "POST|locks/MESSAGE/c/l/remove|{\"owner\":\"alice\"}|400",
                "POST|locks/MESSAGE/c/l/remove|[]|400",
                "POST|locks/MESSAGE/c/l/remove|nonsense|400",
                "POST|disconnect|{}|400",
                "POST|disconnect|{\"userId\":\"a\",\"sessionId\":\"b\"}|400",
                "POST|nodes/none/drain|{}|404",
            })
    void invalidRequest_isRefusedWithReason(String method, String path, String body, int status) {
        AdminClient.Reply reply =
                new AdminClient(port(LOOPBACK_NODE)).send(method, path, body, "Content-Type", "application/json");

        assertThat(reply.status()).as(reply.body().encode()).isEqualTo(status);
        assertThat(reply.error()).isNotBlank();
    }

    @Test
    void containsLongerThanAName_isRefused() {
        AdminClient operator = new AdminClient(port(LOOPBACK_NODE));
        assertThat(operator.send("GET", "locks?contains=" + "x".repeat(256), null)
                        .status())
                .isEqualTo(200);
        assertThat(operator.send("GET", "locks?contains=" + "x".repeat(257), null)
                        .status())
                .isEqualTo(400);
    }

    @Test
    void malformedQuery_isRefused() throws IOException {
        assertThat(
                        exchange(
                                LOOPBACK_NODE,
                                "GET /admin/api/v1/locks?contains=%zz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 400");
    }

    @Test
    void bodyOverLimit_isRefused() {
        String validBody = new JsonObject().put("userId", "nobody").encode();
        AdminClient operator = new AdminClient(port(LOOPBACK_NODE), "Content-Type", "application/json");
        assertThat(operator.send(
                                "POST",
                                "disconnect",
                                validBody + " ".repeat(AdminRequest.BODY_BYTES_MAX - validBody.length()))
                        .status())
                .isEqualTo(200);
        assertThat(operator.send(
                                "POST",
                                "disconnect",
                                validBody + " ".repeat(AdminRequest.BODY_BYTES_MAX - validBody.length() + 1))
                        .status())
                .isEqualTo(413);
    }

    @Test
    @Tag(Tags.SLOW)
    void concurrentRequestsOverLimit_areRefusedUntilBodiesTimeOut() throws IOException {
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < Admin.CONCURRENT_REQUESTS_MAX; i++) {
                slow.add(sendIncompleteBody());
            }
            AdminClient operator = new AdminClient(port(LOOPBACK_NODE));
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
                // The operator's own request may have taken the place of a slow one.
                slow.add(sendIncompleteBody());
                return operator.send("GET", "nodes", null).status() == 503;
            });
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> operator.send("GET", "nodes", null).status() == 200);
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    private static Socket sendIncompleteBody() throws IOException {
        return send(
                LOOPBACK_NODE,
                "POST /admin/api/v1/disconnect HTTP/1.1\r\nHost: localhost\r\n"
                        + "Content-Type: application/json\r\nContent-Length: 100\r\n\r\n{");
    }

    private static int port(RunningNode node) {
        return node.node().managementPort();
    }

    private static Socket send(RunningNode node, String request) throws IOException {
        Socket socket = new Socket("127.0.0.1", port(node));
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().flush();
        return socket;
    }

    private static String exchange(RunningNode node, String request) throws IOException {
        try (Socket socket = send(node, request)) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
