// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.journal.Journal;
import io.rtmlocks.lock.model.JournalSettings;
import io.rtmlocks.lock.model.LockRef;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Rebuilds a table from a snapshot. The new table behaves exactly as the original would have. */
final class SnapshotRestorer {

    private final LockTable table;
    private final Deadline.Queue deadlines;

    private SnapshotRestorer(LockTable table) {
        this.table = table;
        this.deadlines = table.deadlines;
    }

    static LockTable restore(Snapshot snapshot, LockRules rules) {
        SnapshotRestorer restorer = new SnapshotRestorer(new LockTable(snapshot.header(), rules));
        snapshot.sessions().forEach(restorer::restoreSession);
        snapshot.channels().forEach(restorer::restoreChannel);
        snapshot.sessions().forEach(restorer::restoreOrder);
        restorer.table.skipped.restore(snapshot.header().skipped(), restorer.deadlines);
        Journal.State journal = snapshot.header().journal();
        if (journal != null) {
            JournalSettings settings =
                    Objects.requireNonNull(snapshot.header().limits().journal());
            restorer.table.journal().restore(journal, settings, snapshot.journal());
        }
        snapshot.callRecords().forEach(restorer.table.callRecords()::restore);
        snapshot.header().droppedReplies().forEach(restorer.table.sessions.dropped::add);
        return restorer.table;
    }

    private void restoreSession(Snapshot.SessionState state) {
        Session session = table.sessions.add(state.id(), state.userId(), state.epoch(), state.gateway());
        table.sessions.setOnline(session, state.online());
        session.callRetentionMillis = state.callRetentionMillis();
        session.otherAttempts = state.otherAttempts();
        session.keepFor(state.keptMillis(), table.lastMonotonicMillis);
        table.sessions.replies.restore(session, state.cachedReplies());
        session.charge(-session.ownBytes());
        session.sentLosses.addAll(state.sentLosses());
        session.pendingLosses.addAll(state.pendingLosses());
        session.pendingReplies.addAll(state.pendingReplies());
        session.charge(session.ownBytes());
        session.eviction = deadlines.restore(state.eviction(), table.sessions.evictionAction(session));
        session.replyEnd = deadlines.restore(state.replyEnd(), table.sessions.replyEndAction(session));
    }

    private void restoreChannel(Snapshot.ChannelState state) {
        StoredItems metadata = new StoredItems(state.majorRevision(), state.items());
        Channel channel = new Channel(state.key(), state.seq(), state.lastToken(), metadata, table.channels.totals);
        channel.removedToken = state.removedToken();
        channel.wasRemoved = state.wasRemoved();
        if (state.lastUse() != null) {
            channel.setLastUse(state.lastUse());
        }
        state.locks().forEach(lock -> channel.add(restoreLock(channel, lock)));
        for (Snapshot.LockState lockState : state.locks()) {
            Lock lock = require(channel.locks::get, lockState.name());
            lockState.waiters().forEach(waiter -> lock.queue.add(restoreWaiter(lock, waiter)));
            lock.recountUnused();
        }
        table.channels.update(channel, table.limits);
    }

    private Lock restoreLock(Channel channel, Snapshot.LockState state) {
        Lock lock = new Lock(channel, state.name(), state.ttlSeconds(), state.isTemporary());
        lock.setLimits(state.limits());
        lock.lastToken = state.lastToken();
        lock.creator = state.creator();
        lock.usedUtcMillis = state.usedUtcMillis();
        if (state.remainder() != null) {
            Deadline end = deadlines.restore(state.remainder().end(), HoldRemainder.endAction(lock));
            HoldRemainder.set(lock, new HoldRemainder(state.remainder().userId(), Objects.requireNonNull(end)));
        }
        lock.removal = deadlines.restore(state.removal(), lock.removalAction());
        state.owners().forEach(grant -> lock.addGrant(restoreGrant(lock, grant)));
        return lock;
    }

    private Grant restoreGrant(Lock lock, Snapshot.OwnerState state) {
        Session session = require(table.sessions::get, state.sessionId());
        Grant grant = new Grant(
                lock, session, state.fencingToken(), state.sinceUtcMillis(), state.ttlSeconds(), state.terms());
        grant.leftChannel = state.leftChannel();
        grant.expiry = deadlines.restore(state.expiry(), grant.expiryAction());
        GrantTimers.restore(grant, state, deadlines);
        grant.acquireId = state.acquireId();
        grant.acquireReply = state.acquireReply();
        grant.answeredUpToId = state.answeredUpToId();
        grant.previousToken = state.previousToken();
        grant.holdStart = state.holdStart();
        if (state.keep() != null) {
            grant.keep = new Keep(grant, state.keep().isForUser());
            grant.kind = state.keep().isLeft() ? GrantKind.KEPT : GrantKind.CONNECTED;
            grant.keep.end = deadlines.restore(state.keep().end(), grant.keep.endAction());
        }
        return grant;
    }

    /** @return the waiter. A request for several locks is restored only once, and the queues of all its locks share that waiter */
    private Waiter restoreWaiter(Lock lock, Snapshot.WaiterState state) {
        Session session = require(table.sessions::get, state.sessionId());
        Waiter known = session.waiterOf(state.requestId());
        if (known != null) {
            return known;
        }
        List<Lock> listed = state.lockNames().stream()
                .map(name -> require(lock.channel().locks::get, name))
                .toList();
        boolean hasList = !listed.isEmpty();
        Waiter waiter = new Waiter(
                session, hasList ? listed : List.of(lock), hasList, state.requestId(), state.since(), state.terms());
        waiter.withPosition = state.withPosition();
        waiter.message = state.message();
        waiter.setOrigin(state.origin());
        waiter.isPromoted = state.isPromoted();
        waiter.isToldOfDeadlock = state.isToldOfDeadlock();
        session.addWaiter(waiter);
        waiter.timeout = deadlines.restore(state.timeout(), waiter.timeoutAction());
        waiter.offlineTimeout = deadlines.restore(state.offlineTimeout(), waiter.offlineTimeoutAction());
        if (state.takeOver() != null) {
            TakeOver takeOver = new TakeOver(
                    waiter, state.takeOver().reason(), state.takeOver().isOwn());
            takeOver.noticeEnd = deadlines.restore(state.takeOver().noticeEnd(), takeOver.noticeEndAction());
            TakeOver.set(lock, takeOver);
        }
        return waiter;
    }

    /** Restores the order of a session's locks and waits. They were added channel by channel, which need not be their original order. */
    private void restoreOrder(Snapshot.SessionState state) {
        Session session = require(table.sessions::get, state.id());
        for (LockRef owned : state.ownedLocks()) {
            Lock lock = require(ref -> table.channels.findLock(ref.channel(), ref.lockName()), owned);
            session.ownedLocks.put(lock, require(session.ownedLocks::remove, lock));
        }
        for (Long requestId : state.waiterRequestIds()) {
            session.waiters.put(requestId, require(session.waiters::remove, requestId));
        }
    }

    private static <K, V> V require(Function<K, @Nullable V> lookup, K key) {
        return Objects.requireNonNull(lookup.apply(key), () -> "the snapshot has no " + key);
    }
}
