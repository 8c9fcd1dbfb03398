// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Profile;
import io.rtmlocks.lock.model.QueueView;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StorageEvent;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A channel: its locks, its storage, and two numbers that never decrease: the event number and the fencing token.
 *
 * <p>{@link Channels} keeps these numbers when the channel becomes empty.
 */
final class Channel {

    final ChannelKey key;
    final Map<String, Lock> locks = new LinkedHashMap<>();
    final StoredItems metadata;
    final Channels.Totals totals;
    /**
     * How many waiting requests each session has in the channel. The iteration order differs between replicas, so no result may depend on
     * it.
     */
    final Map<Session, Integer> waitCounts = new HashMap<>();

    private Set<Session> waitingOwners = Collections.emptySet();

    long seq;
    long lastToken;

    /**
     * An upper bound for the fencing tokens of all locks that were removed from the channel. A new lock starts from this bound, because it
     * may have the name of a removed one. The value is 0 if no bound is known, as after the channel was evicted, or restored from a backup.
     */
    long removedToken;

    /** Whether no lock has been removed since a request removed the whole channel, see {@link ChannelRemoval}. */
    boolean wasRemoved;

    // The last use that the table has recorded, see ChannelUses. The first is 0 for none, and the second is a table
    // time.
    private long usedUtcMillis;
    private long usedMillis;

    /** How many of the locks are among the {@link UnusedLocks}. */
    int unusedLockCount;

    /** Null unless the channel holds only unused locks. */
    UnusedLocks.@Nullable Entry unusedEntry;

    private int permanentLockCount;

    // What recount() last entered in the memory ledger, so that it can subtract those amounts next time: the user who
    // was charged for the channel's own overhead, and the storage items. Locks are charged separately.
    private @Nullable String countedUser;
    private boolean isCountedAsPermanent;
    private Map<String, Metadata.Item> countedItems = Map.of();

    Channel(ChannelKey key, long seq, long lastToken, StoredItems metadata, Channels.Totals totals) {
        this.key = key;
        this.seq = seq;
        this.lastToken = lastToken;
        this.metadata = metadata;
        this.totals = totals;
    }

    /** Whether the channel has neither locks nor storage. */
    boolean isEmpty() {
        return locks.isEmpty() && metadata.items().isEmpty();
    }

    /** Whether a lock of the channel has an owner or a waiter, or is kept. */
    boolean isInUse() {
        return !waitCounts.isEmpty() || locks.values().stream().anyMatch(lock -> !lock.isFree());
    }

    /**
     * The sessions that wait in this channel and own a lock, here or elsewhere. Only they can be part of a deadlock, and they are few even
     * if a lock has thousands of owners and waiters. Their order differs between replicas.
     */
    Set<Session> waitingOwners() {
        return waitingOwners;
    }

    void recountWaitingOwner(Session session) {
        if (!session.ownedLocks.isEmpty() && waitCounts.containsKey(session)) {
            waitingOwners = waitingOwners.isEmpty() ? new HashSet<>() : waitingOwners;
            waitingOwners.add(session);
        } else if (waitingOwners.remove(session) && waitingOwners.isEmpty()) {
            waitingOwners = Collections.emptySet();
        }
    }

    /** A text that changes with every lock event, every write to the storage, and the number of waiting requests. */
    String etag() {
        int waits = waitCounts.values().stream().mapToInt(Integer::intValue).sum();
        return seq + "-" + metadata.majorRevision() + "-" + waits;
    }

    void markUsed(ApplyContext context) {
        if (context.knows(FormatVersion.LAST_USE)) {
            setLastUse(context.moment);
        }
    }

    void setLastUse(Moment moment) {
        usedUtcMillis = moment.utcMillis();
        usedMillis = totals.clock.toTable(moment.monotonicMillis());
    }

    /** @return null if the table has recorded no use */
    @Nullable
    Moment lastUse() {
        return usedUtcMillis == 0 ? null : new Moment(usedUtcMillis, totals.clock.toLeader(usedMillis));
    }

    void add(Lock lock) {
        locks.put(lock.name(), lock);
        totals.locks++;
        count(lock, 1);
    }

