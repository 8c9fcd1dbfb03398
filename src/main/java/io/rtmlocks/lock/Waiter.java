// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request that is waiting for its lock. A request for a list of locks waits in all their queues at once, and gets them in one step. */
final class Waiter {

    final Session session;

    /** The only lock, or the first of the list. */
    final Lock lock;

    /** All locks, in the order of the request. */
    final List<Lock> locks;

    /** Whether the request names a list of locks, even a list of one. */
    final boolean hasList;

    final long requestId;
    final GrantTerms terms;

    /** The waiter's message to the owner, or an empty string. */
    String message = "";

    /** When the wait began. The monotonic time is on the table's clock, see {@link TableClock}. */
    private final Moment since;

    boolean withPosition;

    /** The {@link #arrival} number with which the wait began or was restored. */
    private long initialArrival;

    // Whether the request that began the wait asked to create the lock, and to take it over.
    private boolean creates;
    private boolean takesOver;

    /**
     * Whether a take-over has put this waiter ahead of earlier ones. The waiter stays ahead of them even if another session's take-over
     * replaces this one.
     */
    boolean isPromoted;

    /** Whether the session got {@code DEADLOCK} for this wait, see {@link WaitGraph}. */
    boolean isToldOfDeadlock;

    /** Ends the wait after the request's {@code timeoutMs}; null without one. */
    @Nullable
    Deadline timeout;

    /** Ends the wait of a session that stays offline; null while the session is online. */
    @Nullable
    Deadline offlineTimeout;

    Waiter(Session session, List<Lock> locks, boolean hasList, long requestId, Moment since, GrantTerms terms) {
        this.session = session;
        this.lock = locks.getFirst();
        this.locks = locks;
        this.hasList = hasList;
        this.requestId = requestId;
        this.since = new Moment(since.utcMillis(), session.clock.toTable(since.monotonicMillis()));
        this.terms = terms;
    }

    /** Queues a request: at the end, or at the head if it takes the lock over. */
    static void begin(Session session, List<Lock> locks, Request.AcquireLock request, ApplyContext context) {
        Waiter waiter =
                new Waiter(session, locks, request.hasList(), context.requestId(), context.moment, request.terms());
        waiter.withPosition = request.waiting().withPosition();
        session.addWaiter(waiter);
        if (!context.replay.hasImplicitGrants()) {
            waiter.setOrigin(
                    new Snapshot.WaitOrigin(context.index, request.newLock().create(), request.revokes()));
        }
        context.settlement().scheduleCycleCheck(session);
        if (request.waiting().timeoutMillis() > 0) {
            waiter.timeout = context.scheduleAfter(request.waiting().timeoutMillis(), waiter.timeoutAction());
        }
        if (request.takeOver() == null) {
            for (Lock lock : locks) {
                lock.queue.add(waiter);
                waiter.reportPosition(lock, lock.queue.size(), context);
            }
        } else {
            waiter.promote(request.takeOver(), context);
        }
        locks.forEach(Lock::recountUnused);
    }

    /** When the wait began. The monotonic time is on the current leader's clock. */
    Moment since() {
        return new Moment(since.utcMillis(), session.clock.toLeader(since.monotonicMillis()));
    }

    void setMessage(String newMessage) {
        long bytesBefore = StateBytes.of(this);
        message = newMessage;
        session.charge(StateBytes.of(this) - bytesBefore);
    }

    /**
     * A number that orders the waits of a table by arrival; 0 if an earlier release of the service queued it. It changes when a host
     * moves waiters, see {@link ArrivalOrder}.
     */
    long arrival() {
        return lock.queue.arrivalOf(this);
    }

    long initialArrival() {
        return initialArrival;
    }

    /** @return how the wait began; null if an earlier release of the service queued it */
    Snapshot.@Nullable WaitOrigin origin() {
        return initialArrival == 0 ? null : new Snapshot.WaitOrigin(arrival(), creates, takesOver);
    }

    void setOrigin(Snapshot.@Nullable WaitOrigin origin) {
        if (origin != null) {
            initialArrival = origin.arrival();
            creates = origin.creates();
            takesOver = origin.takesOver();
        }
    }

    /** Waits that began under an earlier release have no arrival number, so two of them are compared by their start times. */
    private boolean arrivedAfter(Waiter other) {
        return (initialArrival == 0 && other.initialArrival == 0)
                ? since.monotonicMillis() > other.since.monotonicMillis()
                : arrival() > other.arrival();
    }

