// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.time.TimerWheel;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The seconds in which the owners and waiters of a lost node arrive at this gateway in large numbers. Their logins have a deadline, so the
 * other work of that node's clients is deferred: the logins of watchers, and {@linkplain DeferredSubscribes subscriptions}.
 *
 * <p>The {@link LoginQueue} cannot do this, because most owners are not in it yet: they are still waiting for their handshakes. Confined to
 * the gateway's context.
 */
final class OwnerRush {

    /** A rush is over when no owner has arrived for this long. */
    static final int QUIET_MILLIS = 500;

    /** About the time that the owners of a dead machine have left once they have noticed. */
    static final int DEFERRAL_MILLIS_MAX = 4_000;

    /** Leaves time for the heartbeats of the owners. */
    static final int TASKS_PER_TICK_MAX = 50;

    private record Deferred(Runnable task, long dueMillis) {}

    private final TimerWheel timers;
    private final int ownersMin;
    private final Queue<Deferred> deferred = new ArrayDeque<>();
    private int owners;
    private long endMillis = Long.MIN_VALUE;
    private boolean isTickScheduled;

    /** @param ownersMin how many must arrive without a pause to make a rush */
    OwnerRush(TimerWheel timers, int ownersMin) {
        this.timers = timers;
        this.ownersMin = ownersMin;
    }

    void onOwnerArrived() {
        long nowMillis = timers.millis();
        owners = nowMillis < endMillis ? owners + 1 : 1;
        endMillis = nowMillis + QUIET_MILLIS;
    }

    boolean isUnderWay() {
        return owners >= ownersMin && timers.millis() < endMillis;
    }

    /** Runs the task after the rush, or once it has waited for {@value #DEFERRAL_MILLIS_MAX} ms. Tasks keep their order. */
    void defer(Runnable task) {
        deferred.add(new Deferred(task, timers.millis() + DEFERRAL_MILLIS_MAX));
        scheduleTick();
    }

    private void scheduleTick() {
        if (!isTickScheduled && !deferred.isEmpty()) {
            isTickScheduled = true;
            timers.after(1, this::runDueTasks);
        }
    }

    private void runDueTasks() {
        isTickScheduled = false;
        scheduleTick();
        for (int i = 0; i < TASKS_PER_TICK_MAX && hasDueTask(); i++) {
            deferred.remove().task.run();
        }
    }

    private boolean hasDueTask() {
        return !deferred.isEmpty() && (!isUnderWay() || deferred.element().dueMillis <= timers.millis());
    }
}
