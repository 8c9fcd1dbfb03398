// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.version.FormatVersion;

/**
 * Passes locks from a user's pages or leases to a lease, and from a lease back to the user. Both ways the lock is first {@linkplain Keep
 * kept} for the user, and the next holder claims it like any kept lock. So it is never free, and the user's {@link Hold} goes on.
 *
 * <pre>
 * the lock is                                | a lease with takeOver.own        | the end of its lease, with keepSeconds
 * -------------------------------------------+----------------------------------+---------------------------------------
 * owned by a session of the user             | LOCK_LOST, RELEASED, ACQUIRED    |
 * leased for the user                        | the same, if taken by another    | RELEASED (LOGOUT); kept for that time
 *                                            |   user; else rejected: busy      |
 * kept for the user, or available            | ACQUIRED                         |
 * shared, or another user is taking it over  | rejected: busy                   | RELEASED
 * anything else                              | rejected: busy                   |
 * </pre>
 *
 * <p>RELEASED names the user as the owner while the lock is kept. The lease gets all locks of its list at once, or none, and never waits.
 *
 * <p>A lease that waited would take a lock from the user's page in the same step in which that page gets it.
 */
final class Handover {

    private Handover() {}

    static boolean isAskedBy(Request.AcquireLock request, ApplyContext context) {
        return request.terms().lease() != null
                && request.takesOverAtOnce()
                && !request.revokes()
                && context.knows(FormatVersion.HANDOVER);
    }

    /**
     * Whether the user has the lock in a way that lets the lease of this session take it. The workers of one account take leases for
     * themselves, and must exclude each other.
     */
    static boolean mayTake(Lock lock, Session session, Lease lease) {
        Owner owner = lock.owner();
        return owner != null
                && owner.session.userId.equals(session.userId)
                && mayBeKept(owner)
                && switch (owner.tenure) {
                    case CONNECTED -> true;
                    case LEASED -> !lease.takenBy().equals(session.userId);
                    case KEPT -> false;
                };
    }

    private static boolean mayBeKept(Owner owner) {
        return !owner.terms.isShared() && (owner.lock.takeOver == null || owner.lock.takeOver.isOwn);
    }

    /** Takes the lock from its owner. The caller grants it in the same command. */
    static void toLease(Owner owner, String reason, ApplyContext context) {
        context.revocation = new Revocation(owner.session.userId, reason);
        owner.sendLoss(LockEvent.Cause.REVOKED, context);
        owner.setKeep(new Keep(owner, true), context);
        owner.lock.keepAfter(owner, LockEvent.Cause.REVOKED, owner.session.userId, context);
        context.revocation = null;
    }

    /**
     * Ends a leased grant, and keeps its lock for the user.
     *
     * @return false if the lock cannot be kept
     */
    static boolean toUser(Owner owner, long keepSeconds, ApplyContext context) {
        if (!mayBeKept(owner)) {
            return false;
        }
        long holdLeftMillis = owner.holdLeftMillis(context.moment.monotonicMillis());
        context.callEnds().onGrantEnded(owner);
        owner.cancelDeadlines(context);
        owner.leaseEnd = null;
        owner.session.removeGrant(owner);
        owner.terms = owner.terms.asKept(keepSeconds);
        owner.session.addGrant(owner);
        owner.tenure = Tenure.KEPT;
        owner.startHold(Math.max(0, holdLeftMillis), context);
        owner.keep = Keep.of(owner, owner.terms, context);
        owner.lock.keepAfter(owner, LockEvent.Cause.LOGOUT, owner.session.userId, context);
        return true;
    }
}
