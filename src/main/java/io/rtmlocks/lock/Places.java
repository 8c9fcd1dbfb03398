// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.TableLimits;
import java.util.stream.Stream;

/**
 * Keeps one user with many sessions from filling the queue of a lock, or all places of a shared one. The first half of the places is open
 * to anybody. The second half is for users who have fewer than {@link TableLimits#placesPerUserMax}.
 */
final class Places {

    private Places() {}

    /** Whether the user of the session may have no further place in the queue. */
    static boolean crowdsQueue(Lock lock, Session session, TableLimits limits) {
        return mayHaveTooMany(session, limits)
                && 2L * lock.queue.size() >= limits.waitersPerLockMax()
                && hasTooMany(waitingSessions(lock), session, limits);
    }

    /** The same for the places of a shared lock. Waiters count, because they get their places without another check. */
    static boolean crowdsHolders(Lock lock, Session session, TableLimits limits) {
        long maxHolders = lock.limits.maxHolders();
        return mayHaveTooMany(session, limits)
                && maxHolders > limits.placesPerUserMax()
                && 2L * (lock.grants.size() + lock.queue.size()) >= maxHolders
                && hasTooMany(
                        Stream.concat(lock.grants.toList().stream().map(grant -> grant.session), waitingSessions(lock)),
                        session,
                        limits);
    }

    /** Spares nearly all requests the counting. */
    private static boolean mayHaveTooMany(Session session, TableLimits limits) {
        return limits.placesPerUserMax() > 0
                && session.usage.locks + session.usage.waiters >= limits.placesPerUserMax();
    }

    private static Stream<Session> waitingSessions(Lock lock) {
        return lock.queue.stream().map(waiter -> waiter.session);
    }

    private static boolean hasTooMany(Stream<Session> places, Session session, TableLimits limits) {
        return places.filter(each -> each.usage == session.usage).count() >= limits.placesPerUserMax();
    }
}
