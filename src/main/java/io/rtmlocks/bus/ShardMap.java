// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;

/**
 * Maps channels to shards. The result depends only on the channel and on the number of shards, on every node and in every release.
 *
 * <p>The hash function is FNV-1a, and must never change.
 *
 * @param shards the number of shards
 */
public record ShardMap(int shards) {

    private static final int FNV_BASIS = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    public int shardOf(ChannelKey channel) {
        int hash = FNV_BASIS ^ (channel.type() == ChannelType.STREAM ? 1 : 0);
        String name = channel.name();
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * FNV_PRIME;
        }
        return Math.floorMod(hash ^ (hash >>> 16), shards);
    }

    /** Whether the channel of any type with this name belongs to the shard. */
    public boolean hasChannelNamed(int shard, String name) {
        for (ChannelType type : ChannelType.values()) {
            if (shardOf(new ChannelKey(type, name)) == shard) {
                return true;
            }
        }
        return false;
    }
}
