// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Effect;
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
import org.jspecify.annotations.Nullable;

/**
 * The final step of a command, which alone grants locks to waiters. The command only notes which locks it has touched, so none of its steps
 * can meet an owner that an earlier step has replaced.
 *
 * <pre>
 * 1. take-overs whose notice is over take the locks from their owners
 * 2. the waiter to whom an owner has released a lock gets it
 * 3. each touched lock goes to its waiters, as far as it has room
 * 4. waits that only the order of the queues keeps in a cycle pass the waiters before them; if any did, step 3 follows again
 * 5. sessions in the remaining cycles get DEADLOCK
 * </pre>
 */
sealed class Settlement permits LegacySettlement {

    private static final Comparator<Effect.Deadlocked> REPORT_ORDER =
            Comparator.comparing(Effect.Deadlocked::sessionId).thenComparingLong(Effect.Deadlocked::requestId);

    final ApplyContext context;
    private final Deque<Lock> locksToGrant = new ArrayDeque<>();
    private final Map<Lock, Lock.FormerOwner> formerOwners = new HashMap<>();
    private final Map<Lock, Grant> movedGrants = new HashMap<>();

    // Where a new cycle of waits may be
    private final Set<Lock> changedLocks = new LinkedHashSet<>();
    final Set<Session> changedSessions = new HashSet<>();

    private @Nullable Waiter heir;

    Settlement(ApplyContext context) {
        this.context = context;
    }

    /** The lock may have room for waiters, or its take-over may be due. */
    void touch(Lock lock) {
        grantLater(lock);
    }

    /** As {@link #touch}, for the places where {@link LegacySettlement} also waits for the end of the command. */
    final void grantLater(Lock lock) {
        if (locksToGrant.peekLast() != lock) {
            context.openScans.beforeChange(lock);
            locksToGrant.add(lock);
        }
    }

    /**
     * An owner has left the lock.
     *
     * @param newHeir the waiter that comes before all others, null for none
     */
    void onOwnerGone(Lock lock, Lock.FormerOwner former, @Nullable Waiter newHeir) {
        formerOwners.put(lock, former);
        serveFirst(lock, newHeir);
        touch(lock);
    }

    void serveFirst(Lock lock, @Nullable Waiter waiter) {
        heir = waiter;
    }

    /** The grant has ended, and the lock moves to another session of its user, which waits at the head of the queue. */
    void onGrantMoved(Grant grant) {
        movedGrants.put(grant.lock, grant);
    }

    @Nullable
    Grant takeMovedGrant(Lock lock, Session session) {
        Grant moved = movedGrants.remove(lock);
        return moved != null && moved.session.userId.equals(session.userId) && !lock.isShared() ? moved : null;
    }

    /** The notice of the take-over is over, or its caller is back. */
    void onTakeOverDue(TakeOver takeOver) {
        touch(takeOver.caller.lock);
    }

    /** @return the owner that has left the lock in this command */
    Lock.FormerOwner formerOwnerOf(Lock lock) {
        return formerOwners.getOrDefault(lock, Lock.FormerOwner.NONE);
    }

    /** The lock has other owners than before, or another waiter is the first. */
    void scheduleCycleCheck(Lock lock) {
        changedLocks.add(lock);
    }

    /** The session owns or waits for more than before. */
    void scheduleCycleCheck(Session session) {
        if (!session.waiters.isEmpty() && !session.ownedLocks.isEmpty()) {
            context.openScans.beforeChangeOfWaits(session);
            changedSessions.add(session);
        }
    }

    void run() {
        for (Lock lock : List.copyOf(locksToGrant)) {
            if (lock.takeOver != null) {
                boolean unused = lock.takeOver.complete(context);
            }
        }
        if (heir != null) {
            heir.grantLocks(heir.lock, context);
        }
        WaitGraph graph;
        do {
            grantTouchedLocks();
            graph = WaitGraph.around(changedSessions, changedLocks, true);
        } while (resolveCycles(graph));
        reportCycles(graph);
    }

    final void grantTouchedLocks() {
        while (!locksToGrant.isEmpty()) {
            Lock lock = locksToGrant.remove();
            scheduleCycleCheck(lock);
            lock.grantToWaiters(context);
        }
    }

    /** @return whether a wait was granted */
    private boolean resolveCycles(WaitGraph graph) {
        boolean hasGranted = false;
        if (!context.grantsPaused) {
            for (Waiter waiter : graph.waitersOnCycles()) {
                if (graph.mayPass(waiter)) {
                    waiter.grantLocks(null, context);
                    hasGranted = true;
                }
            }
        }
        return hasGranted;
    }

    final void reportCycles(WaitGraph graph) {
        List<Effect.Deadlocked> events = new ArrayList<>();
        graph.deadlocks().forEach((waiter, grant) -> {
            if (!waiter.isToldOfDeadlock) {
                waiter.isToldOfDeadlock = true;
                events.add(new Effect.Deadlocked(
                        waiter.session.gateway,
                        waiter.session.id,
                        grant.lock.channelKey(),
                        grant.lock.name(),
                        waiter.requestId,
                        grant.session.userId,
                        context.moment.utcMillis()));
            }
        });
        events.sort(REPORT_ORDER);
        context.effects.addAll(events);
    }
}
