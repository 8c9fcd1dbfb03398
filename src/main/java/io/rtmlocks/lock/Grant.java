// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantRef;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.version.FormatVersion;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One session's ownership of one lock, identified by its fencing token. The session, or its user, is the <em>owner</em>.
 *
 * <p>{@link Tenure} says what keeps a grant alive. It expires when the owner has been offline for the ttl, or when one of its
 * {@link GrantTimers} runs out. With a {@link Keep} it outlives its session.
 */
final class Grant {

    final Lock lock;
    final Session session;
    final long fencingToken;
    final long sinceUtcMillis;

    /** The terms that the session asked for. */
    GrantTerms terms;

    Tenure tenure;

    /** The highest id of the requests that have made or renewed the grant; 0 if an earlier release did. */
    long acquireId;

    /** The reply to that request, once the session's cache has had to drop it. */
    @Nullable
    StampedReply acquireReply;

    /** The session has had no answer to a release of this lock with a higher id; 0 before {@link FormatVersion#RELEASES_ONCE}. */
    long answeredUpToId;

    /**
     * No earlier grant of the lock had a higher token; 0 if that is not known.
     *
     * <p>A grant names this token instead of saying whether the lock had another owner, because only the client knows which grant its data
     * is based on. That may be one of an earlier page or session.
     */
    long previousToken;

    /** Null if the {@link Hold} began with this grant. */
    Hold.@Nullable Start holdStart;

    /** Whether the grant is among the oldest {@value Grants#VISIBLE_MAX} of its lock, which are those that clients see. */
    boolean isVisible;

    /** For how long the session keeps the lock at least while it is offline. A client relies on it, so it never becomes shorter. */
    int ttlSeconds;

    /** The session unsubscribed from the channel and therefore counts as offline for this lock. */
    boolean leftChannel;

    /** When the lock expires under the offline session; null while the session is online. */
    @Nullable
    Deadline expiry;

    /** Null as long as the grant has had no time limit. Only {@link GrantTimers} sets it. */
    @Nullable
    GrantTimers timers;

    /** Null for a grant that ends with its session. */
    @Nullable
    Keep keep;

    Grant(Lock lock, Session session, long fencingToken, long sinceUtcMillis, int ttlSeconds, GrantTerms terms) {
        this.lock = lock;
        this.session = session;
        this.fencingToken = fencingToken;
        this.sinceUtcMillis = sinceUtcMillis;
        this.ttlSeconds = ttlSeconds;
        this.terms = terms;
        this.tenure = terms.lease() == null ? Tenure.CONNECTED : Tenure.LEASED;
    }

    Reply grantedReply(long waitedMillis, boolean isWanted, ApplyContext context) {
        return new Reply.Granted(
                lock.channelKey(),
                lock.name(),
                session.userId,
                ttlSeconds,
                fencingToken,
                waitedMillis,
                isWanted,
                keptMillis(context),
                context.modeOf(terms),
                endsInMillis(context),
                previousToken,
                lock.limits.isFixed());
    }

    /** @return the latest end of the grant as replies state it, 0 for none */
    long endsInMillis(ApplyContext context) {
        return context.hasExplicitGrants() ? leftMillis(context.moment.monotonicMillis()) : 0;
    }

    void acquiredBy(long requestId, ApplyContext context) {
        if (context.hasExplicitGrants() && requestId > acquireId) {
            acquireId = requestId;
            setAcquireReply(null);
        }
    }

    void noteAnswered(long requestId, ApplyContext context) {
        if (context.knows(FormatVersion.RELEASES_ONCE)) {
            answeredUpToId = Math.max(answeredUpToId, requestId);
        }
    }

    /** Whether the release names this grant, and cannot have been executed before. */
    boolean isNewRelease(Request.ReleaseLock release, long requestId) {
        boolean isNamed = release.fencingToken() == fencingToken || release.acquireId() >= Math.max(1, acquireId);
        return isNamed && requestId > answeredUpToId;
    }

    void setAcquireReply(@Nullable StampedReply reply) {
        session.charge(StateBytes.of(reply) - StateBytes.of(acquireReply));
        acquireReply = reply;
    }

