// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.StampedReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A session as one table knows it: the gateway that has its connection, its locks, its waiting requests and its cached replies.
 *
 * <p>Replies and notices of lost locks that arise while the session is offline are stored, and are the first things sent
 * when it comes back.
 */
final class Session implements Deadline.Subject {

    private static final int SENT_LOSSES_MAX = 20;

    private static final long NOT_KEPT = Long.MIN_VALUE;

    final String id;
    final String userId;
    final Usage usage;
    final TableClock clock;
    final ReplyCache replyCache;

    /**
     * The session's grants by lock, the oldest first. This includes the grants of locks that the session has left and that are now kept.
     */
    final Map<Lock, Grant> ownedLocks = new LinkedHashMap<>();

    /** The waits of the session by request id, in the order in which they began. */
    final Map<Long, Waiter> waiters = new LinkedHashMap<>();

    /**
     * The most recent {@code LOCK_LOST} notices. They are sent again whenever a gateway reports the session as online, because the gateway
     * that first got them may have died before delivering them.
     */
    final Deque<Effect.Loss> sentLosses = new ArrayDeque<>(0);

    final List<Effect.Loss> pendingLosses = new ArrayList<>();
    final List<Snapshot.PendingReply> pendingReplies = new ArrayList<>();

    long epoch;
    String gateway;
    boolean online;

    /** For the session of an HTTP API call, its {@link Call#retentionMillis}; 0 for the session of a client that has logged in. */
    long callRetentionMillis;

    /**
     * If an HTTP API call has been retried, its earlier attempts that are still waiting for the reply, the oldest first. The latest attempt
     * is not in this list: {@link #gateway} and {@link #epoch} describe it.
     */
    List<Call.Attempt> otherAttempts = List.of();

    /**
     * The session keeps its locks and its places in queues at least until this time, even if it goes offline. This is a table time, see
     * {@link TableClock}.
     */
    private long keptUntilMillis = NOT_KEPT;

    /** When the table forgets the offline session. */
    @Nullable
    Deadline eviction;

    /** When the cached replies are dropped after a logout. */
    @Nullable
    Deadline replyEnd;

    Session(String id, Usage usage, long epoch, String gateway, TableClock clock) {
        this.id = id;
        this.userId = usage.userId;
        this.usage = usage;
        this.clock = clock;
        this.replyCache = new ReplyCache(usage.userId, clock);
        this.epoch = epoch;
        this.gateway = gateway;
    }

    /** Adds bytes to the memory that the {@link StateLedger} counts for the session's user. A negative number subtracts them. */
    void charge(long bytes) {
        usage.ledger.add(userId, bytes);
    }

    /**
     * The estimated memory of the session itself, and of the {@code LOCK_LOST} notices and replies that it has yet to send or may send
     * again.
     */
    long ownBytes() {
        return StateBytes.of(this)
                + Stream.concat(sentLosses.stream(), pendingLosses.stream())
                        .mapToLong(StateBytes::of)
                        .sum()
                + pendingReplies.stream().mapToLong(Session::bytesOf).sum();
    }

    private static long bytesOf(Snapshot.PendingReply pending) {
        return StateBytes.of(pending.stampedReply());
    }

    void addGrant(Grant grant) {
        ownedLocks.put(grant.lock, grant);
        usage.locks++;
        if (ownedLocks.size() == 1) {
            recountAsWaitingOwner();
        }
        usage.delegated.count(this, grant.terms, 1);
        charge(StateBytes.of(grant));
    }

    void removeGrant(Grant grant) {
        ownedLocks.remove(grant.lock);
        usage.locks--;
        if (ownedLocks.isEmpty()) {
            recountAsWaitingOwner();
        }
        usage.delegated.count(this, grant.terms, -1);
        charge(-StateBytes.of(grant));
    }

    private void recountAsWaitingOwner() {
        if (!waiters.isEmpty()) {
            waiters.values().forEach(waiter -> waiter.lock.channel().recountWaitingOwner(this));
        }
    }

    /** Whether this session stands for one {@link Call} of the HTTP API, rather than for a client that has logged in. */
    boolean isCall() {
        return callRetentionMillis > 0;
    }

    /** Guarantees that the session keeps its locks and waits for at least this long, even if it goes offline. */
    void keepFor(long millis, long nowMillis) {
        if (millis > keptMillis(nowMillis)) {
            keptUntilMillis = clock.toTable(nowMillis) + millis;
        }
    }

    /** @return how much of the time from {@link #keepFor} remains, 0 for none */
    long keptMillis(long nowMillis) {
        return keptUntilMillis == NOT_KEPT ? 0 : Math.max(0, clock.toLeader(keptUntilMillis) - nowMillis);
    }

