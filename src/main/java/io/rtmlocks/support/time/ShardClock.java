// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.time;

import io.rtmlocks.lock.model.Moment;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock for timeouts of clients and locks. It does not count the time for which this process was paused, for example by a suspended
 * machine or a long garbage collection: no frame of a client could arrive then, so their timeouts must not expire.
 *
 * <p>If more than {@code pauseMillis} pass between two readings, the excess is a pause. After a pause the clock stands still for another
 * {@code graceMillis}, so that clients have time to show that they are alive. Another pause during this grace period restarts the grace
 * period. The clock must be read regularly; otherwise idle time counts as a pause.
 *
 * <p>Confined to one thread.
 */
public final class ShardClock {

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier utcMillis;
    private final LongSupplier nanos;
    private final long pauseMillis;
    private final long graceMillis;
    private long lastReadMillis;
    private long skippedMillis;
    private long lastReturnedMillis;
    private @Nullable Moment currentMoment;
    private long currentMomentReadMillis;

    /**
     * @param utcMillis the wall clock
     * @param nanos a monotonic clock, such as {@link BootClock#SYSTEM}
     */
    public ShardClock(LongSupplier utcMillis, LongSupplier nanos, long pauseMillis, long graceMillis) {
        this.utcMillis = utcMillis;
        this.nanos = nanos;
        this.pauseMillis = pauseMillis;
        this.graceMillis = graceMillis;
        this.lastReadMillis = Math.floorDiv(nanos.getAsLong(), NANOS_PER_MILLI);
        this.lastReturnedMillis = lastReadMillis;
    }

    /** The current moment. Calls within the same millisecond return the same instance. */
    public Moment now() {
        long millis = millis();
        if (currentMoment == null || lastReadMillis != currentMomentReadMillis) {
            currentMoment = new Moment(utcMillis.getAsLong(), millis);
            currentMomentReadMillis = lastReadMillis;
        }
        return currentMoment;
    }

    /** The monotonic clock, including pauses. */
    public long nanos() {
        return nanos.getAsLong();
    }

    /** Monotonic milliseconds without pauses. */
    public long millis() {
        long readMillis = Math.floorDiv(nanos.getAsLong(), NANOS_PER_MILLI);
        long elapsedMillis = readMillis - lastReadMillis;
        lastReadMillis = readMillis;
        if (elapsedMillis > pauseMillis) {
            skippedMillis = readMillis - lastReturnedMillis - pauseMillis + graceMillis;
        }
        lastReturnedMillis = Math.max(lastReturnedMillis, readMillis - skippedMillis);
        return lastReturnedMillis;
    }
}
