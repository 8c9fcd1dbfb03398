// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.util.concurrent.TimeUnit;

/** Measures how long a test's steps took, so that it can check a countdown without assuming that the machine is fast. */
public final class Stopwatch {

    /** The clocks of the service and its clients count whole milliseconds. */
    private static final long ROUNDING_MILLIS = 2;

    private final long startNanos = System.nanoTime();

    /** An upper bound of the time since this stopwatch was created. */
    public long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) + ROUNDING_MILLIS;
    }
}
