// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.QueueView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The waiters of one lock, in the order of their requests, except that take-overs go to the head and a host can move
 * waiters. An offline waiter keeps its place.
 */
final class WaitQueue implements Iterable<Waiter> {

    /** Shared by all locks for which nobody waits, as is the case for nearly every lock. It never changes. */
    private static final Sequence<Waiter> NOBODY = new Sequence<>();

    private Sequence<Waiter> waiters = NOBODY;

    // Few queues have a host, so these two are built when a host's request first needs them. They last until the
    // queue is empty.
    private @Nullable WaitingUsers users;
    private @Nullable ArrivalOrder arrivals;

    void add(Waiter waiter) {
        putBefore(waiter, null);
    }

    /** Inserts or moves the waiter in front of the first other waiter that meets the condition, or to the end if none does. */
    void putBeforeFirst(Waiter waiter, Predicate<Waiter> isLater) {
        putBefore(
                waiter,
                stream()
                        .filter(other -> other != waiter && isLater.test(other))
                        .findFirst()
                        .orElse(null));
    }

    private void putBefore(Waiter waiter, @Nullable Waiter next) {
        if (waiters.contains(waiter)) {
            takeOut(waiter);
        } else if (arrivals != null) {
            arrivals.add(waiter);
        }
        waiters = waiters == NOBODY ? new Sequence<>() : waiters;
        waiters.addBefore(waiter, next);
        if (users != null) {
            users.onAdded(waiter);
        }
    }

    private void takeOut(Waiter waiter) {
        waiters.remove(waiter);
        if (users != null) {
            users.onRemoved(waiter);
        }
    }

    /**
     * Moves a waiter of a moderated lock in front of another one. If a take-over has put the other one ahead, it stays there, but counts at
     * the place to which it would return.
     *
     * @param next null to move the waiter to the end
     */
    void move(Waiter waiter, @Nullable Waiter next) {
        if (arrivals == null) {
            arrivals = new ArrivalOrder(toList());
        }
        arrivals.move(waiter, next);
        putBefore(waiter, arrivals.nextInPlace(waiter));
    }

    void remove(Waiter waiter) {
        takeOut(waiter);
        if (isEmpty()) {
            waiters = NOBODY;
            users = null;
            arrivals = null;
        } else if (arrivals != null) {
            arrivals.remove(waiter);
        }
    }

    long arrivalOf(Waiter waiter) {
        return arrivals == null ? waiter.initialArrival() : arrivals.numberOf(waiter);
    }

    /** @param lock the lock that this queue belongs to */
    WaitingUsers users(Lock lock) {
        if (isEmpty()) {
            return new WaitingUsers(lock, NOBODY);
        }
        if (users == null) {
            users = new WaitingUsers(lock, waiters);
        }
        return users;
    }

    /** Call this after a grant of the lock has begun, has ended or has become a kept one. */
    void onGrantChanged(Grant grant) {
        if (users != null) {
            users.recount(grant.session.userId);
        }
    }

    int size() {
        return waiters.size();
    }

    boolean isEmpty() {
        return waiters.size() == 0;
    }

    @Nullable
    Waiter firstOnline() {
        if (isEmpty()) {
            return null;
        }
        for (Waiter waiter : waiters) {
            if (waiter.session.online) {
                return waiter;
            }
        }
        return null;
    }

    /** @return the first online waiter that meets the condition, null for none */
    @Nullable
    Waiter firstThat(Predicate<Waiter> condition) {
        return stream()
                .filter(waiter -> waiter.session.online && condition.test(waiter))
                .findFirst()
                .orElse(null);
    }

    /** @return the waiter's position, counting from 1 */
    int positionOf(Waiter waiter) {
        return waiters.indexOf(waiter) + 1;
    }

    List<LockView.WaiterView> views(int waitersMax, int profilesMax, Predicate<Waiter> isDeadlocked) {
        List<LockView.WaiterView> views = new ArrayList<>();
        for (Iterator<Waiter> rest = waiters.iterator(); rest.hasNext() && views.size() < waitersMax; ) {
            Waiter waiter = rest.next();
            views.add(waiter.view(isDeadlocked.test(waiter), views.size() < profilesMax));
        }
        return views;
    }

    /**
     * @param lock the lock that this queue belongs to
     * @return the position of each online waiter that has asked for position updates
     */
    List<QueueView.WaiterPosition> requestedPositions(Lock lock) {
        List<QueueView.WaiterPosition> positions = new ArrayList<>();
        int position = 0;
        for (Waiter waiter : waiters) {
            position++;
            if (waiter.withPosition && waiter.session.online) {
                positions.add(Views.position(waiter, lock, position));
            }
        }
        return positions;
    }

    Stream<Waiter> stream() {
        return StreamSupport.stream(Spliterators.spliterator(iterator(), size(), Spliterator.ORDERED), false);
    }

    /** @return a copy, for loops that remove waiters */
    List<Waiter> toList() {
        return stream().toList();
    }

    @Override
    public Iterator<Waiter> iterator() {
        return waiters.iterator();
    }
}
