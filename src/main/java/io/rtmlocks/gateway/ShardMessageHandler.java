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
import io.rtmlocks.bus.SessionTakeover;
import io.rtmlocks.gateway.upstream.ShardSender;
import io.rtmlocks.time.TimerWheel;
import io.rtmlocks.version.FormatVersion;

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

    @Override
    public void onEffects(EffectBatch batch) {
        if (shardSender.hasShard(batch.shard())
                && shardSender.stream(batch.shard()).acceptNext(batch)) {
            effects.handle(batch, shardSender.stream(batch.shard()));
        }
    }

    @Override
    public void onRefused(CommandBatch.Refused refused) {
        if (shardSender.hasShard(refused.shard())) {
            shardSender.stream(refused.shard()).onRefused(refused);
        }
    }

    @Override
    public void onLeaderAnnouncement(LeaderAnnouncement announcement) {
        bus.onVersionUsed(announcement.version());
        // A leader of the previous release announces itself also while its table has an older format.
        if (shardSender.hasShard(announcement.shard()) && announcement.version() >= FormatVersion.PREVIOUS) {
            shardSender.stream(announcement.shard()).onLeaderAnnouncement(announcement, timers.millis());
            signOuts.onAnnouncement(announcement);
        }
    }

    @Override
    public void onBlocks(BlockList blocks) {
        if (shardSender.hasShard(blocks.shard())) {
            signOuts.onBlocks(blocks);
        }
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
    public void onSessionTakeover(SessionTakeover takeover) {
        locator.onTakeover(takeover);
    }

    @Override
    public void onNodeGone(String node) {
        locator.onNodeGone(node);
    }

    @Override
    public void onTakeoverConfirmed(SessionTakeover.Confirmed confirmed) {
        locator.onConfirmed(confirmed);
    }
}
