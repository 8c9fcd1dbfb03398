// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The order of a queue in which a host has moved waiters. Unlike in the queue itself, a waiter that a take-over has put ahead is at the
 * place to which it would return.
 *
 * <p>A snapshot stores this order as {@linkplain Waiter#arrival arrival numbers}: the waiters swap their numbers so that these always
 * ascend. To spare a move from renumbering all waiters that it passes, the numbers are a list of their own, and a waiter has the one at its
 * index. This works only for a moderated lock, whose waiters have distinct numbers and are in no other queue.
 */
final class ArrivalOrder {

    private final Sequence<Waiter> waiters = new Sequence<>();
    private final Sequence<Long> numbers = new Sequence<>();

    ArrivalOrder(List<Waiter> queue) {
        queue.stream().sorted(Comparator.comparingLong(Waiter::arrival)).forEachOrdered(this::add);
    }

    /** Adds the waiter that has arrived last. */
    void add(Waiter waiter) {
        waiters.addBefore(waiter, null);
        numbers.addBefore(waiter.initialArrival(), null);
    }

    void remove(Waiter waiter) {
        numbers.remove(numberOf(waiter));
        waiters.remove(waiter);
    }

    /** @param next null to move the waiter to the end */
    void move(Waiter waiter, @Nullable Waiter next) {
        waiters.remove(waiter);
        waiters.addBefore(waiter, next);
    }

    long numberOf(Waiter waiter) {
        return numbers.get(waiters.indexOf(waiter));
    }

    /** @return the next waiter that no take-over has put ahead, null for none */
    @Nullable
    Waiter nextInPlace(Waiter waiter) {
        Waiter next = waiters.after(waiter);
        while (next != null && next.isAhead()) {
            next = waiters.after(next);
        }
        return next;
    }
}
