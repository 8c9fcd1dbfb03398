// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RawClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a thousand clients have left, in every way, the node keeps nothing of them. */
@Tag(Tags.SLOW)
class SessionCleanupTest {

    private static final int CYCLES = 1_000;
    private static final int CHANNELS = 50;

    private final RunningNode node = RunningNode.withoutRateLimits(
            "session.rememberedMs", "1000",
            "session.leaveGraceMs", "50",
            "lock.ttlMinSeconds", "1",
            "lock.ttlMaxSeconds", "1");

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void thousandClientsLeave_nothingOfThemRemains() {
        TestClient observer = node.login("witness");
        for (int i = 0; i < CYCLES; i++) {
            String channel = "c" + i % CHANNELS;
            if (i % 5 == 4) {
                connectWithoutLogin(i);
            } else {
                connectAndLeave(i, channel);
            }
        }
        observer.awaitReplies();
        GatewayVerticle.Counts counts = awaitOneSession();
        assertThat(counts).isEqualTo(new GatewayVerticle.Counts(1, 0, 1, 1, 0, 0, 0, 0, 0, 0));
        for (int i = 0; i < CHANNELS; i++) {
            for (Object lock :
                    observer.callSuccessfully("getLock", "channel", "c" + i).getJsonArray("locks")) {
                assertThat(((JsonObject) lock).getString("owner")).isEmpty();
                assertThat(((JsonObject) lock).getInteger("waiters")).isZero();
            }
        }
    }

    /** Most of the clients wait for a lock of another one when they leave. */
    private void connectAndLeave(int i, String channel) {
        TestClient client = node.connect();
        client.send("login", "userId", "u" + i);
        client.send("subscribe", "channel", channel, "withQueue", true, "withStorage", true);
        client.send("acquireLock", "channel", channel, "lockName", "l", "create", true, "retry", true, "ttl", 300);
        client.awaitReplies();
        switch (i % 5) {
            case 0 -> client.disconnect();
            case 1 -> client.close(1000);
            case 2 -> client.close(1001);
            default -> client.send("logout");
        }
        node.release(client);
    }

    private void connectWithoutLogin(int i) {
        if (i % 2 == 0) {
            node.connect().disconnect();
        } else {
            new RawClient(node.port()).close();
        }
    }

    /** The counts when only one client is left. */
    private GatewayVerticle.Counts awaitOneSession() {
        return Awaitility.await()
                .until(
                        () -> Futures.await(node.node().counts()),
                        counts -> counts.sessions() <= 1 && counts.connections() <= 1 && counts.trackedRequests() <= 0);
    }
}
