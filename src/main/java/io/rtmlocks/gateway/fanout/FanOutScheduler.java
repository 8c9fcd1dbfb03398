// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.fanout;

import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/**
 * Spreads the writes to subscribers over turns of the event loop, so that a crowd on one channel delays neither other channels nor the
 * shards on the same thread. Jobs take turns. Confined to the gateway's context.
 */
final class FanOutScheduler {

    /** Up to this many subscribers get their snapshots immediately, in the same write as their replies. */
    private static final int FEW_SUBSCRIBERS = 4;

    /** Writes that can be interrupted. */
    interface Job {

        /** @return how much of the budget is left, which is 0 or less if the job has to be continued */
        int proceed(int budget);
    }

    private final Context context;
    private final int writesPerTurn;
    private final Queue<Job> jobs = new ArrayDeque<>();
    private final Queue<Subscriber> urgent = new ArrayDeque<>();
    private boolean isScheduled;

    FanOutScheduler(Context context, int writesPerTurn) {
        this.context = context;
        this.writesPerTurn = writesPerTurn;
    }

    /** Begins after the present turn, so that one job covers all events of that turn. */
    void add(Job job) {
        jobs.add(job);
        if (!isScheduled) {
            isScheduled = true;
            context.runOnContext(v -> runTurn());
        }
    }

    /** Sends these subscribers their outstanding frames, without waiting for the next round of their channel. */
    void catchUp(List<Subscriber> subscribers) {
        if (subscribers.size() <= FEW_SUBSCRIBERS) {
            urgent.addAll(subscribers);
            return;
        }
        Iterator<Subscriber> remaining = subscribers.iterator();
        add(budget -> {
            int left = budget;
            while (left > 0 && remaining.hasNext()) {
                left -= remaining.next().catchUp();
            }
            return left;
        });
    }

    /** The gateway has handled a batch of effects. */
    void serveUrgent() {
        for (Subscriber next = urgent.poll(); next != null; next = urgent.poll()) {
            next.catchUp();
        }
    }

    private void runTurn() {
        try {
            int budget = writesPerTurn;
            while (budget > 0 && !jobs.isEmpty()) {
                Job job = jobs.remove();
                budget = job.proceed(budget);
                if (budget <= 0) {
                    jobs.add(job);
                }
            }
        } finally {
            isScheduled = !jobs.isEmpty();
            if (isScheduled) {
                // The event loop reads its sockets before a timer, but not before another task.
                context.owner().setTimer(1, id -> runTurn());
            }
        }
    }
}
