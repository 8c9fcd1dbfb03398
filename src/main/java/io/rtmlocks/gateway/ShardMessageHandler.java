// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.bus.BlockList;
import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.EffectBatch;
import io.rtmlocks.bus.ForwardedRequest;
import io.rtmlocks.bus.GatewayMessage.GatewayEndpoint;
import io.rtmlocks.bus.LeaderAnnouncement;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.NodeUrl;
import io.rtmlocks.bus.SessionTransfer;
import io.rtmlocks.gateway.upstream.ShardSender;
import io.rtmlocks.gateway.upstream.ShardStream;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.support.time.TimerWheel;
import java.util.function.Consumer;

/** Passes each message from a shard or another gateway to the part of this gateway that it concerns. */
record ShardMessageHandler(
        NodeBus bus,
        TimerWheel timers,
        ShardSender shardSender,
        EffectHandler effects,
        SignOuts signOuts,
        SessionLocator locator,
        PublicUrls publicUrls,
        RequestForwarder requestForwarder)
        implements GatewayEndpoint {

    /** Handles a message of a shard. A failure ends the stream with that shard. */
    private void inStream(int shard, Consumer<ShardStream> step) {
        if (shardSender.hasShard(shard)) {
            ShardStream stream = shardSender.stream(shard);
            stream.run(() -> step.accept(stream));
        }
    }

    @Override
    public void onEffects(EffectBatch batch) {
        inStream(batch.shard(), stream -> {
            if (stream.acceptNext(batch)) {
                effects.handle(batch, stream);
            }
        });
    }

    @Override
    public void onRefused(CommandBatch.Refused refused) {
        inStream(refused.shard(), stream -> stream.onRefused(refused));
    }

    @Override
    public void onLeaderAnnouncement(LeaderAnnouncement announcement) {
        bus.shared().onVersionUsed(announcement.version());
        // Ignore a shard whose format is too old. A leader of the previous release announces itself even before it has
        // raised the format.
        if (announcement.version() >= FormatVersion.PREVIOUS) {
            inStream(announcement.shard(), stream -> {
                stream.onLeaderAnnouncement(announcement, timers.millis());
                signOuts.onAnnouncement(announcement);
            });
        }
    }

    @Override
    public void onBlocks(BlockList blocks) {
        inStream(blocks.shard(), stream -> signOuts.onBlocks(blocks));
    }

    @Override
    public void onNodeUrl(NodeUrl node) {
        publicUrls.onNodeUrl(node);
    }

    @Override
    public void onForwardedRequest(ForwardedRequest request) {
        requestForwarder.serve(request);
    }

    @Override
    public void onForwardedResponse(ForwardedRequest.Response response) {
        requestForwarder.onResponse(response);
    }

    @Override
    public void onSessionTransfer(SessionTransfer transfer) {
        locator.onTransfer(transfer);
    }

    @Override
    public void onNodeGone(String node) {
        locator.onNodeGone(node);
    }

    @Override
    public void onTransferConfirmed(SessionTransfer.Confirmed confirmed) {
        locator.onConfirmed(confirmed);
    }
}
