// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.bus.ShardMessage.ShardEndpoint;
import io.rtmlocks.lock.model.UserBlock;
import java.util.List;

/**
 * A shard's leader tells a gateway which users are blocked. If this message is lost, the gateway notices that the digest in the next
 * {@link LeaderAnnouncement} differs from its own, and asks for the whole list.
 *
 * @param isWhole whether this is the shard's complete list of blocked users
 */
public record BlockList(int shard, List<UserBlock> blocks, boolean isWhole) implements GatewayMessage {

    @Override
    public void deliverTo(GatewayEndpoint gateway) {
        gateway.onBlocks(this);
    }

    /** A gateway asks for the whole list. */
    public record Wanted(int shard, String gateway) implements ShardMessage {

        @Override
        public void deliverTo(ShardEndpoint endpoint) {
            endpoint.onBlocksWanted(this);
        }
    }
}
