// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.sim.runtime.Stub;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.rtmlocks.support.time.TimerWheel.Timer;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Timers of the same tick run together and in order, never early, and periodic timers are spread. */
@ExtendWith(VertxExtension.class)
class TimerWheelTest {
    private static final long TICK = TimerWheel.TICK_MILLIS;
    private static final long TICK_START = 40 * TICK;
    private static final long MONTH = 30L * 24 * 3_600_000;

    /** Confined to the one context that each test uses. */
    private final List<String> done = new ArrayList<>();

    /** The ids of the timers that Vert.x has to keep, see {@link #withTimersOf}. */
    private final Set<Long> pendingInVertx = new HashSet<>();

    private static TimerWheel timers(Vertx vertx, LongSupplier monotonicMillis) {
        return new TimerWheel(vertx, NodeClocks.SYSTEM.clock(1_000), monotonicMillis);
    }

    private void expect(VertxTestContext test, String... all) {
        test.verify(() -> assertThat(done).containsExactly(all)).completeNow();
    }

    @Test
    void timersOfOneTick_runInOneTurnInOrder(Vertx vertx, VertxTestContext test) {
        vertx.runOnContext(v -> {
            TimerWheel timers = timers(vertx, () -> TICK_START);
            timers.after(TICK, () -> {
                done.add("first");
                vertx.runOnContext(w -> expect(test, "first", "second", "third"));
            });
            timers.after(1, () -> done.add("second"));
            timers.after(2, () -> done.add("third"));
        });
    }

    @Test
    void timerCancelledInItsOwnTick_doesNotRun(Vertx vertx, VertxTestContext test) {
        vertx.runOnContext(v -> {
            TimerWheel timers = timers(vertx, () -> TICK_START);
            Timer.NONE.cancel();
            timers.after(1, () -> done.add("cancelled")).cancel();
            Timer[] next = {Timer.NONE};
            timers.after(1, () -> next[0].cancel());
            next[0] = timers.after(2, () -> done.add("cancelled just before"));
            timers.after(3, () -> done.add("third"));
            timers.after(TICK + 1, () -> expect(test, "third"));
        });
    }

    @Test
    void timerFails_othersStillRun(Vertx vertx, VertxTestContext test) {
        vertx.runOnContext(v -> {
            Vertx.currentContext().exceptionHandler(failure -> done.add(failure.getMessage()));
            TimerWheel timers = timers(vertx, () -> TICK_START);
            timers.after(1, () -> {
                throw new IllegalStateException("it fails");
            });
            timers.after(2, () -> expect(test, "it fails"));
        });
    }

    @Test
    void periodicTimer_canCancelItself(Vertx vertx, VertxTestContext test) {
        vertx.runOnContext(v -> {
            TimerWheel timers = timers(vertx, NodeClocks.SYSTEM::monotonicMillis);
            Timer[] timer = {Timer.NONE};
            timer[0] = timers.every(TICK, () -> {
                done.add("again");
                if (done.size() == 3) {
                    timer[0].cancel();
                    timers.after(3 * TICK, () -> expect(test, "again", "again", "again"));
                }
            });
        });
    }

    @Test
    void periodicTimersStartedTogether_runApart() {
        VirtualScheduler scheduler = new VirtualScheduler();
        TimerWheel timers = timers(withTimersOf(scheduler), scheduler::nowMillis);
        for (String name : List.of("a", "b")) {
            timers.every(20 * TICK, () -> done.add(name + " at tick " + scheduler.nowMillis() / TICK));
        }

        scheduler.runUntil(40 * TICK);

        assertThat(done).containsExactly("a at tick 20", "b at tick 20", "a at tick 28", "b at tick 36");
    }

    /** Each connection has a timer for the expiry of its token, and cancels it when it closes. */
    @Test
    void distantTimersCancelled_leaveNothingBehind() {
        VirtualScheduler scheduler = new VirtualScheduler();
        TimerWheel timers = timers(withTimersOf(scheduler), scheduler::nowMillis);

        for (long second = 0; second < 100; second++) {
            timers.after(MONTH + 1_000 * second, () -> done.add("cancelled")).cancel();
        }

        assertThat(pendingInVertx).isEmpty();
    }

    @Test
    void distantTimerCancelled_othersOfItsTickStillRun() {
        VirtualScheduler scheduler = new VirtualScheduler();
        TimerWheel timers = timers(withTimersOf(scheduler), scheduler::nowMillis);
        timers.after(MONTH, () -> done.add("cancelled while alone")).cancel();
        timers.after(MONTH, () -> done.add("kept"));
        timers.after(MONTH, () -> done.add("cancelled")).cancel();

        scheduler.runUntil(MONTH + TICK);

        assertThat(done).containsExactly("kept");
    }

    @SuppressWarnings("unchecked")
    private Vertx withTimersOf(VirtualScheduler scheduler) {
        AtomicLong lastId = new AtomicLong();
        return new Stub()
                .answer("setTimer", given -> {
                    long id = lastId.incrementAndGet();
                    pendingInVertx.add(id);
                    scheduler.after((Long) given[0], () -> {
                        if (pendingInVertx.remove(id)) {
                            ((Handler<Long>) given[1]).handle(id);
                        }
                    });
                    return id;
                })
                .answer("cancelTimer", given -> pendingInVertx.remove((Long) given[0]))
                .as(Vertx.class);
    }

    /** Each connection starts three timers, and the second one is periodic. */
    @Test
    void thousandPeriodicTimers_areSpreadEvenly() {
        Map<Long, Long> inTenths = LongStream.range(0, 1_000)
                .mapToObj(connection -> TimerWheel.phaseMillis(3 * connection + 2, 5_000) / 500)
                .collect(Collectors.groupingBy(tenth -> tenth, Collectors.counting()));
        assertThat(inTenths)
                .hasSize(10)
                .allSatisfy((tenth, count) -> assertThat(count).isBetween(98L, 102L));
    }

    @Test
    void timer_neverRunsEarly(Vertx vertx, VertxTestContext test) {
        vertx.runOnContext(v -> {
            TimerWheel timers = timers(vertx, NodeClocks.SYSTEM::monotonicMillis);
            for (int millis = 0; millis <= 3 * TICK; millis++) {
                long dueMillis = NodeClocks.SYSTEM.monotonicMillis() + millis;
                timers.after(
                        millis,
                        () -> test.verify(() ->
                                assertThat(NodeClocks.SYSTEM.monotonicMillis()).isGreaterThanOrEqualTo(dueMillis)));
            }
            timers.after(5 * TICK, test::completeNow);
        });
    }
}
