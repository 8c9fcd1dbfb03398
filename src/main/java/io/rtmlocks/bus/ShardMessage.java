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

    /** The node has no replica of the shard. */
    default void onNotHosted(NodeBus bus) {}

    /** The replica of a shard on a node, as gateways and other replicas reach it. Called on the context of the shard. */
    interface ShardEndpoint {

        void onCommands(CommandBatch batch);

        void onNoSubscribers(CommandBatch.NoSubscribers noSubscribers);

        void onLockLostAck(EffectBatch.LockLostAck ack);

        void onBlocksWanted(BlockList.Wanted wanted);

        void onReplicaMessage(byte[] message);

        /** Another node is {@linkplain NodePulses#isGone gone}. */
        void onNodeGone();
    }
}
