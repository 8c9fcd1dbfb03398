// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Stopwatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** The clock goes on while the machine is suspended, and never goes back. */
class BootClockTest {

    private final AtomicLong nanoTime = new AtomicLong(-5_000_000_000L);
    private final AtomicLong uptime = new AtomicLong(77_000_000_000L);
    private final BootClock clock = new BootClock(nanoTime::get, uptime::get);

    private void run(Duration time) {
        nanoTime.addAndGet(time.toNanos());
        uptime.addAndGet(time.toNanos());
    }

    @Test
    void machineSuspended_clockIncludesTheTime() {
        long before = clock.getAsLong();
        run(Duration.ofSeconds(1));
        uptime.addAndGet(Duration.ofMinutes(2).toNanos());
        run(Duration.ofMillis(10));

        assertThat(clock.getAsLong() - before)
                .isEqualTo(Duration.ofMinutes(2).plusMillis(1_010).toNanos());
    }

    @Test
    void referenceGoesBackOrDrifts_clockFollowsNanoTime() {
        long before = clock.getAsLong();
        run(Duration.ofSeconds(1));
        uptime.addAndGet(Duration.ofMillis(-150).toNanos());
        assertThat(clock.getAsLong() - before).isEqualTo(Duration.ofSeconds(1).toNanos());
        run(Duration.ofSeconds(1));
        uptime.addAndGet(Duration.ofMillis(300).toNanos());
        assertThat(clock.getAsLong() - before).isEqualTo(Duration.ofSeconds(2).toNanos());
    }

    /** A clock that threw would end every periodic task, because each reads it to schedule its next run. */
    @Test
    void uptimeCannotBeRead_wallClockTakesOver() {
        AtomicBoolean isReadable = new AtomicBoolean(true);
        LongSupplier file = () -> {
            if (!isReadable.get()) {
                throw new UncheckedIOException(new IOException("Transport endpoint is not connected"));
            }
            return uptime.get();
        };
        BootClock fallingBack =
                new BootClock(nanoTime::get, BootClock.withFallback(file, () -> uptime.get() + (1L << 60)));
        long before = fallingBack.getAsLong();

        isReadable.set(false);
        run(Duration.ofSeconds(1));
        uptime.addAndGet(Duration.ofMinutes(2).toNanos());

        assertThat(fallingBack.getAsLong() - before)
                .isEqualTo(Duration.ofSeconds(121).toNanos());
    }

    /** On a busy machine a thread can wait between reading the two clocks. */
    @Test
    void threadWaitsBetweenReadings_clockFollowsNanoTime() {
        BootClock busy = new BootClock(nanoTime::get, () -> {
            long read = uptime.get();
            run(Duration.ofSeconds(1));
            return read;
        });
        long difference = busy.getAsLong() - nanoTime.get();
        for (int i = 0; i < 3; i++) {
            run(Duration.ofSeconds(1));
            busy.getAsLong();
        }
        run(Duration.ofMillis(1));
        assertThat(busy.getAsLong() - nanoTime.get()).isEqualTo(difference);
    }

    @Test
    void systemClock_advancesWithNanoTime() {
        Stopwatch stopwatch = new Stopwatch();
        long difference = BootClock.SYSTEM.getAsLong() - System.nanoTime();
        long driftNanos = Math.abs(BootClock.SYSTEM.getAsLong() - System.nanoTime() - difference);
        assertThat(driftNanos / 1_000_000).isLessThan(1_000 + stopwatch.elapsedMillis());
    }

    /** The client reads the clock on threads of the program, which may be interrupted at any time. */
    @Test
    void interruptedThread_leavesTheClockOfTheMachineUsable() {
        Thread.currentThread().interrupt();
        try {
            readFor(Duration.ofMillis(50));
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        readFor(Duration.ofMillis(50));
    }

    private static void readFor(Duration time) {
        long start = BootClock.SYSTEM.getAsLong();
        long end = start + time.toNanos();
        while (BootClock.SYSTEM.getAsLong() < end) {
            Thread.onSpinWait();
        }
    }
}
