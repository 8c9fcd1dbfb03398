// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.gateway.socket.ClientRefusalLog;
import io.rtmlocks.harness.CapturedLog;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** An operator finds in the log why a client was refused. */
class ClientRefusalLogTest {

    @AutoClose
    private final CapturedLog log = CapturedLog.of(ClientRefusalLog.class.getPackageName());

    private void awaitLine(String... details) {
        await().until(() -> log.events().stream()
                .anyMatch(
                        line -> List.of(details).stream().allMatch(String.valueOf(line.getKeyValuePairs())::contains)));
    }

    @Test
    void refusedLogin_isLoggedOnceWithUserAddressAndReason() {
        try (RunningNode node =
                RunningNode.with("auth.mode", "jwt", "auth.hmacSecret", "a secret that is long enough to sign")) {
            node.connect().call("login", "userId", "alice", "token", "no token");
            node.connect().call("login", "userId", "alice", "token", "no token");

            awaitLine("login-refused", "user=\"alice\"", "from=\"127.0.0.1\"", "why=");
            assertThat(log.events()).hasSize(1);
        }
    }

    @Test
    void refusedRequests_areLoggedOnceForEachUserAndSetting() {
        try (RunningNode node =
                RunningNode.with("limits.locksPerChannel", "1", "limits.subscriptionsPerSession", "1")) {
            TestClient alice = node.login("alice");
            alice.callLock("setLock", "l");
            alice.subscribe();
            for (int i = 0; i < 3; i++) {
                alice.callRefused(-14001, alice.lockRequest("setLock", "m"));
                alice.callRefused(-14001, "subscribe", "channel", "d");
            }

            awaitLine("request-limited", "user=\"alice\"", "setting=\"limits.locksPerChannel\"");
            awaitLine("request-limited", "user=\"alice\"", "setting=\"limits.subscriptionsPerSession\"");
            assertThat(log.events()).hasSize(2);
        }
    }

    @Test
    void forgottenSessions_areLoggedWithTheUserWhoHadTheMost() {
        try (RunningNode node = RunningNode.with("limits.closedSessionBytes", "100000")) {
            node.login("alice").close(1001);
            for (int i = 0; i < 60; i++) {
                node.login("bob").close(1001);
            }

            awaitLine("sessions-forgotten", "topUser=\"bob\"");
        }
    }

    @Test
    void refusedOrigin_isLoggedWithTheHostHeader() {
        try (RunningNode node = RunningNode.with()) {
            node.connectFrom("https://shop.example").closeCode();
            awaitLine("origin-refused", "origin=\"https://shop.example\"", "host=\"127.0.0.1:" + node.port());
        }
    }

    @Test
    void exceededLimit_isLogged() {
        try (RunningNode node = RunningNode.with("session.loginWithinMs", "100")) {
            node.connect().closeCode();
            awaitLine("connection-limited", "limit=\"LOGIN_TIME\"", "from=\"127.0.0.1\"");
        }
    }

    /** A proxy that drops the header Upgrade makes a plain request of a handshake. */
    @Test
    void handshakeWithoutUpgrade_isAnsweredAndLogged() throws Exception {
        try (RunningNode node = RunningNode.with()) {
            URI uri = URI.create("http://127.0.0.1:" + node.port() + "/rtm");
            HttpResponse<String> response = HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());

            assertThat(response.statusCode()).isEqualTo(426);
            assertThat(response.body()).contains("a proxy is not forwarding");
            awaitLine("no-websocket", "from=\"127.0.0.1\"");
        }
    }
}
