// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.invariant;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Reply;

/** ACQUIRED follows a reply to the owner with the same token, and the owner is online (protocol/locks.md, rule 3). */
final class OnlyOnlineSessionsAreGranted implements Invariant {

    @Override
    public void beforeEffect(Effect effect, AppliedCommand applied, ObservedState observed) {
        if (effect instanceof Effect.LockEventPublished published
                && published.event().type() == LockEvent.Type.ACQUIRED) {
            LockEvent event = published.event();
            Effect.Replied grant = observed.lastGrant();
            if (grant == null
                    || ObservedState.grantsIn(grant.stampedReply().reply()).stream()
                            .noneMatch(granted -> isGrantOf(granted, event))
                    || !observed.isOnline(grant.sessionId())) {
                fail("%s was granted without an answer to somebody who is there; the last was %s", event, grant);
            }
        }
    }

    private static boolean isGrantOf(Reply.Granted granted, LockEvent event) {
        return granted.channel().equals(event.channel())
                && granted.lockName().equals(event.lockName())
                && granted.owner().equals(event.publisher())
                && granted.fencingToken() == event.fencingToken();
    }
}
