// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The context of one applied command: its moment, the limits and rules in force, and the effects that it collects. */
final class ApplyContext {

    /** The {@link io.rtmlocks.version.FormatVersion} since which sessions get {@code DEADLOCK}. */
    private static final int DEADLOCK_SINCE = 13;

    private final Command command;
    final Moment moment;
    final TableLimits limits;
    final LockRules rules;
    final Deadline.Queue deadlines;
    final Channels channels;

    /** Whether no lock may be granted yet, see {@link LockTable#holdGrantsUntil}. */
    final boolean holdsGrants;

    /** Set while the command revokes a lock, for the losses and events that follow. */
    @Nullable
    Revocation revocation;

    private final int version;
    final List<Effect> effects = new ArrayList<>(4);

    private @Nullable Deque<Lock> locksToGrant;

    /** Sessions that may have closed a circle of waits. */
    private @Nullable Set<Session> circleCandidates;

    ApplyContext(Command command, Moment moment, LockTable table) {
        this.command = command;
        this.moment = moment;
        this.limits = table.limits;
        this.rules = table.rules;
        this.deadlines = table.deadlines;
        this.channels = table.channels;
        this.version = table.version();
        this.holdsGrants = moment.monotonicMillis() < table.grantsFromMillis;
    }

    /**
     * Whether every node knows this {@link io.rtmlocks.version.FormatVersion}. Until then a table must do with a command what the earlier
     * release did, or replicas would differ.
     */
    boolean knows(int newVersion) {
        return version >= newVersion;
    }

    /** @throws ClassCastException if the command is no request of a client */
    private Command.ClientRequest clientRequest() {
        return (Command.ClientRequest) command;
    }

    long requestId() {
        return clientRequest().caller().requestId();
    }

    /** Replies to the request that is being applied. */
    void reply(Session session, Reply reply) {
        Request request = clientRequest().request();
        StampedReply stamped = stamp(reply);
        if (clientRequest().isDeduplicated()) {
            cache(session, requestId(), request.operation(), request.lockName(), stamped);
        }
        send(session, requestId(), stamped);
    }

    /** Replies to the request of a waiter, or keeps the reply until an offline session comes back. */
    void reply(Waiter waiter, Reply reply) {
        if (waiter.session.online) {
            endWait(waiter.session, waiter.requestId, waiter.lock.name(), stamp(reply));
        } else {
            waiter.session.pendingReplies.add(new Snapshot.PendingReply(waiter.requestId, stamp(reply)));
        }
    }

    /** Sends the reply that ends a wait. Its retention in the reply cache starts now, however old it is. */
    void endWait(Session session, long requestId, String lockName, StampedReply reply) {
        cache(session, requestId, Operation.ACQUIRE_LOCK, lockName, reply);
        send(session, requestId, reply);
    }

    private void cache(Session session, long requestId, Operation operation, String lockName, StampedReply reply) {
        long nowMillis = moment.monotonicMillis();
        session.replyCache.put(new Snapshot.CachedReply(requestId, operation, lockName, nowMillis, reply), limits);
    }

    StampedReply stamp(Reply reply) {
        return new StampedReply(moment.utcMillis(), reply);
    }

    /** Sends a reply without caching it. */
    void send(Session session, long requestId, StampedReply stampedReply) {
        boolean isDeferred = !(command instanceof Command.ClientRequest request
                && request.caller().requestId() == requestId
                && request.caller().sessionId().equals(session.id));
        effects.add(new Effect.Replied(session.gateway, session.id, requestId, isDeferred, stampedReply));
    }

    /** Rejects the request that is being applied. */
    void reject(Session session, Rejection rejection) {
        reply(session, Reply.Rejected.of(clientRequest().request(), rejection));
    }

    /** A lock may have room for waiters because of a step that concerns another lock. They are granted at the end of the command. */
    void grantLater(Lock lock) {
        locksToGrant = locksToGrant == null ? new ArrayDeque<>() : locksToGrant;
        locksToGrant.add(lock);
    }

    /** The session owns or waits for more than before. Circles of waits through it are reported at the end of the command. */
    void findCirclesLater(Session session) {
        if (knows(DEADLOCK_SINCE) && !session.waiters.isEmpty() && !session.ownedLocks.isEmpty()) {
            circleCandidates = circleCandidates == null ? new LinkedHashSet<>() : circleCandidates;
            circleCandidates.add(session);
        }
    }

    /** Runs the steps that wait for the end of the command. */
    void finish() {
        while (locksToGrant != null && !locksToGrant.isEmpty()) {
            locksToGrant.remove().grantToWaiters(this);
        }
        if (circleCandidates != null) {
            Deadlocks.reportCircles(circleCandidates, this);
        }
    }

    /** @return the deadline, moved so that it is at least this far away */
    @Nullable
    Deadline extend(@Nullable Deadline deadline, long millisMin) {
        long earliestMillis = moment.monotonicMillis() + millisMin;
        return deadline == null || deadline.dueMillis() >= earliestMillis
                ? deadline
                : deadlines.reschedule(deadline, earliestMillis);
    }

    /** Schedules an action on the leader's clock. */
    Deadline scheduleAfter(long millis, Deadline.Action action) {
        return deadlines.schedule(moment.monotonicMillis() + millis, action);
    }
}
