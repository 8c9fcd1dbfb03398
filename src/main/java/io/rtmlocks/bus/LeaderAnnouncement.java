// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node announces that it leads a shard. It repeats that periodically, to every node.
 *
 * @param bootstrapId identifies the creation (bootstrap) of the shard's Raft group. If the group is created again, its terms restart at 1,
 *     so only terms with the same id can be compared
 * @param leader the address of the node
 * @param streams the stream position of each gateway of the receiving node. A gateway that has missed a message starts a new stream
 * @param version the {@link io.rtmlocks.lock.version.FormatVersion} of the shard: the shard accepts no command that needs a newer format
 * @param blocksDigest a hash of the shard's list of blocked users, from which a gateway can tell whether its own list differs
 * @param isDiskFull whether the leader refuses requests that add something, for lack of disk space
 * @param isStateFull whether the lock table refuses requests that add something, because it has used up its memory quota
 */
public record LeaderAnnouncement(
        int shard,
        String bootstrapId,
        int term,
        String leader,
        List<StreamPosition> streams,
        int version,
        long blocksDigest,
        boolean isDiskFull,
        boolean isStateFull)
        implements GatewayMessage {

    /**
     * How many batches the leader has exchanged with one gateway in their current stream, see {@link CommandBatch}.
     *
     * @param receivedMessages how many batches of the gateway the leader has received
     * @param sentMessages how many batches it has sent to the gateway
     */
    public record StreamPosition(String gateway, long stream, long receivedMessages, long sentMessages) {}

    public LeaderAnnouncement {
        streams = List.copyOf(streams);
    }

    /** @return null if the leader does not have that stream */
    public @Nullable StreamPosition positionOf(String gateway, long stream) {
        return streams.stream()
                .filter(each -> each.gateway.equals(gateway) && each.stream == stream)
                .findAny()
                .orElse(null);
    }
}
