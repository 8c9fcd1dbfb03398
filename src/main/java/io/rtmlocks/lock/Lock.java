// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.LockLimits;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A named lock: its {@link Grants}, its limits, and its queue of waiters.
 *
 * <pre>
 * state     | input                        | next state             | effects, in order
 * ----------+------------------------------+------------------------+---------------------------------------------
 * FREE      | acquire                      | OWNED                  | reply, ACQUIRED
 * OWNED     | acquire by the owner         | OWNED                  | reply with the same token
 * OWNED     | acquire without retry        | OWNED                  | rejected: busy
 * OWNED     | acquire with retry           | OWNED, one more waiter | queue changed
 * OWNED     | shared acquire that has room | OWNED, one more owner  | reply, ACQUIRED
 * OWNED     | one of several owners leaves | OWNED                  | the same as when a sole owner leaves
 * OWNED     | release by the owner         | FREE                   | reply, RELEASED, grant next
 * OWNED     | release to a waiting user    | OWNED                  | reply, RELEASED, grant to that waiter
 * OWNED     | revoke                       | FREE                   | LOCK_LOST, reply, RELEASED, grant next
 * OWNED     | take-over with a notice      | OWNED, one more waiter | LOCK_ENDING, queue changed
 * OWNED     | the notice period ends       | FREE                   | LOCK_LOST, RELEASED, grant next
 * OWNED     | owner logs out               | FREE                   | RELEASED (LOGOUT), grant next
 * OWNED     | owner goes offline or        | EXPIRING               |
 *           |   unsubscribes               |                        |
 * EXPIRING  | owner comes back             | OWNED                  |
 * EXPIRING  | the ttl has passed           | FREE                   | LOCK_LOST, EXPIRED, grant next
 * OWNED     | maximum hold time ends soon  | OWNED                  | LOCK_ENDING
 * OWNED     | maximum hold time ends       | FREE                   | LOCK_LOST, EXPIRED (MAX_HOLD), grant next
 * OWNED     | as above, lock not renewable | FREE                   | as above, with DEADLINE; the user's waits end
 * any       | setLock changes its settings | the same               | reply, SET
 * FREE      | waiter comes back online     |                        | grant next
 * FREE,     | retention time has passed    | removed                | REMOVED
 * temporary |   without a waiter           |                        |
 *           |   or its room is needed      |                        |
 * any       | remove                       | removed                | LOCK_LOST, reply, waiters rejected, REMOVED
 * any       | a waiter asks for the lock   | the same               | reply, queue changed
 * any       | a wait is promoted to a      | see TakeOver           | reply, queue changed
 *           |   take-over, or demoted      |                        |
 * any       | a wait ends                  | the same               | reply to the waiter, queue changed
 * ----------+------------------------------+------------------------+---------------------------------------------
 * "grant next" means that the online waiter that has waited longest, if any, becomes the owner: reply, ACQUIRED, queue changed.
 * The waiters behind it follow as long as the lock has room. A lock has room if it is free, or is shared by fewer owners than it allows.
 * The end of a wait can also let the waiters behind it have the lock.
 * A temporary lock becomes permanent when a setLock without "temporary" names it.
 * EXPIRING behaves like OWNED in all rows that do not name it. It lasts for the ttl, or longer as {@link Sessions} says.
 * An acquire by the owner restarts the maximum hold time if the lock is renewable and no waiter is online: see {@link GrantTimers}.
 * A longer ttl applies at once, and a shorter one from the next grant.
 * {@link Acquisition} has the checks of an acquire, and the rules for a list of locks.
 * The caller of a take-over waits at the head of the queue: {@link TakeOver} has the rules.
 * A lock may stay with its owner after a release, a logout or an expiry: {@link Keep} says when.
 * A moderated lock has no "grant next": {@link Moderation} says who gets it.
 * {@link LeaseConversion} passes it between the sessions and the leases of its user.
 * </pre>
 *
 * The command that frees a lock also grants it to the next waiter, as its {@linkplain Settlement final step}. A free lock therefore never
 * has an online waiter, unless that waiter also needs other locks or an admission (protocol/locks.md#rules, rule 3), or during a
 * {@link Pause}.
 */
final class Lock implements Deadline.Subject {

    private final Channel channel;
    private final String name;
    int ttlSeconds;

    LockLimits limits = LockLimits.NONE;

    /** The user who created the lock or made it permanent, to whom the {@link StateLedger} charges its memory. */
    String creator = StateLedger.NOBODY;

    /**
     * Whether the lock is removed some time after it became free.
     *
     * <p>A release does not remove the lock at once, because apps often acquire it again without {@code create}, which needs the lock to
     * exist.
     */
    private boolean isTemporary;

    final WaitQueue queue = new WaitQueue();

    final Grants grants = new Grants();

    /** The take-over that is in progress, null for none. */
    @Nullable
    TakeOver takeOver;

    /** When the lock is removed, if it is temporary and free. */
    @Nullable
    Deadline removal;

    /** Null unless the lock is among the {@link UnusedLocks}. */
    UnusedLocks.@Nullable Entry unusedEntry;

    /** An upper bound on the tokens of all grants that the lock has had; 0 if unknown. */
    long lastToken;

    @Nullable
    HoldRemainder remainder;

    /** When the lock was last set, or lost an owner or a waiter; 0 if that was before the table {@linkplain ChannelUses recorded uses}. */
    long usedUtcMillis;

    /** The user who had the lock before an event, and why that user lost it; see {@link LockEvent}. */
    record FormerOwner(@Nullable String userId, LockEvent.@Nullable Cause cause) {
        /** For an event that does not follow from the end of a grant. */
        static final FormerOwner NONE = new FormerOwner(null, null);

        /** For the removal of a free lock. */
        private static final FormerOwner FREE = new FormerOwner("", null);
    }

    Lock(Channel channel, String name, int ttlSeconds, boolean isTemporary) {
        this.channel = channel;
        this.name = name;
        this.ttlSeconds = ttlSeconds;
        this.isTemporary = isTemporary;
        this.lastToken = channel.removedToken;
    }

    String name() {
        return name;
    }

    Channel channel() {
        return channel;
    }

    ChannelKey channelKey() {
        return channel.key;
    }

    boolean isTemporary() {
        return isTemporary;
    }

    /** @return the only grant, or the oldest one of a shared lock; null while the lock is free */
    @Nullable
    Grant firstGrant() {
        return grants.first();
    }

    /** Whether the lock has no grant, not even a kept one. */
    boolean isFree() {
        return grants.first() == null;
    }

    /** @return the grant of this session, null when it does not own the lock */
    @Nullable
    Grant grantOf(Session session) {
        return grants.grantOf(session);
    }

    /** Whether the current owners hold the lock in shared mode. */
    boolean isShared() {
        Grant grant = firstGrant();
        return grant != null && grant.terms.isShared();
    }

    /**
     * @return the grants of online owners that wait for another lock of the channel. Their order differs between replicas, so no result may
     *     depend on it
     */
    List<Grant> waitingGrants() {
        Set<Session> waiting = channel.waitingOwners();
        List<Grant> found = grants.size() <= waiting.size()
                ? grants.toList()
                : waiting.stream().map(this::grantOf).collect(Collectors.toCollection(ArrayList::new));
        found.removeIf(grant -> grant == null || !grant.isBlocking() || !waiting.contains(grant.session));
        return found;
    }

    /** Whether the lock has an owner or a waiter, or is kept. */
    boolean isInUse() {
        return !isFree() || queue.size() > 0;
    }

    /** Whether the lock is temporary, free and without waiters. */
    boolean isUnused() {
        return isTemporary && !isInUse();
    }

    /** Makes a temporary lock permanent, with this user as its creator. */
    void makePermanent(String userId, ApplyContext context) {
        if (isTemporary) {
            cancelRemoval(context);
            channel.count(this, -1);
            isTemporary = false;
            creator = userId;
            channel.count(this, 1);
            channel.recount();
        }
    }

    /** Most locks have no limits, and share one object for that. */
    void setLimits(LockLimits newLimits) {
        limits = newLimits.equals(LockLimits.NONE) ? LockLimits.NONE : newLimits;
    }

    /** Changes the ttl and the limits that the request names. */
    void set(Session session, Request.SetLock request, ApplyContext context) {
        if (request.ttlSeconds() != 0) {
            ttlSeconds = context.limits.effectiveTtlSeconds(request.ttlSeconds());
            grants.toList().forEach(grant -> grant.extendTtl(context));
        }
        setLimits(limits.changedBy(request));
        if (request.maxHoldSeconds() != 0 || !limits.isFixed()) {
            HoldRemainder.cancel(this, context);
        }
        if (request.maxHoldSeconds() != 0) {
            grants.toList().forEach(grant -> GrantTimers.limitChanged(grant, context));
        }
        context.reply(session, new Reply.LockSet(channel.key, name, ttlSeconds));
        publishSet(session.userId, context);
        Moderation.endRefusedWaits(this, context);
        context.touch(this);
    }

    void markUsed(ApplyContext context) {
        if (context.knows(FormatVersion.LAST_USE)) {
            usedUtcMillis = context.moment.utcMillis();
            channel.markUsed(context);
        }
    }

    /** Whether a new request gets the lock at once. */
    boolean isAvailable(Session session, boolean isShared, ApplyContext context) {
        return context.rules.isAvailable(this, session, isShared);
    }

    /** Whether a request in this mode can be granted in addition to the current grants. */
    boolean hasRoom(boolean isShared) {
        return grants.hasRoomBeside(grants.size(), isShared, limits);
    }

    /**
     * Removes the lock. Its owners lose it, and its waiters are rejected.
     *
     * @param reply sends the reply to the request; called after the owners have been told of their loss
     */
    void remove(Session session, Runnable reply, ApplyContext context) {
        Grant first = firstGrant();
        leaveChannel(context);
        endAllGrants(LockEvent.Cause.REMOVED, context);
        reply.run();
        List<Waiter> waiters = queue.toList();
        waiters.forEach(waiter -> waiter.rejectForRemoval(this, session, context));
        FormerOwner former =
                first == null ? FormerOwner.FREE : new FormerOwner(first.session.userId, LockEvent.Cause.REMOVED);
        Grant ended = first == null || first.isKept() ? null : first;
        publish(LockEvent.Type.REMOVED, ended, session.userId, former, context);
        if (!waiters.isEmpty()) {
            queueChanged(context);
        }
        context.channels.update(channel, context.limits);
    }

    /** Ends the grants of a lock that is being removed. Subscribers get no event for them. */
    void endAllGrants(LockEvent.Cause cause, ApplyContext context) {
        for (Grant grant : grants.toList()) {
            grant.sendLoss(cause, context);
            context.holds().onEnded(grant, cause);
            removeGrant(grant, context);
        }
    }

    /** The limit that the news of this lock's removal states. */
    long removedMaxHolders(ApplyContext context) {
        return context.knows(FormatVersion.REMOVED_LIMITS) ? limits.maxHolders() : 0;
    }

    /** Ends a grant whose ttl, keep period or maximum hold time has run out. */
    void expire(Grant grant, LockEvent.Cause cause, ApplyContext context) {
        grant.sendLoss(cause, context);
        endOwnership(grant, null, cause, "", context);
    }

    /**
     * Takes the lock from this owner. Unless the lock is kept, the grant ends, which may make room for waiters.
     *
     * @param heir the waiter to whom the owner hands the lock over, null for none
     */
    void endOwnership(
            Grant grant, @Nullable Waiter heir, LockEvent.Cause cause, String publisher, ApplyContext context) {
        FormerOwner former = new FormerOwner(grant.session.userId, cause);
        boolean isMoved = takeOver != null && !context.beganInPause && takeOver.movesGrant(heir, cause, publisher);
        if (heir == null && !isMoved && grant.outlasts(cause, context)) {
            keepAfter(grant, cause, publisher, context);
            return;
        }
        context.holds().onEnded(grant, cause);
        removeGrant(grant, context);
        publish(typeOf(cause), grant.isKept() ? null : grant, publisher, former, context);
        if (cause == LockEvent.Cause.DEADLINE) {
            endWaitsOf(grant.session.userId, context);
        } else {
            HoldRemainder.begin(grant, heir, context);
        }
        if (isMoved) {
            context.settlement().onGrantMoved(grant);
        } else {
            TakeOver.endMove(this, context);
        }
        if (!queue.isEmpty()) {
            context.settlement().onOwnerGone(this, former, heir);
        }
        removeWhenUnused(context);
    }

    /** Takes the lock from the owner's session, but leaves the grant in place until its {@link Keep} period ends. */
    void keepAfter(Grant grant, LockEvent.Cause cause, String publisher, ApplyContext context) {
        keep(grant, typeOf(cause), cause, publisher, context);
    }

    /** Keeps the lock of a lease for the lease's user, who has lost nothing. */
    void keepAfterLease(Grant grant, String publisher, ApplyContext context) {
        if (context.knows(FormatVersion.ASSIGNMENTS)) {
            keep(grant, LockEvent.Type.KEPT, null, publisher, context);
        } else {
            keepAfter(grant, LockEvent.Cause.LOGOUT, grant.session.userId, context);
        }
    }

    private void keep(
            Grant grant, LockEvent.Type type, LockEvent.@Nullable Cause cause, String publisher, ApplyContext context) {
        grant.leave(context);
        queue.onGrantChanged(grant);
        publish(type, grant, publisher, new FormerOwner(grant.session.userId, cause), context);
        ownersChanged(context);
        TakeOver.endMove(this, context);
        context.touch(this);
    }

    private static LockEvent.Type typeOf(LockEvent.Cause cause) {
        return cause.isExpiry() ? LockEvent.Type.EXPIRED : LockEvent.Type.RELEASED;
    }

    /**
     * Rejects the user's waiting requests when the user has used up a maximum hold time that is not renewable. Otherwise another tab of the
     * same user would get the lock, and the time would start again.
     */
    private void endWaitsOf(String userId, ApplyContext context) {
        for (Waiter waiter : queue.toList()) {
            if (waiter.session.userId.equals(userId)) {
                waiter.reject(Rejection.Cause.DEADLINE, "your time with this lock is over", context);
            }
        }
    }

    /** Starts the countdown to the removal of a temporary lock, if the lock is free. */
    void removeWhenUnused(ApplyContext context) {
        if (isTemporary && isFree()) {
            scheduleRemoval(context);
        }
    }

    private void scheduleRemoval(ApplyContext context) {
        removal = context.scheduleAfter(context.limits.sessionRetentionMillis(), removalAction());
        recountUnused();
    }

    private void cancelRemoval(ApplyContext context) {
        context.deadlines.cancel(removal);
        removal = null;
        recountUnused();
    }

    void recountUnused() {
        channel.totals.ledger.unused.recount(this);
    }

    /** Removes the lock from its channel, which may leave the channel empty. */
    void removeUnused(ApplyContext context) {
        leaveChannel(context);
        publish(LockEvent.Type.REMOVED, null, "", FormerOwner.FREE, context);
    }

    void leaveChannel(ApplyContext context) {
        cancelRemoval(context);
        HoldRemainder.cancel(this, context);
        channel.remove(this);
    }

    Deadline.Action removalAction() {
        return new Deadline.Action(this, context -> {
            if (isUnused()) {
                removeUnused(context);
                context.channels.update(channel, context.limits);
            } else {
                scheduleRemoval(context);
            }
        });
    }

    private void removeGrant(Grant grant, ApplyContext context) {
        grant.cancelDeadlines(context);
        grant.reportHeld(false, context);
        grant.session.removeGrant(grant);
        if (context.keepsRecordOf(grant.session)) {
            context.callEnds().onGrantEnded(grant);
        }
        grants.remove(grant);
        queue.onGrantChanged(grant);
        channel.totals.held -= isFree() ? 1 : 0;
        markUsed(context);
    }

    /**
     * Grants the lock to the online waiters that have waited longest, until it has no room for the next one. Only {@link Settlement} calls
     * this.
     */
    void grantToWaiters(ApplyContext context) {
        for (Waiter next = nextWithRoom(context); next != null; next = nextWithRoom(context)) {
            next.grantLocks(this, context);
        }
    }

    private @Nullable Waiter nextWithRoom(ApplyContext context) {
        if (!hasRoom(true)) {
            return grants.nextOfUser(queue, context);
        }
        Waiter next = context.rules.nextWaiter(queue);
        if (next != null && limits.isModerated()) {
            return next.canBegin(context) ? next : null;
        }
        if (next == null || !next.hasList) {
            return next != null && hasRoom(next.terms.isShared()) ? next : null;
        }
        return next.canBegin(context) ? next : queue.firstThat(waiter -> waiter.canBegin(context));
    }

    /**
     * Every grant begins here.
     *
     * @param acquireId the id of the request
     * @throws IllegalStateException during a {@link Pause}
     */
    Grant grantTo(Session session, GrantTerms terms, long acquireId, ApplyContext context) {
        if (context.pause.isOn()) {
            throw new IllegalStateException("a grant during the pause");
        }
        Grant kept = grants.keptFor(session, terms.isShared());
        if (kept != null) {
            removeGrant(kept, context);
            ownersChanged(context);
        }
        cancelRemoval(context);
        long fencingToken = channel.nextToken(context);
        Grant grant = new Grant(this, session, fencingToken, context.moment.utcMillis(), ttlSeconds, terms);
        grant.previousToken = lastToken;
        lastToken = context.replay.forgetsPreviousTokens() ? 0 : fencingToken;
        addGrant(grant);
        grant.acquiredBy(acquireId, context);
        grant.noteAnswered(session.replyCache.highestCachedRequestId(), context);
        grant.reportHeld(true, context);
        if (!session.waiters.isEmpty() || !queue.isEmpty()) {
            Settlement settlement = context.settlement();
            session.waiters.values().forEach(waiter -> waiter.locks.forEach(settlement::grantLater));
            settlement.scheduleCycleCheck(session);
            settlement.scheduleCycleCheck(this);
        }
        long remainderMillis = HoldRemainder.take(this, session, context);
        Grant former = kept == null ? context.grantMovedTo(this, session) : kept;
        if (former == null) {
            GrantTimers.start(grant, remainderMillis, context);
            grant.keep = Keep.of(grant, terms, context);
        } else {
            grant.inheritFrom(former, context);
        }
        context.holds().onGranted(grant, former);
        grant.presenceChanged(context);
        return grant;
    }

    /** Adds the grant to the lock and to its session. */
    void addGrant(Grant grant) {
        channel.totals.held += isFree() ? 1 : 0;
        grants.add(grant);
        queue.onGrantChanged(grant);
        grant.session.addGrant(grant);
    }

    void publishSet(String publisher, ApplyContext context) {
        markUsed(context);
        publish(LockEvent.Type.SET, null, publisher, FormerOwner.NONE, context);
    }

    void publishAcquired(Grant grant, FormerOwner former, ApplyContext context) {
        publish(LockEvent.Type.ACQUIRED, grant, grant.session.userId, former, context);
        grant.warn(context);
    }

    private void publish(
            LockEvent.Type type, @Nullable Grant changed, String publisher, FormerOwner former, ApplyContext context) {
        channel.seq = context.rules.nextSeq(channel.seq);
        context.effects.add(
                new Effect.LockEventPublished(Views.event(type, this, changed, publisher, former, context)));
    }

    /** Tells the subscribers of the queue that an owner has gone offline, come back or changed its note. */
    void ownersChanged(ApplyContext context) {
        context.effects.add(new Effect.QueueChanged(channel.key, name, false));
    }

    void queueChanged(ApplyContext context) {
        context.effects.add(new Effect.QueueChanged(channel.key, name, grants.areToldOfWaiters()));
    }
}
