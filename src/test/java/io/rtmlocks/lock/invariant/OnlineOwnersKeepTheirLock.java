// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.invariant;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;

/**
 * A lock expires only after its owner has been offline or unsubscribed for the whole ttl, and one that is kept when that time is over
 * (protocol/locks.md).
 */
final class OnlineOwnersKeepTheirLock implements Invariant {

    private static final long MILLIS_PER_SECOND = 1_000;

    @Override
    public void beforeEffect(Effect effect, AppliedCommand applied, ObservedState observed) {
        if (effect instanceof Effect.LockEventPublished published
                && published.event().type() == LockEvent.Type.EXPIRED
                && published.event().cause() == LockEvent.Cause.OFFLINE) {
            LockEvent event = published.event();
            ObservedState.Kept kept = observed.kept(new ObservedState.LockKey(event.channel(), event.lockName()));
            ObservedState.Ownership owner = observed.ownerThatLeft(event);
            if (kept != null) {
                if (applied.moment().monotonicMillis() < kept.untilMillis()) {
                    fail("%s before the time is over for which it is %s", event, kept);
                }
            } else if (owner == null || owner.ttlRunningSinceMillis == null) {
                fail("%s while its owner is there", event);
            } else if (applied.moment().monotonicMillis() - owner.ttlRunningSinceMillis
                    < owner.ttlSeconds * MILLIS_PER_SECOND) {
                fail("%s before the ttl is over", event);
            }
        }
    }
}
