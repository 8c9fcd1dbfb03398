// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes a table that continues exactly as the one of the snapshot would. */
final class SnapshotRestorer {

    private final Snapshot snapshot;
    private final LockTable table;
    private final Map<String, Session> sessionsById = new LinkedHashMap<>();
    private final Map<Snapshot.LockRef, Lock> locks = new LinkedHashMap<>();

    SnapshotRestorer(Snapshot snapshot, LockRules rules) {
        this.snapshot = snapshot;
        this.table = new LockTable(snapshot.header().limits(), rules);
    }

    LockTable restore() {
        Snapshot.Header header = snapshot.header();
        table.lastIndex = header.lastIndex();
        table.raiseVersion(header.version());
        table.lastMonotonicMillis = header.lastMonotonicMillis();
        table.channels.highestEvictedSeq = header.highestEvictedSeq();
        table.channels.highestEvictedToken = header.highestEvictedToken();
        snapshot.sessions().forEach(this::restoreSession);
        snapshot.channels().forEach(this::restoreChannel);
        snapshot.sessions().forEach(this::restoreOrder);
        table.deadlines.raiseLastSerial(header.lastDeadlineSerial());
        return table;
    }

    private void restoreSession(Snapshot.SessionState state) {
        Session session =
                new Session(state.id(), table.sessions.usageOf(state.userId()), state.epoch(), state.gateway());
        session.online = state.online();
        session.keepFor(state.keptMillis(), table.lastMonotonicMillis);
        session.replyCache.restore(state.cachedReplies());
        session.sentLosses.addAll(state.sentLosses());
        session.pendingLosses.addAll(state.pendingLosses());
        session.pendingReplies.addAll(state.pendingReplies());
        sessionsById.put(session.id, session);
        table.sessions.add(session);
        session.eviction = restoreDeadline(state.eviction(), table.sessions.evictionAction(session));
        session.replyEnd = restoreDeadline(state.replyEnd(), table.sessions.replyEndAction(session));
    }

    private void restoreChannel(Snapshot.ChannelState state) {
        Metadata metadata = new Metadata(state.majorRevision(), state.items());
        Channel channel = new Channel(state.key(), state.seq(), state.lastToken(), metadata);
        for (Snapshot.LockState lockState : state.locks()) {
            Lock lock = restoreLock(channel, lockState);
            channel.locks.put(lock.name(), lock);
            locks.put(new Snapshot.LockRef(channel.key, lock.name()), lock);
        }
        for (Snapshot.LockState lockState : state.locks()) {
            Lock lock = require(channel.locks, lockState.name());
            lockState.waiters().forEach(waiter -> lock.queue.add(restoreWaiter(lock, waiter)));
        }
        table.channels.update(channel, table.limits);
    }

    private Lock restoreLock(Channel channel, Snapshot.LockState state) {
        Lock lock = new Lock(channel, state.name(), state.ttlSeconds(), state.isTemporary());
        lock.limits = state.limits();
        lock.removal = restoreDeadline(state.removal(), lock.removalAction());
        for (Snapshot.OwnerState ownerState : state.owners()) {
            lock.addOwner(restoreOwner(lock, ownerState));
        }
        return lock;
    }

    private Owner restoreOwner(Lock lock, Snapshot.OwnerState state) {
        Session session = require(sessionsById, state.sessionId());
        Owner owner = new Owner(
                lock, session, state.fencingToken(), state.sinceUtcMillis(), state.ttlSeconds(), state.terms());
        owner.leftChannel = state.leftChannel();
        owner.expiry = restoreDeadline(state.expiry(), owner.expiryAction());
        owner.holdEnd = restoreDeadline(state.holdEnd(), owner.holdEndAction());
        owner.isEnding = state.isEnding();
        if (state.keep() != null) {
            owner.keep = new Keep(owner, state.keep().isForUser());
            owner.keep.isLeft = state.keep().isLeft();
            owner.keep.end = restoreDeadline(state.keep().end(), owner.keep.endAction());
        }
        return owner;
    }

    /** @return the waiter, which the queue of another lock may have already */
    private Waiter restoreWaiter(Lock lock, Snapshot.WaiterState state) {
        Session session = require(sessionsById, state.sessionId());
        Waiter known = session.waiterOf(state.requestId());
        if (known != null) {
            return known;
        }
        Map<String, Lock> locksOfChannel = lock.channel().locks;
        boolean hasList = !state.lockNames().isEmpty();
        Waiter waiter = new Waiter(
                session,
                hasList
                        ? state.lockNames().stream()
                                .map(name -> require(locksOfChannel, name))
                                .toList()
                        : List.of(lock),
                hasList,
                state.requestId(),
                state.since(),
                state.withPosition(),
                state.terms());
        waiter.message = state.message();
        waiter.isToldOfDeadlock = state.isToldOfDeadlock();
        session.addWaiter(waiter);
        waiter.timeout = restoreDeadline(state.timeout(), waiter.timeoutAction());
        waiter.offlineTimeout = restoreDeadline(state.offlineTimeout(), waiter.offlineTimeoutAction());
        if (state.takeOver() != null) {
            lock.takeOver = new TakeOver(waiter, state.takeOver().reason());
            lock.takeOver.noticeEnd = restoreDeadline(state.takeOver().noticeEnd(), lock.takeOver.noticeEndAction());
        }
        return waiter;
    }

    /** Restores the order in which a session got its locks and waits, which spans channels. */
    private void restoreOrder(Snapshot.SessionState state) {
        Session session = require(sessionsById, state.id());
        Map<Lock, Owner> owners = new LinkedHashMap<>(session.ownedLocks);
        session.ownedLocks.clear();
        for (Snapshot.LockRef lockRef : state.ownedLocks()) {
            Lock lock = require(locks, lockRef);
            session.ownedLocks.put(lock, require(owners, lock));
        }
        Map<Long, Waiter> waitersById = new LinkedHashMap<>(session.waiters);
        session.waiters.clear();
        for (Long requestId : state.waiterRequestIds()) {
            session.waiters.put(requestId, require(waitersById, requestId));
        }
    }

    private static <K, V> V require(Map<K, V> values, K key) {
        return Objects.requireNonNull(values.get(key), () -> "the snapshot has no " + key);
    }

    private @Nullable Deadline restoreDeadline(Snapshot.@Nullable DeadlineState deadline, Deadline.Action action) {
        return deadline == null ? null : table.deadlines.add(deadline.dueMillis(), deadline.serial(), action);
    }
}
