// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.api.ApiClient;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.version.FormatVersion;
import io.vertx.core.json.JsonObject;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A request that not all nodes know is refused before it reaches the shard, until the shard says that they do. */
class MixedReleasesTest {

    private static final int TIMEOUT_MS = 60_000;

    private static final String LOCK = "channels/c/locks/l";

    /** Only the current format can set a lock without making it permanent. */
    private static final String NEW_REQUEST = "{\"temporary\":true}";

    private final GatewayWithFakeShards gateway = new GatewayWithFakeShards(TIMEOUT_MS, TIMEOUT_MS);
    private final ApiClient backend = new ApiClient(gateway.port(), null);

    @BeforeEach
    void announceLeaders() {
        gateway.announceFirstLeaders();
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private void expectRefusal() {
        JsonObject refused = backend.send("PUT", LOCK, new JsonObject(NEW_REQUEST))
                .expect(503)
                .json();

        assertThat(refused.encode()).contains("UPGRADING", "some nodes run an older release");
        assertThat(gateway.received(Command.ClientRequest.class)).isEmpty();
    }

    private void expectInShard(String body) {
        var unused = backend.start("PUT", LOCK, body);

        Awaitility.await()
                .until(() -> !gateway.received(Command.ClientRequest.class).isEmpty());
    }

    @Test
    void newRequest_isRefusedUntilTheShardKnowsIt() {
        gateway.announceLeader(2, FormatVersion.PREVIOUS);
        expectRefusal();

        gateway.announceLeader(2, FormatVersion.CURRENT);
        expectInShard(NEW_REQUEST);
    }

    @Test
    void knownRequest_isSent() {
        gateway.announceLeader(2, FormatVersion.PREVIOUS);

        expectInShard("{}");
    }

    @Test
    void leaderWithAnOlderTable_isIgnored() {
        gateway.announceLeader(2, FormatVersion.PREVIOUS - 1);

        expectInShard(NEW_REQUEST);
    }
}
