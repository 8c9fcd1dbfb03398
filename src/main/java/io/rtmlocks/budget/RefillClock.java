// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The time by which the allowances of a node refill. It slows down while the cluster answers late, because no fixed rate suits both a large
 * machine and a small one whose code is still being compiled. Only those who have spent what they saved up notice.
 *
 * <pre>
 * of the replies since the last update | the clock's speed
 * -------------------------------------+----------------------------------------
 * more than one in twenty was late     | halves, down to a tenth
 * fewer were, or there were none       | rises by a hundredth, up to real time
 * </pre>
 *
 * <p>Late is relative to the quickest reply of the last minute or two, so a slow disk or a long way between the nodes is no congestion.
 * Thread-safe.
 */
public final class RefillClock {

    private static final double SPEED_MIN = 0.1;
    private static final double SPEED_STEP = 0.01;
    private static final int LATE_DIVISOR = 20;
    private static final int LATE_FACTOR = 3;
    private static final long LATE_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long QUICKEST_KEPT_MILLIS = 60_000;

    /** Far above any reply, and safe to multiply. */
    private static final long UNKNOWN_NANOS = TimeUnit.HOURS.toNanos(1);

    /** From the real time {@code sinceMillis}, at which the clock showed {@code shownMillis}. */
    private record Course(long sinceMillis, double shownMillis, double speed) {
        double at(long nowMillis) {
            return shownMillis + (nowMillis - sinceMillis) * speed;
        }
    }

    private final LongSupplier monotonicMillis;
    private final LongAdder replies = new LongAdder();
    private final LongAdder lateReplies = new LongAdder();
    private final LongAccumulator quickestNanos = new LongAccumulator(Math::min, UNKNOWN_NANOS);
    private long formerQuickestNanos = UNKNOWN_NANOS;
    private long quickestSinceMillis;
    private volatile long lateFromNanos = UNKNOWN_NANOS;
    private volatile Course course;

    RefillClock(LongSupplier monotonicMillis) {
        this.monotonicMillis = monotonicMillis;
        this.quickestSinceMillis = monotonicMillis.getAsLong();
        this.course = new Course(quickestSinceMillis, quickestSinceMillis, 1);
    }

    long millis() {
        return (long) course.at(realMillis());
    }

    long realMillis() {
        return monotonicMillis.getAsLong();
    }

    /** 1 unless the node is congested. */
    public double speed() {
        return course.speed;
    }

    /** A shard has granted a lock without a wait, or released one. */
    public void onReply(long elapsedNanos) {
        replies.increment();
        quickestNanos.accumulate(elapsedNanos);
        if (elapsedNanos >= lateFromNanos) {
            lateReplies.increment();
        }
    }

    /** To be called four times a second. */
    public synchronized void update() {
        long nowMillis = realMillis();
        boolean isCongested = lateReplies.sumThenReset() * LATE_DIVISOR > replies.sumThenReset();
        double speed = isCongested ? Math.max(SPEED_MIN, speed() / 2) : Math.min(1, speed() + SPEED_STEP);
        course = new Course(nowMillis, course.at(nowMillis), speed);
        if (nowMillis - quickestSinceMillis >= QUICKEST_KEPT_MILLIS) {
            quickestSinceMillis = nowMillis;
            formerQuickestNanos = quickestNanos.getThenReset();
        }
        lateFromNanos = LATE_FACTOR * Math.min(formerQuickestNanos, quickestNanos.get()) + LATE_MARGIN_NANOS;
    }
}
