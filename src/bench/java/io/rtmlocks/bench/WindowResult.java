// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.EnumMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** What a window counted and timed. For one thread. */
final class WindowResult {
    private static final int DIGITS = 3;

    final Histogram latencies = new Histogram(DIGITS);
    private final long startNanos = System.nanoTime();
    private long endNanos;
    private long operations;

    void countOperation() {
        operations++;
    }

    void countOperation(long latencyNanos) {
        operations++;
        latencies.recordValue(latencyNanos);
    }

    void finish() {
        endNanos = System.nanoTime();
    }

    /** @param serverMillis processor time of the servers meanwhile, {@code clientMillis} of the clients */
    Map<Measure, Double> values(long serverMillis, long clientMillis) {
        if (operations == 0) {
            throw new IllegalStateException("nothing was done in this window");
        }
        Map<Measure, Double> values = new EnumMap<>(Measure.class);
        values.put(Measure.OPS_PER_SECOND, operations * 1e9 / (endNanos - startNanos));
        values.put(Measure.SERVER_CPU_MICROS, serverMillis * 1e3 / operations);
        values.put(Measure.CLIENT_CPU_MICROS, clientMillis * 1e3 / operations);
        values.put(Measure.P50_MICROS, latencies.getValueAtPercentile(50) / 1e3);
        values.put(Measure.P99_MICROS, latencies.getValueAtPercentile(99) / 1e3);
        return values;
    }
}
