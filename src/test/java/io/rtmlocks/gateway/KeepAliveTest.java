// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RawClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A load balancer can reuse its idle HTTP connections, but nobody can use them to take the place of clients. */
@Tag(Tags.SLOW)
class KeepAliveTest {
    private static final String GET = "HEAD /health/ready HTTP/1.1\r\nHost: x\r\n\r\n";
    private static final String POST = "POST /rtm HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n";

    private static RunningNode start(String idleMs) {
        return RunningNode.with(
                "limits.handshakeWithinMs", "1000", "limits.idleConnectionMs", idleMs, "limits.connections", "10");
    }

    private static String ask(RawClient client, String request) {
        client.write(request.getBytes(StandardCharsets.US_ASCII));
        return client.readResponseHead();
    }

    /** Returns after {@code handshakeWithinMs}. */
    private static void awaitEndOfUnusedConnection(RunningNode node) {
        try (RawClient unused = new RawClient(node.port())) {
            assertThat(unused.readResponseHead()).isEqualTo("<end>");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /rtm HTTP/1.1\r\nX: ", POST})
    void idleConnection_staysOpen_butItsNextRequestMustBeCompleteInTime(String incomplete) {
        try (RunningNode node = start("620000");
                RawClient balancer = new RawClient(node.port())) {
            assertThat(ask(balancer, GET)).startsWith("HTTP/1.1 200");
            awaitEndOfUnusedConnection(node);
            assertThat(ask(balancer, POST + "{}")).startsWith("HTTP/1.1 400");
            awaitEndOfUnusedConnection(node);
            assertThat(ask(balancer, GET)).contains("HTTP/1.1 200");

            assertThat(ask(balancer, incomplete)).isEqualTo("<end>");
        }
    }

    @Test
    void idleConnectionBeyondATenthOfTheLimit_isClosedEarly_andTheOthersAfterTheirTime() {
        try (RunningNode node = start("6000");
                RawClient first = new RawClient(node.port())) {
            ask(first, GET);
            awaitEndOfUnusedConnection(node);
            try (RawClient second = new RawClient(node.port())) {
                ask(second, GET);
                assertThat(second.readResponseHead()).isEqualTo("<end>");
            }
            assertThat(ask(first, GET)).startsWith("HTTP/1.1 200");
            assertThat(first.readResponseHead()).isEqualTo("<end>");
        }
    }
}
