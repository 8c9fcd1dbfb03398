// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.bus.ShardMessage.ShardEndpoint;
import io.rtmlocks.lock.model.UserBlock;
import io.rtmlocks.version.Since;
import java.util.List;

/**
 * The leader of a shard tells a gateway of blocks that the shard has committed. A lost message is made up for when the gateway sees that
 * the digest in the {@link LeaderAnnouncement} differs from its own.
 *
 * @param isWhole whether these are all blocks of the shard
 */
@Since(UserBlock.SINCE)
public record BlockList(int shard, List<UserBlock> blocks, boolean isWhole) implements GatewayMessage {

    @Override
    public void deliverTo(GatewayEndpoint gateway) {
        gateway.onBlocks(this);
    }

    /** A gateway asks for the whole list. */
    @Since(UserBlock.SINCE)
    public record Wanted(int shard, String gateway) implements ShardMessage {

        @Override
        public void deliverTo(ShardEndpoint endpoint) {
            endpoint.onBlocksWanted(this);
        }
    }
}
