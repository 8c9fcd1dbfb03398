// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.invariant;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantRef;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * From the effects for a session alone, its gateway knows exactly which grants it has while it is online (protocol/sessions.md,
 * "Heartbeats").
 */
final class GatewaysKnowTheGrants implements Invariant {

    private final Map<String, Set<GrantRef>> reported = new HashMap<>();

    @Override
    public int since() {
        return FormatVersion.EXPLICIT_GRANTS;
    }

    @Override
    public void beforeEffect(Effect effect, AppliedCommand applied, ObservedState observed) {
        if (effect instanceof Effect.Resumed resumed) {
            Set<GrantRef> grants = new HashSet<>();
            resumed.heldLocks()
                    .forEach(held -> grants.add(new GrantRef(held.channel(), held.lockName(), held.fencingToken())));
            reported.put(resumed.sessionId(), grants);
        } else if (effect instanceof Effect.GrantChanged change && change.isHeld()) {
            reported.getOrDefault(change.sessionId(), new HashSet<>()).add(change.grant());
        } else if (effect instanceof Effect.GrantChanged change) {
            reported.getOrDefault(change.sessionId(), new HashSet<>()).remove(change.grant());
        }
    }

    @Override
    public void afterCommand(AppliedCommand applied, ObservedState observed) {
        reported.forEach((sessionId, grants) -> {
            Set<GrantRef> held = observed.owners().entrySet().stream()
                    .filter(owned -> owned.getValue().sessionId.equals(sessionId))
                    .map(Map.Entry::getKey)
                    .map(key -> new GrantRef(key.lock().channel(), key.lock().name(), key.fencingToken()))
                    .collect(Collectors.toSet());
            if (observed.isOnline(sessionId) && !held.equals(grants)) {
                fail("the gateway of %s knows of %s, and it has %s", sessionId, grants, held);
            }
        });
    }
}
