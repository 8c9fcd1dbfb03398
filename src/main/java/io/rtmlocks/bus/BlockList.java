// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.lock.model.UserBlock;
import java.util.List;

/**
 * A shard's leader tells a gateway which users are blocked. If this message is lost, the gateway notices that the digest in the next
 * {@link LeaderAnnouncement} differs from its own, and asks for the whole list.
 *
 * @param isWhole whether this is the shard's complete list of blocked users
 */
public record BlockList(int shard, List<UserBlock> blocks, boolean isWhole) implements GatewayMessage {

    /** A gateway asks for the whole list. */
    public record Wanted(int shard, String gateway) implements ShardMessage {}
}
