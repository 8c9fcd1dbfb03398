// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.invariant;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.LockLimits;
import io.rtmlocks.lock.model.Request;

/**
 * A moderated lock goes only to a user who is admitted, takes it over, or reclaims it. No user gets a second seat, and nobody gets a seat
 * that the lock does not have (protocol/locks.md#moderated-locks).
 */
final class OnlyHostsGiveSeats implements Invariant {

    @Override
    public void beforeEffect(Effect effect, AppliedCommand applied, ObservedState observed) {
        if (effect instanceof Effect.LockEventPublished published
                && published.event().type() == LockEvent.Type.ACQUIRED) {
            ObservedState.LockKey lock = new ObservedState.LockKey(
                    published.event().channel(), published.event().lockName());
            if (observed.limits(lock).isModerated()) {
                check(published.event(), lock, applied, observed);
            }
        }
    }

    private void check(LockEvent event, ObservedState.LockKey lock, AppliedCommand applied, ObservedState observed) {
        String userId = event.publisher();
        boolean isAdmitted = new Request.AdmitWaiter(lock.channel(), lock.name(), userId).equals(applied.request());
        boolean isReclaim = observed.kept(lock) != null;
        if (!isAdmitted && !isReclaim && !observed.isGrantOfTakeOver()) {
            fail("%s without an admission", event);
        }
        LockLimits limits = observed.limits(lock);
        if (observed.owners(lock).anyMatch(owner -> owner.userId.equals(userId))
                || event.holderCount() > Math.max(1, limits.maxHolders())
                || (limits.maxHolders() > 1 && !event.isShared() && !isReclaim)) {
            fail("%s takes a seat too many", event);
        }
    }
}