    void remove(Lock lock) {
        locks.remove(lock.name());
        totals.locks--;
        count(lock, -1);
        removedToken = Math.max(removedToken, lock.lastToken);
        wasRemoved = false;
    }

    /** @param sign 1 to charge the lock to its creator, -1 to undo that */
    void count(Lock lock, int sign) {
        totals.ledger.add(lock.creator, sign * StateBytes.of(lock));
        if (!lock.isTemporary()) {
            permanentLockCount += sign;
            totals.ledger.markPermanent(lock.creator, sign * StateBytes.of(lock));
        }
    }

    /** Updates the {@link StateLedger} after a change to the storage, or to the user who is charged for the channel itself. */
    @SuppressWarnings("ReferenceEquality") // a write replaces the map
    void recount() {
        if (countedItems != metadata.items()) {
            countItemsOnlyIn(metadata.items(), countedItems, 1);
            countItemsOnlyIn(countedItems, metadata.items(), -1);
            countedItems = metadata.items();
        }
        countOverhead(-1);
        countedUser = isEmpty() ? null : firstUser();
        isCountedAsPermanent = permanentLockCount > 0 || !countedItems.isEmpty();
        countOverhead(1);
        totals.ledger.unused.recount(this);
    }

    private void countItemsOnlyIn(Map<String, Metadata.Item> items, Map<String, Metadata.Item> others, int sign) {
        items.forEach((name, item) -> {
            if (!item.equals(others.get(name))) {
                long change = sign * StateBytes.item(name, item);
                totals.ledger.add(item.revision().author(), change);
                totals.ledger.markPermanent(item.revision().author(), change);
            }
        });
    }

    private void countOverhead(int sign) {
        if (countedUser != null) {
            long change = sign * StateBytes.channel(key);
            totals.ledger.add(countedUser, change);
            totals.ledger.markPermanent(countedUser, isCountedAsPermanent ? change : 0);
        }
    }

    private String firstUser() {
        return locks.isEmpty()
                ? metadata.items().values().iterator().next().revision().author()
                : locks.values().iterator().next().creator;
    }

    /** @return the next fencing token, greater than every token of every lock that this channel has had */
    long nextToken(ApplyContext context) {
        lastToken = context.rules.nextToken(lastToken, context.moment.utcMillis());
        return lastToken;
    }

    /**
     * Checks a storage write that is allowed only for the owner of a lock.
     *
     * @return why the write is rejected; null if the guard names no lock, or the lock has the required owner
     */
    @Nullable
    Rejection checkGuard(Request.LockGuard guard, Session session, ApplyContext context) {
        if (guard.lockName().isEmpty()) {
            return null;
        }
        Lock lock = locks.get(guard.lockName());
        String reason = guard.ticketUserId().isEmpty()
                ? problemOfOwner(lock == null ? null : lock.grantOf(session), guard)
                : problemOfTicket(lock == null ? List.of() : lock.grants.toList(), guard, context);
        return reason == null ? null : Rejection.of(Rejection.Kind.LOCK_GUARD, reason);
    }

    /** @param grant the session's grant of the lock, null for none */
    private static @Nullable String problemOfOwner(@Nullable Grant grant, Request.LockGuard guard) {
        String lock = "the lock '" + guard.lockName() + "'";
        if (grant == null) {
            return "you do not own " + lock;
        }
        if (guard.fencingToken() != 0 && guard.fencingToken() != grant.fencingToken) {
            return "you own " + lock + " with token " + grant.fencingToken + ", not " + guard.fencingToken();
        }
        return grant.terms.isShared() && !guard.isShared() ? "you own " + lock + " in 'shared' mode" : null;
    }

    /**
     * Checks that the grant for which a ticket was issued still exists. A ticket is a signed proof of ownership, with which a backend
     * writes on the owner's behalf. Returns the reason for rejecting the write, or null.
     */
    private static @Nullable String problemOfTicket(List<Grant> grants, Request.LockGuard guard, ApplyContext context) {
        boolean isOwned = grants.stream()
                .limit(context.replay.guardsByOldestGrant() ? 1 : grants.size())
                .anyMatch(grant -> grant.fencingToken == guard.fencingToken()
                        && grant.session.userId.equals(guard.ticketUserId()));
        return isOwned
                ? null
                : "the ticket is outdated: '" + guard.ticketUserId() + "' does not own the lock '" + guard.lockName()
                        + "' with the ticket's fencing token";
    }

