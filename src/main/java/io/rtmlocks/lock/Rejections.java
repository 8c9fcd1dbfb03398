// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Rejection.Cause;
import io.rtmlocks.lock.model.Rejection.CurrentOwner;
import io.rtmlocks.lock.model.Rejection.Detail;
import io.rtmlocks.lock.model.Rejection.Kind;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.lock.model.TableLimits;
import org.jspecify.annotations.Nullable;

/** The {@link Rejection}s that describe the state of the table, such as the present owner of a lock. */
final class Rejections {

    private Rejections() {}

    static Rejection removedBy(Session session, Lock lock, ApplyContext context) {
        String reason = "the lock was removed by '" + session.userId + "'";
        Detail detail = new Detail(
                Cause.REMOVED, null, null, "", lock.removedMaxHolders(context), lock.limits.isModerated(), null);
        return new Rejection(Kind.NO_SUCH_LOCK, reason, detail);
    }

    static Rejection dropped(Revocation drop) {
        String reason = "'" + drop.by() + "' has dropped you from the queue";
        return new Rejection(Kind.NOT_ACQUIRED, reason, new Detail(Cause.DROPPED, null, null, "", 0, false, drop));
    }

    static Rejection tooManyLocks(Channel channel, TableLimits limits) {
        String reason = "the channel has " + channel.locks.size() + " locks, and limits.locksPerChannel allows "
                + limits.locksPerChannelMax() + ": remove one first";
        return Rejection.of(Kind.FAILED, Cause.TOO_MANY_LOCKS, reason);
    }

    static Rejection tooManyHeld(Session session, TableLimits limits) {
        String reason = "your sessions own " + session.usage.locks + " locks, and limits.locksPerUser allows "
                + limits.locksPerUserMax() + ": release some first";
        return Rejection.of(Kind.FAILED, Cause.TOO_MANY_HELD, reason);
    }

    static Rejection tooManyPlaces(Lock lock, TableLimits limits) {
        String reason = "your sessions share or wait for the lock '" + lock.name() + "' " + limits.placesPerUserMax()
                + " times or more (limits.placesPerUser), and its other places are for other users";
        return Rejection.of(Kind.FAILED, Cause.TOO_MANY_PLACES, reason);
    }

    static Rejection busy(Lock lock) {
        return notAcquired(lock, Cause.BUSY, ownerText(lock));
    }

    /** The rejection for an acquire that does not wait. */
    static Rejection unavailable(Lock lock) {
        return lock.limits.isModerated()
                ? notAcquired(lock, Cause.NOT_ADMITTED, "the lock is moderated: wait in its queue for an admission")
                : busy(lock);
    }

    /** @param lock a lock of the request that the session does not own */
    static Rejection partlyOwned(Lock lock) {
        String reason =
                "you own some of these locks, but not this one: release them first, or request only the ones you do not own";
        return notAcquired(lock, Cause.PARTLY_OWNED, reason);
    }

    /**
     * An owner cannot change its mode: two readers that both asked for the exclusive mode would wait for each other forever.
     *
     * @param grant the session's current grant
     */
    static Rejection otherMode(Grant grant) {
        String mode = grant.terms.isShared() ? "shared" : "exclusive";
        return notAcquired(grant.lock, Cause.OTHER_MODE, "you own the lock in '" + mode + "' mode: release it first");
    }

    static Rejection notCommittable(Grant shared) {
        return notAcquired(shared.lock, Cause.OTHER_MODE, "only a lock in 'exclusive' mode can be committed");
    }

    static Rejection notWaiting(Lock lock) {
        return notAcquired(lock, Cause.NOT_WAITING, "you are not waiting for this lock");
    }

    static Rejection notPromotable(Lock lock) {
        return notAcquired(
                lock,
                Cause.OTHER_MODE,
                "only a request that is waiting for a single lock in 'exclusive' mode can take it over");
    }

    static Rejection notMovable(Lock lock) {
        String reason =
                "you can only move a lock that another session of yours owns alone, and that nobody is taking over";
        return notAcquired(lock, Cause.BUSY, reason);
    }