    /** Puts the wait at the head of its queue, and begins to take the lock over. */
    void promote(Request.TakeOverTerms takeOver, ApplyContext context) {
        isPromoted = !context.replay.hasImplicitGrants();
        lock.queue.putBeforeFirst(this, _ -> true);
        reportPosition(lock, 1, context);
        context.settlement().scheduleCycleCheck(lock);
        TakeOver.begin(this, takeOver, context);
    }

    /** Ends the take-over, if any, and moves the waiter back to its original place in the queue. */
    void demote(ApplyContext context) {
        if (isAhead()) {
            endTakeOver(context);
            isPromoted = false;
            lock.queue.putBeforeFirst(this, other -> !other.isAhead() && other.arrivedAfter(this));
            reportPosition(lock, lock.queue.positionOf(this), context);
            context.touch(lock);
        }
    }

    /**
     * Whether a take-over has put this waiter ahead. Earlier releases did not set {@link #isPromoted}, so the current take-over counts too.
     */
    boolean isAhead() {
        return isPromoted || takeOver() != null;
    }

    private void reportPosition(Lock lock, int position, ApplyContext context) {
        if (withPosition) {
            context.effects.add(new Effect.PositionReported(Views.position(this, lock, position)));
        }
        lock.queueChanged(context);
    }

