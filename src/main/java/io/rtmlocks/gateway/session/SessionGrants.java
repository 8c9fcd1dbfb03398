// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantRef;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.wire.LoginOptions;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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

    /**
     * Each shard's bootstrap id when it last confirmed the session. A different id means that the shard's Raft group has been created anew
     * since, and may have lost grants.
     */
    private final Map<Integer, String> bootstrapIdsByShard = new HashMap<>();

    /**
     * Whether the shard has been bootstrapped again and has lost one of these grants. {@code wasKnown} is not enough to detect this: the
     * shard reports an unknown session only once, and that report may be lost with its stream.
     */
    public boolean areLostIn(int shard, String bootstrapId, Effect.Resumed resumed) {
        if (bootstrapIdsByShard.getOrDefault(shard, bootstrapId).equals(bootstrapId)) {
            return false;
        }
        Set<GrantRef> held =
                resumed.heldLocks().stream().map(LockView.HeldLock::grant).collect(Collectors.toSet());
        return shardsByGrant.entrySet().stream()
                .anyMatch(each -> each.getValue() == shard && !held.contains(each.getKey()));
    }

    public void onResumed(int shard, String bootstrapId, Effect.Resumed resumed) {
        bootstrapIdsByShard.put(shard, bootstrapId);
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
