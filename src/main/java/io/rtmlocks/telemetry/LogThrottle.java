// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Protects the log from floods: the same line is repeated after {@value #REPEAT_AFTER_SECONDS} seconds at the earliest, and in that
 * time there are at most {@value #ENTRIES_MAX} different ones. Thread-safe.
 */
public final class LogThrottle {

    private static final int REPEAT_AFTER_SECONDS = 30;
    private static final int ENTRIES_MAX = 256;

    private final LongSupplier monotonicNanos;
    private final Map<String, Long> loggedAtNanos = new LinkedHashMap<>();

    public LogThrottle(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    /** @param entry a key for the line; lines with the same key count as repetitions */
    public synchronized boolean shouldLog(String entry) {
        long nowNanos = monotonicNanos.getAsLong();
        long repeatAfterNanos = TimeUnit.SECONDS.toNanos(REPEAT_AFTER_SECONDS);
        Iterator<Long> oldestFirst = loggedAtNanos.values().iterator();
        while (oldestFirst.hasNext() && nowNanos - oldestFirst.next() >= repeatAfterNanos) {
            oldestFirst.remove();
        }
        return loggedAtNanos.size() < ENTRIES_MAX && loggedAtNanos.putIfAbsent(entry, nowNanos) == null;
    }
}
