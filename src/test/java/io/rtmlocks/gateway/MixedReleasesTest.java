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

    /** Only the current format can keep the locks of a lease for its user. */
    private static final String NEW_REQUEST = "channels/c/leases/a.1?keepSeconds=60";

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
        JsonObject refused =
                backend.send("DELETE", NEW_REQUEST, null).expect(503).json();

        assertThat(refused.encode()).contains("UPGRADING", "some nodes run an older release");
        assertThat(gateway.received(Command.ClientRequest.class)).isEmpty();
    }

    private void expectInShard(String path) {
        var unused = backend.start("DELETE", path, "");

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

        expectInShard("channels/c/leases/a.1");
    }

    @Test
    void leaderWithAnOlderTable_isIgnored() {
        gateway.announceLeader(2, FormatVersion.PREVIOUS - 1);

        expectInShard(NEW_REQUEST);
    }
}
