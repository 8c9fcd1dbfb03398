// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A take over of a lock: its caller waits at the head of the queue, and at the end of the notice the owners lose the lock to it.
 *
 * <pre>
 * input                                | the take over | the owners         | the caller
 * -------------------------------------+---------------+--------------------+-----------------------------
 * notice ends                          | done          | lose the lock      | owns the lock
 * notice ends while the caller is away | goes on       | keep the lock      |
 *   the caller comes back              | done          | lose the lock      | owns the lock
 * lock becomes free                    | done          |                    | owns the lock
 *   while the caller is away           | goes on       | LOCK_ENDING to the |
 *   or is released to somebody else    |               |   new owner        |
 * wait of the caller ends              | over          | LOCK_KEPT          |
 * the caller demotes its wait          | over          | LOCK_KEPT          | has its former place
 * the caller promotes its wait again   | never later   | LOCK_ENDING again  |
 * another take over                    | over          | LOCK_ENDING again  | waits behind the other one
 * an owner acquires the lock again     | goes on       | reply, same token  |
 * </pre>
 *
 * A <em>move</em> is a take over from another session of the same user. It needs no right, so it must cost the other users nothing: the
 * caller goes on with the times of the grant, and has its former place again as soon as the grant does not pass straight to it.
 *
 * <p>The notice applies to the lock, not to the owner that was notified. Otherwise that owner could hand the lock over to somebody else,
 * and the caller would have to start over.
 */
final class TakeOver {

    final Waiter caller;
    final String reason;

    /** Whether this is a move. */
    final boolean isOwn;

    /** When the owners lose the lock; null when that time has passed, and the caller is offline. */
    @Nullable
    Deadline noticeEnd;

    TakeOver(Waiter caller, String reason, boolean isOwn) {
        this.caller = caller;
        this.reason = reason;
        this.isOwn = isOwn;
    }

    /** @param takeOver null for none */
    static void set(Lock lock, @Nullable TakeOver takeOver) {
        if (lock.takeOver != null) {
            lock.takeOver.caller.session.charge(-StateBytes.of(lock.takeOver));
        }
        lock.takeOver = takeOver;
        if (takeOver != null) {
            takeOver.caller.session.charge(StateBytes.of(takeOver));
        }
    }

    /** A move needs a lock that the user owns alone and not by a lease, and it never replaces a take over that has used a right. */
    static boolean isAllowed(Lock lock, Session session, Request.@Nullable TakeOverTerms terms) {
        if (terms == null || !terms.isOwn()) {
            return true;
        }
        Grant grant = lock.firstGrant();
        return grant != null
                && grant.session.userId.equals(session.userId)
                && !grant.terms.isShared()
                && grant.tenure == Tenure.CONNECTED
                && (lock.takeOver == null || lock.takeOver.isOwn);
    }

    /** Whether the caller goes on with the grant that ends in this way. */
    boolean movesGrant(@Nullable Waiter heir, LockEvent.Cause cause, String publisher) {
        boolean isGivenUp = cause == LockEvent.Cause.REVOKED
                ? publisher.equals(caller.session.userId)
                : cause != LockEvent.Cause.MAX_HOLD && cause != LockEvent.Cause.DEADLINE;
        return isOwn && isGivenUp && caller.session.online && (heir == null || heir == caller);
    }

    /** Makes the move of the lock, if any, an ordinary wait. */
    static void endMove(Lock lock, ApplyContext context) {
        if (lock.takeOver != null && lock.takeOver.isOwn) {
            lock.takeOver.caller.demote(context);
        }
    }

    /** Replaces the present take over of the lock, if any. The caller is the first in the queue. */
    static void begin(Waiter caller, Request.TakeOverTerms terms, ApplyContext context) {
        Lock lock = caller.lock;
        long noticeMillis = SECONDS.toMillis(terms.noticeSeconds());
        TakeOver former = lock.takeOver;
        if (former != null) {
            context.deadlines.cancel(former.noticeEnd);
            if (former.caller == caller) {
                noticeMillis = Math.min(noticeMillis, former.leftMillis(context.moment.monotonicMillis()));
            }
        }
        TakeOver takeOver = new TakeOver(caller, terms.reason(), terms.isOwn());
        set(lock, takeOver);
        if (former != null && former.isOwn && former.caller != caller) {
            former.caller.demote(context);
        }
        if (noticeMillis <= 0 || lock.isFree()) {
            context.settlement().onTakeOverDue(takeOver);
        } else {
            takeOver.noticeEnd = context.scheduleAfter(noticeMillis, takeOver.noticeEndAction());
            lock.grants.toList().forEach(grant -> grant.reportEnd(context));
        }
    }

    Deadline.Action noticeEndAction() {
        return new Deadline.Action(caller.lock, context -> {
            noticeEnd = null;
            context.settlement().onTakeOverDue(this);
        });
    }

    /**
     * Takes the lock from its owners. Only {@link Settlement} calls this.
     *
     * @return false while the notice runs, or the caller is offline
     */
    boolean complete(ApplyContext context) {
        if (noticeEnd != null || !caller.session.online) {
            return false;
        }
        Lock lock = caller.lock;
        List<Grant> grants = lock.grants.toList();
        context.revocation = revocation();
        grants.forEach(grant -> grant.sendLoss(LockEvent.Cause.REVOKED, context));
        grants.forEach(
                grant -> lock.endOwnership(grant, null, LockEvent.Cause.REVOKED, caller.session.userId, context));
        context.revocation = null;
        return true;
    }

    /** The caller does not take the lock over any more: owners that are left keep the lock. */
    void end(ApplyContext context) {
        context.deadlines.cancel(noticeEnd);
        set(caller.lock, null);
        caller.lock.grants.toList().forEach(grant -> grant.reportEnd(context));
    }

    Revocation revocation() {
        return new Revocation(caller.session.userId, reason);
    }

    /** @return how long the owners keep the lock, 0 when the caller only has to come back */
    long leftMillis(long nowMillis) {
        return noticeEnd == null ? 0 : noticeEnd.dueMillis() - nowMillis;
    }
}
