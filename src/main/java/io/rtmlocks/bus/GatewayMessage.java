// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

/** A message for the gateway of a node. */
public sealed interface GatewayMessage extends NodeMessage
        permits BlockList,
                CommandBatch.Refused,
                EffectBatch,
                ForwardedRequest,
                ForwardedRequest.Response,
                LeaderAnnouncement,
                NodeUrl,
                SessionTransfer,
                SessionTransfer.Confirmed {

    void deliverTo(GatewayEndpoint gateway);

    @Override
    default void deliver(NodeBus bus) {
        bus.deliverToGateway(this);
    }

    /** Receives the messages that shards and other nodes send to a gateway. Called on the gateway's context. */
    interface GatewayEndpoint {

        void onEffects(EffectBatch batch);

        void onRefused(CommandBatch.Refused refused);

        void onLeaderAnnouncement(LeaderAnnouncement announcement);

        void onBlocks(BlockList blocks);

        void onNodeUrl(NodeUrl node);

        void onSessionTransfer(SessionTransfer transfer);

        void onTransferConfirmed(SessionTransfer.Confirmed confirmed);

        /** The node with this address has refused a connection, so it has probably stopped; see {@link NodePulses#isGone}. */
        void onNodeGone(String node);

        void onForwardedRequest(ForwardedRequest request);

        void onForwardedResponse(ForwardedRequest.Response response);
    }
}
