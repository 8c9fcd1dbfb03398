// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.function.Supplier;

/**
 * Translates between the monotonic clock of the current leader and <em>table time</em>, in which a table keeps its times in memory. When
 * the leader changes, only the offset between the two changes, instead of every deadline, wait and cached reply. Snapshots store times on
 * the leader's clock, so the offset is not part of the replicated state.
 */
final class TableClock {

    private long offsetMillis;

    long toLeader(long tableMillis) {
        return tableMillis + offsetMillis;
    }

    long toTable(long leaderMillis) {
        return leaderMillis - offsetMillis;
    }

    /** Shifts all times in the table by this amount. */
    void shift(long millis) {
        offsetMillis += millis;
    }

    /** Returns a clock with the current offset, which later calls of {@link #shift} on this clock do not change. */
    TableClock copy() {
        TableClock copy = new TableClock();
        copy.offsetMillis = offsetMillis;
        return copy;
    }

    /**
     * Runs the reader with the offset of an earlier {@link #copy}, so that it sees the table's times as they were when the copy was made.
     */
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
