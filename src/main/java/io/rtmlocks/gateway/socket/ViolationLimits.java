// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import java.util.ArrayDeque;
import java.util.Queue;

/** Detects a client that keeps sending malformed frames, or requests over the rate limit. */
final class ViolationLimits {
    private static final long MINUTE_MILLIS = 60_000;
    private static final long RUN_GAP_MILLIS = 1_000;
    private static final long LONG_RUN_MILLIS = 5_000;
    private static final int BURST_FACTOR = 20;

    private final int badFramesPerMinute;
    private final int refusalsInARow;
    private final Queue<Long> badFramesMillis = new ArrayDeque<>(0); // most connections have none
    private long refusals;
    private long runStartMillis;
    private long lastRefusalMillis;

    ViolationLimits(int badFramesPerMinute, int refusalsInARow) {
        this.badFramesPerMinute = badFramesPerMinute;
        this.refusalsInARow = refusalsInARow;
    }

    /** @return whether the last minute has as many bad frames as the limit, this one included */
    boolean onBadFrame(long nowMillis) {
        while (!badFramesMillis.isEmpty() && nowMillis - badFramesMillis.element() >= MINUTE_MILLIS) {
            badFramesMillis.remove();
        }
        badFramesMillis.add(nowMillis);
        return badFramesMillis.size() >= badFramesPerMinute;
    }

    /**
     * Refusals less than {@value #RUN_GAP_MILLIS} ms apart form a run. A run is over the limit with {@code refusalsInARow} refusals in at
     * least {@value #LONG_RUN_MILLIS} ms, or with {@value #BURST_FACTOR} times as many in less. A short burst is thus refused, and only a
     * client that goes on is disconnected.
     *
     * @return whether the run is over the limit with this refusal
     */
    boolean onRateLimited(long nowMillis) {
        if (refusals == 0 || nowMillis - lastRefusalMillis > RUN_GAP_MILLIS) {
            refusals = 0;
            runStartMillis = nowMillis;
        }
        lastRefusalMillis = nowMillis;
        refusals++;
        boolean isLongRun = nowMillis - runStartMillis >= LONG_RUN_MILLIS;
        return refusals >= (isLongRun ? refusalsInARow : (long) BURST_FACTOR * refusalsInARow);
    }
}
