// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Whose turn it is among the calls of one client. A call waits in the queues of all its locks, and has its turn when all of them are free
 * and it is first in each, as at the service (protocol/locks.md, "Several locks at once").
 *
 * <p>The service lets a session overtake a list that is waiting for that session. A client cannot tell which task makes a call, so any call
 * overtakes a list that is waiting for an earlier call. Once only overtakers are in its way, the list is closed, so that it cannot starve.
 * An overtaker may need another of its locks, though: after a time that doubles, the list opens again until the present owners are done.
 * {@code locks/lock-turns.js} has the same rule. Confined to the event loop.
 */
final class TurnOrder {
    /** The place of one call in the order. */
    static final class Place {
        private long arrival;

        /** The arrivals of the later calls that were in the way of this list when it opened again. */
        private List<Long> awaited = List.of();

        private long closedMillis = FIRST_CLOSED_MILLIS;
        private Optional<Runnable> timer = Optional.empty();

        /** Grows with each call that joins the queues. */
        long arrival() {
            return arrival;
        }

        void cancelTimer() {
            timer.ifPresent(Runnable::run);
            timer = Optional.empty();
        }
    }

    private static final long FIRST_CLOSED_MILLIS = 1_000;

    private final EventLoop loop;
    private final Consumer<LockTurns> onUnused;
    private final Set<LockTurns> changed = new LinkedHashSet<>();
    private long arrivals;
    private boolean isInStep;

    TurnOrder(EventLoop loop, Consumer<LockTurns> onUnused) {
        this.loop = loop;
        this.onUnused = onUnused;
    }

    void add(AcquireCall call) {
        call.place().arrival = ++arrivals;
        call.turns().forEach(lock -> lock.waiting().add(call));
        onChange(call.turns());
    }

    /**
     * Decides about a call that will not wait for other calls. If it is next, it moves to the front of its queues, because an open list
     * that it has overtaken may close before the locks are free.
     *
     * @return whether the call has its turn as soon as the service has replied to those before it
     */
    boolean admitIfNext(AcquireCall call) {
        boolean isNext = usersOf(call).findAny().isEmpty() && isFirst(call);
        if (isNext) {
            call.turns().forEach(lock -> lock.moveToFront(call));
        }
        return isNext;
    }

    void onChange(Collection<LockTurns> locks) {
        inOneStep(() -> changed.addAll(locks));
    }

    /** Makes the change, and then gives calls their turns. A call may end at once, so this is a loop where recursion would overflow. */
    void inOneStep(Runnable change) {
        if (isInStep) {
            change.run();
            return;
        }
        isInStep = true;
        try {
            change.run();
            while (!changed.isEmpty()) {
                LockTurns lock = changed.iterator().next();
                changed.remove(lock);
                advance(lock);
            }
        } finally {
            isInStep = false;
        }
    }

    private void advance(LockTurns lock) {
        AcquireCall first = firstOf(lock).orElse(null);
        if (first == null) {
            if (lock.isFree() && lock.waiting().isEmpty()) {
                onUnused.accept(lock);
            }
        } else if (first.turns().stream().allMatch(LockTurns::isFree) && isFirst(first)) {
            begin(first);
        } else if (first.turns().size() > 1 && usersOf(first).findAny().isPresent()) {
            openLater(first);
        }
    }

    private void begin(AcquireCall call) {
        call.place().cancelTimer();
        for (LockTurns lock : call.turns()) {
            lock.reserveFor(call);
            // The lists behind it are open now.
            lock.waiting().stream()
                    .filter(other -> other.turns().size() > 1)
                    .forEach(list -> changed.addAll(list.turns()));
        }
        call.acquire();
    }

    private void openLater(AcquireCall list) {
        Place place = list.place();
        if (place.timer.isEmpty()) {
            place.timer = Optional.of(loop.schedule(place.closedMillis, () -> {
                place.timer = Optional.empty();
                place.closedMillis *= 2;
                place.awaited = usersOf(list).boxed().toList();
                onChange(list.turns());
            }));
        }
    }

    private static boolean isFirst(AcquireCall call) {
        return call.turns().stream().allMatch(lock -> firstOf(lock).equals(Optional.of(call)));
    }

    private static Optional<AcquireCall> firstOf(LockTurns lock) {
        return lock.waiting().stream().filter(call -> !isOpenList(call)).findFirst();
    }

    private static boolean isOpenList(AcquireCall call) {
        Place place = call.place();
        return call.turns().size() > 1
                && usersOf(call).anyMatch(arrival -> arrival < place.arrival || place.awaited.contains(arrival));
    }

    /** The arrivals of the calls that have one of the locks of this call. */
    private static LongStream usersOf(AcquireCall call) {
        return call.turns().stream().flatMapToLong(lock -> lock.userArrival().stream());
    }
}
