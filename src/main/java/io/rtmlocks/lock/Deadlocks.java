// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the waits of a channel that cannot end by themselves: each is for a lock whose owner waits as well, in a circle or behind one.
 *
 * <p>The search follows waits from some sessions on, so its cost depends on the sessions involved. It ignores an offline owner, because its
 * locks expire, and owners that share a lock, because one that leaves may be enough.
 */
final class Deadlocks {

    private static final Comparator<Wait> ORDER = Comparator.comparing((Wait wait) -> wait.waiter.session.id)
            .thenComparingLong(wait -> wait.waiter.requestId);

    private final Map<Session, List<Wait>> waitsBySession = new HashMap<>();
    private final Map<Session, List<Session>> waitersByOwner = new HashMap<>();

    /** A wait for a lock that another session owns. */
    private record Wait(Waiter waiter, Lock lock, Session owner) {
        Effect event(long utcMillis) {
            Session session = waiter.session;
            return new Effect.Deadlocked(
                    session.gateway,
                    session.id,
                    lock.channelKey(),
                    lock.name(),
                    waiter.requestId,
                    owner.userId,
                    utcMillis);
        }
    }

    /** Collects the waits of these sessions in the channel, those of the owners that they wait for, and so on. */
    private Deadlocks(ChannelKey channel, List<Session> sessions) {
        Deque<Session> next = new ArrayDeque<>(sessions);
        while (!next.isEmpty()) {
            Session session = next.remove();
            if (!waitsBySession.containsKey(session)) {
                List<Wait> waits = waitsOf(session, channel);
                waitsBySession.put(session, waits);
                for (Wait wait : waits) {
                    waitersByOwner
                            .computeIfAbsent(wait.owner, owner -> new ArrayList<>())
                            .add(session);
                    next.add(wait.owner);
                }
            }
        }
    }

    private static List<Wait> waitsOf(Session session, ChannelKey channel) {
        List<Wait> waits = new ArrayList<>();
        for (Waiter waiter : session.waiters.values()) {
            for (Lock lock : waiter.locks) {
                Owner owner = lock.owner();
                if (lock.channelKey().equals(channel)
                        && owner != null
                        && owner.isBlocking()
                        && owner.session != session) {
                    waits.add(new Wait(waiter, lock, owner.session));
                }
            }
        }
        return waits;
    }

    /** @return the deadlocked sessions among the owners of locks with waiters, and among the sessions that they wait for */
    static Set<Session> ownersIn(Channel channel) {
        List<Session> owners = channel.locks.values().stream()
                .filter(lock -> !lock.queue.isEmpty())
                .map(Lock::owner)
                .filter(Objects::nonNull)
                .map(owner -> owner.session)
                .toList();
        return new Deadlocks(channel.key, owners).deadlockedSessions();
    }

    /** Sets aside the sessions that wait for nothing, then those that wait for these alone, and so on. The others remain. */
    private Set<Session> deadlockedSessions() {
        Map<Session, Integer> waitCounts = new HashMap<>();
        waitsBySession.forEach((session, waits) -> waitCounts.put(session, waits.size()));
        Deque<Session> next = new ArrayDeque<>(waitCounts.keySet());
        while (!next.isEmpty()) {
            Session session = next.remove();
            if (waitCounts.remove(session, 0)) {
                waitersFor(session).forEach(waiter -> waitCounts.merge(waiter, -1, Integer::sum));
                next.addAll(waitersFor(session));
            }
        }
        return waitCounts.keySet();
    }

    /** Sends {@code DEADLOCK} to each session in a circle through one of these, once for each waiter. */
    static void reportCircles(Set<Session> candidates, ApplyContext context) {
        List<Wait> found = new ArrayList<>();
        for (Session session : candidates) {
            Set<ChannelKey> channels = new HashSet<>();
            session.waiters.values().forEach(waiter -> channels.add(waiter.lock.channelKey()));
            channels.forEach(channel -> new Deadlocks(channel, List.of(session)).addUnreported(session, found));
        }
        found.sort(ORDER);
        found.forEach(wait -> context.effects.add(wait.event(context.moment.utcMillis())));
    }

    private void addUnreported(Session start, List<Wait> found) {
        Set<Session> circle = circleThrough(start);
        for (Session session : circle) {
            for (Wait wait : waitsBySession.getOrDefault(session, List.of())) {
                if (circle.contains(wait.owner) && !wait.waiter.isToldOfDeadlock) {
                    wait.waiter.isToldOfDeadlock = true;
                    found.add(wait);
                }
            }
        }
    }

    /** @return the sessions whose waits lead back to the start, which is among them; empty when none do */
    private Set<Session> circleThrough(Session start) {
        Set<Session> circle = new LinkedHashSet<>();
        Deque<Session> next = new ArrayDeque<>(waitersFor(start));
        while (!next.isEmpty()) {
            Session session = next.remove();
            if (circle.add(session)) {
                next.addAll(waitersFor(session));
            }
        }
        return circle;
    }

    private List<Session> waitersFor(Session owner) {
        return waitersByOwner.getOrDefault(owner, List.of());
    }
}
