// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.lock.model.UserBlock;
import java.util.ArrayList;
import java.util.List;

/**
 * Ends the waits of sessions and revokes their locks, including kept locks, at the request of an operator. As with any revocation, the
 * owner is sent {@code LOCK_LOST} before the lock goes to the next waiter.
 */
final class Eviction {

    /** The user of an operator's requests, and the {@code publisher} in the lock events of an eviction. */
    static final String OPERATOR = "_admin";

    private Eviction() {}

    /**
     * Logs out each session of the user that is online, holds a lock or waits for one. It also ends the leases that the user has taken for
     * other users. Each session's gateway gets the same effects as if it had requested the logout itself.
     */
    static void ofUser(UserBlock block, Sessions sessions, ApplyContext context) {
        List<Session> evicted = new ArrayList<>(sessions.ofUser(block.userId()));
        if (!context.replay.sparesDelegatedLeases()) {
            evicted.addAll(sessions.delegatedBy(block.userId()));
        }
        for (Session session : evicted) {
            if (session.online || !session.ownedLocks.isEmpty() || !session.waiters.isEmpty()) {
                sessions.logout(new Command.SessionLogout(session.id, session.epoch, block.revocation()), context);
                context.effects.add(sessions.offlineApplied(session.id, session.epoch));
            }
        }
    }

    static void ofSession(Session session, Revocation revocation, ApplyContext context) {
        for (Waiter waiter : List.copyOf(session.waiters.values())) {
            waiter.reject(Rejection.Cause.LOGOUT, "your session was ended by an operator or the application", context);
        }
        List<Grant> grants = List.copyOf(session.ownedLocks.values());
        context.revocation = revocation.by().isEmpty() ? new Revocation(OPERATOR, revocation.reason()) : revocation;
        grants.forEach(grant -> grant.sendLoss(LockEvent.Cause.REVOKED, context));
        grants.forEach(grant -> grant.lock.endOwnership(grant, null, LockEvent.Cause.REVOKED, OPERATOR, context));
        context.revocation = null;
    }
}
