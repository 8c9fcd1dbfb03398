// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An action that is due at a time of the leader's monotonic clock. {@code serial} orders equal times, so that every
 * replica runs the actions in the same order.
 */
record Deadline(long dueMillis, long serial, Action action) implements Comparable<Deadline> {

    /** The action of a deadline; the deadline itself is over when it runs. */
    interface Action {
        void run(ApplyContext context);
    }

    @Override
    public int compareTo(Deadline other) {
        int timeOrder = Long.compare(dueMillis, other.dueMillis);
        return timeOrder != 0 ? timeOrder : Long.compare(serial, other.serial);
    }

    Snapshot.DeadlineState state() {
        return new Snapshot.DeadlineState(dueMillis, serial);
    }

    /** The pending deadlines of a table, the earliest first. */
    static final class Queue {

        private final TreeSet<Deadline> pending = new TreeSet<>();

        /** Deadlines whose action threw. They do not run until they are rescheduled. */
        private final TreeSet<Deadline> suspended = new TreeSet<>();

        private long lastSerial;

        /** @param lastSerial the highest serial that a deadline of the table has had */
        Queue(long lastSerial) {
            this.lastSerial = lastSerial;
        }

        /** @return the new deadline, for {@link #cancel} */
        Deadline schedule(long dueMillis, Action action) {
            return add(new Deadline(dueMillis, ++lastSerial, action));
        }

        Deadline add(Deadline deadline) {
            pending.add(deadline);
            return deadline;
        }

        /** @return the same deadline at another time; its rank among deadlines of equal time stays */
        Deadline reschedule(Deadline deadline, long dueMillis) {
            cancel(deadline);
            return add(new Deadline(dueMillis, deadline.serial, deadline.action));
        }

        void cancel(@Nullable Deadline deadline) {
            if (deadline != null && !pending.remove(deadline)) {
                suspended.remove(deadline);
            }
        }

        /** @return the deadlines that are due, the earliest first */
        List<Snapshot.DeadlineState> due(long nowMillis, int countMax) {
            return pending.stream()
                    .takeWhile(each -> each.dueMillis <= nowMillis)
                    .limit(countMax)
                    .map(Deadline::state)
                    .toList();
        }

        void suspend(Snapshot.DeadlineState state) {
            Deadline deadline = new Deadline(state.dueMillis(), state.serial(), context -> {});
            pending.remove(deadline);
            suspended.add(deadline);
        }

        List<Snapshot.DeadlineState> suspended() {
            return suspended.stream().map(Deadline::state).toList();
        }

        /** @return the earliest deadline if it is due, removed from the pending ones, else null */
        @Nullable
        Deadline pollDue(long nowMillis) {
            return nextDueMillis() <= nowMillis ? pending.pollFirst() : null;
        }

        /** @return when the earliest deadline is due, {@code Long.MAX_VALUE} when there is none */
        long nextDueMillis() {
            return pending.isEmpty() ? Long.MAX_VALUE : pending.first().dueMillis;
        }

        long lastSerial() {
            return lastSerial;
        }
    }
}
