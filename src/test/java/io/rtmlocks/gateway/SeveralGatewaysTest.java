// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two threads serve the clients of a node, each with a gateway of its own. To the clients it is one node. */
class SeveralGatewaysTest {

    private static final int CLIENTS = 10;

    private final RunningNode node = RunningNode.with(
            "http.threads", "2", "limits.connections", "" + CLIENTS, "limits.subscriptionsPerUser", "3");

    @AfterEach
    void stop() {
        node.close();
    }

    private List<TestClient> logIn(int count) {
        List<TestClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(node.login("user" + i));
        }
        return clients;
    }

    /** The address of the gateway that has the session: the fourth line of its resume token. */
    private static String gatewayOf(TestClient client) {
        String content = client.resumeToken.substring(0, client.resumeToken.indexOf('.'));
        return new String(Base64.getUrlDecoder().decode(content), UTF_8).split("\\n")[3];
    }

    @Test
    void clients_areSpreadEvenly() {
        Map<String, Long> counts = logIn(CLIENTS).stream()
                .collect(Collectors.groupingBy(SeveralGatewaysTest::gatewayOf, Collectors.counting()));
        assertThat(counts).hasSize(2).containsValue(CLIENTS / 2L);
    }

    @Test
    void lock_goesFromClientToClientOfBothGateways() {
        List<TestClient> clients = logIn(CLIENTS);
        clients.get(0).callLock("acquireLock", "l", "create", true);
        clients.get(0).subscribe();
        List<Long> waits = new ArrayList<>();
        for (TestClient waiter : clients.subList(1, CLIENTS)) {
            waits.add(waiter.sendLock("acquireLock", "l", "retry", true));
            waiter.awaitLock("l", view -> view.getInteger("waiters") == waits.size());
        }
        for (int i = 1; i < CLIENTS; i++) {
            clients.get(i - 1).callLock("releaseLock", "l");
            assertThat(clients.get(i).reply(waits.get(i - 1)).getString("owner"))
                    .isEqualTo("user" + i);
        }
    }

    @Test
    void session_isResumedWithItsLockAtTheOtherGateway() {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true);
        alice.disconnect();
        TestClient resumed = node.resume("alice", alice);
        assertThat(gatewayOf(resumed)).isNotEqualTo(gatewayOf(alice));
        assertThat(resumed.loginReply.getJsonArray("held").getJsonObject(0).getString("lockName"))
                .isEqualTo("l");
    }

    @Test
    void sessionThatLoggedOut_isNotResumedAtTheOtherGateway() {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true);
        alice.call("logout");
        JsonObject login = node.connect().login("alice", alice.resumeToken);
        assertThat(login.getBoolean("resumed")).isFalse();
    }

    @Test
    void limits_countTheClientsOfBothGateways() {
        List<TestClient> clients = logIn(CLIENTS - 3);
        for (int i = 0; i < 3; i++) {
            node.login("bob").callSuccessfully("subscribe", "channel", "c");
        }
        assertThat(Futures.await(node.node().counts()).connections()).isEqualTo(CLIENTS);
        TestClient late = node.connect();
        late.send("login", "userId", "late");
        assertThat(late.closeCode()).isEqualTo(1013);

        clients.get(0).close(1000);
        Awaitility.await().until(() -> Futures.await(node.node().counts()).connections() < CLIENTS);
        JsonObject refused = node.login("bob").callRefused(-14001, "subscribe", "channel", "c");
        assertThat(refused.getJsonObject("detail").getString("cause")).isEqualTo("TOO_MANY_SUBSCRIPTIONS");
    }
}