    /** Tells the gateway of an online session that the grant begins or ends. */
    void reportHeld(boolean isHeld, ApplyContext context) {
        if (context.hasExplicitGrants() && hasClient()) {
            GrantRef ref = new GrantRef(lock.channelKey(), lock.name(), fencingToken);
            context.effects.add(new Effect.GrantChanged(session.gateway, session.id, ref, isHeld));
        }
    }

    /** @return for how long the lock stays taken, whatever becomes of the session; 0 when it ends with the session */
    long keptMillis(ApplyContext context) {
        return keep != null ? keep.leftMillis(context.moment.monotonicMillis()) : 0;
    }

    /** The reply to an owner that acquires the lock again. */
    Reply repeatedReply(ApplyContext context) {
        return grantedReply(0, context.rules.nextWaiter(lock.queue) != null, context);
    }

    /** Whether somebody is there to get events about the grant. */
    private boolean hasClient() {
        return tenure == Tenure.CONNECTED && session.online;
    }

    boolean isKept() {
        return tenure == Tenure.KEPT;
    }

    /** Whether the next session of this user has the lock at once. */
    boolean isKeptFor(String userId) {
        return isKept() && keep != null && keep.isForUser && session.userId.equals(userId);
    }

    /** Whether the lock stays with the owner when its session loses it for this reason. */
    boolean outlasts(LockEvent.Cause cause, ApplyContext context) {
        return tenure == Tenure.CONNECTED && keep != null && keep.outlasts(cause, context);
    }

    /** The session leaves the lock, which is kept. */
    void leave(ApplyContext context) {
        reportHeld(false, context);
        tenure = Tenure.KEPT;
        context.deadlines.cancel(expiry);
        expiry = null;
        terms = terms.withoutWaiters();
    }

    /** This grant continues an earlier one of its user, and ends at the same times. A lease has its own terms. */
    void inheritFrom(Grant former, ApplyContext context) {
        if (tenure != Tenure.LEASED) {
            setTerms(former.terms.withoutWaiters().renewed(terms, true));
            keep = former.keep == null ? null : former.keep.passTo(this, context);
        }
        GrantTimers.inherit(this, former, context);
    }

    /** Tells the session that it does not own the lock any more. */
    void sendLoss(LockEvent.Cause cause, ApplyContext context) {
        if (!isKept()) {
            long utcMillis = context.moment.utcMillis();
            session.sendLoss(
                    new Effect.Loss(lock.channelKey(), lock.name(), fencingToken, cause, utcMillis, context.revocation),
                    context);
        }
    }

    boolean isOnline() {
        return tenure == Tenure.LEASED || (hasClient() && !leftChannel);
    }

    /** Whether others wait until the owner releases the lock. */
    boolean isBlocking() {
        return session.online && !isKept();
    }

    /** The session subscribed to the channel of the lock, or unsubscribed. */
    void subscriptionChanged(boolean isSubscribed, ApplyContext context) {
        leftChannel = !isSubscribed;
        presenceChanged(context);
    }

    /** Starts the expiry countdown while the session is offline, stops it otherwise. */
    void presenceChanged(ApplyContext context) {
        boolean isAway = tenure == Tenure.CONNECTED && context.rules.isTtlRunning(session, leftChannel);
        if (isAway == (expiry != null)) {
            return;
        }
        context.deadlines.cancel(expiry);
        expiry = isAway ? context.scheduleAfter(session.absenceMillis(ttlSeconds, context), expiryAction()) : null;
        lock.ownersChanged(context);
    }

    /** The session has more time to come back, unless it left the channel. */
    void extendAbsence(ApplyContext context) {
        if (!leftChannel) {
            expiry = context.extend(expiry, session.absenceMillis(0, context));
        }
    }

    Deadline.Action expiryAction() {
        return new Deadline.Action(lock, context -> lock.expire(this, LockEvent.Cause.OFFLINE, context));
    }

    /** The ttl of the lock has changed: applies it if it is longer, also to a countdown that runs. */
    void extendTtl(ApplyContext context) {
        int addedSeconds = lock.ttlSeconds - ttlSeconds;
        if (addedSeconds > 0) {
            ttlSeconds = lock.ttlSeconds;
            expiry = expiry == null
                    ? null
                    : context.deadlines.reschedule(expiry, expiry.dueMillis() + SECONDS.toMillis(addedSeconds));
        }
    }