    /**
     * Writes to the storage, and replies to the request that is being applied. The caller has checked the keys and the guard.
     *
     * @return false when the request was rejected
     */
    boolean writeAndReply(Request.WriteMetadata request, String author, Session caller, ApplyContext context) {
        long previousRevision = metadata.majorRevision();
        Set<String> previousKeys = metadata.items().keySet();
        Reply reply = metadata.write(request, author, context.moment.utcMillis(), context.limits.metadataBytesMax());
        Rejection rejection = reply.rejection();
        if (rejection != null) {
            context.reject(caller, rejection);
            return false;
        }
        context.reply(caller, reply);
        if (metadata.majorRevision() != previousRevision) {
            context.channels.update(this, context.limits);
            List<String> removedKeys = request.operation() == Operation.REMOVE_METADATA
                    ? previousKeys.stream()
                            .filter(each -> !metadata.items().containsKey(each))
                            .toList()
                    : List.of();
            context.effects.add(new Effect.StorageEventPublished(new StorageEvent(
                    false,
                    key,
                    metadata.majorRevision(),
                    metadata.items(),
                    author,
                    context.moment.utcMillis(),
                    removedKeys)));
        }
        return true;
    }

    /**
     * Removes the {@code count} temporary locks that have been unused (free and without waiters) for the longest time. The locks that the
     * request names are never removed.
     *
     * @return whether there were enough unused locks; if not, none is removed
     */
    boolean removeUnused(int count, Request request, ApplyContext context) {
        List<Lock> longestUnused = locks.values().stream()
                .filter(lock -> lock.isUnused() && !request.names(lock.name()))
                .sorted(Comparator.comparing(lock -> lock.removal))
                .limit(count)
                .toList();
        if (longestUnused.size() < count) {
            return false;
        }
        longestUnused.forEach(lock -> lock.removeUnused(context));
        return true;
    }

    /**
     * @param viewer the session for which the views are made, null if they are not for a particular session
     * @param nowMillis the monotonic time
     */
    List<LockView> lockViews(Collection<Lock> shown, @Nullable Session viewer, boolean withQueue, long nowMillis) {
        List<LockView> views = new ArrayList<>(shown.size());
        Predicate<Waiter> isDeadlocked = withQueue ? WaitGraph.stuckIn(this) : _ -> false;
        for (Lock lock : shown) {
            List<LockView.WaiterView> queue =
                    withQueue ? lock.queue.views(LockView.QUEUE_SHOWN_MAX, Profile.LISTED_MAX, isDeadlocked) : null;
            views.add(Views.lock(lock, viewer, queue, nowMillis));
        }
        return views;
    }

    /**
     * @param withEmpty whether to include the queues that have no waiters
     * @param nowMillis the monotonic time
     */
    List<QueueView> queueViews(boolean withEmpty, long nowMillis) {
        return locks.values().stream()
                .filter(lock -> withEmpty || lock.queue.size() > 0)
                .map(lock -> Views.queue(lock, QueueView.WAITERS_MAX, nowMillis))
                .toList();
    }

    /** @param viewer the session that gets the snapshot, null for all subscribers at a gateway */
    Effect.SubscriptionStarted snapshot(
            Request.Subscribe kinds,
            @Nullable Session viewer,
            long requestId,
            boolean withEmptyQueues,
            ApplyContext context) {
        long nowMillis = context.moment.monotonicMillis();
        return new Effect.SubscriptionStarted(
                viewer == null ? "" : viewer.gateway,
                viewer == null ? "" : viewer.id,
                key,
                requestId,
                seq,
                kinds.withLock() ? lockViews(locks.values(), viewer, false, nowMillis) : null,
                kinds.withStorage() ? storageSnapshot(context) : null,
                kinds.withQueue() ? queueViews(withEmptyQueues, nowMillis) : null,
                context.moment.utcMillis());
    }

    StorageEvent storageSnapshot(ApplyContext context) {
        return new StorageEvent(
                true, key, metadata.majorRevision(), metadata.items(), "", context.moment.utcMillis(), List.of());
    }
}
