// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static io.rtmlocks.gateway.GatewayWithFakeShards.CHANNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Mode;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.StampedReply;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Alice waits for a lock and loses her connection. Its shard is down when she returns, and cannot say that her grant has expired. */
class PartialLoginTest {

    private static final long TOKEN = 7;

    private final GatewayWithFakeShards gateway =
            new GatewayWithFakeShards(10_000, 10_000, Map.of("session.rememberedMs", "60s"));
    private final TestClient alice = gateway.login("alice");
    private final JsonObject wait = alice.request("acquireLock", "channel", "c", "lockName", "l", "retry", true);

    @BeforeEach
    void waitAndDisconnect() {
        alice.send(wait);
        alice.awaitReplies();
        alice.disconnect();
        Awaitility.await()
                .until(() -> !gateway.received(Command.SessionOffline.class).isEmpty());
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void grantFromBeforeTheLogin_isReportedOnlyAfterItsLoss() {
        gateway.deliver(1, 0, granted());
        gateway.loseShard();

        TestClient resumed = resume();

        gateway.announceLeader(2);
        assertLossComesFirst(resumed, 0);
    }

    @Test
    void delayedGrantFromTheLostLeader_isReportedOnlyAfterItsLoss() {
        gateway.loseShard();
        TestClient resumed = resume();

        gateway.deliver(1, 0, granted());

        gateway.announceLeader(2);
        assertLossComesFirst(resumed, 0);
    }

    @Test
    void replyToAnEarlierStream_thatArrivesInTheNextOne_isReportedOnlyAfterTheLoss() {
        gateway.loseShard();
        TestClient resumed = resume();

        gateway.announceLeader(2);
        gateway.deliver(2, 0, granted());

        assertLossComesFirst(resumed, 1);
    }

    private TestClient resume() {
        TestClient resumed = gateway.connect();
        resumed.continueRequestIdsOf(alice);
        assertThat(resumed.login("alice", alice.resumeToken).getBoolean("partial"))
                .isTrue();
        resumed.send(wait);
        resumed.awaitReplies();
        return resumed;
    }

    private void assertLossComesFirst(TestClient resumed, int nextBatch) {
        long epoch = Awaitility.await()
                .until(this::announcedEpochs, epochs -> epochs.size() == 2)
                .get(1);
        Effect.Loss loss = new Effect.Loss(CHANNEL, "l", TOKEN, LockEvent.Cause.OFFLINE, 2, null, 0, false);
        gateway.deliver(2, nextBatch, new Effect.LockLost("node.n", alice.sessionId, loss));
        gateway.deliver(
                2,
                nextBatch + 1,
                new Effect.Resumed("node.n", alice.sessionId, epoch, true, 0, List.of(), List.of(), false));
        gateway.deliver(2, nextBatch + 2, granted());

        JsonObject first = resumed.take("news of the grant", frame -> frame.containsKey("fencingToken"));
        assertThat(first.getString("type")).as(first.encode()).isEqualTo("LOCK_LOST");
        assertThat(resumed.reply(wait.getLong("id")).getLong("fencingToken")).isEqualTo(TOKEN);
    }

    private List<Long> announcedEpochs() {
        return gateway.received(Command.SessionOnline.class).stream()
                .map(Command.SessionOnline::epoch)
                .distinct()
                .toList();
    }

    private Effect granted() {
        Reply reply = new Reply.Granted(CHANNEL, "l", "alice", 10, TOKEN, 0, false, 0, Mode.EXCLUSIVE, 0, 0, false);
        return new Effect.Replied(
                "node.n", alice.sessionId, wait.getLong("id"), true, new StampedReply(1, reply), null);
    }
}
