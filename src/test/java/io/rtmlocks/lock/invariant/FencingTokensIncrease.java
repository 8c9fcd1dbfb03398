// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.invariant;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Reply;

/**
 * Each grant of a lock has a higher token than all earlier ones, also after the lock was removed (protocol/locks.md, rule
 * 2). Its {@code previousToken} never hides one of them.
 */
final class FencingTokensIncrease implements Invariant {

    private static final long TOKEN_LIMIT = 1L << 53;

    @Override
    public void beforeEffect(Effect effect, AppliedCommand applied, ObservedState observed) {
        if (effect instanceof Effect.Replied replied) {
            for (Reply.Granted granted :
                    ObservedState.grantsIn(replied.stampedReply().reply())) {
                long last = observed.highestToken(new ObservedState.LockKey(granted.channel(), granted.lockName()));
                if (granted.fencingToken() > last && granted.previousToken() != 0 && granted.previousToken() < last) {
                    fail("%s hides the grant with token %d", granted, last);
                }
            }
        }
        if (effect instanceof Effect.LockEventPublished published
                && published.event().type() == LockEvent.Type.ACQUIRED) {
            LockEvent event = published.event();
            long last = observed.highestToken(new ObservedState.LockKey(event.channel(), event.lockName()));
            if (event.fencingToken() <= last || event.fencingToken() >= TOKEN_LIMIT) {
                fail("%s was granted with token %d after %d", event.lockName(), event.fencingToken(), last);
            }
        }
    }
}