    /**
     * Ends the wait with a grant of all its locks.
     *
     * @param granting the lock whose queue the calling method is working through, and which therefore need not be checked again; null for
     *     none
     */
    void grantLocks(@Nullable Lock granting, ApplyContext context) {
        leaveQueues(context);
        List<Grant> grants = Acquisition.grantAll(session, locks, terms, requestId, context);
        long waitedMillis = Math.max(0, context.moment.monotonicMillis() - since().monotonicMillis());
        context.reply(this, Acquisition.grantedReply(grants, hasList, waitedMillis, context));
        for (Grant grant : grants) {
            grant.lock.publishAcquired(grant, context.settlement().formerOwnerOf(grant.lock), context);
            grant.lock.queueChanged(context);
            if (terms.isShared() && grant.lock != granting) {
                context.settlement().grantLater(grant.lock);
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

    /** Whether the lock is kept for this waiter's user, in which case the waiter gets it ahead of all others. */
    boolean isKeptFor(Lock each) {
        return each.grants.keptFor(session, terms.isShared()) != null;
    }

    /** Whether this request is for a list of locks, and cannot be granted until the given session releases one of those locks. */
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

    /** Handles a retry of the request. The waiter keeps its place, and its position is reported again. */
    void resume(Request.AcquireLock request, ApplyContext context) {
        withPosition |= request.waiting().withPosition();
        for (Lock each : locks) {
            reportPosition(each, each.queue.positionOf(this), context);
        }
    }

    /**
     * Called when the session goes offline or comes back. An offline waiter keeps its place for as long as an offline owner would keep a
     * lock. For a list of locks, the shortest ttl applies.
     */
    void presenceChanged(ApplyContext context) {
        context.deadlines.cancel(offlineTimeout);
        offlineTimeout = session.online
                ? null
                : context.scheduleAfter(session.absenceMillis(ttlSeconds(), context), offlineTimeoutAction());
        queuesChanged(context);
        TakeOver takeOver = takeOver();
        if (takeOver != null) {
            context.settlement().onTakeOverDue(takeOver);
        }
    }

    /** Reports that the queues have changed, and lets the waiters behind this one have the locks if they now can. */
    private void queuesChanged(ApplyContext context) {
        locks.forEach(each -> each.queueChanged(context));
        locks.forEach(context::touch);
    }

    /** @return the lock's current take-over if this waiter is its caller, otherwise null */
    @Nullable
    TakeOver takeOver() {
        return lock.takeOver != null && lock.takeOver.caller == this ? lock.takeOver : null;
    }

    /** Postpones the offline timeout after the session has been given more time to reconnect. */
    void extendAbsence(ApplyContext context) {
        offlineTimeout = context.extend(offlineTimeout, session.absenceMillis(0, context));
    }

    int ttlSeconds() {
        return locks.stream().mapToInt(each -> each.ttlSeconds).min().orElseThrow();
    }

    /** Ends the wait with a rejection. */
    void reject(Rejection.Cause cause, String reason, ApplyContext context) {
        leaveQueues(context);
        Lock busy = busyLock();
        context.reply(this, rejected(busy, Rejections.notAcquired(busy, cause, reason)));
        queuesChanged(context);
    }

    /** Ends the wait because a host has dropped it. */
    void drop(Lock droppedFrom, Revocation drop, ApplyContext context) {
        reject(droppedFrom, Rejections.dropped(drop), context);
    }

    /** Ends the wait because its channel is being removed. No other waiter gets a lock. */
    void rejectWithChannel(Rejection rejection, ApplyContext context) {
        leaveQueues(context);
        context.reply(this, rejected(lock, rejection));
    }

    /** Rejects or demotes the wait, because the session has lost a right that the wait needs. */
    void forbid(Command.WaitForbidden forbidden, ApplyContext context) {
        if (forbidden.isPromotionOnly()) {
            demote(context);
        } else {
            reject(lock, Rejection.forbidden(), context);
        }
    }

    /** Ends the wait with a rejection that names this one of its locks. */
    void reject(Lock named, Rejection rejection, ApplyContext context) {
        leaveQueues(context);
        context.reply(this, rejected(named, rejection));
        queuesChanged(context);
    }

    /** Ends the wait because a session has removed one of its locks. Its other locks may now go to the waiters behind it. */
    void rejectForRemoval(Lock removed, Session remover, ApplyContext context) {
        leaveQueues(context);
        context.reply(this, rejected(removed, Rejections.removedBy(remover, removed, context)));
        for (Lock each : locks) {
            if (each != removed) {
                each.queueChanged(context);
                context.settlement().grantLater(each);
            }
        }
    }

    private Reply rejected(Lock inTheWay, Rejection rejection) {
        return new Reply.Rejected(Operation.ACQUIRE_LOCK, lock.channelKey(), inTheWay.name(), rejection);
    }

    /** @return the first of the waiter's locks that has an owner, or its first lock if all are free */
    private Lock busyLock() {
        return locks.stream().filter(each -> !each.isFree()).findFirst().orElse(lock);
    }

    private void leaveQueues(ApplyContext context) {
        for (Lock each : locks) {
            each.queue.remove(this);
            each.recountUnused();
            each.markUsed(context);
        }
        session.removeWaiter(this);
        context.deadlines.cancel(timeout);
        context.deadlines.cancel(offlineTimeout);
        endTakeOver(context);
    }

    private void endTakeOver(ApplyContext context) {
        TakeOver takeOver = takeOver();
        if (takeOver != null) {
            takeOver.end(context);
        }
    }

    Deadline.Action timeoutAction() {
        return new Deadline.Action(
                lock,
                context -> reject(Rejection.Cause.TIMEOUT, "timed out, " + Rejections.ownerText(busyLock()), context));
    }

    Deadline.Action offlineTimeoutAction() {
        return new Deadline.Action(
                lock,
                context -> reject(
                        Rejection.Cause.OFFLINE, "you were offline for longer than " + ttlSeconds() + " s", context));
    }

    LockView.QueuedRequest queuedRequest(Lock each, ApplyContext context) {
        boolean isStated = !context.replay.hasImplicitGrants();
        long leftMillis = timeout == null ? 0 : Math.max(1, timeout.dueMillis() - context.moment.monotonicMillis());
        return new LockView.QueuedRequest(
                each.channelKey(),
                each.name(),
                requestId,
                each.queue.positionOf(this),
                context.modeOf(terms),
                isStated ? leftMillis : 0,
                isStated && isAhead());
    }

    LockTable.Wait toWait() {
        Request.AcquireLock request = new Request.AcquireLock(
                lock.channelKey(),
                lock.name(),
                listedNames(),
                terms,
                new Request.WaitTerms(true, 0, withPosition),
                new Request.NewLock(creates, 0, 0),
                takesOver ? new Request.TakeOverTerms(0, "") : null);
        TakeOver takeOver = takeOver();
        return new LockTable.Wait(requestId, request, isAhead() && (takeOver == null || !takeOver.isOwn));
    }

    LockView.WaiterView view(boolean isDeadlocked, boolean withProfile) {
        return new LockView.WaiterView(
                session.userId,
                since.utcMillis(),
                session.online,
                isDeadlocked,
                terms.isShared(),
                message,
                withProfile ? terms.profile() : null);
    }
}
