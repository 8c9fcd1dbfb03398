// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.lock.Effect;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a shard does not reply, requests fail in time with an unknown outcome, and waits go on. */
class UnresponsiveShardTest {

    private final GatewayWithFakeShards gateway = new GatewayWithFakeShards(100, 200);
    private final TestClient alice = gateway.login("alice");

    @AfterEach
    void stop() {
        alice.disconnect();
        gateway.close();
    }

    @Test
    void requestWithoutReply_hasAnUnknownOutcome() {
        long acquireId = alice.send("acquireLock", "channel", "c", "lockName", "l", "retry", true);
        JsonObject lock = alice.call("releaseLock", "channel", "c", "lockName", "l");
        assertThat(lock.getInteger("errorCode")).isEqualTo(-14002);
        assertThat(lock.getBoolean("retryable")).isTrue();
        JsonArray data = new JsonArray().add(new JsonObject().put("key", "k").put("value", "v"));
        JsonObject write = alice.call("setChannelMetadata", "channel", "c", "data", data);
        assertThat(write.getInteger("errorCode")).isEqualTo(-12018);
        alice.awaitReplies();
        assertThat(alice.received()).noneMatch(frame -> Long.valueOf(acquireId).equals(frame.getLong("id")));
    }

    /** The gateway replies as the shard would, and does not send the write. */
    @Test
    void invalidWrite_isRefusedByTheGateway() {
        JsonArray tooLarge = MetadataItems.of("a", "x".repeat(GatewayWithFakeShards.METADATA_BYTES_MAX - 2), "b", "ü");
        JsonObject refused = TestClient.assertRefused(
                -12012, alice.call("setChannelMetadata", "channel", "c", "data", tooLarge, "lockName", "l"));
        assertThat(refused.getString("operation")).isEqualTo("RTMSetChannelMetadataOperation");
        assertThat(refused.getString("reason"))
                .isEqualTo("the channel's metadata would have 1002 bytes, but limits.metadataBytes allows 1000");
        assertThat(refused.getString("channel")).isEqualTo("c");
        assertThat(refused.getString("lockName")).isEqualTo("l");
        alice.callRefused(-12012, "updateChannelMetadata", "channel", "c", "data", tooLarge);
        alice.callRefused(
                -12011, "setChannelMetadata", "channel", "c", "data", MetadataItems.of("", "x".repeat(1_001)));
        alice.callRefused(-12013, "setChannelMetadata", "channel", "c", "data", MetadataItems.of("a", "1", "a", "2"));

        JsonArray largest = MetadataItems.of("a", "x".repeat(GatewayWithFakeShards.METADATA_BYTES_MAX - 1));
        alice.callRefused(-12018, "setChannelMetadata", "channel", "c", "data", largest);
        alice.callRefused(-12018, "removeChannelMetadata", "channel", "c", "data", tooLarge);
    }

    /** A shard may have applied the first of the two requests, so the second must not fail as not applied. */
    @Test
    void waitRetriedWithoutLeader_isNotRefused() {
        JsonObject wait = alice.request("acquireLock", "channel", "c", "lockName", "l", "retry", true);
        alice.send(wait);
        alice.awaitReplies();
        gateway.rejectCommands(new CommandBatch.Refused(GatewayWithFakeShards.SHARD, 1, Long.MAX_VALUE));

        alice.send(wait);

        JsonObject later = alice.call("releaseLock", "channel", "c", "lockName", "l");
        assertThat(later.getInteger("errorCode")).as("without a leader").isEqualTo(-14009);
        assertThat(alice.received()).noneMatch(frame -> wait.getLong("id").equals(frame.getLong("id")));
    }

    @Test
    void unsubscribeWithoutLeader_isRefusedEachTime() {
        alice.callRefused(-14002, "subscribe", "channel", "c");
        loseLeader();

        alice.callRefused(-14009, "unsubscribe", "channel", "c");
        alice.callRefused(-14009, "unsubscribe", "channel", "c");
    }

    @Test
    void subscribeWithoutLeader_leavesNothingToUnsubscribe() {
        loseLeader();

        alice.callRefused(-14009, "subscribe", "channel", "c");
        alice.callSuccessfully("unsubscribe", "channel", "c");
    }

    /** The snapshot of the former stream does not contain events that were lost with that stream. */
    @Test
    void eventAfterLeaderChange_isNotSentBeforeANewSnapshot() {
        long subscribe = alice.send("subscribe", "channel", "c", "withLock", false, "withStorage", true);
        alice.awaitReplies();
        gateway.deliver(1, 0, snapshot(subscribe));
        gateway.announceLeader(2);
        gateway.deliver(2, 0, new Effect.StorageEventPublished(storage(false, "after a gap")));
        alice.awaitReplies();

        assertThat(alice.received())
                .extracting(frame -> frame.getString("publisher"))
                .contains("seen")
                .doesNotContain("after a gap");
    }

    /** The snapshot is for a former subscription, which the session may have ended. */
    @Test
    void renewalSnapshotWhileSubscribing_isIgnored() {
        alice.send("subscribe", "channel", "c");
        alice.awaitReplies();
        gateway.deliver(1, 0, snapshot(0));
        alice.awaitReplies();

        assertThat(alice.received()).isEmpty();
    }

    private Effect snapshot(long requestId) {
        return new Effect.SubscriptionStarted(
                "node.n",
                alice.sessionId,
                GatewayWithFakeShards.CHANNEL,
                requestId,
                1,
                null,
                storage(true, "seen"),
                null,
                1);
    }

    private static Effect.StorageEvent storage(boolean isSnapshot, String publisher) {
        return new Effect.StorageEvent(isSnapshot, GatewayWithFakeShards.CHANNEL, 1, Map.of(), publisher, 1);
    }

    /** The shard refuses all commands so far. */
    private void loseLeader() {
        gateway.rejectCommands(new CommandBatch.Refused(GatewayWithFakeShards.SHARD, 1, 0));
    }

    /** Each shard numbers its streams by itself. */
    @Test
    void refusalByAnotherShard_doesNotAffectTheRequest() {
        long release = alice.send("releaseLock", "channel", "c", "lockName", "l");
        alice.awaitReplies();

        gateway.rejectCommands(
                new CommandBatch.Refused((GatewayWithFakeShards.SHARD + 1) % GatewayWithFakeShards.SHARDS, 1, 0));

        assertThat(alice.reply(release).getInteger("errorCode")).isEqualTo(-14002);
    }
}
