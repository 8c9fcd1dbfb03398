// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Request;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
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

    @Test
    void requestBehindASubscribe_isRefusedAsOverloaded() {
        alice.send("subscribe", "channel", "c");
        JsonObject refusal = alice.callRefused(-14009, "getLock", "channel", "c");
        assertThat(refusal.getJsonObject("detail").getString("cause")).isEqualTo("OVERLOADED");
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

    /** The shard has to end the session's waits and start the ttl of its locks. */
    @Test
    void unsubscribeWithoutLeader_isRefusedEachTime() {
        alice.callRefused(-14002, "acquireLock", "channel", "c", "lockName", "l");
        alice.callRefused(-14002, "subscribe", "channel", "c");
        loseLeader();

        alice.callRefused(-14009, "unsubscribe", "channel", "c");
        alice.callRefused(-14009, "unsubscribe", "channel", "c");
    }

    @Test
    void requestAfterASubscribeWithoutReply_failsAsNotAppliedOnlyIfItIsNeverSent() {
        long subscribe = alice.send("subscribe", "channel", "c");

        JsonObject later = alice.call("setLock", "channel", "c", "lockName", "l");

        assertThat(alice.reply(subscribe).getInteger("errorCode")).isEqualTo(-14002);
        alice.callRefused(-14002, "getLock", "channel", "c");
        boolean isSent = gateway.receivedCommands().stream()
                .anyMatch(each ->
                        each instanceof Command.ClientRequest sent && sent.request() instanceof Request.SetLock);
        assertThat(later.getInteger("errorCode")).isEqualTo(isSent ? -14002 : -14009);
    }

    @Test
    void subscribeWithoutLeader_leavesNothingToUnsubscribe() {
        loseLeader();

        alice.callRefused(-14009, "subscribe", "channel", "c");
        alice.callSuccessfully("unsubscribe", "channel", "c");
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
