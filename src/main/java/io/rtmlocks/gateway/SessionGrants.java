// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.lock.ChannelKey;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.lock.GrantRef;
import io.rtmlocks.lock.LockView;
import io.rtmlocks.wire.LoginOptions;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The grants of a session, for {@code held} in its heartbeats. A shard reports all of them when it confirms the session, and each change
 * from then on. So they are complete while every shard has confirmed the session in its present stream.
 */
final class SessionGrants {

    private final Map<GrantRef, Integer> shardsByGrant = new HashMap<>();

    /** The bootstrap in which each shard last confirmed the session. */
    private final Map<Integer, String> bootstrapIdsByShard = new HashMap<>();

    /**
     * Whether the shard has started over without one of these grants. Such a shard says only once that it does not know the session, and
     * that answer may be lost with its stream.
     */
    boolean areLostIn(int shard, String bootstrapId, Effect.Resumed resumed) {
        if (bootstrapIdsByShard.getOrDefault(shard, bootstrapId).equals(bootstrapId)) {
            return false;
        }
        Set<GrantRef> held =
                resumed.heldLocks().stream().map(LockView.HeldLock::grant).collect(Collectors.toSet());
        return shardsByGrant.entrySet().stream()
                .anyMatch(each -> each.getValue() == shard && !held.contains(each.getKey()));
    }

    void onResumed(int shard, String bootstrapId, Effect.Resumed resumed) {
        bootstrapIdsByShard.put(shard, bootstrapId);
        shardsByGrant.values().removeIf(each -> each == shard);
        for (LockView.HeldLock held : resumed.heldLocks()) {
            shardsByGrant.put(held.grant(), shard);
        }
    }

    void onChanged(int shard, Effect.GrantChanged change) {
        if (change.isHeld()) {
            shardsByGrant.put(change.grant(), shard);
        } else {
            shardsByGrant.remove(change.grant());
        }
    }

    boolean hasAny() {
        return !shardsByGrant.isEmpty();
    }

    boolean hasAnyIn(int shard) {
        return shardsByGrant.containsValue(shard);
    }

    Stream<GrantRef> in(ChannelKey channel) {
        return shardsByGrant.keySet().stream().filter(grant -> grant.channel().equals(channel));
    }

    /** @return null when they are too many */
    @Nullable
    Collection<GrantRef> listed() {
        return shardsByGrant.size() > LoginOptions.HELD_MAX ? null : shardsByGrant.keySet();
    }
}
