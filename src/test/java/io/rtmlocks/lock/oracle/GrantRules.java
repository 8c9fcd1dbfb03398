// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Rejection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How a grant begins and ends, whatever the reason, and when the lock is kept afterwards. */
final class GrantRules {

    private final Oracle oracle;
    private final Model model;

    GrantRules(Oracle oracle, Model model) {
        this.oracle = oracle;
        this.model = model;
    }

    ModelHolder grant(ModelLock lock, ModelSession session, GrantTerms terms, long acquireId) {
        ModelHolder kept = keptFor(lock, session, terms.isShared());
        ModelHolder former = kept != null ? kept : movedTo(lock, session, terms.isShared());
        List<Timer> formerTimers = kept != null ? lastingTimers(kept) : model.movedGrants.get(former);
        model.movedGrants.keySet().removeIf(moved -> moved.lock == lock);
        if (kept != null) {
            removeHolder(kept);
            oracle.events.ownersChanged(lock);
        }
        model.cancelTimer("unused", lock);
        ModelHolder holder = new ModelHolder(lock, session, terms.isShared());
        holder.fencingToken = oracle.channels.increment(lock.channel, "token", model.moment.utcMillis() * 1024);
        holder.sinceUtcMillis = model.moment.utcMillis();
        holder.maxHoldSeconds = terms.maxHoldSeconds();
        holder.withWaiters = terms.withWaiters();
        holder.note = terms.note() != null ? terms.note() : former == null ? "" : former.note;
        holder.profile = terms.profile();
        holder.lease = terms.lease();
        holder.maxHoldSeconds = holder.lease == null ? holder.maxHoldSeconds : 0;
        holder.previousToken = lock.lastToken;
        lock.lastToken = holder.fencingToken;
        holder.acquireId = acquireId;
        oracle.replyCache.cachedRepliesOf(session).forEach(each -> holder.answeredIds.add(each.requestId()));
        model.holders.add(holder);
        oracle.events.reportGrant(holder, true);
        boolean hasRemainder = model.hasTimer("remainder", lock) && lock.remainderOf.equals(session.userId);
        long millisMax = hasRemainder ? Math.max(0, model.leftMillis("remainder", lock)) : Long.MAX_VALUE;
        model.cancelTimer("remainder", lock);
        if (holder.lease != null) {
            model.setTimer(
                    oracle.grantTimes.leaseMillis(terms.maxHoldSeconds() * Model.MILLIS_PER_SECOND), "lease", holder);
        }
        if (former == null) {
            oracle.grantTimes.startHold(holder, Math.min(millisMax, GrantTimeRules.holdMillis(holder)));
            oracle.grantTimes.restartKeep(holder, terms);
        } else if (holder.lease != null) {
            long leftMillis = holdLeftForLease(lock, former, formerTimers);
            holder.note = Objects.requireNonNullElse(terms.note(), "");
            oracle.grantTimes.startHold(holder, Math.min(Math.max(0, leftMillis), GrantTimeRules.holdMillis(holder)));
        } else {
            holder.isForUser = former.isForUser;
            holder.maxHoldSeconds = former.maxHoldSeconds;
            formerTimers.forEach(timer ->
                    model.timers.add(new Timer(timer.dueMillis(), ++model.lastTimerSerial, timer.kind(), holder)));
        }
        model.waitersOf(session).forEach(waiter -> model.locksToGrant.addAll(waiter.locks()));
        return holder;
    }

