// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.invariant;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;

/** A request takes effect if and only if its session is online with the same epoch (protocol/sessions.md). */
final class OnlyCurrentEpochIsAccepted implements Invariant {

    /** Checks a command at its first effect, so that this invariant finds the fault before its consequences break others. */
    @Override
    public void beforeEffect(Effect effect, AppliedCommand applied, ObservedState observed) {
        if (effect == applied.effects().get(0)) {
            check(applied, observed);
        }
    }

    @Override
    public void afterCommand(AppliedCommand applied, ObservedState observed) {
        if (applied.effects().isEmpty()) {
            check(applied, observed);
        }
    }

    private void check(AppliedCommand applied, ObservedState observed) {
        if (applied.command() instanceof Command.ClientRequest request && request.call() == null) {
            Caller caller = request.caller();
            ObservedState.SessionState session = observed.session(caller.sessionId());
            boolean isCurrent = session != null && session.online && session.epoch == caller.epoch();
            boolean wasRejected = applied.effects().stream()
                    .anyMatch(effect -> effect instanceof Effect.SessionNotOnline notOnline
                            && notOnline.caller().equals(caller));
            long ownEffects = applied.effects().stream()
                    .filter(effect -> !makesRoom(effect))
                    .count();
            if (isCurrent == wasRejected || (wasRejected && ownEffects > 1)) {
                fail("%s is %s, and had %s", caller, isCurrent ? "here" : "not here", applied.effects());
            }
        }
    }

    /** After any command, the table may remove unused temporary locks (protocol/locks.md). That is not the request's doing. */
    private static boolean makesRoom(Effect effect) {
        return effect instanceof Effect.LockEventPublished(LockEvent event)
                && AppliedCommand.removesFreeLock(event)
                && event.publisher().isEmpty();
    }
}
