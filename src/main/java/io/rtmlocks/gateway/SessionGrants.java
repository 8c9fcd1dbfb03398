// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.lock.Effect;
import io.rtmlocks.lock.GrantRef;
import io.rtmlocks.lock.LockView;
import io.rtmlocks.wire.LoginOptions;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The grants of a session, for {@code held} in its heartbeats. A shard reports all of them when it confirms the session, and each change
 * from then on. So they are complete while every shard has confirmed the session in its present stream.
 */
final class SessionGrants {

    private final Map<GrantRef, Integer> shardsByGrant = new HashMap<>();

    void onResumed(int shard, Effect.Resumed resumed) {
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

    /** @return null when they are too many */
    @Nullable
    Collection<GrantRef> listed() {
        return shardsByGrant.size() > LoginOptions.HELD_MAX ? null : shardsByGrant.keySet();
    }
}
