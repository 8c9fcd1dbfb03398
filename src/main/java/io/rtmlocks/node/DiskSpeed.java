// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import java.util.function.LongSupplier;

/**
 * Decides whether a disk is slow, from the duration of its latest syncs. One long sync is not enough, because it may be a pause of the
 * process. Thread-safe.
 */
final class DiskSpeed {
    /** A failover needs about ten syncs in a row. If each takes longer than this, owners can lose their locks. */
    static final long SLOW_MILLIS = 250;

    /** A throttled disk is fast in bursts, so it counts as slow for this much longer. */
    static final long RECOVERY_MILLIS = 10_000;

    private static final int SAMPLES = 5;
    private static final long SAMPLE_MILLIS_MAX = 3 * SLOW_MILLIS;

    private final LongSupplier monotonicMillis;
    private final long[] samples = new long[SAMPLES];
    private int next;
    private long sumMillis;
    private long slowUntilMillis = Long.MIN_VALUE;

    DiskSpeed(LongSupplier monotonicMillis) {
        this.monotonicMillis = monotonicMillis;
    }

    synchronized void onSync(long millis) {
        if (areSamplesSlow()) {
            slowUntilMillis = monotonicMillis.getAsLong() + RECOVERY_MILLIS;
        }
        long sample = Math.min(millis, SAMPLE_MILLIS_MAX);
        sumMillis += sample - samples[next];
        samples[next] = sample;
        next = (next + 1) % SAMPLES;
    }

    synchronized boolean isSlow() {
        return areSamplesSlow() || monotonicMillis.getAsLong() < slowUntilMillis;
    }

    private boolean areSamplesSlow() {
        return sumMillis >= SAMPLES * SLOW_MILLIS;
    }
}