    /** @return how long the session would keep a lock with this ttl if it went offline now */
    long absenceMillis(int ttlSeconds, ApplyContext context) {
        return Math.max(SECONDS.toMillis(ttlSeconds), keptMillis(context.moment.monotonicMillis()));
    }

    /** @return a copy of the session's grants, without the locks that the session has left and that are only {@linkplain Keep kept} */
    List<Grant> presentGrants() {
        return ownedLocks.values().stream().filter(grant -> !grant.isKept()).toList();
    }

    /** @return the waiter of this request, null if the request is not waiting */
    @Nullable
    Waiter waiterOf(long requestId) {
        return waiters.isEmpty() ? null : waiters.get(requestId);
    }

    /** @return the waiter for this lock, null when the session does not wait for it */
    @Nullable
    Waiter waiterFor(Lock lock) {
        for (Waiter waiter : waiters.values()) {
            if (waiter.locks.contains(lock)) {
                return waiter;
            }
        }
        return null;
    }

    void addWaiter(Waiter waiter) {
        waiters.put(waiter.requestId, waiter);
        usage.waiters += waiter.locks.size();
        usage.delegated.count(this, waiter.terms, 1);
        charge(StateBytes.of(waiter));
        Channel channel = waiter.lock.channel();
        channel.totals.waiters += waiter.locks.size();
        channel.waitCounts.merge(this, 1, Integer::sum);
        channel.recountWaitingOwner(this);
        channel.totals.awaited.add(channel);
    }

    void removeWaiter(Waiter waiter) {
        waiters.remove(waiter.requestId);
        usage.waiters -= waiter.locks.size();
        usage.delegated.count(this, waiter.terms, -1);
        charge(-StateBytes.of(waiter));
        Channel channel = waiter.lock.channel();
        channel.totals.waiters -= waiter.locks.size();
        channel.waitCounts.computeIfPresent(this, (_, count) -> count == 1 ? null : count - 1);
        channel.recountWaitingOwner(this);
        if (channel.waitCounts.isEmpty()) {
            channel.totals.awaited.remove(channel);
        }
    }

    /** Keeps the reply to a wait until the session comes back. */
    void keepReply(Snapshot.PendingReply pending) {
        pendingReplies.add(pending);
        charge(bytesOf(pending));
    }

    /** Sends {@code LOCK_LOST}, or keeps the loss until the session comes back. */
    void sendLoss(Effect.Loss loss, ApplyContext context) {
        charge(StateBytes.of(loss));
        if (!online) {
            pendingLosses.add(loss);
            return;
        }
        context.effects.add(new Effect.LockLost(gateway, id, loss));
        if (sentLosses.size() == SENT_LOSSES_MAX) {
            charge(-StateBytes.of(sentLosses.removeFirst()));
        }
        sentLosses.add(loss);
    }

    /** Removes and returns the losses that were stored while the session was offline. */
    List<Effect.Loss> takePendingLosses() {
        List<Effect.Loss> losses = List.copyOf(pendingLosses);
        pendingLosses.clear();
        losses.forEach(loss -> charge(-StateBytes.of(loss)));
        return losses;
    }

    /**
     * Sends what the session may have missed: first the recent losses again, then the losses and the replies that were stored while it was
     * offline. The order matters, because the client must learn of its losses before anything else.
     */
    void sendMissed(ApplyContext context) {
        sentLosses.forEach(loss -> context.effects.add(new Effect.LockLost(gateway, id, loss)));
        takePendingLosses().forEach(loss -> sendLoss(loss, context));
        for (Snapshot.PendingReply pending : pendingReplies) {
            charge(-bytesOf(pending));
            StampedReply reply = pending.stampedReply();
            context.endWait(this, pending.requestId(), reply.reply().lockName(), reply);
        }
        pendingReplies.clear();
    }

    /** The sessions of one user in this table, and how many locks and waits they have, for the limits per user. */
    static final class Usage {
        final String userId;
        final StateLedger ledger;
        final DelegatedLeases delegated;
        final Set<Session> sessions = new LinkedHashSet<>(2);
        int locks;
        int waiters;

        Usage(String userId, StateLedger ledger, DelegatedLeases delegated) {
            this.delegated = delegated;
            this.userId = userId;
            this.ledger = ledger;
        }

        /** @return a new set of the locks that the user owns or waits for in this channel */
        Set<Lock> locksIn(ChannelKey channel) {
            Set<Lock> found = new HashSet<>();
            for (Session session : sessions) {
                found.addAll(session.ownedLocks.keySet());
                session.waiters.values().forEach(waiter -> found.addAll(waiter.locks));
            }
            found.removeIf(lock -> !lock.channelKey().equals(channel));
            return found;
        }
    }
}
