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
import java.util.Set;

/**
 * The waits of a channel that form a circle through one session: each is for a lock whose owner waits as well, and the last owner is the
 * first session. None of them can end by itself.
 *
 * <p>Follows waits from the session on, so that the cost depends on the sessions involved and not on the channel. {@link Deadlocks} looks
 * at a whole channel, and also finds who waits behind a circle. Both ignore owners that are offline or share their lock.
 */
final class WaitCircle {

    private static final Comparator<BlockedWait> ORDER = Comparator.comparing(
                    (BlockedWait wait) -> wait.waiter.session.id)
            .thenComparingLong(wait -> wait.waiter.requestId);

    private final Session start;
    private final ChannelKey channel;
    private final Map<Session, List<BlockedWait>> waits = new HashMap<>();

    /** A wait for a lock that another session owns. */
    private record BlockedWait(Waiter waiter, Lock lock, Session owner) {}

    private WaitCircle(Session start, ChannelKey channel) {
        this.start = start;
        this.channel = channel;
    }

    /** Tells each session in a circle through one of these, once for each wait. */
    static void tellSessions(Set<Session> candidates, ApplyContext context) {
        List<BlockedWait> found = new ArrayList<>();
        for (Session session : candidates) {
            Set<ChannelKey> channels = new HashSet<>();
            for (Waiter waiter : session.waiters.values()) {
                if (channels.add(waiter.lock.channelKey())) {
                    new WaitCircle(session, waiter.lock.channelKey()).addNewWaits(found);
                }
            }
        }
        found.sort(ORDER);
        found.forEach(wait -> context.effects.add(new Effect.Deadlocked(
                wait.waiter.session.gateway,
                wait.waiter.session.id,
                wait.lock.channelKey(),
                wait.lock.name(),
                wait.waiter.requestId,
                wait.owner.userId,
                context.moment.utcMillis())));
    }

    private void addNewWaits(List<BlockedWait> found) {
        Set<Session> circle = findCircle();
        for (Session session : circle) {
            for (BlockedWait wait : waitsOf(session)) {
                if (circle.contains(wait.owner) && !wait.waiter.isToldOfDeadlock) {
                    wait.waiter.isToldOfDeadlock = true;
                    found.add(wait);
                }
            }
        }
    }

    /** @return the sessions from which waits lead back to the first one, which is among them; empty when none does */
    private Set<Session> findCircle() {
        Map<Session, List<Session>> waitingFor = new HashMap<>();
        Deque<Session> next = new ArrayDeque<>(List.of(start));
        while (!next.isEmpty()) {
            Session session = next.remove();
            if (waits.containsKey(session)) {
                continue;
            }
            for (BlockedWait wait : waitsOf(session)) {
                next.add(wait.owner);
                waitingFor
                        .computeIfAbsent(wait.owner, owner -> new ArrayList<>())
                        .add(session);
            }
        }
        Set<Session> circle = new LinkedHashSet<>();
        next.add(start);
        while (!next.isEmpty()) {
            for (Session session : waitingFor.getOrDefault(next.remove(), List.of())) {
                if (circle.add(session)) {
                    next.add(session);
                }
            }
        }
        return circle;
    }

    private List<BlockedWait> waitsOf(Session session) {
        return waits.computeIfAbsent(session, this::blockedWaits);
    }

    private List<BlockedWait> blockedWaits(Session session) {
        List<BlockedWait> blocked = new ArrayList<>();
        for (Waiter waiter : session.waiters.values()) {
            for (Lock lock : waiter.lock.channelKey().equals(channel) ? waiter.locks : List.<Lock>of()) {
                Owner owner = lock.owner();
                if (owner != null && owner.isBlocking() && owner.session != session) {
                    blocked.add(new BlockedWait(waiter, lock, owner.session));
                }
            }
        }
        return blocked;
    }
}
