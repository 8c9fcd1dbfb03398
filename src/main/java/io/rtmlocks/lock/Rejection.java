// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.version.Since;
import org.jspecify.annotations.Nullable;

/**
 * Why a request was rejected. A rejected request changed nothing.
 *
 * @param reason a sentence for people that names who or what stood in the way
 * @param detail the same for programs, or null
 */
public record Rejection(Kind kind, String reason, @Nullable Detail detail) {

    /** The kind of rejection; each has an error code of its own on the wire. */
    public enum Kind {
        FAILED,
        ALREADY_WAITING,
        LOCK_EXISTS,
        NOT_OWNER,
        NOT_ACQUIRED,
        NO_SUCH_LOCK,
        ID_REUSED,
        LOCK_GUARD,
        KEY_NOT_LEGAL,
        METADATA_TOO_LARGE,
        DUPLICATE_KEY,
        OUTDATED_REVISION
    }

    /** The cause, sent as {@code detail.cause}. */
    public enum Cause {
        BUSY,
        TIMEOUT,
        CANCELLED,
        UNSUBSCRIBED,
        LOGOUT,
        OFFLINE,
        REMOVED,
        QUEUE_FULL,
        TOO_MANY_LOCKS,
        TOO_MANY_CHANNELS,
        NO_SUCH_KEY,
        TOO_MANY_HELD,
        TOO_MANY_WAITS,
        OTHER_MODE,
        PARTLY_OWNED,
        NOT_WAITING,
        @Since(13)
        TOO_MANY_IN_CHANNEL
    }

    /** Details for programs; fields that do not apply are left out. */
    public record Detail(
            @Nullable Cause cause,
            @Nullable CurrentOwner currentOwner,
            @Nullable String key) implements Described {

        static Detail of(Cause cause) {
            return new Detail(cause, null, null);
        }

        static Detail of(@Nullable Cause cause, CurrentOwner currentOwner) {
            return new Detail(cause, currentOwner, null);
        }

        static Detail ofKey(@Nullable Cause cause, String key) {
            return new Detail(cause, null, key);
        }

        @Override
        public void describe(FieldWriter out) {
            if (cause != null) {
                out.text("cause", cause.name());
            }
            out.fieldsOf(currentOwner);
            if (key != null) {
                out.text("key", key);
            }
        }
    }

    /** The owner of the lock that the request could not get; {@code owner} is empty when the lock is free. */
    public record CurrentOwner(String owner, long sinceUtcMillis, int waiters) implements Described {
        @Override
        public void describe(FieldWriter out) {
            out.text("owner", owner).number("since", sinceUtcMillis).number("waiters", waiters);
        }
    }

    // What a lock rejects, with its present owner

    static Rejection busy(Lock lock) {
        String reason = lock.owner() == null && lock.queue.isEmpty()
                ? "the node has restarted, and the lock may have an owner from before"
                : ownerText(lock);
        return notAcquired(lock, Cause.BUSY, reason);
    }

    static Rejection alreadyWaiting() {
        return new Rejection(Kind.ALREADY_WAITING, "you already wait for this lock", null);
    }

    static Rejection noSuchLock(String name) {
        return new Rejection(Kind.NO_SUCH_LOCK, "there is no lock '" + name + "' in the channel", null);
    }

    /** @param session the one that removed the lock */
    static Rejection removed(Session session) {
        String reason = "the lock was removed by '" + session.userId + "'";
        return new Rejection(Kind.NO_SUCH_LOCK, reason, Detail.of(Cause.REMOVED));
    }

    static Rejection tooManyHeld(Session session, TableLimits limits) {
        String reason = "your sessions own " + session.usage.locks + " locks, and limits.locksPerUser allows "
                + limits.locksPerUserMax() + ": release some first";
        return new Rejection(Kind.FAILED, reason, Detail.of(Cause.TOO_MANY_HELD));
    }

