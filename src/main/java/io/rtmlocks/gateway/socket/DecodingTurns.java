// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.support.time.Slices;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the time spent on decoding large chunks of input from connections that have not logged in, to about half of a busy event loop's
 * time. One chunk can take a millisecond, so thousands of them in one turn would make every session wait for seconds. Confined to the event
 * loop.
 */
final class DecodingTurns {

    private static final long TURN_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long TURN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final Slices timers;
    private final LongSupplier nanos;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private long leftNanos = TURN_NANOS_MIN;
    private long lastEndNanos;
    private boolean isTurnScheduled;

    DecodingTurns(Slices timers, LongSupplier nanos) {
        this.timers = timers;
        this.nanos = nanos;
    }

    /** Runs the step at once if the turn has time left, and otherwise after those that are waiting. */
    void add(Runnable decoding) {
        waiting.add(decoding);
        proceed();
    }

    private void proceed() {
        while (leftNanos > 0 && !waiting.isEmpty()) {
            if (!isTurnScheduled) {
                timers.schedule(Slices.PAUSE_MILLIS, this::nextTurn);
                isTurnScheduled = true;
            }
            long startNanos = nanos.getAsLong();
            waiting.remove().run();
            lastEndNanos = nanos.getAsLong();
            leftNanos -= lastEndNanos - startNanos;
        }
    }

    private void nextTurn() {
        isTurnScheduled = false;
        leftNanos = Math.clamp(nanos.getAsLong() - lastEndNanos, TURN_NANOS_MIN, TURN_NANOS_MAX);
        proceed();
    }
}
