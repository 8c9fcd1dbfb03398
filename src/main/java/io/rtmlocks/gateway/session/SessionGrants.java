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
import java.util.function.ObjIntConsumer;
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

    private record Details(int shard, int ttlSeconds) {}

    private final NavigableMap<GrantRef, Details> grants = new TreeMap<>(BY_LOCK);

    public void onResumed(int shard, Effect.Resumed resumed) {
        grants.values().removeIf(each -> each.shard == shard);
        for (LockView.HeldLock held : resumed.heldLocks()) {
            grants.put(held.grant(), new Details(shard, held.ttlSeconds()));
        }
    }

    public void onChanged(int shard, Effect.GrantChanged change) {
        if (change.isHeld()) {
            grants.put(change.grant(), new Details(shard, change.ttlSeconds()));
        } else {
            grants.remove(change.grant());
        }
    }

    public boolean hasAny() {
        return !grants.isEmpty();
    }

    public boolean hasAnyIn(int shard) {
        return grants.values().stream().anyMatch(each -> each.shard == shard);
    }

    public Stream<GrantRef> in(ChannelKey channel) {
        return Stream.iterate(
                grants.ceilingKey(new GrantRef(channel, "", 0)),
                grant -> grant != null && grant.channel().equals(channel),
                grants::higherKey);
    }

    /** @return null unless the session owns the lock */
    public @Nullable GrantRef find(ChannelKey channel, String lockName) {
        GrantRef next = grants.ceilingKey(new GrantRef(channel, lockName, 0));
        return next != null && next.channel().equals(channel) && next.lockName().equals(lockName) ? next : null;
    }

    /** Passes each grant to the action, with its ttl in seconds. */
    void forEach(ObjIntConsumer<GrantRef> action) {
        grants.forEach((grant, details) -> action.accept(grant, details.ttlSeconds));
    }

    public int size() {
        return grants.size();
    }

    long bytes() {
        return grants.keySet().stream()
                .mapToLong(grant -> SessionBytes.ofGrant(grant.channel(), grant.lockName()))
                .sum();
    }

    /** @return the grants to list in a heartbeat, or null if there are too many */
    public @Nullable Collection<GrantRef> listed() {
        return grants.size() > LoginOptions.HELD_MAX ? null : grants.keySet();
    }
}
