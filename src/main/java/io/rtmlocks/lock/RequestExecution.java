// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes a request of an online session: checks that concern several locks, then the transition of the lock that the request names.
 *
 * <p>The checks follow PROTOCOL.md §4: does the lock exist, who owns it.
 */
final class RequestExecution {

    private final Session session;
    private final LockTable table;
    private final TableLimits limits;
    private final ApplyContext context;

    RequestExecution(Session session, LockTable table, ApplyContext context) {
        this.session = session;
        this.table = table;
        this.limits = table.limits;
        this.context = context;
    }

    void execute(Request request) {
        switch (request.operation()) {
            case SET_LOCK -> setLock((Request.SetLock) request);
            case ACQUIRE_LOCK -> acquireLock((Request.AcquireLock) request);
            case ASK_FOR_LOCK -> askForLock((Request.AskForLock) request);
            case CANCEL_ACQUIRE -> cancelAcquire((Request.CancelAcquire) request);
            case RELEASE_LOCK -> releaseLock((Request.ReleaseLock) request);
            case REVOKE_LOCK -> revokeLock((Request.RevokeLock) request);
            case REMOVE_LOCK -> removeLock((Request.RemoveLock) request);
            case GET_LOCK, GET_TICKET -> getLock((Request.GetLock) request);
            case SET_METADATA, UPDATE_METADATA, REMOVE_METADATA -> writeMetadata((Request.WriteMetadata) request);
            case GET_METADATA -> getMetadata((Request.GetMetadata) request);
            case SUBSCRIBE -> subscribe((Request.Subscribe) request);
            case UNSUBSCRIBE -> unsubscribe((Request.Unsubscribe) request);
            case LOGIN, LOGOUT, RENEW_TOKEN, PING, HEARTBEAT ->
                throw new IllegalArgumentException(request.operation() + " concerns no channel");
        }
    }

    private void withLock(Request request, Consumer<Lock> action) {
        Lock lock = findLock(request);
        if (lock == null) {
            context.reject(session, Rejection.noSuchLock(request.lockName()));
        } else {
            action.accept(lock);
        }
    }

    private @Nullable Lock findLock(Request request) {
        Channel channel = table.channels.getNonEmpty(request.channel());
        return channel == null ? null : channel.locks.get(request.lockName());
    }

    private void setLock(Request.SetLock request) {
        Lock existing = findLock(request);
        Lock lock = existing == null
                ? table.channels.createLock(session, request, request.ttlSeconds(), false, context)
                : existing;
        if (lock == null) {
            return;
        }
        lock.makeLasting(context);
        if (existing == null || request.updateExisting()) {
            lock.update(request, context);
            context.reply(session, lockSetReply(lock));
            lock.publishSet(session, context);
            lock.grantToWaiters(null, null, context);
        } else if (request.keepExisting()) {
            context.reply(session, lockSetReply(lock));
        } else {
            String reason = "the lock '" + request.lockName() + "' is already set";
            context.reject(session, new Rejection(Rejection.Kind.LOCK_EXISTS, reason, null));
        }
    }

    private Reply lockSetReply(Lock lock) {
        return new Reply.LockSet(lock.channelKey(), lock.name(), lock.ttlSeconds);
    }

    private void acquireLock(Request.AcquireLock request) {
        Waiter waiter = session.waiterOf(context.requestId());
        boolean create = request.newLock().create();
        Lock lock = findLock(request);
        boolean isOwner = lock != null && lock.grantOf(session) != null;
        Rejection tooMany = isOwner ? null : Rejection.tooManyInChannel(session, request);
        if (waiter != null) {
            waiter.resume(request, context);
        } else if (!request.lockNames().isEmpty()) {
            new SeveralLocks(session, request, table.channels.getOrNew(request.channel()), context).acquire();
        } else if (lock != null && session.waiterFor(lock) != null) {
            context.reject(session, Rejection.alreadyWaiting());
        } else if ((lock != null || create) && isAtLockLimit(lock)) {
            context.reject(session, Rejection.tooManyHeld(session, limits));
        } else if ((lock != null || create) && tooMany != null) {
            context.reject(session, tooMany);
        } else if (lock != null) {
            if (!create) {
                lock.makeLasting(context);
            }
            lock.acquire(session, request, context);
        } else if (create) {
            createAndAcquire(request);
        } else {
            context.reject(session, Rejection.noSuchLock(request.lockName()));
        }
    }

    /** Whether the user owns as many locks as allowed. A wait that was admitted is granted all the same. */
    private boolean isAtLockLimit(@Nullable Lock requested) {
        boolean isOwner = requested != null
                && (requested.grantOf(session) != null || requested.owners.keptFor(session, false) != null);
        return !isOwner && session.usage.locks >= limits.locksPerUserMax();
    }

    private void createAndAcquire(Request.AcquireLock request) {
        Request.NewLock newLock = request.newLock();
        Lock created = table.channels.createLock(session, request, newLock.ttlSeconds(), true, context);
        if (created != null) {
            created.limits = new LockLimits(0, newLock.maxHolders());
            created.publishSet(session, context);
            created.acquire(session, request, context);
            created.removeWhenUnused(context);
        }
    }

