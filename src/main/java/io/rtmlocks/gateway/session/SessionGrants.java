// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantRef;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.wire.LoginOptions;
import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's copy of the grants that a session owns, which heartbeats list in their {@code held} field. A shard reports all its grants
 * for the session when it confirms that the session is online, and each change from then on. The copy is therefore complete if every shard
 * has confirmed the session since the stream to that shard last restarted.
 */
public final class SessionGrants {

    private static final Comparator<GrantRef> BY_LOCK = (one, other) -> {
        int order = one.channel().name().compareTo(other.channel().name());
        order = order != 0
                ? order
                : one.channel().type().compareTo(other.channel().type());
        order = order != 0 ? order : one.lockName().compareTo(other.lockName());
        return order != 0 ? order : Long.compare(one.fencingToken(), other.fencingToken());
    };

    private final NavigableMap<GrantRef, Integer> shardsByGrant = new TreeMap<>(BY_LOCK);

    public void onResumed(int shard, Effect.Resumed resumed) {
        shardsByGrant.values().removeIf(each -> each == shard);
        for (LockView.HeldLock held : resumed.heldLocks()) {
            shardsByGrant.put(held.grant(), shard);
        }
    }

    public void onChanged(int shard, Effect.GrantChanged change) {
        if (change.isHeld()) {
            shardsByGrant.put(change.grant(), shard);
        } else {
            shardsByGrant.remove(change.grant());
        }
    }

    public boolean hasAny() {
        return !shardsByGrant.isEmpty();
    }

    public boolean hasAnyIn(int shard) {
        return shardsByGrant.containsValue(shard);
    }

    public Stream<GrantRef> in(ChannelKey channel) {
        return Stream.iterate(
                shardsByGrant.ceilingKey(new GrantRef(channel, "", 0)),
                grant -> grant != null && grant.channel().equals(channel),
                shardsByGrant::higherKey);
    }

    /** @return null unless the session owns the lock */
    public @Nullable GrantRef find(ChannelKey channel, String lockName) {
        GrantRef next = shardsByGrant.ceilingKey(new GrantRef(channel, lockName, 0));
        return next != null && next.channel().equals(channel) && next.lockName().equals(lockName) ? next : null;
    }

    public int size() {
        return shardsByGrant.size();
    }

    long bytes() {
        return shardsByGrant.keySet().stream()
                .mapToLong(grant -> SessionBytes.ofGrant(grant.channel(), grant.lockName()))
                .sum();
    }

    /** @return the grants to list in a heartbeat, or null if there are too many */
    public @Nullable Collection<GrantRef> listed() {
        return shardsByGrant.size() > LoginOptions.HELD_MAX ? null : shardsByGrant.keySet();
    }
}
