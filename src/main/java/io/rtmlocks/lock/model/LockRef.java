// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * The identity of a lock. Like {@link ChannelKey}, it is comparable so that hash maps stay fast if clients choose colliding names, and its
 * {@code equals} and {@code hashCode} are written by hand for speed.
 *
 * @param lockName empty where the key stands for the channel as a whole
 */
public record LockRef(ChannelKey channel, String lockName) implements Comparable<LockRef> {

    /** Orders by channel, then by the lock's name. */
    @Override
    public int compareTo(LockRef other) {
        int byChannel = channel.compareTo(other.channel);
        return byChannel != 0 ? byChannel : lockName.compareTo(other.lockName);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LockRef ref && lockName.equals(ref.lockName) && channel.equals(ref.channel);
    }

    @Override
    public int hashCode() {
        return 31 * channel.hashCode() + lockName.hashCode();
    }
}
