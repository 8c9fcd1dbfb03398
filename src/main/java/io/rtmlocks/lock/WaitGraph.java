// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.LockView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The wait-for graph of a channel, which is used to find deadlocks (protocol/locks.md#deadlocks). It has three kinds of node: a
 * {@code Wait} is one waiting request, a {@code Room} is a free place in a lock, and {@code Waits} stands for all waiting requests of a
 * session.
 *
 * <pre>
 * node   | cannot proceed until these nodes do
 * -------+---------------------------------------------------------------------------------------------
 * Wait   | the Room of each requested lock that is occupied, and the first online Wait in each of its queues
 * Room   | the Waits of every owner; for a place in a shared lock, only of enough owners to free one place
 * Waits  | each Wait of its session in the channel: a session is assumed to release nothing while it waits
 * </pre>
 *
 * <p>A cycle that contains an edge between two waits exists only because of the order of a queue. It is resolved by letting a wait
 * {@linkplain #mayPass overtake} the others. A cycle that leads only through owners is a {@linkplain #deadlocks deadlock}. An offline owner
 * is never part of a cycle, because its locks expire. Neither is a wait for a moderated lock, which its host can end at any time.
 *
 * <p>The graph contains only the nodes that can be reached from the given sessions and locks, so its cost depends on the sessions involved.
 */
final class WaitGraph {

    private static final WaitGraph EMPTY = new WaitGraph(List.of(), true);

    private static final Comparator<Waiter> ARRIVAL_ORDER = Comparator.comparingLong(Waiter::arrival)
            .thenComparing(waiter -> waiter.session.id)
            .thenComparingLong(waiter -> waiter.requestId);

    private sealed interface Node {}

    private record Wait(Waiter waiter) implements Node {}

    /** @param isSeat whether the waiter can share the lock with its current owners, and so needs only one free place */
    private record Room(Lock lock, boolean isSeat) implements Node {

        static Room of(Lock lock, Waiter waiter) {
            return new Room(lock, waiter.terms.isShared() && lock.isShared());
        }
    }

    private record Waits(Session session, Channel channel) implements Node {}

    private final Collection<Node> starts;

    /**
     * Whether the graph includes shared owners and the order of queues. False when replaying commands of earlier releases, which considered
     * only exclusive owners, and reported only cycles through {@link #starts}.
     */
    private final boolean isComplete;

    private final Dependencies<Node> graph;
    private final BiPredicate<Node, Node> isOnSameCycle;

    private WaitGraph(Collection<Node> starts, boolean isComplete) {
        this.starts = starts;
        this.isComplete = isComplete;
        this.graph = new Dependencies<>(starts, this::needsOf);
        this.isOnSameCycle = graph.cycles();
    }

    /** @return a graph with every cycle that a change to these sessions and locks may have created, or may have made resolvable */
    static WaitGraph around(Collection<Session> sessions, Collection<Lock> locks, boolean isComplete) {
        Set<Node> starts = new HashSet<>();
        for (Session session : sessions) {
            session.waiters.values().forEach(waiter -> starts.add(new Waits(session, waiter.lock.channel())));
        }
        for (Lock lock : locks) {
            Waiter first = lock.queue.firstOnline();
            if (first == null) {
                continue;
            }
            if (first.hasList) {
                starts.add(new Wait(first));
            }
            lock.waitingGrants().forEach(grant -> starts.add(new Waits(grant.session, lock.channel())));
            Grant grant = lock.firstGrant();
            if (grant != null && grant.isKept()) {
                lock.queue.stream()
                        .filter(waiter -> waiter.isKeptFor(lock))
                        .forEach(waiter -> starts.add(new Wait(waiter)));
            }
        }
        return starts.isEmpty() ? EMPTY : new WaitGraph(starts, isComplete);
    }

    /** @return a test of whether a wait in the channel is part of a deadlock, or is blocked by one */
    static Predicate<Waiter> stuckIn(Channel channel) {
        if (channel.locks.values().stream()
                .allMatch(lock -> lock.queue.isEmpty() || lock.waitingGrants().isEmpty())) {
            return _ -> false;
        }
        List<Node> waits = channel.locks.values().stream()
                .flatMap(lock -> lock.queue.stream().limit(LockView.QUEUE_SHOWN_MAX))
                .<Node>map(Wait::new)
                .toList();
        WaitGraph all = new WaitGraph(waits, true);
        Set<Node> stuck = all.graph
                .filter((node, needed) -> !isOrder(node, needed) || !all.isOnSameCycle.test(node, needed))
                .stuck(WaitGraph::toleranceOf);
        return waiter -> stuck.contains(new Wait(waiter));
    }

    private List<Node> needsOf(Node node) {
        if (node instanceof Wait wait) {
            return needsOf(wait.waiter);
        }
        if (node instanceof Room room) {
            return room.lock.waitingGrants().stream()
                    .filter(grant -> isComplete || !grant.terms.isShared())
                    .<Node>map(grant -> new Waits(grant.session, room.lock.channel()))
                    .toList();
        }
        Waits waits = (Waits) node;
        return waits.session.waiters.values().stream()
                .filter(waiter -> waiter.lock.channel() == waits.channel)
                .<Node>map(Wait::new)
                .toList();
    }

    private List<Node> needsOf(Waiter waiter) {
        List<Node> needs = new ArrayList<>();
        for (Lock lock : waiter.locks) {
            if (waiter.isKeptFor(lock) || lock.limits.isModerated()) {
                continue;
            }
            if (!lock.hasRoom(waiter.terms.isShared())) {
                needs.add(Room.of(lock, waiter));
            }
            Waiter first = lock.queue.firstOnline();
            if (isComplete && waiter.session.online && first != null && first != waiter) {
                needs.add(new Wait(first));
            }
        }
        return needs;
    }

    /** Whether the edge exists only because one waiter is behind another in a queue. */
    private static boolean isOrder(Node node, Node needed) {
        return node instanceof Wait && needed instanceof Wait;
    }

    private static long toleranceOf(Node node) {
        return node instanceof Room room && room.isSeat ? room.lock.limits.maxHolders() - 1 : 0;
    }

    private Stream<Waiter> waiters() {
        return graph.nodes().stream().filter(Wait.class::isInstance).map(node -> ((Wait) node).waiter);
    }

    /** @return the waiters that are blocked, directly or indirectly, by their own session, in the order of their arrival */
    List<Waiter> waitersOnCycles() {
        return graph.nodes().isEmpty()
                ? List.of()
                : waiters()
                        .filter(waiter -> isOnCycleWith(waiter, waiter))
                        .sorted(ARRIVAL_ORDER)
                        .toList();
    }

    private boolean isOnCycleWith(Waiter other, Waiter waiter) {
        return isOnSameCycle.test(new Wait(other), new Waits(waiter.session, waiter.lock.channel()));
    }

    /**
     * Whether the waiter may overtake the waiters ahead of it. Each of its locks must meet one of two conditions. Either the lock is kept
     * for the waiter's user. Or the lock has room, and the first waiter in its queue is blocked by this waiter's session, directly or
     * indirectly.
     */
    boolean mayPass(Waiter waiter) {
        return waiter.locks.stream()
                .allMatch(lock -> waiter.isKeptFor(lock)
                        || (lock.hasRoom(waiter.terms.isShared())
                                && isOnCycleWith(Objects.requireNonNull(lock.queue.firstOnline()), waiter)));
    }

    /** @return the deadlocked waiters, each with the oldest grant that blocks it and is part of the same deadlock */
    Map<Waiter, Grant> deadlocks() {
        if (graph.nodes().isEmpty()) {
            return Map.of();
        }
        Dependencies<Node> ownership = graph.filter((node, needed) -> !isOrder(node, needed));
        BiPredicate<Node, Node> isOnOwnersCycle = ownership.cycles();
        Set<Node> stuck = ownership.filter(isOnOwnersCycle).stuck(WaitGraph::toleranceOf);
        BiPredicate<Node, Node> isStuckOn =
                (node, needed) -> stuck.contains(needed) && isOnOwnersCycle.test(node, needed);
        Map<Room, Grant> firstGrants = new HashMap<>();
        Map<Waiter, Grant> deadlocks = new HashMap<>();
        waiters().forEach(waiter -> {
            Wait wait = new Wait(waiter);
            if (stuck.contains(wait)
                    && (isComplete || starts.stream().anyMatch(start -> isOnOwnersCycle.test(start, wait)))) {
                Room room = (Room) needsOf(waiter).stream()
                        .filter(needed -> needed instanceof Room && isStuckOn.test(wait, needed))
                        .findFirst()
                        .orElseThrow();
                deadlocks.put(waiter, firstGrants.computeIfAbsent(room, _ -> firstGrant(room, isStuckOn)));
            }
        });
        return Collections.unmodifiableMap(deadlocks);
    }

    private static Grant firstGrant(Room room, BiPredicate<Node, Node> isStuckOn) {
        return room.lock.waitingGrants().stream()
                .filter(grant -> isStuckOn.test(room, new Waits(grant.session, room.lock.channel())))
                .min(Comparator.comparingLong(grant -> grant.fencingToken))
                .orElseThrow();
    }
}
