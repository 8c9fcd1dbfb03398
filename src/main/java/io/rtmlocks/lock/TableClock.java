// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.function.Supplier;

/**
 * Translates between the monotonic clock of the present leader and the times that a table keeps in memory. When the leader changes,
 * one offset changes instead of every deadline, wait and cached reply. Snapshots have the times of the leader, so the offset is not part of
 * the replicated state.
 */
final class TableClock {

    private long offsetMillis;

    long toLeader(long tableMillis) {
        return tableMillis + offsetMillis;
    }

    long toTable(long leaderMillis) {
        return leaderMillis - offsetMillis;
    }

    /** All times of the table are so much later from now on. */
    void shift(long millis) {
        offsetMillis += millis;
    }

    /** A clock that later shifts do not affect. */
    TableClock copy() {
        TableClock copy = new TableClock();
        copy.offsetMillis = offsetMillis;
        return copy;
    }

    /** Reads times of the table as they were when the {@link #copy} was made. */
    <T> T readAsOf(TableClock earlier, Supplier<T> reader) {
        long presentMillis = offsetMillis;
        offsetMillis = earlier.offsetMillis;
        try {
            return reader.get();
        } finally {
            offsetMillis = presentMillis;
        }
    }
}
