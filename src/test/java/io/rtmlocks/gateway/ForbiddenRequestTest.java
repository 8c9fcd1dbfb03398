// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.Effect;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A request that the shard forbids gets the reply of one that the gateway forbids. */
class ForbiddenRequestTest {

    private final GatewayWithFakeShards gateway = new GatewayWithFakeShards(10_000, 10_000);
    private final TestClient alice = gateway.login("alice");

    @AfterEach
    void stop() {
        alice.disconnect();
        gateway.close();
    }

    @Test
    void forbiddenByShard_replyHasNoFieldsOfTheLock() {
        long release = alice.send("releaseLock", "channel", "c", "lockName", "l");
        alice.awaitReplies();
        gateway.deliver(1, 0, new Effect.RequestForbidden(alice.sessionId, release, null));

        JsonObject reply = alice.reply(release);

        assertThat(reply.getMap())
                .containsAllEntriesOf(Map.of(
                        "errorCode",
                        -14010,
                        "reason",
                        "your token does not grant the required rights for this channel or lock: release",
                        "operation",
                        "RTMReleaseLockOperation"));
        assertThat(reply.fieldNames())
                .containsExactlyInAnyOrder("id", "errorCode", "timestamp", "operation", "reason", "retryable");
    }
}
