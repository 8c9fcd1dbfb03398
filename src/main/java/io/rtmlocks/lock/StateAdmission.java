// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Commit;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StateQuota;
import io.rtmlocks.lock.model.TextBytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the memory budget for state ({@code limits.stateBytes}). While the table is full, or a user has used up their share of the
 * budget, requests that would add state are refused, and all others are accepted. The check uses the table's size before the request, so
 * the last accepted request may exceed the {@link StateQuota}.
 *
 * <p>Permanent locks and storage have a lower limit, so that they leave room for sessions, grants and waits. {@link UnusedLocks} count
 * towards no limit.
 */
final class StateAdmission {

    /**
     * How many sessions a user may have after using up their share of the memory budget. The user still needs some sessions to read, and to
     * free memory by removing locks or storage.
     */
    static final int SESSIONS_AT_SHARE_MAX = 64;

    private static final int SESSIONS_DIVISOR = 8;

    private StateAdmission() {}

    /** @return why the table has no room for the request, null if it has */
    static @Nullable Rejection check(Request request, Session session, ApplyContext context) {
        String userId =
                request instanceof Request.WriteMetadata write ? write.authorFor(session.userId) : session.userId;
        StateLedger ledger = context.ledger;
        boolean isFull = ledger.isFull();
        boolean isAtShare = ledger.isAtShare(userId);
        if (!(isFull || isAtShare || ledger.isPermanentFull())) {
            return null;
        }
        boolean addsPermanent = ledger.limitsPermanent() && addsPermanent(request, session, context.channels);
        if (!addsPermanent && !adds(request, session, context)) {
            return null;
        }
        if (isFull) {
            return Rejection.stateFull();
        }
        if (addsPermanent && ledger.isPermanentFull()) {
            return Rejection.permanentStateFull();
        }
        return isAtShare && (addsPermanent || !ledger.hasGrantMargin(userId)) ? Rejection.shareFull() : null;
    }

    private static boolean addsPermanent(Request request, Session session, Channels channels) {
        if (request instanceof Request.SetLock set) {
            Lock lock = channels.findLock(set.channel(), set.lockName());
            return !set.isTemporary() && (lock == null || lock.isTemporary());
        }
        return addsStorage(request, session, channels);
    }

    private static boolean addsStorage(Request request, Session session, Channels channels) {
        Commit commit = request.commit();
        if (commit != null) {
            return growsStorage(commit.toWrite(request.channel()), session, channels);
        }
        return request instanceof Request.WriteMetadata write
                && write.operation() != Operation.REMOVE_METADATA
                && growsStorage(write, session, channels);
    }

    /** Whether the table accepts a session that it does not know yet. A known session can always resume. */
    static boolean admitsSession(String userId, Sessions sessions, StateLedger ledger) {
        StateQuota quota = ledger.quota();
        return quota == null
                || !((ledger.isAtShare(userId) && sessions.countOf(userId) >= SESSIONS_AT_SHARE_MAX)
                        || (ledger.isFull() && sessions.all().size() >= sessionsWhenFullMax(quota)));
    }

    /**
     * A full table accepts new sessions until it has this many, because clients need a session to free memory by removing locks or storage.
     */
    private static long sessionsWhenFullMax(StateQuota quota) {
        return Math.max(SESSIONS_AT_SHARE_MAX, quota.shardShareBytes() / SESSIONS_DIVISOR / StateBytes.SESSION);
    }

    private static boolean adds(Request request, Session session, ApplyContext context) {
        Channels channels = context.channels;
        if (request.commit() != null || request instanceof Request.OfLease) {
            return addsStorage(request, session, channels);
        }
        Lock lock = channels.findLock(request.channel(), request.lockName());
        Waiter waiter = lock == null ? null : session.waiterFor(lock);
        return switch (request.operation()) {
            case SET_LOCK -> lock == null;
            case ACQUIRE_LOCK ->
                lock == null || (waiter == null && addsGrant((Request.AcquireLock) request, lock, session, context));
            case ASK_FOR_LOCK -> waiter != null && isLonger(((Request.AskForLock) request).message(), waiter.message);
            case CHANGE_WAIT -> waiter != null && hasReason(request.takeOver());
            case SET_METADATA, UPDATE_METADATA -> addsStorage(request, session, channels);
            default -> false;
        };
    }

    /**
     * Whether an acquire would add state. Renewing a grant, or continuing it in another session or a lease of its user, adds nothing unless
     * the note grows. If the session owns only some locks of a list, the request adds nothing either, because it is rejected anyway.
     *
     * @param first the first lock that the request names
     */
    private static boolean addsGrant(Request.AcquireLock request, Lock first, Session session, ApplyContext context) {
        String note = Objects.requireNonNullElse(request.terms().note(), "");
        boolean isRenewal = first.grantOf(session) != null;
        if (request.hasList() && context.replay.needsRoomForOwnLists()) {
            return !isRenewal || !note.isEmpty();
        }
        for (String name : request.allLockNames()) {
            Lock lock = first.channel().locks.get(name);
            Grant present = lock == null ? null : grantContinuedBy(request, lock, session);
            if (present == null ? !isRenewal : isLonger(note, present.note())) {
                return true;
            }
        }
        return false;
    }

    /** @return the grant that the request would renew, move or reclaim; null for none */
    private static @Nullable Grant grantContinuedBy(Request.AcquireLock request, Lock lock, Session session) {
        Grant own = lock.grantOf(session);
        if (own != null) {
            return own;
        }
        Request.TakeOverTerms takeOver = request.takeOver();
        boolean isMove = takeOver != null && takeOver.isOwn() && lock.takeOver == null && !hasReason(takeOver);
        return isMove
                ? lock.firstGrant()
                : lock.grants.keptFor(session, request.terms().isShared());
    }

    private static boolean hasReason(Request.@Nullable TakeOverTerms takeOver) {
        return takeOver != null && !takeOver.reason().isEmpty();
    }

    private static boolean isLonger(String text, String former) {
        return TextBytes.of(text) > TextBytes.of(former);
    }

    private static boolean growsStorage(Request.WriteMetadata request, Session session, Channels channels) {
        StoredItems storage = channels.getOrNew(request.channel()).metadata;
        long growth = 0;
        for (Metadata.Change change : Metadata.changesOf(request)) {
            Metadata.Item former = storage.items().get(change.key());
            growth += StateBytes.item(change.key(), change.value(), request.authorFor(session.userId));
            growth -= former == null ? 0 : StateBytes.item(change.key(), former);
        }
        return growth > 0;
    }
}