    /** The session acquires the lock again: its times start anew, if it wants that, the lock allows it and nobody waits. */
    void renew(GrantTerms latest, long requestId, ApplyContext context) {
        acquiredBy(requestId, context);
        boolean timesGoOn = latest.keepsTimes() || !GrantTimers.mayRestart(this, context);
        boolean asksForWaiters = latest.withWaiters() && !terms.withWaiters();
        boolean hasOtherProfile = !Objects.equals(latest.profile(), terms.profile());
        String formerNote = note();
        setTerms(terms.renewed(latest, timesGoOn));
        if (asksForWaiters) {
            lock.queueChanged(context);
        } else if (hasOtherProfile || !note().equals(formerNote)) {
            lock.ownersChanged(context);
        }
        if (!timesGoOn) {
            GrantTimers.start(this, Long.MAX_VALUE, context);
            restartKeep(latest, context);
        }
    }

    void setTerms(GrantTerms newTerms) {
        long bytesBefore = StateBytes.of(this);
        terms = newTerms;
        session.charge(StateBytes.of(this) - bytesBefore);
    }

    /** @return the note for all who see the lock, or an empty text */
    String note() {
        return terms.note() == null ? "" : terms.note();
    }

    /** @param latest the terms that the session asks for now */
    private void restartKeep(GrantTerms latest, ApplyContext context) {
        Keep next = Keep.of(this, latest, context);
        if (next != null) {
            setKeep(next, context);
        }
    }

    void setKeep(@Nullable Keep next, ApplyContext context) {
        cancelKeep(context);
        keep = next;
    }

    private void cancelKeep(ApplyContext context) {
        if (keep != null) {
            context.deadlines.cancel(keep.end);
        }
    }

    void cancelDeadlines(ApplyContext context) {
        context.deadlines.cancel(expiry);
        if (timers != null) {
            timers.cancel(context);
        }
        cancelKeep(context);
    }

    /** Repeats the events that a session may have missed while it was offline. */
    void resumed(ApplyContext context) {
        warn(context);
        if (terms.withWaiters()) {
            lock.queueChanged(context);
        }
    }

    /** Tells an online session that it loses the lock soon, if that is so. */
    void warn(ApplyContext context) {
        if (losesLockSoon()) {
            reportEnd(context);
        }
    }

    private boolean losesLockSoon() {
        return (timers != null && timers.isEnding()) || lock.takeOver != null;
    }

    /** Tells an online session when it loses the lock, or that it does not lose it soon any more. */
    void reportEnd(ApplyContext context) {
        if (hasClient()) {
            context.effects.add(new Effect.LockEnding(
                    session.gateway,
                    session.id,
                    lock.channelKey(),
                    lock.name(),
                    fencingToken,
                    losesLockSoon() ? leftMillis(context.moment.monotonicMillis()) : 0,
                    context.moment.utcMillis(),
                    lock.takeOver == null ? null : lock.takeOver.revocation(),
                    losesLockSoon() ? 0 : endsInMillis(context)));
        }
    }

    /** @return how long the lock stays with an owner that is away, 0 while it is there */
    long expiresInMillis(long nowMillis) {
        if (isOnline() || (expiry == null && !isKept())) {
            return 0;
        }
        long ttlMillis = expiry == null ? 0 : expiry.dueMillis() - nowMillis;
        long keepMillis = keep != null && (isKept() || keep.isForUser) ? keep.leftMillis(nowMillis) : 0;
        return Math.max(1, Math.max(ttlMillis, keepMillis));
    }

    /** @return how long the session may still keep the lock, 0 without a limit */
    long leftMillis(long nowMillis) {
        long ownMillis = timers == null ? Long.MAX_VALUE : timers.leftMillis(nowMillis);
        long leftMillis = lock.takeOver == null ? ownMillis : Math.min(ownMillis, lock.takeOver.leftMillis(nowMillis));
        return leftMillis == Long.MAX_VALUE ? 0 : Math.max(1, leftMillis);
    }

    /** @return how much of the maximum hold time is left, {@code Long.MAX_VALUE} without one */
    long holdLeftMillis(long nowMillis) {
        return timers == null ? Long.MAX_VALUE : timers.holdLeftMillis(nowMillis);
    }
}
