// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.time;

import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The clocks and the random source of a node. A simulation replaces them.
 *
 * @param utcMillis the wall clock
 * @param nanos a monotonic clock; its values are meaningless on other machines
 * @param cpuNanos the CPU time of the calling thread
 * @param random a thread-safe source
 */
public record NodeClocks(LongSupplier utcMillis, LongSupplier nanos, LongSupplier cpuNanos, Random random) {

    /** The clocks of this machine. */
    public static final NodeClocks SYSTEM = new NodeClocks(
            System::currentTimeMillis,
            BootClock.SYSTEM,
            ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime,
            new SecureRandom());

    /** A process that has not run for this long counts as suspended. */
    private static final long PROCESS_PAUSE_MILLIS = 3_000;

    /** Creates clocks whose CPU time is always zero. */
    public NodeClocks(LongSupplier utcMillis, LongSupplier nanos, Random random) {
        this(utcMillis, nanos, () -> 0, random);
    }

    /** Monotonic milliseconds. They include the time for which the process or the machine is suspended. */
    public long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }

    /**
     * Creates a clock for timeouts, which does not count the time for which this process was paused. Only one thread may use it.
     *
     * @param graceMillis how much longer the clock stands still after a pause, so that clients have time to show that they are alive
     */
    public ShardClock clock(long graceMillis) {
        return new ShardClock(utcMillis, nanos, PROCESS_PAUSE_MILLIS, graceMillis);
    }
}
