// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** The identity of a channel: its type and its name. */
public record ChannelKey(ChannelType type, String name) {

    // Every request looks channels up several times, and the methods that a record generates are slow until they are
    // compiled. The hash is the same in every process, so that a seed always gives the same run.

    @Override
    public boolean equals(Object other) {
        return other instanceof ChannelKey key && type == key.type && name.equals(key.name);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + type.name().hashCode();
    }
}
