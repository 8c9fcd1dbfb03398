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

    /** The version that added {@code takeOver}. */
    private static final int VERSION = 13;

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
        return alice.request("acquireLock", "channel", "c", "lockName", "a", "takeOver", new JsonObject());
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
        gateway.announceLeader(2, VERSION - 1);

        JsonObject refused = TestClient.assertRefused(-14009, alice.call(takeOver()));
        assertThat(refused.getJsonObject("detail").getString("cause")).isEqualTo("UPGRADING");
        assertThat(refused.getString("reason")).startsWith("some nodes run an older release");
        assertThat(gateway.receivedCommands()).noneMatch(ACQUIRE);

        gateway.announceLeader(2, FormatVersion.CURRENT);
        alice.send(takeOver());
        expectAcquiresInShard(1);
    }

    /** A release must never be refused, so it goes without the field. */
    @Test
    void acquireId_isLeftOutUntilTheShardKnowsIt() {
        gateway.announceLeader(2, FormatVersion.EXPLICIT_GRANTS - 1);

        alice.sendLock("releaseLock", "a", "acquireId", 7);
        alice.sendLock("acquireLock", "a");
        expectAcquiresInShard(1);

        assertThat(gateway.receivedCommands())
                .anyMatch(command -> command instanceof Command.ClientRequest client
                        && client.request() instanceof Request.ReleaseLock release
                        && release.acquireId() == 0);
    }

    @Test
    void knownRequest_isSent() {
        gateway.announceLeader(2, VERSION - 1);

        alice.send("acquireLock", "channel", "c", "lockName", "a");

        expectAcquiresInShard(1);
    }

    /** If the wait was lost on its way, the cancel that the earlier release needs finds nothing, and the wait gets no reply from it. */
    @Test
    void waitForbiddenBeforeUpgrade_goesToTheUpgradedShard() {
        gateway.announceLeader(2, FormatVersion.EXPLICIT_GRANTS - 1);
        alice.send("acquireLock", "channel", "c", "lockName", "l", "retry", true);
        alice.call("renewToken", "token", "c=get");

        gateway.announceLeader(2, FormatVersion.EXPLICIT_GRANTS);

        expectAcquiresInShard(2);
    }

    /** A gateway also takes a shard for an earlier one until it hears from its first leader. */
    @Test
    void waitWhoseCancelWasLost_andThatIsAllowedAgain_goesOnInTheUpgradedShard() {
        gateway.announceLeader(2, FormatVersion.EXPLICIT_GRANTS - 1);
        long wait = alice.sendLock("acquireLock", "l", "retry", true);
        alice.callSuccessfully("renewToken", "token", "c=get");
        alice.callSuccessfully("renewToken", "token", "c=acquire");

        gateway.announceLeader(3, FormatVersion.EXPLICIT_GRANTS);
        TestClient resumed = gateway.connect();
        resumed.continueRequestIdsOf(alice);
        long login = resumed.send("login", "userId", "alice", "resumeToken", alice.resumeToken);
        expectAcquiresInShard(3);
        List<Command.SessionOnline> announcements = gateway.received(Command.SessionOnline.class);
        long epoch = announcements.get(announcements.size() - 1).epoch();
        LockView.QueuedRequest place =
                new LockView.QueuedRequest(GatewayWithFakeShards.CHANNEL, "l", wait, 1, null, 0, false);
        gateway.deliver(3, 0, new Effect.Resumed("node.n", alice.sessionId, epoch, true, 0, List.of(), List.of(place)));

        assertThat(resumed.reply(login).getJsonArray("waiting")).hasSize(1);
    }
}