    /** @return why the user may not have more locks of the channel, null if the request stays within the limit of the login token */
    static @Nullable Rejection tooManyInChannel(Session session, Request.AcquireLock request) {
        int others = request.locksMax() == 0 ? 0 : session.usage.countOthers(request);
        int requested = Math.max(1, request.lockNames().size());
        if (request.locksMax() == 0 || others + requested <= request.locksMax()) {
            return null;
        }
        String reason = "your login token allows " + request.locksMax()
                + " locks of the channel at a time, and your sessions have or wait for " + others
                + " others: release some first";
        return new Rejection(Kind.FAILED, reason, Detail.of(Cause.TOO_MANY_IN_CHANNEL));
    }

    /** @param lock one that the session does not own */
    static Rejection partlyOwned(Lock lock) {
        return notAcquired(
                lock,
                Cause.PARTLY_OWNED,
                "you own some of these locks, but not this one: release them first, or name only the others");
    }

    /** @param own the grant that the session has */
    static Rejection otherMode(Lock lock, Owner own) {
        String mode = own.terms.isShared() ? "shared" : "exclusive";
        return notAcquired(lock, Cause.OTHER_MODE, "you own the lock in '" + mode + "' mode: release it first");
    }

    static Rejection notWaiting(Lock lock) {
        return notAcquired(lock, Cause.NOT_WAITING, "you do not wait for this lock");
    }

    /** @param userId whom the owner wants to have the lock */
    static Rejection noHeir(Lock lock, String userId) {
        String reason = "you keep the lock: '" + userId + "' is not online, does not wait for it, or not for it alone";
        return notAcquired(lock, Cause.NOT_WAITING, reason);
    }

    static Rejection queueFull(Lock lock) {
        String reason = ownerText(lock) + " and its queue is full: " + lock.queue.size()
                + " waiters, as many as limits.waitersPerLock allows";
        return notAcquired(lock, Cause.QUEUE_FULL, reason);
    }

    static Rejection tooManyWaits(Lock lock, Session session) {
        String reason = ownerText(lock) + ", and your sessions already wait for " + session.usage.waiters
                + " locks, as many as limits.waitersPerUser allows";
        return notAcquired(lock, Cause.TOO_MANY_WAITS, reason);
    }

    static Rejection notAcquired(Lock lock, Cause cause, String reason) {
        return new Rejection(Kind.NOT_ACQUIRED, reason, Detail.of(cause, currentOwner(lock)));
    }

    static Rejection notOwner(Lock lock, Session session) {
        String reason = lock.owners.keptFor(session, false) != null
                ? "none of your sessions has the lock, and it is kept for you already"
                : notOwnerText(lock, session);
        return notOwner(lock, reason);
    }

    private static String notOwnerText(Lock lock, Session session) {
        return lock.owner() == null
                ? "nobody owns the lock"
                : lock.owner().session.userId.equals(session.userId)
                                && !lock.owner().hasLeft()
                        ? "another session of yours owns the lock"
                        : ownerText(lock);
    }

    /** @param userId the user who should lose the lock, null for any */
    static Rejection nothingToRevoke(Lock lock, @Nullable String userId) {
        return notOwner(
                lock, lock.owner() == null ? "nobody owns the lock" : ownerText(lock) + ", not by '" + userId + "'");
    }

    static Rejection notOwner(Lock lock, String reason) {
        return new Rejection(Kind.NOT_OWNER, reason, Detail.of(null, currentOwner(lock)));
    }

    static String ownerText(Lock lock) {
        Owner owner = lock.owner();
        if (owner == null) {
            Waiter next = lock.queue.firstOnline();
            return next == null ? "the lock is free" : "'" + next.session.userId + "' waits for the lock with others";
        }
        if (owner.hasLeft()) {
            return owner.isKeptFor(owner.session.userId)
                    ? "the lock is kept for '" + owner.session.userId + "'"
                    : "'" + owner.session.userId + "' has released the lock, and it becomes free later";
        }
        int others = lock.owners.size() - 1;
        return "the lock is owned by '" + owner.session.userId + "'" + (others == 0 ? "" : " and " + others + " more");
    }

    private static CurrentOwner currentOwner(Lock lock) {
        return lock.owner() == null
                ? new CurrentOwner("", 0, lock.queue.size())
                : new CurrentOwner(lock.owner().session.userId, lock.owner().sinceUtcMillis, lock.queue.size());
    }
}
