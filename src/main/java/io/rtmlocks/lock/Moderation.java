// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Rejection.Cause;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a moderated lock, whose waiters get it only when a host admits them. Anybody with the right to revoke the lock can act as
 * its host. A lock is moderated from its creation, and stays so.
 *
 * <pre>
 * input                             | the lock               | effects, in order
 * ----------------------------------+------------------------+--------------------------------------------------
 * acquire with retry                | one more waiter        | queue changed
 * acquire without retry             | unchanged              | rejected: not admitted
 * acquire of a list, or a hand-over | unchanged              | rejected: moderated
 * exclusive acquire, several seats  | unchanged              | rejected: moderated
 * take-over, move or reclaim        | as any other lock      |
 * a grant ends                      | the seat stays free    |
 * admit a waiting user              | one more owner         | reply to the waiter, ACQUIRED, queue changed, reply
 * admit an owner                    | unchanged              | reply
 * move a waiting user               | another order          | reply, queue changed
 * drop (possible for any lock)      | fewer waiters          | waiters rejected, queue changed, reply
 * setLock gives it several seats    | no exclusive waiters   | reply, SET, those waiters rejected
 * </pre>
 *
 * <p>A host deals with users, not with sessions. A user therefore has one seat at most, and one position however many of their sessions
 * wait. The other sessions of an owner stay in the queue, but have no position.
 */
final class Moderation {

    private Moderation() {}

    /** @return why the request contradicts an existing lock, null if it does not */
    static @Nullable Rejection refusalOf(Request.SetLock request, Lock lock) {
        boolean isModerated = lock.limits.isModerated();
        if (request.moderation() == 0 || (request.moderation() > 0) == isModerated) {
            return null;
        }
        String reason = "the lock '" + lock.name() + "' exists and is " + (isModerated ? "" : "not ")
                + "moderated: remove it first";
        return Rejection.of(Rejection.Kind.LOCK_EXISTS, isModerated ? Cause.MODERATED : Cause.NOT_MODERATED, reason);
    }

    /**
     * An exclusive grant from the time when the lock had one seat can still be renewed or reclaimed.
     *
     * @return why a moderated lock does not allow the request, null if it does
     */
    static @Nullable Rejection refusalOf(Request.AcquireLock request, Lock lock, Session sender) {
        if (request.hasList()) {
            return refusal(lock, "ask for it with 'lockName', not in a list");
        }
        boolean takesAllSeats = !request.terms().isShared() && lock.limits.seats() > 1;
        boolean isOwner = lock.grantOf(sender) != null || lock.grants.keptFor(sender, false) != null;
        return takesAllSeats && !isOwner ? refusal(lock, "it has several seats, so ask for the mode 'shared'") : null;
    }

    static Rejection refusal(Lock lock, String advice) {
        return Rejections.notAcquired(lock, Cause.MODERATED, "the lock is moderated: " + advice);
    }

    /** Ends the exclusive waits for a moderated lock that has got several seats. */
    static void endRefusedWaits(Lock lock, ApplyContext context) {
        if (lock.limits.isModerated() && lock.limits.seats() > 1) {
            for (Waiter waiter : lock.queue.toList()) {
                if (!waiter.terms.isShared()) {
                    waiter.reject(
                            Cause.MODERATED, "the lock has got several seats: ask for the mode 'shared'", context);
                }
            }
        }
    }

    static void admit(Lock lock, Request.AdmitWaiter request, Session host, ApplyContext context) {
        String userId = request.userId();
        Rejection rejection = lock.limits.isModerated() ? null : notModerated(lock);
        if (rejection == null && seatOf(userId, lock) == null) {
            rejection = grantSeat(userId, lock, context);
        }
        if (rejection == null) {
            long fencingToken = Objects.requireNonNull(seatOf(userId, lock)).fencingToken;
            context.reply(host, new Reply.Admitted(lock.channelKey(), lock.name(), userId, fencingToken));
        } else {
            context.reject(host, rejection);
        }
    }

    /** @return why the user cannot have a seat, null if the user now has one */
    private static @Nullable Rejection grantSeat(String userId, Lock lock, ApplyContext context) {
        Waiter waiter = lock.queue.users(lock).waitsOf(userId).stream()
                .filter(each -> each.session.online)
                .findFirst()
                .orElse(null);
        if (waiter == null) {
            return Rejections.notAcquired(
                    lock, Cause.NOT_WAITING, "'" + userId + "' is offline or is not waiting for this lock");
        }
        if (!lock.hasRoom(waiter.terms.isShared())) {
            return Rejections.notAcquired(lock, Cause.BUSY, "no seat is free: " + Rejections.ownerText(lock));
        }
        waiter.grantLocks(lock, context);
        return null;
    }

    static @Nullable Grant seatOf(String userId, Lock lock) {
        return lock.grants.firstOfUser(userId, Moderation::isSeat);
    }

    /** A lock that is only waiting for its minimum hold time to pass is nobody's seat. */
    private static boolean isSeat(Grant grant) {
        return !grant.isKept() || grant.isKeptFor(grant.session.userId);
    }

    /** Moves all waits of the user, except those that a take-over has put ahead. No wait is moved in front of such a wait. */
    static void move(Lock lock, Request.MoveWaiter request, Session host, ApplyContext context) {
        if (!lock.limits.isModerated()) {
            context.reject(host, notModerated(lock));
            return;
        }
        String userId = request.userId();
        WaitingUsers users = lock.queue.users(lock);
        if (users.positionOf(userId) == 0) {
            context.reject(
                    host,
                    Rejections.notAcquired(
                            lock, Cause.NOT_WAITING, "'" + userId + "' owns this lock or is not waiting for it"));
            return;
        }
        Waiter next = firstBehind(request, users);
        for (Waiter waiter : users.waitsOf(userId)) {
            if (!waiter.isAhead()) {
                lock.queue.move(waiter, next);
            }
        }
        context.reply(host, new Reply.Moved(lock.channelKey(), lock.name(), users.positionOf(userId)));
        lock.queueChanged(context);
    }

    /** @return the earliest wait of the users who will be behind the moved one, null for none */
    private static @Nullable Waiter firstBehind(Request.MoveWaiter request, WaitingUsers users) {
        int from = users.positionOf(request.userId());
        List<Waiter> behind = new ArrayList<>();
        for (long amongOthers = request.position(); amongOthers < users.lastPosition(); amongOthers++) {
            int position = (int) (amongOthers < from ? amongOthers : amongOthers + 1);
            List<Waiter> waits = users.waitsOf(users.userAt(position));
            behind.addAll(waits);
            // After the take-overs, the queue is in the order of arrival, so no further user has an earlier wait.
            if (!waits.getFirst().isAhead()) {
                break;
            }
        }
        return behind.stream().min(Comparator.comparingLong(Waiter::arrival)).orElse(null);
    }

    static void drop(Lock lock, Request.DropWaiter request, Session host, ApplyContext context) {
        List<Waiter> dropped = request.userId().isEmpty()
                ? lock.queue.toList()
                : lock.queue.users(lock).waitsOf(request.userId());
        Revocation drop = new Revocation(host.userId, request.reason());
        dropped.forEach(waiter -> waiter.drop(lock, drop, context));
        context.reply(host, new Reply.Dropped(lock.channelKey(), lock.name(), dropped.size()));
    }

    private static Rejection notModerated(Lock lock) {
        return Rejections.notAcquired(
                lock, Cause.NOT_MODERATED, "the lock is not moderated, so its queue serves waiters in order");
    }
}
