// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.ops;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects blocked event loops. Each probe submits a task to every loop and measures how long it waits.
 *
 * <p>The time of a blocked loop is counted in missed probes, not by a clock, so that a process that was suspended does not report all its
 * loops as blocked. It is confined to one thread.
 */
final class EventLoopMonitor {
    static final long PROBE_INTERVAL_MILLIS = 500;

    private final List<Probe> probes = new ArrayList<>();
    private final LongSupplier nanos;
    private final LongConsumer lagNanos;

    /**
     * @param nanos a monotonic clock
     * @param lagNanos receives the waiting time of each task, on its loop
     */
    EventLoopMonitor(Iterable<? extends Executor> loops, LongSupplier nanos, LongConsumer lagNanos) {
        this.nanos = nanos;
        this.lagNanos = lagNanos;
        loops.forEach(loop -> probes.add(new Probe(loop)));
    }

    /** Submits a task to every loop. Call it every {@value #PROBE_INTERVAL_MILLIS} ms. */
    void probeAll() {
        probes.forEach(Probe::probe);
    }

    /** The longest time for which a loop has been blocked; 0 if none is. */
    long stuckMillis() {
        return PROBE_INTERVAL_MILLIS
                * probes.stream().mapToLong(probe -> probe.missedProbes).max().orElse(0);
    }

    /** The thread of the loop that has been blocked for the longest time; null if none is, or it has never run a probe. */
    @Nullable
    Thread stuckThread() {
        return probes.stream()
                .filter(probe -> probe.missedProbes > 0)
                .max(Comparator.comparingLong(probe -> probe.missedProbes))
                .map(probe -> probe.thread)
                .orElse(null);
    }

    private final class Probe {
        private final Executor loop;
        private volatile boolean isPending;
        private volatile @Nullable Thread thread;
        private long missedProbes;

        Probe(Executor loop) {
            this.loop = loop;
        }

        void probe() {
            if (isPending) {
                missedProbes++;
                return;
            }
            missedProbes = 0;
            isPending = true;
            long submittedNanos = nanos.getAsLong();
            loop.execute(() -> {
                lagNanos.accept(nanos.getAsLong() - submittedNanos);
                thread = Thread.currentThread();
                isPending = false;
            });
        }
    }
}
