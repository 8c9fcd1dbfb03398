// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.lock.model.LockEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Estimates how much longer a waiter will wait, based on how long recent owners held the lock.
 *
 * <p>There is no estimate when it would be unreliable: when the lock has been held fewer than {@value #HOLDS_MIN} times before, when the
 * upper quartile of the hold times is more than {@value #SPREAD_MAX} times the lower one, when the present owner has held the lock longer
 * than any recent owner, and for a shared or a moderated lock.
 *
 * @param typicalMillis the median hold time
 * @param leftMillis how much longer the present owner is expected to hold the lock
 * @param validMillis the time until the present hold exceeds all recent ones, which invalidates the estimate; 0 when there is no estimate
 */
record WaitEstimate(long typicalMillis, long leftMillis, long validMillis) {

    private static final int HOLDS_MIN = 3;
    private static final int HOLDS_MAX = 10;
    private static final int SPREAD_MAX = 4;
    static final WaitEstimate NONE = new WaitEstimate(0, 0, 0);

    /** @param transitions the events of the lock, the oldest first */
    static WaitEstimate of(List<LockEvent> transitions, long nowUtcMillis) {
        List<Long> holds = new ArrayList<>();
        LockEvent acquired = null;
        for (LockEvent event : transitions) {
            if (event.isShared()) {
                return NONE;
            }
            if (event.type() == LockEvent.Type.ACQUIRED) {
                acquired = event;
            } else if (acquired != null && event.fencingToken() == acquired.fencingToken()) {
                holds.add(Math.max(1, event.utcMillis() - acquired.utcMillis()));
                acquired = null;
            }
        }
        long[] latest = holds.stream()
                .skip(Math.max(0, holds.size() - HOLDS_MAX))
                .mapToLong(Long::longValue)
                .toArray();
        return acquired == null || latest.length < HOLDS_MIN ? NONE : of(latest, nowUtcMillis - acquired.utcMillis());
    }

    private static WaitEstimate of(long[] holds, long heldMillis) {
        Arrays.sort(holds);
        long typicalMillis = holds[holds.length / 2];
        long validMillis = holds[holds.length - 1] - heldMillis + 1;
        boolean isGuess = holds[holds.length * 3 / 4] > SPREAD_MAX * holds[holds.length / 4] || validMillis <= 0;
        return isGuess ? NONE : new WaitEstimate(typicalMillis, Math.max(1, typicalMillis - heldMillis), validMillis);
    }

    /**
     * @param position in the queue; 1 is next
     * @return 0 when there is no estimate
     */
    long millisAt(int position) {
        return leftMillis + (position - 1) * typicalMillis;
    }
}