    private long holdLeftForLease(ModelLock lock, ModelHolder former, List<Timer> formerTimers) {
        return formerTimers.stream()
                .filter(timer -> lock.maxHoldSeconds > 0
                        && !timer.kind().equals("keep")
                        && !timer.kind().equals("lease"))
                .mapToLong(timer -> timer.dueMillis()
                        - model.moment.monotonicMillis()
                        + (timer.kind().equals("warn") ? GrantTimeRules.warningMillis(former) : 0))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Who has left a lock to this user. */
    @Nullable
    ModelHolder keptFor(ModelLock lock, ModelSession session, boolean isShared) {
        return model.holdersOf(lock).stream()
                .filter(holder -> !isShared && holder.isLeft && holder.isForUser)
                .filter(holder -> holder.session.userId.equals(session.userId))
                .findFirst()
                .orElse(null);
    }

    private @Nullable ModelHolder movedTo(ModelLock lock, ModelSession session, boolean isShared) {
        return model.movedGrants.keySet().stream()
                .filter(moved -> !isShared && moved.lock == lock && moved.session.userId.equals(session.userId))
                .findFirst()
                .orElse(null);
    }

    /** The timers that go on for the next session of the user. */
    private List<Timer> lastingTimers(ModelHolder holder) {
        return model.timers.stream()
                .filter(timer -> timer.subject() == holder && !timer.kind().equals("expire"))
                .sorted(Comparator.comparing(timer -> !timer.kind().equals("keep")))
                .toList();
    }

    void expire(ModelHolder holder, LockEvent.Cause cause) {
        oracle.events.sendLoss(holder, cause);
        endOwnership(holder, LockEvent.Type.EXPIRED, cause, "");
    }

    void endOwnership(ModelHolder holder, LockEvent.Type type, LockEvent.Cause cause, String publisher) {
        ModelLock lock = holder.lock;
        ModelWaiter mover = oracle.takeOvers.mover(lock);
        boolean isMoved = mover != null
                && !oracle.pause.wasOn
                && mover.session().online
                && (model.heir == null || model.heir.firstLock() != lock || model.heir.equals(mover))
                && switch (cause) {
                    case RELEASED, LOGOUT, OFFLINE -> true;
                    case REVOKED -> publisher.equals(holder.session.userId);
                    case REMOVED, CHANNEL_REMOVED, MAX_HOLD, DEADLINE -> false;
                };
        if (!isMoved && (model.heir == null || model.heir.firstLock() != lock) && isOutlasted(holder, cause)) {
            leave(holder, type, cause, publisher);
            return;
        }
        boolean staysWithUser =
                model.heir != null && model.heir.session().userId.equals(holder.session.userId);
        boolean keepsTime = lock.isFixed || (staysWithUser && lock.maxHoldSeconds > 0);
        boolean hasTimeLeft = keepsTime && oracle.grantTimes.holdLeftMillis(holder) > 0;
        long leftMillis = model.hasTimer("warn", holder)
                ? model.leftMillis("warn", holder) + GrantTimeRules.warningMillis(holder)
                : model.leftMillis("end", holder);
        if (isMoved) {
            model.movedGrants.put(holder, lastingTimers(holder));
        }
        removeHolder(holder);
        oracle.events.publish(type, lock, holder.isLeft ? null : holder, publisher, holder.session.userId, cause);
        if (cause == LockEvent.Cause.DEADLINE) {
            model.queue(lock).stream()
                    .filter(waiter -> waiter.session().userId.equals(holder.session.userId))
                    .forEach(waiter -> oracle.waiting.rejectWaiter(waiter, Rejection.Cause.DEADLINE));
        } else if (hasTimeLeft) {
            model.cancelTimer("remainder", lock);
            model.setTimer(Math.max(0, leftMillis), "remainder", lock);
            lock.remainderOf = holder.session.userId;
        }
        if (!isMoved) {
            oracle.takeOvers.endMove(lock);
        }
        ownerGone(holder, cause);
    }

    boolean isOutlasted(ModelHolder holder, LockEvent.Cause cause) {
        boolean isReason = cause == LockEvent.Cause.LOGOUT
                || cause == (holder.isForUser ? LockEvent.Cause.OFFLINE : LockEvent.Cause.RELEASED);
        return isReason
                && oracle.grantTimes.keepLeftMillis(holder) > 0
                && !holder.isLeft
                && (holder.lock.takeOver == null || oracle.takeOvers.mover(holder.lock) != null);
    }

    void leave(ModelHolder holder, LockEvent.Type type, LockEvent.@Nullable Cause cause, String publisher) {
        oracle.events.reportGrant(holder, false);
        model.onGrantEnded(holder);
        holder.isLeft = true;
        holder.withWaiters = false;
        model.cancelTimer("expire", holder);
        oracle.events.publish(type, holder.lock, holder, publisher, holder.session.userId, cause);
        oracle.events.ownersChanged(holder.lock);
        oracle.takeOvers.endMove(holder.lock);
        oracle.settlement.touch(holder.lock);
    }

    private void ownerGone(ModelHolder holder, LockEvent.Cause cause) {
        ModelLock lock = holder.lock;
        model.formerOwners.put(lock, new FormerOwner(holder.session.userId, cause));
        oracle.settlement.touch(lock);
        if (lock.isTemporary && model.owner(lock) == null) {
            model.setTimer(model.limits.sessionRetentionMillis(), "unused", lock);
        }
    }

    void removeHolder(ModelHolder holder) {
        oracle.events.reportGrant(holder, false);
        model.onGrantEnded(holder);
        model.holders.remove(holder);
        holder.lock.usedUtcMillis = model.moment.utcMillis();
        model.cancelTimer("expire", holder);
        model.cancelTimer("warn", holder);
        model.cancelTimer("end", holder);
        model.cancelTimer("lease", holder);
        model.cancelTimer("keep", holder);
    }
}
