// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

/** A message for the replica of a shard on a node. */
public sealed interface ShardMessage extends NodeMessage
        permits BlockList.Wanted, CommandBatch, CommandBatch.NoSubscribers, EffectBatch.LockLostAck, ReplicaMessage {

    int shard();

    void deliverTo(ShardEndpoint endpoint);

    @Override
    default void deliver(NodeBus bus) {
        bus.deliverToShard(this);
    }

    /** Called instead of {@link #deliverTo} if the node has no replica of the shard. */
    default void onNotHosted(NodeBus bus) {}

    /** Receives the messages that gateways and other replicas send to a shard's replica. Called on the shard's context. */
    interface ShardEndpoint {

        void onCommands(CommandBatch batch);

        void onNoSubscribers(CommandBatch.NoSubscribers noSubscribers);

        void onLockLostAck(EffectBatch.LockLostAck ack);

        void onBlocksWanted(BlockList.Wanted wanted);

        void onReplicaMessage(byte[] message);

        /** Another node has refused a connection, so it has probably stopped; see {@link NodePulses#isGone}. */
        void onNodeGone();
    }
}
