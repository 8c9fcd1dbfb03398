// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request that waits for its lock. One that names a list of locks waits in the queues of all of them at once, and gets them in one step.
 */
final class Waiter {

    final Session session;

    /** The only lock, or the first of the list. */
    final Lock lock;

    /** All locks, in the order of the request. */
    final List<Lock> locks;

    /** Whether the request names a list, which may be one lock long. */
    final boolean hasList;

    final long requestId;
    final Request.GrantTerms terms;

    /** The message of the session to the owner, or an empty text. */
    String message = "";

    /** When the wait began; the monotonic time is on the clock of the present leader. */
    Moment since;

    boolean withPosition;

    /** Whether the session got {@code DEADLOCK} for this wait, see {@link Deadlocks}. */
    boolean isToldOfDeadlock;

    /** Ends the wait after the request's {@code timeoutMs}; null without one. */
    @Nullable
    Deadline timeout;

    /** Ends the wait of a session that stays offline; null while the session is online. */
    @Nullable
    Deadline offlineTimeout;

    Waiter(Session session, List<Lock> locks, boolean hasList, long requestId, Moment since, Request.GrantTerms terms) {
        this.session = session;
        this.lock = locks.get(0);
        this.locks = locks;
        this.hasList = hasList;
        this.requestId = requestId;
        this.since = since;
        this.terms = terms;
    }

    /** Begins the wait of a request: behind all others, or before them when it takes the lock over. */
    static void begin(Session session, List<Lock> locks, Request.AcquireLock request, ApplyContext context) {
        Waiter waiter =
                new Waiter(session, locks, request.hasList(), context.requestId(), context.moment, request.terms());
        waiter.withPosition = request.waiting().withPosition();
        session.addWaiter(waiter);
        context.findCirclesLater(session);
        if (request.waiting().timeoutMillis() > 0) {
            waiter.timeout = context.scheduleAfter(request.waiting().timeoutMillis(), waiter.timeoutAction());
        }
        if (request.takeOver() == null) {
            for (Lock lock : locks) {
                lock.queue.add(waiter);
                waiter.reportPosition(lock, lock.queue.size(), context);
            }
        } else {
            waiter.lock.queue.addFirst(waiter);
            waiter.reportPosition(waiter.lock, 1, context);
            TakeOver.begin(waiter, request.takeOver(), context);
        }
    }

    private void reportPosition(Lock lock, int position, ApplyContext context) {
        if (withPosition) {
            context.effects.add(new Effect.PositionReported(QueueView.WaiterPosition.of(this, lock, position)));
        }
        lock.queueChanged(context);
    }

    /**
     * Ends the wait with a grant of all its locks.
     *
     * @param freed the lock that has room now, and whose event names the former owner
     */
    void grant(Lock freed, Lock.FormerOwner former, ApplyContext context) {
        leaveQueues(context);
        List<Owner> owners = Acquisition.grantAll(session, locks, terms, context);
        long waitedMillis = Math.max(0, context.moment.monotonicMillis() - since.monotonicMillis());
        context.reply(this, Acquisition.grantedReply(owners, hasList, waitedMillis, context));
        for (Owner owner : owners) {
            owner.lock.publishAcquired(owner, owner.lock == freed ? former : Lock.FormerOwner.NONE, context);
            owner.lock.queueChanged(context);
            if (terms.isShared() && owner.lock != freed) {
                context.grantLater(owner.lock);
            }
        }
    }

    /** Whether the session could have all its locks now. */
    boolean canBegin(ApplyContext context) {
        for (Lock each : locks) {
            if (!context.rules.isAvailable(each, session, terms.isShared())) {
                return false;
            }
        }
        return true;
    }

