// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.gateway.MisbehaviourScenario;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.telemetry.UnexpectedFailures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends bytes to the port for clients of a real node, which asks for login tokens and trusts a proxy. That reaches everything that reads a
 * stranger's request: the limits on heads and bodies, origins, forwarded addresses, URLs, forms, WebSocket frames and static files.
 */
final class RawConnections {

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final String HEADERS =
            "Host: localhost\r\nOrigin: https://app.example.com\r\nX-Forwarded-For: [::1]:80, 192.0.2.1\r\n";
    private static final String LOGIN = "{\"id\":1,\"op\":\"login\",\"userId\":\"a\",\"token\":\"e30.e30.e30\"}";

    private static RunningNode node;

    private RawConnections() {}

    static List<byte[]> examples() {
        String lines = "{\"received\":0}\n" + LOGIN;
        String maskedWithZeros = "\u0081" + (char) (0x80 | LOGIN.length()) + "\0\0\0\0" + LOGIN;
        return Stream.of(
                        "GET /rtm HTTP/1.1\r\n" + HEADERS
                                + "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                                + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n\u0089\u0080\0\0\0\0"
                                + maskedWithZeros,
                        post("/rtm", lines),
                        post(
                                "/rtm",
                                "lines="
                                        + Base64.getUrlEncoder()
                                                .withoutPadding()
                                                .encodeToString(lines.getBytes(ISO_8859_1))),
                        post("/v1/channels/c%2F/leases?channelType=STREAM", "{\"lockName\":\"l\",\"seconds\":5}"),
                        "OPTIONS /rtm HTTP/1.1\r\n" + HEADERS + "\r\nGET /sdk/rtm-locks.js HTTP/1.1\r\n" + HEADERS
                                + "Cookie: a=b\r\nAccept-Encoding: gzip\r\nIf-None-Match: \"x\"\r\n\r\n",
                        "GET /manual/../health/ready?x=%41 HTTP/1.1\r\n" + HEADERS + "\r\n")
                .map(text -> text.getBytes(ISO_8859_1))
                .toList();
    }

    private static String post(String target, String body) {
        return "POST " + target + " HTTP/1.1\r\n" + HEADERS
                + "Authorization: Bearer e30.e30.e30\r\nIdempotency-Key: k\r\n" + "Content-Length: " + body.length()
                + "\r\n\r\n" + body;
    }

    /** Starts the node at the first call. */
    static void send(byte[] input) {
        if (node == null) {
            node = RunningNode.withoutRateLimits(MisbehaviourScenario.settings(
                    "http.trustedProxies", "127.0.0.1", "http.allowedOrigins", "https://app.example.com"));
        }
        long failuresBefore = UnexpectedFailures.count();
        assertThat(responseTo(input)).doesNotContain("HTTP/1.1 500");
        assertThat(UnexpectedFailures.count())
                .as("unexpected failures of the node")
                .isEqualTo(failuresBefore);
    }

    static void stopNode() {
        if (node != null) {
            node.close();
            node = null;
        }
    }

    private static String responseTo(byte[] input) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(input);
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        } catch (SocketException resetByTheNode) {
            assertThat(resetByTheNode).as("the node still listens").isNotInstanceOf(ConnectException.class);
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
