// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.journal.Journal;
import io.rtmlocks.lock.journal.JournalEntry;
import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.CallRecord;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.LockLimits;
import io.rtmlocks.lock.model.LockRef;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.lock.model.StateQuota;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.model.UserBlock;
import io.rtmlocks.lock.version.Since;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The whole state of a {@link LockTable} as an immutable value. Equal tables give equal snapshots, and a restored table
 * continues exactly as the original would.
 */
public record Snapshot(
        Header header,
        List<ChannelState> channels,
        List<SessionState> sessions,
        @Since(15) List<JournalEntry> journal,
        @Since(16) List<CallRecord> callRecords) {

    /**
     * The counters and limits of the whole table.
     *
     * @param lastIndex the index of the last command that was applied
     * @param limits the current limits
     * @param version the format version that the table uses
     * @param skipped null if the table has never skipped a command
     * @param journal null if the table keeps no journal
     */
    public record Header(
            long lastIndex,
            long lastMonotonicMillis,
            long lastDeadlineSerial,
            long highestEvictedSeq,
            long highestEvictedToken,
            TableLimits limits,
            int version,
            @Since(14) SkippedCommands.@Nullable State skipped,
            @Since(15) List<UserBlock> blocks,
            @Since(15) @Nullable StateQuota quota,
            @Since(15) Journal.@Nullable State journal,
            @Since(16) boolean hasCallRecords,
            @Since(22) ChannelUses.@Nullable State uses,
            @Since(22) List<DroppedReplies.Entry> droppedReplies,
            @Since(23) Pause.@Nullable State pause,
            @Since(23) List<LongestGrants.Entry> longestGrants) {}

    /**
     * The state with which the service continues if this snapshot is restored from a backup, see {@link BackupState}.
     *
     * @param elapsedMillis the time between the snapshot's last command and the restore
     * @param utcMillis the time of the restore
     */
    public Snapshot afterRestore(long elapsedMillis, long utcMillis) {
        return new BackupState(this, elapsedMillis, utcMillis).restore();
    }

    /** The index of the last command that was applied. */
    public long lastIndex() {
        return header.lastIndex;
    }

    /** A channel with its locks, in the order in which they were created. */
    public record ChannelState(
            ChannelKey key,
            long seq,
            long lastToken,
            long majorRevision,
            Map<String, Metadata.Item> items,
            List<LockState> locks,
            @Since(15) long removedToken,
            @Since(22) @Nullable Moment lastUse,
            @Since(23) boolean wasRemoved) {}

    /** @param removal when a free temporary lock is removed */
    public record LockState(
            String name,
            int ttlSeconds,
            LockLimits limits,
            boolean isTemporary,
            @Nullable DeadlineState removal,
            List<OwnerState> owners,
            List<WaiterState> waiters,
            @Since(15) long lastToken,
            @Since(15) @Nullable RemainderState remainder,
            @Since(15) String creator,
            @Since(22) long usedUtcMillis) {}

    /** The stored form of a {@link HoldRemainder}: the unused part of a user's maximum hold time. */
    public record RemainderState(String userId, DeadlineState end) {}

    /** The stored form of a {@link Grant}. */
    public record OwnerState(
            String sessionId,
            long fencingToken,
            long sinceUtcMillis,
            int ttlSeconds,
            boolean leftChannel,
            @Nullable DeadlineState expiry,
            GrantTerms terms,
            @Nullable DeadlineState holdEnd,
            boolean isEnding,
            @Since(13) @Nullable KeepState keep,
            @Since(14) long acquireId,
            @Since(15) long previousToken,
            @Since(15) Hold.@Nullable Start holdStart,
            @Since(15) @Nullable StampedReply acquireReply,
            @Since(16) long answeredUpToId,
            @Since(16) @Nullable DeadlineState leaseEnd) {}

    /** The stored form of a {@link Keep}: the period for which a lock stays taken after its session has left it. */
    public record KeepState(
            boolean isForUser, boolean isLeft, @Nullable DeadlineState end) {}

    /**
     * A waiter in the queue of a lock. A request that waits for several locks appears in the queue of each.
     *
     * @param lockNames the request's list of locks; empty if it names a single lock
     */
    public record WaiterState(
            String sessionId,
            long requestId,
            Moment since,
            boolean withPosition,
            @Nullable DeadlineState timeout,
            @Nullable DeadlineState offlineTimeout,
            GrantTerms terms,
            List<String> lockNames,
            String message,
            @Since(13) boolean isToldOfDeadlock,
            @Since(13) @Nullable TakeOverState takeOver,
            @Since(14) @Nullable WaitOrigin origin,
            @Since(14) boolean isPromoted) {}

    /**
     * How a wait began.
     *
     * @param arrival the log index of the command that began the wait, by which the waits of a table are ordered
     * @param creates whether the request may create its locks, which requires a right
     * @param takesOver whether the request began as a take-over, which also requires a right
     */
    public record WaitOrigin(long arrival, boolean creates, boolean takesOver) {}

    /** The waiter's take-over of the lock, see {@link TakeOver}. */
    public record TakeOverState(
            String reason,
            @Nullable DeadlineState noticeEnd,
            @Since(15) boolean isOwn) {}

    /**
     * A session, with its locks and waits in the order in which they began.
     *
     * @param cachedReplies the oldest first
     * @param keptMillis the minimum time for which the session keeps its locks, counted from the last command; see {@link Session#keepFor}
     * @param replyEnd when the cached replies are dropped after a logout
     * @param callRetentionMillis 0 unless this is the session of a {@link Call}
     */
    public record SessionState(
            String id,
            String userId,
            long epoch,
            String gateway,
            boolean online,
            @Nullable DeadlineState eviction,
            List<CachedReply> cachedReplies,
            List<LockRef> ownedLocks,
            List<Long> waiterRequestIds,
            List<Effect.Loss> sentLosses,
            List<Effect.Loss> pendingLosses,
            List<PendingReply> pendingReplies,
            @Since(13) long keptMillis,
            @Since(13) @Nullable DeadlineState replyEnd,
            @Since(15) long callRetentionMillis,
            @Since(16) List<Call.Attempt> otherAttempts) {

        public SessionState withCachedReplies(List<CachedReply> newReplies) {
            return new SessionState(
                    id,
                    userId,
                    epoch,
                    gateway,
                    online,
                    eviction,
                    newReplies,
                    ownedLocks,
                    waiterRequestIds,
                    sentLosses,
                    pendingLosses,
                    pendingReplies,
                    keptMillis,
                    replyEnd,
                    callRetentionMillis,
                    otherAttempts);
        }
    }

    /** A deadline: its time, and a serial number that orders deadlines with the same time. */
    public record DeadlineState(long dueMillis, long serial) {}

    /** A cached reply with the request it belongs to, so that an id that is reused for another request is detected. */
    public record CachedReply(
            long requestId, Operation operation, String lockName, long repliedAtMillis, StampedReply stampedReply) {

        /**
         * Whether this entry is only a placeholder for replies that were evicted to save memory, see {@link ReplyCache#forgetOlderHalf}.
         */
        boolean isForgotten() {
            Rejection rejection = stampedReply.reply().rejection();
            return rejection != null && rejection.kind() == Rejection.Kind.OUTCOME_UNKNOWN;
        }

        /**
         * Creates the tombstone that stands for all evicted replies up to {@code highestId}. It expires when this reply would have expired,
         * and has a small, fixed size.
         */
        CachedReply toTombstone(long highestId) {
            Reply tombstone = new Reply.Rejected(
                    operation, new ChannelKey(ChannelType.MESSAGE, ""), "", Rejection.replyForgotten());
            return new CachedReply(
                    highestId, operation, "", repliedAtMillis, new StampedReply(stampedReply.utcMillis(), tombstone));
        }

        boolean isReplyTo(Request request) {
            return operation == request.operation()
                    && stampedReply.reply().channel().equals(request.channel())
                    && request.names(lockName);
        }
    }

    /** The reply to a wait that ended while the session was offline. */
    public record PendingReply(long requestId, StampedReply stampedReply) {}

    static Header headerOf(LockTable table) {
        return new Header(
                table.lastIndex(),
                table.lastMonotonicMillis,
                table.deadlines.lastSerial(),
                table.channels.highestEvictedSeq,
                table.channels.highestEvictedToken,
                table.limits,
                table.version(),
                table.skipped.state(table.deadlines),
                table.blocks.toList(),
                table.ledger.quota(),
                table.journal().state(),
                table.callRecords().size() > 0,
                table.uses.state(),
                table.sessions.dropped.toList(),
                table.pause.state(),
                table.longestGrants.entries());
    }

    static ChannelState stateOf(Channel channel) {
        StoredItems metadata = channel.metadata;
        List<LockState> locks = map(channel.locks.values(), Snapshot::stateOf);
        return new ChannelState(
                channel.key,
                channel.seq,
                channel.lastToken,
                metadata.majorRevision(),
                metadata.items(),
                locks,
                channel.removedToken,
                channel.lastUse(),
                channel.wasRemoved);
    }

    private static LockState stateOf(Lock lock) {
        return new LockState(
                lock.name(),
                lock.ttlSeconds,
                lock.limits,
                lock.isTemporary(),
                deadlineState(lock.removal),
                map(lock.grants.toList(), Snapshot::stateOf),
                map(lock.queue, Snapshot::stateOf),
                lock.lastToken,
                lock.remainder == null ? null : new RemainderState(lock.remainder.userId, lock.remainder.end.state()),
                lock.creator,
                lock.usedUtcMillis);
    }

    private static OwnerState stateOf(Grant grant) {
        GrantTimers timers = grant.timers;
        return new OwnerState(
                grant.session.id,
                grant.fencingToken,
                grant.sinceUtcMillis,
                grant.ttlSeconds,
                grant.leftChannel,
                deadlineState(grant.expiry),
                grant.terms,
                timers == null ? null : timers.holdEndState(),
                timers != null && timers.isEnding(),
                keepOf(grant),
                grant.acquireId,
                grant.previousToken,
                grant.holdStart,
                grant.acquireReply,
                grant.answeredUpToId,
                timers == null ? null : timers.leaseEndState());
    }

    private static @Nullable KeepState keepOf(Grant grant) {
        Keep keep = grant.keep;
        return keep == null ? null : new KeepState(keep.isForUser, grant.isKept(), deadlineState(keep.end));
    }

    private static WaiterState stateOf(Waiter waiter) {
        return new WaiterState(
                waiter.session.id,
                waiter.requestId,
                waiter.since(),
                waiter.withPosition,
                deadlineState(waiter.timeout),
                deadlineState(waiter.offlineTimeout),
                waiter.terms,
                waiter.listedNames(),
                waiter.message,
                waiter.isToldOfDeadlock,
                stateOf(waiter.takeOver()),
                waiter.origin(),
                waiter.isPromoted);
    }

    private static @Nullable TakeOverState stateOf(@Nullable TakeOver takeOver) {
        return takeOver == null
                ? null
                : new TakeOverState(takeOver.reason, deadlineState(takeOver.noticeEnd), takeOver.isOwn);
    }

    static SessionState stateOf(Session session, long lastMonotonicMillis) {
        return new SessionState(
                session.id,
                session.userId,
                session.epoch,
                session.gateway,
                session.online,
                deadlineState(session.eviction),
                session.replyCache.entries(),
                map(session.ownedLocks.keySet(), lock -> new LockRef(lock.channelKey(), lock.name())),
                List.copyOf(session.waiters.keySet()),
                List.copyOf(session.sentLosses),
                List.copyOf(session.pendingLosses),
                List.copyOf(session.pendingReplies),
                session.keptMillis(lastMonotonicMillis),
                deadlineState(session.replyEnd),
                session.callRetentionMillis,
                session.otherAttempts);
    }

    /** @return a table in this state */
    public LockTable toTable() {
        return SnapshotRestorer.restore(this, new LockRules());
    }

    private static @Nullable DeadlineState deadlineState(@Nullable Deadline deadline) {
        return deadline == null ? null : deadline.state();
    }

    private static <T, R> List<R> map(Iterable<T> values, Function<T, R> mapper) {
        List<R> results = new ArrayList<>();
        for (T value : values) {
            results.add(mapper.apply(value));
        }
        return results;
    }
}