    private void askForLock(Request.AskForLock request) {
        withLock(request, lock -> {
            Waiter waiter = session.waiterFor(lock);
            if (waiter == null) {
                context.reject(session, Rejection.notWaiting(lock));
            } else {
                waiter.message = request.message();
                context.reply(session, new Reply.Asked(request.channel(), request.lockName()));
                waiter.locks.forEach(each -> each.queueChanged(context));
            }
        });
    }

    private void cancelAcquire(Request.CancelAcquire request) {
        withLock(request, lock -> {
            Waiter waiter = session.waiterFor(lock);
            if (waiter != null) {
                waiter.reject(Rejection.Cause.CANCELLED, "you cancelled the request", context);
            }
            context.reply(session, new Reply.Cancelled(request.channel(), request.lockName(), waiter != null));
        });
    }

    private void releaseLock(Request.ReleaseLock request) {
        if (request.lockNames().isEmpty()) {
            withLock(request, lock -> lock.release(session, request, context));
        } else {
            Channel channel = table.channels.getOrNew(request.channel());
            SeveralLocks.release(session, request, channel, context);
        }
    }

    private void revokeLock(Request.RevokeLock request) {
        withLock(request, lock -> lock.revoke(session, request, context));
    }

    private void removeLock(Request.RemoveLock request) {
        withLock(request, lock -> {
            if (request.onlyIfFree() && (lock.owner() != null || context.holdsGrants)) {
                context.reject(session, Rejection.busy(lock));
                return;
            }
            lock.channel().locks.remove(lock.name());
            lock.remove(session, request, context);
            table.channels.update(lock.channel(), limits);
        });
    }

    private void getLock(Request.GetLock request) {
        Channel channel = table.channels.getOrNew(request.channel());
        Request.LockGuard guard = new Request.LockGuard(request.lockName(), request.fencingToken(), false, "");
        Rejection rejection = channel.checkGuard(guard, session);
        if (rejection != null) {
            context.reject(session, rejection);
            return;
        }
        long nowMillis = context.moment.monotonicMillis();
        Lock lock = findLock(request);
        List<LockView> views = lock == null
                ? channel.lockViews(session, request.withQueue(), nowMillis)
                : List.of(LockView.of(lock, session, null, nowMillis));
        context.reply(session, new Reply.LockList(channel.key, channel.seq, views));
    }

    private void writeMetadata(Request.WriteMetadata request) {
        Rejection rejection = Metadata.validate(request.items());
        if (rejection == null) {
            rejection = table.channels.getOrNew(request.channel()).checkGuard(request.guard(), session);
        }
        if (rejection != null) {
            context.reject(session, rejection);
            return;
        }
        Channel channel = table.channels.channelFor(session, request, context);
        if (channel != null) {
            write(request, channel);
        }
    }

    private void write(Request.WriteMetadata request, Channel channel) {
        long previousRevision = channel.metadata.majorRevision();
        String ticketUserId = request.guard().ticketUserId();
        String author = ticketUserId.isEmpty() ? session.userId : ticketUserId;
        Reply reply = channel.metadata.write(request, author, context.moment.utcMillis(), limits.metadataBytesMax());
        context.reply(session, reply);
        if (channel.metadata.majorRevision() != previousRevision) {
            table.channels.update(channel, limits);
            context.effects.add(new Effect.StorageEventPublished(channel.storageEvent(false, author, context)));
        }
    }

    private void getMetadata(Request.GetMetadata request) {
        Metadata metadata = table.channels.getOrNew(request.channel()).metadata;
        context.reply(
                session,
                new Reply.MetadataItems(
                        request.channel(), metadata.items().size(), metadata.majorRevision(), metadata.items()));
    }

    private void subscribe(Request.Subscribe request) {
        Channel channel = table.channels.getOrNew(request.channel());
        subscriptionChanged(channel.key, true);
        context.reply(session, new Reply.Subscribed(channel.key, channel.seq));
        context.effects.add(subscriptionStarted(request, channel));
    }

    /** A subscription that missed events may not know that a queue is empty; a new one needs only the queues with waiters. */
    private Effect subscriptionStarted(Request.Subscribe request, Channel channel) {
        long requestId = context.requestId();
        return new Effect.SubscriptionStarted(
                session.gateway,
                session.id,
                channel.key,
                requestId,
                channel.seq,
                request.withLock() ? channel.lockViews(session, false, context.moment.monotonicMillis()) : null,
                request.withStorage() ? channel.storageEvent(true, "", context) : null,
                request.withQueue() ? channel.queueViews(requestId == 0, context.moment.monotonicMillis()) : null,
                context.moment.utcMillis());
    }

    private void unsubscribe(Request.Unsubscribe request) {
        for (Waiter waiter : List.copyOf(session.waiters.values())) {
            if (waiter.lock.channelKey().equals(request.channel())) {
                waiter.reject(Rejection.Cause.UNSUBSCRIBED, "you unsubscribed from the channel", context);
            }
        }
        subscriptionChanged(request.channel(), false);
        context.reply(session, new Reply.Unsubscribed(request.channel()));
    }

    private void subscriptionChanged(ChannelKey channel, boolean isSubscribed) {
        for (Owner owner : session.ownedLocks.values()) {
            if (owner.lock.channelKey().equals(channel)) {
                owner.subscriptionChanged(isSubscribed, context);
            }
        }
    }
}
