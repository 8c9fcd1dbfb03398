// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.time.TimerWheel;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/**
 * Admits the logins that resume a session, a limited number at a time. When all clients of a lost node arrive at once, each admitted login
 * therefore finishes well within its timeout, and one that waits has cost the shards nothing.
 *
 * <p>Urgent logins go first. A login whose connection has ended is dropped, and one that has waited too long is refused. Confined to the
 * gateway's context.
 *
 * <p>The client says whether its login is urgent, because the gateway could find that out only by asking the shards, which is the work
 * being queued. A false claim gains only a place in the queue.
 */
final class LoginQueue {

    /** With the time of the login itself, this stays below the ten seconds after which clients give a connection up. */
    private static final int WAIT_MILLIS_MAX = 5_000;

    private static final int STARTS_PER_TURN_MAX = 50;

    private record Waiting(Login login, long sinceMillis) {}

    private final Context context;
    private final TimerWheel timers;
    private final int underWayMax;
    private final Set<Login> underWay = new LinkedHashSet<>();
    private final Queue<Waiting> urgent = new ArrayDeque<>();
    private final Queue<Waiting> others = new ArrayDeque<>();
    private boolean isStartScheduled;

    LoginQueue(Context context, TimerWheel timers, int underWayMax) {
        this.underWayMax = underWayMax;
        this.context = context;
        this.timers = timers;
    }

    void add(Login login, boolean isUrgent) {
        if (isEmpty() && underWay.size() < underWayMax) {
            start(login);
        } else {
            (isUrgent ? urgent : others).add(new Waiting(login, timers.millis()));
            login.onQueued();
        }
    }

    int waitingCount() {
        return urgent.size() + others.size();
    }

    private boolean isEmpty() {
        return waitingCount() == 0;
    }

    private void start(Login login) {
        underWay.add(login);
        login.begin();
    }

    /** The login needs nothing more from the shards. Does nothing when it is called again. */
    void onFinished(Login login) {
        if (underWay.remove(login)) {
            scheduleStart();
        }
    }

    private void scheduleStart() {
        if (!isStartScheduled && !isEmpty() && underWay.size() < underWayMax) {
            isStartScheduled = true;
            context.runOnContext(v -> startWaiting());
        }
    }

    private void startWaiting() {
        isStartScheduled = false;
        for (int i = 0; i < STARTS_PER_TURN_MAX && !isEmpty() && underWay.size() < underWayMax; i++) {
            Login next = (urgent.isEmpty() ? others : urgent).remove().login;
            if (!next.isAbandoned()) {
                start(next);
            }
        }
        scheduleStart();
    }

    /** Refuses the logins that have waited too long, and completes those that lack only shards that are down. Called periodically. */
    void sweep() {
        List.copyOf(underWay).forEach(Login::finishIfComplete);
        long oldestMillis = timers.millis() - WAIT_MILLIS_MAX;
        for (Queue<Waiting> queue : List.of(urgent, others)) {
            while (!queue.isEmpty() && queue.element().sinceMillis <= oldestMillis) {
                queue.remove().login.refuseAsOverloaded();
            }
        }
    }
}
