// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * The identity of a channel: its type and its name.
 *
 * <p>Clients choose the names, and can make their hash codes collide. With colliding keys, a {@code HashMap} stays fast only if the keys
 * are {@code Comparable}. Any map key that contains a {@code ChannelKey} must therefore be comparable too.
 */
public record ChannelKey(ChannelType type, String name) implements Comparable<ChannelKey> {

    /** Orders by name, then by type. */
    @Override
    public int compareTo(ChannelKey other) {
        int byName = name.compareTo(other.name);
        return byName != 0 ? byName : type.compareTo(other.type);
    }

    // equals and hashCode are written by hand, because every request looks up channels several times, and a record's
    // generated methods are slow until the JIT has compiled them. The hash code is the same in every process, so that a
    // simulation's seed always gives the same run.

    @Override
    public boolean equals(Object other) {
        return other instanceof ChannelKey key && type == key.type && name.equals(key.name);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + type.name().hashCode();
    }
}
