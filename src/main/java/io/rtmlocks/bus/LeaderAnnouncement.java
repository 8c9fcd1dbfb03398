// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.bus.GatewayMessage.GatewayEndpoint;
import io.rtmlocks.lock.version.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node announces that it leads a shard. It repeats that periodically, to every node.
 *
 * @param bootstrapId identifies the shard's bootstrap, because terms restart at 1 after each one
 * @param leader the address of the node
 * @param streams the stream position of each gateway of the receiving node. A gateway that has missed a message starts a new stream
 * @param version the {@link io.rtmlocks.lock.version.FormatVersion} of the shard: the shard accepts no command that needs a newer format
 * @param blocksDigest see {@link io.rtmlocks.lock.model.UserBlocks#digest}
 * @param isDiskFull whether the leader refuses requests that add something, for lack of disk space
 * @param isStateFull whether the table refuses them, because it has used up its quota
 */
public record LeaderAnnouncement(
        int shard,
        String bootstrapId,
        int term,
        String leader,
        List<StreamPosition> streams,
        int version,
        @Since(15) long blocksDigest,
        @Since(15) boolean isDiskFull,
        @Since(15) boolean isStateFull)
        implements GatewayMessage {

    /**
     * The position of a stream, see {@link CommandBatch}.
     *
     * @param receivedMessages how many batches of the gateway the leader has received
     * @param sentMessages how many batches it has sent to the gateway
     */
    public record StreamPosition(String gateway, long stream, long receivedMessages, long sentMessages) {}

    public LeaderAnnouncement {
        streams = List.copyOf(streams);
    }

    /** Creates the announcement of a shard that is not full and has no blocked users. */
    public LeaderAnnouncement(
            int shard, String bootstrapId, int term, String leader, List<StreamPosition> streams, int version) {
        this(shard, bootstrapId, term, leader, streams, version, 0, false, false);
    }

    /** @return null if the leader does not have that stream */
    public @Nullable StreamPosition positionOf(String gateway, long stream) {
        return streams.stream()
                .filter(each -> each.gateway.equals(gateway) && each.stream == stream)
                .findAny()
                .orElse(null);
    }

    @Override
    public void deliver(NodeBus bus) {
        bus.deliverToEachGateway(this);
    }

    @Override
    public void deliverTo(GatewayEndpoint gateway) {
        gateway.onLeaderAnnouncement(this);
    }
}
