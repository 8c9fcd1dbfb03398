// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.version.FormatVersion;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A request that not all nodes know is refused before it reaches the shard, until the shard says that they do. */
class MixedReleasesTest {

    private static final int TIMEOUT_MS = 5_000;
    private static final Predicate<Command> ACQUIRE = command ->
            command instanceof Command.ClientRequest client && client.request() instanceof Request.AcquireLock;

    private final GatewayWithFakeShards gateway = new GatewayWithFakeShards(TIMEOUT_MS, TIMEOUT_MS);
    private TestClient alice;

    @BeforeEach
    void login() {
        alice = gateway.login("alice");
    }

    @AfterEach
    void stop() {
        alice.disconnect();
        gateway.close();
    }

    private JsonObject takeOver() {
        return alice.request("acquireLock", "channel", "c", "lockNames", List.of("a", "b"), "takeOver", JsonObject.of("own", true));
    }

    /** The gateway may reply to later requests before the shard has this one. */
    private void expectAcquiresInShard(int count) {
        Awaitility.await().until(() -> acquiresInShard() >= count);
    }

    private long acquiresInShard() {
        return gateway.receivedCommands().stream().filter(ACQUIRE).count();
    }

    @Test
    void newRequest_isRefusedUntilTheShardKnowsIt() {
        gateway.announceLeader(2, FormatVersion.PREVIOUS);

        JsonObject refused = TestClient.assertRefused(-14009, alice.call(takeOver()));
        assertThat(refused.getJsonObject("detail").getString("cause")).isEqualTo("UPGRADING");
        assertThat(refused.getString("reason")).startsWith("some nodes run an older release");
        assertThat(gateway.receivedCommands()).noneMatch(ACQUIRE);

        gateway.announceLeader(2, FormatVersion.CURRENT);
        alice.send(takeOver());
        expectAcquiresInShard(1);
    }

    @Test
    void knownRequest_isSent() {
        gateway.announceLeader(2, FormatVersion.PREVIOUS);

        alice.send("acquireLock", "channel", "c", "lockName", "a");

        expectAcquiresInShard(1);
    }

    @Test
    void leaderWithAnOlderTable_getsNothingUntilItHasRaisedTheVersion() {
        gateway.announceLeader(9, FormatVersion.PREVIOUS - 1);
        gateway.announceLeader(2, FormatVersion.PREVIOUS);

        // Had the gateway taken the first leader, the second one's term would be out of date.
        JsonObject refused = TestClient.assertRefused(-14009, alice.call(takeOver()));
        assertThat(refused.getJsonObject("detail").getString("cause")).isEqualTo("UPGRADING");
    }
}
