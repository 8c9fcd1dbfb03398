// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.QueueView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The waiters of one lock, in the order of their requests, except that take-overs go to the head and a host can move
 * waiters. An offline waiter keeps its place.
 */
final class WaitQueue implements Iterable<Waiter> {

    /** While nobody waits, as is the case for nearly every lock, this is the shared empty set, which takes no memory. */
    private Set<Waiter> waiters = Collections.emptySet();

    void add(Waiter waiter) {
        waiters = waiters.isEmpty() ? new LinkedHashSet<>() : waiters;
        waiters.add(waiter);
    }

    /** Inserts or moves the waiter in front of the first other waiter that meets the condition, or to the end if none does. */
    void putBefore(Waiter waiter, Predicate<Waiter> isLater) {
        waiters.remove(waiter);
        List<Waiter> later = waiters.stream().dropWhile(isLater.negate()).toList();
        later.forEach(waiters::remove);
        add(waiter);
        waiters.addAll(later);
    }

    /**
     * Moves these waiters in front of another one. A waiter that a take-over has put ahead stays there, but counts at the place to which
     * it would return. That place is given by its arrival number, so the waiters swap their numbers to match the new order. This is safe
     * only if they are in no other queue.
     *
     * @param next null to move them to the end
     */
    void move(List<Waiter> moved, @Nullable Waiter next) {
        List<Waiter> order = toList();
        order.sort(Comparator.comparingLong(waiter -> waiter.arrival));
        long[] arrivals = order.stream().mapToLong(waiter -> waiter.arrival).toArray();
        order.removeAll(Set.copyOf(moved));
        order.addAll(next == null ? order.size() : order.indexOf(next), moved);

        SequencedSet<Waiter> queue = (SequencedSet<Waiter>) waiters;
        for (int place = 0; place < arrivals.length; place++) {
            Waiter waiter = order.get(place);
            waiter.arrival = arrivals[place];
            if (!waiter.isAhead()) {
                queue.addLast(waiter);
            }
        }
    }

    void remove(Waiter waiter) {
        waiters.remove(waiter);
        waiters = waiters.isEmpty() ? Collections.emptySet() : waiters;
    }

    int size() {
        return waiters.size();
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    @Nullable
    Waiter firstOnline() {
        if (waiters.isEmpty()) {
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
        return waiters.stream()
                .filter(waiter -> waiter.session.online && condition.test(waiter))
                .findFirst()
                .orElse(null);
    }

    /** @return the waiter's position, counting from 1 */
    int positionOf(Waiter waiter) {
        int position = 1;
        for (Waiter candidate : waiters) {
            if (candidate == waiter) {
                return position;
            }
            position++;
        }
        throw new IllegalArgumentException("not in this queue");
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
        return waiters.stream();
    }

    /** @return a copy, for loops that remove waiters */
    List<Waiter> toList() {
        return new ArrayList<>(waiters);
    }

    @Override
    public Iterator<Waiter> iterator() {
        return waiters.iterator();
    }
}
