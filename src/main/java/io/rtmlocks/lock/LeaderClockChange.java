// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.util.concurrent.TimeUnit.SECONDS;

import org.jspecify.annotations.Nullable;

/**
 * Translates every monotonic time of a table when another leader's clock takes over.
 *
 * <p>Times of both clocks are never compared. Each time keeps its distance to the last command of the former leader, so that an absence, a
 * wait or the age of a reply may seem shorter than it was, but never longer. {@link LockTable#nextTickMillis} keeps the difference small.
 *
 * <p>An absence ends {@link #ANNOUNCEMENT_MILLIS} after the change at the earliest: the gateways must first announce to the new leader
 * which sessions are back.
 */
final class LeaderClockChange {

    static final long ANNOUNCEMENT_MILLIS = 5_000;

    private final LockTable table;

    private final long nowMillis;
    private final long shiftMillis;

    LeaderClockChange(LockTable table, long nowMillis) {
        this.table = table;
        this.nowMillis = nowMillis;
        this.shiftMillis = nowMillis - table.lastMonotonicMillis;
    }

    void apply() {
        table.skipped.forgetRecent();
        for (Session session : table.sessions.all()) {
            session.shiftClock(shiftMillis);
            session.eviction = shift(session.eviction, ANNOUNCEMENT_MILLIS);
            session.replyEnd = shift(session.replyEnd, ANNOUNCEMENT_MILLIS);
            session.waiters.values().forEach(this::shiftWaiter);
        }
        for (Channel channel : table.channels.nonEmpty()) {
            channel.locks.values().forEach(this::shiftLock);
        }
    }

    private void shiftLock(Lock lock) {
        long announcementMillis = announcementMillis(lock.ttlSeconds);
        lock.removal = shift(lock.removal, announcementMillis);
        for (Owner owner : lock.owners.toList()) {
            owner.expiry = shift(owner.expiry, announcementMillis);
            owner.holdEnd = shift(owner.holdEnd, 0);
            if (owner.keep != null) {
                owner.keep.end = shift(owner.keep.end, 0);
            }
        }
        if (lock.takeOver != null) {
            lock.takeOver.noticeEnd = shift(lock.takeOver.noticeEnd, 0);
        }
    }

    private void shiftWaiter(Waiter waiter) {
        waiter.since = new Moment(waiter.since.utcMillis(), waiter.since.monotonicMillis() + shiftMillis);
        waiter.offlineTimeout = shift(waiter.offlineTimeout, announcementMillis(waiter.ttlSeconds()));
        waiter.timeout = shift(waiter.timeout, 0);
    }

    private static long announcementMillis(int ttlSeconds) {
        return Math.min(ANNOUNCEMENT_MILLIS, SECONDS.toMillis(ttlSeconds));
    }

    private @Nullable Deadline shift(@Nullable Deadline deadline, long remainingMillisMin) {
        return deadline == null
                ? null
                : table.deadlines.reschedule(
                        deadline, Math.max(deadline.dueMillis() + shiftMillis, nowMillis + remainingMillisMin));
    }
}