    static Rejection laterGrant(Lock lock) {
        return notOwner(
                lock, "'acquireId' refers to an earlier request, and you have acquired the lock again since then");
    }

    /** @param userId the user to whom the owner wants to release the lock */
    static Rejection noHeir(Lock lock, String userId) {
        String reason = "you still own the lock: '" + userId
                + "' is offline, is not waiting for it, or is waiting for several locks";
        return notAcquired(lock, Cause.NOT_WAITING, reason);
    }

    static Rejection queueFull(Lock lock) {
        String reason = ownerText(lock) + " and its queue is full: " + lock.queue.size()
                + " waiters, the most that limits.waitersPerLock allows";
        return notAcquired(lock, Cause.QUEUE_FULL, reason);
    }

    static Rejection tooManyWaits(Lock lock, Session session) {
        String reason = ownerText(lock) + ", and your sessions are already waiting for " + session.usage.waiters
                + " locks, the most that limits.waitersPerUser allows";
        return notAcquired(lock, Cause.TOO_MANY_WAITS, reason);
    }

    static Rejection tooManyPlacesInQueue(Lock lock, TableLimits limits) {
        String reason = ownerText(lock) + ", and your sessions have " + limits.placesPerUserMax()
                + " or more places in its queue (limits.placesPerUser): the rest are for other users";
        return notAcquired(lock, Cause.TOO_MANY_PLACES, reason);
    }

    static Rejection notAcquired(Lock lock, Cause cause, String reason) {
        return new Rejection(Kind.NOT_ACQUIRED, reason, detailOf(lock, cause));
    }

    static Rejection notOwner(Lock lock, Session session) {
        Grant grant = lock.firstGrant();
        if (grant == null) {
            return notOwner(lock, "nobody owns the lock");
        }
        if (grant.isKeptFor(session.userId)) {
            return notOwner(lock, "none of your sessions holds the lock; it is already being kept for you");
        }
        boolean isOfSameUser = grant.session.userId.equals(session.userId) && !grant.isKept();
        return notOwner(lock, isOfSameUser ? "another session of yours owns the lock" : ownerText(lock));
    }

    /** @param userId the user who should lose the lock, null for any */
    static Rejection nothingToRevoke(Lock lock, @Nullable String userId) {
        return notOwner(lock, lock.isFree() ? "nobody owns the lock" : ownerText(lock) + ", not by '" + userId + "'");
    }

    static Rejection staleToken(Lock lock, long fencingToken) {
        return notOwner(lock, ownerText(lock) + ", and " + fencingToken + " is not its latest fencing token");
    }

    static Rejection notOwner(Lock lock, String reason) {
        return new Rejection(Kind.NOT_OWNER, reason, detailOf(lock, null));
    }

    static String ownerText(Lock lock) {
        Grant grant = lock.firstGrant();
        if (grant == null) {
            if (lock.limits.isModerated()) {
                return "the lock has no owner, but only a host grants it";
            }
            Waiter next = lock.queue.firstOnline();
            return next == null
                    ? "the lock is free"
                    : "'" + next.session.userId + "' is waiting for this lock together with other locks";
        }
        if (grant.isKept()) {
            return grant.isKeptFor(grant.session.userId)
                    ? "the lock is kept for '" + grant.session.userId + "'"
                    : "'" + grant.session.userId
                            + "' has released the lock, but its minimum hold time has not passed yet";
        }
        int others = lock.grants.size() - 1;
        return "the lock is owned by '" + grant.session.userId + "'" + (others == 0 ? "" : " and " + others + " more");
    }

    private static Detail detailOf(Lock lock, @Nullable Cause cause) {
        Grant grant = lock.firstGrant();
        CurrentOwner current = grant == null
                ? new CurrentOwner("", 0, lock.queue.size(), null)
                : new CurrentOwner(
                        grant.session.userId, grant.sinceUtcMillis, lock.queue.size(), grant.terms.profile());
        return new Detail(cause, current, null);
    }
}