    /** Whether this session owns a lock of the list, so that the request cannot begin before it. */
    boolean isBlockedBy(Session owner) {
        if (hasList && !owner.ownedLocks.isEmpty()) {
            for (Lock each : locks) {
                if (!each.hasRoom(terms.isShared()) && each.grantOf(owner) != null) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a request with the same id is a retry of the request that waits here. */
    boolean isRetriedBy(Request request) {
        return request.operation() == Operation.ACQUIRE_LOCK
                && request.channel().equals(lock.channelKey())
                && request.lockName().equals(lock.name())
                && (request.hasList() ? request.lockNames().equals(listedNames()) : locks.size() == 1);
    }

    /** @return the names of the list in the request, empty when it names one lock alone */
    List<String> listedNames() {
        return hasList ? locks.stream().map(Lock::name).toList() : List.of();
    }

    /** Handles a retry of the request: it keeps its place and gets its position again. */
    void resume(Request.AcquireLock request, ApplyContext context) {
        withPosition |= request.waiting().withPosition();
        for (Lock each : locks) {
            reportPosition(each, each.queue.positionOf(this), context);
        }
    }

    /** The session went offline or came back. An offline waiter keeps its place as long as it would keep the lock with the shortest ttl. */
    void presenceChanged(ApplyContext context) {
        context.deadlines.cancel(offlineTimeout);
        offlineTimeout = session.online
                ? null
                : context.scheduleAfter(session.absenceMillis(ttlSeconds(), context), offlineTimeoutAction());
        locks.forEach(each -> each.queueChanged(context));
        locks.forEach(each -> each.grantToWaiters(context));
        TakeOver takeOver = takeOver();
        if (takeOver != null) {
            takeOver.complete(context);
        }
    }

    /** @return the present take over of the lock, if it is that of this waiter */
    @Nullable
    TakeOver takeOver() {
        return lock.takeOver != null && lock.takeOver.caller == this ? lock.takeOver : null;
    }

    /** The session has more time to come back. */
    void extendAbsence(ApplyContext context) {
        offlineTimeout = context.extend(offlineTimeout, session.absenceMillis(0, context));
    }

    int ttlSeconds() {
        return locks.stream().mapToInt(each -> each.ttlSeconds).min().orElseThrow();
    }

    /** Ends the wait with a rejection. Those behind it may have room now. */
    void reject(Rejection.Cause cause, String reason, ApplyContext context) {
        leaveQueues(context);
        Lock busy = busyLock();
        replyRejected(busy, Rejection.notAcquired(busy, cause, reason), context);
        locks.forEach(each -> each.queueChanged(context));
        locks.forEach(each -> each.grantToWaiters(context));
    }

    /** Ends the wait because a session removed one of its locks. The others may have room for those behind it. */
    void rejectForRemoval(Lock removed, Session remover, ApplyContext context) {
        leaveQueues(context);
        replyRejected(removed, Rejection.removedBy(remover), context);
        for (Lock each : locks) {
            if (each != removed) {
                each.queueChanged(context);
                context.grantLater(each);
            }
        }
    }

    private void replyRejected(Lock inTheWay, Rejection rejection, ApplyContext context) {
        context.reply(this, new Reply.Rejected(Operation.ACQUIRE_LOCK, lock.channelKey(), inTheWay.name(), rejection));
    }

    /** @return the first of its locks that has an owner, else the first */
    private Lock busyLock() {
        return locks.stream().filter(each -> each.owner() != null).findFirst().orElse(lock);
    }

    private void leaveQueues(ApplyContext context) {
        for (Lock each : locks) {
            each.queue.remove(this);
        }
        session.removeWaiter(this);
        context.deadlines.cancel(timeout);
        context.deadlines.cancel(offlineTimeout);
        TakeOver takeOver = takeOver();
        if (takeOver != null) {
            takeOver.end(context);
        }
    }

    Deadline.Action timeoutAction() {
        return context -> reject(Rejection.Cause.TIMEOUT, "timed out, " + Rejection.ownerText(busyLock()), context);
    }

    Deadline.Action offlineTimeoutAction() {
        return context ->
                reject(Rejection.Cause.OFFLINE, "you were offline for longer than " + ttlSeconds() + " s", context);
    }

    LockView.WaiterView view(boolean isDeadlocked) {
        return new LockView.WaiterView(
                session.userId, since.utcMillis(), session.online, isDeadlocked, terms.isShared(), message);
    }
}
