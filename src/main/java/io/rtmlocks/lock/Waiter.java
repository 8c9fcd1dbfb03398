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
    final GrantTerms terms;

    /** The message of the session to the owner, or an empty text. */
    String message = "";

    /** When the wait began; the monotonic time is one of the table, see {@link TableClock}. */
    private final Moment since;

    boolean withPosition;

    /** Null for a wait that an earlier release has begun. */
    Snapshot.@Nullable WaitOrigin origin;

    /** Whether a take-over has put it ahead of earlier waiters. It stays there when another take-over replaces that one. */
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
        this.lock = locks.get(0);
        this.locks = locks;
        this.hasList = hasList;
        this.requestId = requestId;
        this.since = new Moment(since.utcMillis(), session.clock.toTable(since.monotonicMillis()));
        this.terms = terms;
    }

    /** Begins the wait of a request: behind all others, or before them when it takes the lock over. */
    static void begin(Session session, List<Lock> locks, Request.AcquireLock request, ApplyContext context) {
        Waiter waiter =
                new Waiter(session, locks, request.hasList(), context.requestId(), context.moment, request.terms());
        waiter.withPosition = request.waiting().withPosition();
        session.addWaiter(waiter);
        if (context.hasExplicitGrants()) {
            waiter.origin =
                    new Snapshot.WaitOrigin(context.index, request.newLock().create(), request.revokes());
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
    }

    /** When the wait began; the monotonic time is on the clock of the present leader. */
    Moment since() {
        return new Moment(since.utcMillis(), session.clock.toLeader(since.monotonicMillis()));
    }

    void setMessage(String newMessage) {
        long bytesBefore = StateBytes.of(this);
        message = newMessage;
        session.charge(StateBytes.of(this) - bytesBefore);
    }

    /** Orders the waits of a table; those of an earlier release come first. */
    long arrival() {
        return origin == null ? 0 : origin.arrival();
    }

    /** Two waits of an earlier release have only their times to tell them apart. */
    private boolean arrivedAfter(Waiter other) {
        return (origin == null && other.origin == null)
                ? since.monotonicMillis() > other.since.monotonicMillis()
                : arrival() > other.arrival();
    }

    /** Puts the wait at the head of its queue, and begins to take the lock over. */
    void promote(Request.TakeOverTerms takeOver, ApplyContext context) {
        isPromoted = context.hasExplicitGrants();
        lock.queue.putBefore(this, other -> true);
        reportPosition(lock, 1, context);
        context.settlement().scheduleCycleCheck(lock);
        TakeOver.begin(this, takeOver, context);
    }

    /** Ends the take-over, if any, and returns the wait to the place that its arrival gave it. */
    void demote(ApplyContext context) {
        if (isAhead()) {
            endTakeOver(context);
            isPromoted = false;
            lock.queue.putBefore(this, other -> !other.isAhead() && other.arrivedAfter(this));
            reportPosition(lock, lock.queue.positionOf(this), context);
            context.touch(lock);
        }
    }

    /** An earlier release has noted only the present take-over. */
    private boolean isAhead() {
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
     * @param granting the lock whose other waiters the caller serves next, null for none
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

    /** Whether the lock is kept for the user of this wait, who then has it before all others. */
    boolean isKeptFor(Lock each) {
        return each.grants.keptFor(session, terms.isShared()) != null;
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
        queuesChanged(context);
        TakeOver takeOver = takeOver();
        if (takeOver != null) {
            context.settlement().onTakeOverDue(takeOver);
        }
    }

    /** Those behind this wait may have room now. */
    private void queuesChanged(ApplyContext context) {
        locks.forEach(each -> each.queueChanged(context));
        locks.forEach(context::touch);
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

    /** Ends the wait with a rejection. */
    void reject(Rejection.Cause cause, String reason, ApplyContext context) {
        leaveQueues(context);
        Lock busy = busyLock();
        context.reply(this, rejected(busy, Rejections.notAcquired(busy, cause, reason)));
        queuesChanged(context);
    }

    /** The session has lost a right that the wait needs. */
    void forbid(Command.WaitForbidden verdict, ApplyContext context) {
        if (verdict.isPromotionOnly()) {
            demote(context);
        } else {
            leaveQueues(context);
            context.reply(this, rejected(lock, Rejection.forbidden()));
            queuesChanged(context);
        }
    }

    /** Ends the wait because a session removed one of its locks. The others may have room for those behind it. */
    void rejectForRemoval(Lock removed, Session remover, ApplyContext context) {
        leaveQueues(context);
        context.reply(this, rejected(removed, Rejections.removedBy(remover)));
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

    /** @return the first of its locks that has an owner, else the first */
    private Lock busyLock() {
        return locks.stream().filter(each -> !each.isFree()).findFirst().orElse(lock);
    }

    private void leaveQueues(ApplyContext context) {
        for (Lock each : locks) {
            each.queue.remove(this);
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
        boolean isStated = context.hasExplicitGrants();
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
                new Request.NewLock(origin != null && origin.creates(), 0, 0),
                origin != null && origin.takesOver() ? new Request.TakeOverTerms(0, "") : null);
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
