// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The channels of a table.
 *
 * <p>An empty channel (no locks, no storage) stays known, because its event number, revision and fencing token must
 * never decrease. When there are too many empty channels, the one that has been empty longest is evicted. The highest
 * numbers of all evicted channels are kept, and a channel that the table does not know starts after them.
 */
final class Channels {

    private final Map<ChannelKey, Channel> nonEmpty = new LinkedHashMap<>();
    private final Map<ChannelKey, Channel> empty = new LinkedHashMap<>();

    /** The highest event number or revision of an evicted channel, 0 before the first eviction. */
    long highestEvictedSeq;

    long highestEvictedToken;

    /** The channels that hold locks or storage, in the order in which they were first written to. */
    Collection<Channel> nonEmpty() {
        return nonEmpty.values();
    }

    /** The empty channels, the one that has been empty longest first. */
    Collection<Channel> empty() {
        return empty.values();
    }

    /** @return the channel, null when it is empty or unknown */
    @Nullable
    Channel getNonEmpty(ChannelKey key) {
        return nonEmpty.get(key);
    }

    /** @return null when there is no such lock */
    @Nullable
    Lock findLock(ChannelKey key, String lockName) {
        Channel channel = nonEmpty.get(key);
        return channel == null ? null : channel.locks.get(lockName);
    }

    /** @return the channel, or a new empty one that is kept only after {@link #update} */
    Channel getOrNew(ChannelKey key) {
        Channel channel = nonEmpty.get(key);
        if (channel == null) {
            channel = empty.get(key);
        }
        return channel == null
                ? new Channel(key, highestEvictedSeq, highestEvictedToken, new Metadata(highestEvictedSeq, Map.of()))
                : channel;
    }

    /** Call this after a lock or storage was added to the channel or removed from it. */
    void update(Channel channel, TableLimits limits) {
        if (channel.isEmpty()) {
            nonEmpty.remove(channel.key);
            empty.put(channel.key, channel);
            evictExcessEmpty(limits);
        } else if (nonEmpty.putIfAbsent(channel.key, channel) == null) {
            empty.remove(channel.key);
        }
    }

    /** Call this after the limits changed. */
    void evictExcessEmpty(TableLimits limits) {
        Iterator<Channel> iterator = empty.values().iterator();
        for (int excess = empty.size() - limits.emptyChannelsMax(); excess > 0; excess--) {
            Channel oldest = iterator.next();
            highestEvictedSeq = Math.max(highestEvictedSeq, Math.max(oldest.seq, oldest.metadata.majorRevision()));
            highestEvictedToken = Math.max(highestEvictedToken, oldest.lastToken);
            iterator.remove();
        }
    }

    /** @return why nothing may be added to this channel, null if the table has room for it */
    @Nullable
    Rejection checkRoomFor(ChannelKey key, TableLimits limits) {
        return nonEmpty.containsKey(key) || nonEmpty.size() < limits.channelsMax() ? null : Rejection.tooManyChannels();
    }

    /**
     * Adds new locks to the channel, in the place of unused ones if it is full.
     *
     * @return why there is no room for them, null when they were added
     */
    @Nullable
    Rejection addLocks(Channel channel, List<Lock> newLocks, Request request, ApplyContext context) {
        Rejection noRoom = checkRoomFor(channel.key, context.limits);
        if (noRoom != null) {
            return noRoom;
        }
        int excess = channel.locks.size() + newLocks.size() - context.limits.locksPerChannelMax();
        if (excess > 0 && !channel.removeUnused(excess, request, context)) {
            return Rejection.tooManyLocks(channel, context.limits);
        }
        newLocks.forEach(lock -> channel.locks.put(lock.name(), lock));
        update(channel, context.limits);
        return null;
    }
}
