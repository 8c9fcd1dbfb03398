// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** The identity of a grant: an element of {@code held} in a heartbeat. */
public record GrantRef(ChannelKey channel, String lockName, long fencingToken) implements Described {

    @Override
    public void describe(FieldWriter out) {
        out.channel(channel).text("lockName", lockName).number("fencingToken", fencingToken);
    }

    // equals and hashCode are written by hand for speed, as in ChannelKey. They ignore the lock name, because a fencing
    // token is unique in its channel.

    @Override
    public boolean equals(Object other) {
        return other instanceof GrantRef ref && fencingToken == ref.fencingToken && channel.equals(ref.channel);
    }

    @Override
    public int hashCode() {
        return 31 * channel.hashCode() + Long.hashCode(fencingToken);
    }
}
