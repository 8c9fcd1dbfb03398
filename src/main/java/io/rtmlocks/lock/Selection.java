// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.lock.model.LockPattern;

/**
 * Selects channels or locks for an operator by their names, last use, size and creator. What is in use is never selected as unused, and
 * neither is anything whose last use is unknown.
 *
 * @param names for channels, only the channel's part counts
 * @param unusedSinceUtcMillis only what has certainly not been used after this time; 0 for all
 * @param bytesMin only channels of at least this size
 * @param creator only the permanent locks that this user has created; empty for all locks
 */
public record Selection(LockPattern names, long unusedSinceUtcMillis, long bytesMin, String creator) {

    public static final Selection ALL = new Selection(LockPattern.allLocksOf(Glob.ANY), 0, 0, "");

    boolean matches(Channel channel, ChannelUses uses) {
        return names.channel().matches(channel.key.name())
                && (unusedSinceUtcMillis == 0 || isOld(uses.certainlyUnusedSince(channel)))
                && (bytesMin == 0 || StateBytes.of(channel) >= bytesMin);
    }

    boolean matches(Lock lock, ChannelUses uses) {
        return names.matches(lock.channelKey().name(), lock.name())
                && (unusedSinceUtcMillis == 0 || isOld(uses.unusedSince(lock)))
                && (creator.isEmpty() || (!lock.isTemporary() && creator.equals(lock.creator)));
    }

    private boolean isOld(long lastUseUtcMillis) {
        return lastUseUtcMillis != 0 && lastUseUtcMillis <= unusedSinceUtcMillis;
    }
}
