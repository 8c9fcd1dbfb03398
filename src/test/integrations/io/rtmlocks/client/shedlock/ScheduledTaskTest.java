// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.testing.MemoryNode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.logging.Logger;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two processes have the same task: it runs in one of them at a time, for as long as its {@code lockAtMostFor} says. */
class ScheduledTaskTest {
    private final MemoryNode node = new MemoryNode();
    private final LocksClient first = node.connect("first");
    private final RtmLockProvider firstProvider = new RtmLockProvider(first, "tasks");
    private final RtmLockProvider secondProvider = new RtmLockProvider(node.connect("second"), "tasks");

    @AfterEach
    void close() {
        node.close();
        ClockProvider.setClock(Clock.systemUTC());
    }

    private static LockConfiguration task(String name, Duration atMostFor) {
        return new LockConfiguration(Instant.now(), name, atMostFor, Duration.ZERO);
    }

    /** What the service sees of a process that stands still, dies or has no network. */
    @ParameterizedTest
    @ValueSource(ints = {5, 60, 290, 900})
    void processThatIsGone_keepsItsTaskForLockAtMostFor(int seconds) {
        LockConfiguration task = task("t", Duration.ofSeconds(seconds));
        assertThat(firstProvider.lock(task)).isPresent();
        node.disconnect("first");
        node.advance(Duration.ofSeconds(seconds - 1));
        assertThat(secondProvider.lock(task)).isEmpty();
        node.advance(Duration.ofSeconds(3));
        assertThat(secondProvider.lock(task)).isPresent();
    }

    /** The service would hand the kept lock to any client of the user. */
    @Test
    void processThatIsGone_keepsItsTaskFromProcessesOfTheSameUser() {
        LockConfiguration task = task("t", Duration.ofMinutes(10));
        assertThat(firstProvider.lock(task)).isPresent();
        node.disconnect("first");
        node.advance(Duration.ofMinutes(6));
        first.closeAsync();
        node.reconnect("first");
        RtmLockProvider restarted = new RtmLockProvider(node.connect("first"), "tasks");

        for (int minute = 6; minute < 10; minute++) {
            assertThat(restarted.lock(task)).isEmpty();
            assertThat(secondProvider.lock(task)).isEmpty();
            node.advance(Duration.ofSeconds(61));
        }

        assertThat(restarted.lock(task)).isPresent();
    }

    @Test
    void taskThatOutlivesAnOutage_isFreeAfterUnlock() {
        LockConfiguration task = task("t", Duration.ofHours(1));
        SimpleLock lock = firstProvider.lock(task).orElseThrow();
        node.disconnect("first");
        node.advance(Duration.ofMinutes(6));
        node.reconnect("first");
        node.advance(Duration.ofSeconds(15));
        assertThat(secondProvider.lock(task)).isEmpty();

        lock.unlock();
        node.advance(Duration.ZERO);

        assertThat(secondProvider.lock(task)).isPresent();
    }

    private static LockConfiguration hourly(Duration atLeastFor) {
        return new LockConfiguration(ClockProvider.now(), "t", Duration.ofHours(1), atLeastFor);
    }

    /** Connects another client of the first process's user, before that process has had time to reconnect. */
    private LocksClient connectWhileFirstIsOffline() {
        node.reconnect("first");
        return node.connect("first");
    }

    private long token() {
        return node.connect("observer")
                .request("getLock", Map.of("channel", "tasks", "only", "t"))
                .join()
                .objects("locks")
                .get(0)
                .number("fencingToken");
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 30})
    @Tag(Tags.SLOW)
    void unlockDuringAnOutage_freesTheLockAfterIt_althoughTheSameUserPolls(int minutes) {
        SimpleLock lock = firstProvider.lock(hourly(Duration.ZERO)).orElseThrow();
        node.disconnect("first");
        lock.unlock();
        node.advance(Duration.ofMinutes(minutes));
        RtmLockProvider other = new RtmLockProvider(connectWhileFirstIsOffline(), "tasks");
        assertThat(other.lock(hourly(Duration.ZERO))).isEmpty();

        node.advance(Duration.ofMinutes(1));

        assertThat(other.lock(hourly(Duration.ZERO))).isPresent();
    }

    @Test
    void skippedPoll_isNoGrant() {
        assertThat(firstProvider.lock(hourly(Duration.ZERO))).isPresent();
        long token = token();
        node.disconnect("first");
        node.advance(Duration.ofMinutes(6));

        assertThat(new RtmLockProvider(connectWhileFirstIsOffline(), "tasks").lock(hourly(Duration.ZERO)))
                .isEmpty();

        assertThat(token()).isEqualTo(token);
    }

    @Test
    void lateUnlock_leavesTheKeptLockOfAnotherRun() {
        SimpleLock late = firstProvider.lock(hourly(Duration.ZERO)).orElseThrow();
        node.disconnect("first");
        node.advance(Duration.ofMinutes(6));
        node.revoke("tasks", "t");
        assertThat(new RtmLockProvider(connectWhileFirstIsOffline(), "tasks").lock(hourly(Duration.ZERO)))
                .isPresent();
        node.disconnect("first");
        node.advance(Duration.ofMinutes(6));
        node.reconnect("first");
        node.advance(Duration.ofMinutes(1));

        late.unlock();
        node.advance(Duration.ZERO);

        assertThat(secondProvider.lock(hourly(Duration.ZERO))).isEmpty();
    }

    /** The waiter prevents a renewal, so the closed client releases the lock itself. */
    @Test
    void waiter_getsTheLockAfterLockAtLeastFor() {
        Deque<Runnable> due = new ArrayDeque<>();
        ScheduledThreadPoolExecutor timers = timersThatReport(Duration.ofSeconds(31), (task, _) -> due.add(task));
        SimpleLock lock = new RtmLockProvider(first, "tasks", timers)
                .lock(hourly(Duration.ofSeconds(30)))
                .orElseThrow();
        CompletableFuture<Grant> waiter = node.connect("operator").acquireAsync("tasks", "t", AcquireOptions.CREATE);

        lock.unlock();
        first.closeAsync();

        advance(Duration.ofSeconds(30));
        assertThat(waiter).isNotDone();
        due.remove().run();
        assertThat(waiter).succeedsWithin(Duration.ofSeconds(60));
    }

    @Test
    void lockAtLeastFor_holdsAgainstAPlainAcquireOfTheSameUser() throws InterruptedException {
        firstProvider.lock(hourly(Duration.ofMinutes(10))).orElseThrow().unlock();
        first.close();

        assertThat(node.connect("first").tryAcquire("tasks", "t", AcquireOptions.CREATE))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockThatIsNotRenewable_isKeptWithoutTheProcess(boolean hasFinished) {
        first.request("setLock", Map.of("channel", "tasks", "lockName", "t", "ttl", 10, "renewable", false))
                .join();
        SimpleLock lock = firstProvider
                .lock(hourly(hasFinished ? Duration.ofMinutes(10) : Duration.ZERO))
                .orElseThrow();
        if (hasFinished) {
            lock.unlock();
            first.closeAsync();
        }

        node.disconnect("first");
        node.advance(Duration.ofMinutes(9));

        assertThat(secondProvider.lock(hourly(Duration.ZERO))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 600})
    void processThatIsGoneBeforeLockAtLeastFor_keepsItsTaskForLockAtMostFor_withoutAWarning(int atLeastSeconds) {
        List<String> warnings = new ArrayList<>();
        Logger logger = Logger.getLogger(RtmLockProvider.class.getName());
        logger.setFilter(line -> !warnings.add(line.getMessage()));
        LockConfiguration task = new LockConfiguration(
                ClockProvider.now(), "t", Duration.ofMinutes(30), Duration.ofSeconds(atLeastSeconds));
        try {
            assertThat(firstProvider.lock(task)).isPresent();
        } finally {
            logger.setFilter(null);
        }

        node.disconnect("first");

        advance(Duration.ofSeconds(1_799));
        assertThat(secondProvider.lock(task)).isEmpty();
        advance(Duration.ofSeconds(3));
        assertThat(secondProvider.lock(task)).isPresent();
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"30, false", "30, true", "600, false", "600, true"})
    void processThatIsGoneAfterItsTask_keepsItOnlyForLockAtLeastFor(int atLeastSeconds, boolean isClosed) {
        advance(Duration.ZERO);
        SimpleLock lock =
                firstProvider.lock(hourly(Duration.ofSeconds(atLeastSeconds))).orElseThrow();
        advance(Duration.ofMillis(2_500));
        lock.unlock();

        if (isClosed) {
            first.close();
        }
        node.disconnect("first");

        advance(Duration.ofSeconds(atLeastSeconds).minusMillis(2_501));
        assertThat(secondProvider.lock(hourly(Duration.ZERO))).isEmpty();
        advance(Duration.ofSeconds(1));
        assertThat(secondProvider.lock(hourly(Duration.ZERO))).isPresent();
    }

    @Test
    void clientWithoutTheRightToListLocks_keepsItsTaskForTheTtl() {
        node.refuseNext("getLock", -14010);
        assertThat(firstProvider.lock(hourly(Duration.ZERO))).isPresent();

        node.disconnect("first");

        node.advance(Duration.ofMinutes(4));
        assertThat(secondProvider.lock(hourly(Duration.ZERO))).isEmpty();
        node.advance(Duration.ofMinutes(2));
        assertThat(secondProvider.lock(hourly(Duration.ZERO))).isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {900, 60_000})
    void extension_addsLockAtLeastFor(int millis) {
        ClockProvider.setClock(Clock.fixed(ClockProvider.now(), ZoneOffset.UTC));
        firstProvider
                .lock(hourly(Duration.ZERO))
                .flatMap(lock -> lock.extend(Duration.ofHours(1), Duration.ofMillis(millis)))
                .orElseThrow()
                .unlock();

        node.advance(Duration.ofMillis(millis - 1));
        assertThat(secondProvider.lock(hourly(Duration.ZERO))).isEmpty();
        node.advance(Duration.ofSeconds(1));
        assertThat(secondProvider.lock(hourly(Duration.ZERO))).isPresent();
    }

    @Test
    void extension_replacesLockAtLeastFor() {
        LockConfiguration task =
                new LockConfiguration(ClockProvider.now(), "t", Duration.ofHours(1), Duration.ofMinutes(50));

        firstProvider
                .lock(task)
                .flatMap(lock -> lock.extend(Duration.ofMinutes(1), Duration.ZERO))
                .orElseThrow()
                .unlock();

        assertThat(secondProvider.lock(task)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {365, 3650})
    void lockAtMostFor_mayBeYears(int days) {
        LockConfiguration task = task("t", Duration.ofDays(days));
        SimpleLock lock = firstProvider.lock(task).orElseThrow();
        assertThat(secondProvider.lock(task)).isEmpty();

        lock.extend(Duration.ofDays(days), Duration.ZERO).orElseThrow().unlock();

        assertThat(secondProvider.lock(task)).isPresent();
    }

    @Test
    void taskThatEndsAfterTheClose_staysTakenForLockAtLeastFor() {
        LockConfiguration task =
                new LockConfiguration(ClockProvider.now(), "t", Duration.ofHours(1), Duration.ofMinutes(2));
        SimpleLock lock = firstProvider.lock(task).orElseThrow();
        CompletableFuture<Void> closed = first.closeAsync();

        lock.unlock();
        node.advance(Duration.ofSeconds(100));

        assertThat(closed).isDone();
        assertThat(secondProvider.lock(task)).isEmpty();
        node.advance(Duration.ofSeconds(21));
        assertThat(secondProvider.lock(task)).isPresent();
    }

    @Test
    void longerLockAtMostFor_countsForATaskThatExists() {
        firstProvider.lock(task("t", Duration.ofSeconds(20))).orElseThrow().unlock();
        assertThat(firstProvider.lock(task("t", Duration.ofSeconds(200)))).isPresent();
        node.disconnect("first");
        node.advance(Duration.ofSeconds(199));
        assertThat(secondProvider.lock(task("t", Duration.ofSeconds(200)))).isEmpty();
    }

    /** ShedLock's clock counts whole milliseconds, and {@link Instant#now} does not. */
    @Test
    void taskThatEndsInItsFirstMillisecond_isFreeAfterUnlock() {
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS).plusNanos(500_000);
        ClockProvider.setClock(Clock.fixed(now, ZoneOffset.UTC));
        try {
            LockConfiguration task = new LockConfiguration(now, "t", Duration.ofSeconds(20), Duration.ZERO);
            for (int run = 0; run < 50; run++) {
                firstProvider.lock(task).orElseThrow().unlock();
            }
        } finally {
            ClockProvider.setClock(Clock.systemUTC());
        }
    }

    @Test
    @Tag(Tags.SLOW)
    void extendedTask_isKeptForTheNewTime_alsoOffline() {
        LockingTaskExecutor executor = new DefaultLockingTaskExecutor(firstProvider);
        executor.executeWithLock(
                (Runnable) () -> {
                    long token = RtmLockProvider.grant().orElseThrow().token();
                    LockExtender.extendActiveLock(Duration.ofSeconds(100), Duration.ZERO);
                    assertThat(RtmLockProvider.grant()).map(Grant::token).contains(token);
                    node.advance(Duration.ofSeconds(50));
                    assertThat(secondProvider.lock(task("t", Duration.ofSeconds(20))))
                            .isEmpty();
                    node.disconnect("first");
                    node.advance(Duration.ofSeconds(49));
                    assertThat(secondProvider.lock(task("t", Duration.ofSeconds(20))))
                            .isEmpty();
                    node.reconnect("first");
                    node.advance(Duration.ofSeconds(1));
                },
                task("t", Duration.ofSeconds(20)));
    }

    @Test
    void task_knowsItsFencingToken_untilItsLockIsLost() {
        LockingTaskExecutor executor = new DefaultLockingTaskExecutor(firstProvider);
        LockConfiguration outer = task("outer", Duration.ofMinutes(1));
        LockConfiguration inner = task("inner", Duration.ofMinutes(1));
        assertThat(RtmLockProvider.grant()).isEmpty();
        executor.executeWithLock(
                (Runnable) () -> {
                    assertThat(RtmLockProvider.grant()).map(Grant::lockName).contains("outer");
                    executor.executeWithLock(
                            (Runnable) () -> {
                                assertThat(RtmLockProvider.grant())
                                        .map(Grant::lockName)
                                        .contains("inner");
                                node.revoke("tasks", "inner");
                                assertThat(RtmLockProvider.grant()).isEmpty();
                            },
                            inner);
                    assertThat(RtmLockProvider.grant()).map(Grant::lockName).contains("outer");
                },
                outer);
        assertThat(RtmLockProvider.grant()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void finishedTask_isNotToldOfALoss(boolean isClosed) {
        SimpleLock lock = firstProvider.lock(hourly(Duration.ofSeconds(30))).orElseThrow();
        CompletableFuture<String> loss = new CompletableFuture<>();
        RtmLockProvider.grant().orElseThrow().onLost(loss::complete);
        lock.unlock();

        if (isClosed) {
            first.close();
        }
        advance(Duration.ofSeconds(32));

        assertThat(loss).isNotDone();
    }

    @Test
    void runningTask_keepsItsLock_whenAnotherThreadClosesTheClient() {
        LockConfiguration task = task("t", Duration.ofMinutes(1));
        SimpleLock lock = firstProvider.lock(task).orElseThrow();
        CompletableFuture<Void> closed =
                CompletableFuture.supplyAsync(first::closeAsync).join();
        node.advance(Duration.ofSeconds(50));
        assertThat(secondProvider.lock(task)).isEmpty();
        lock.unlock();
        closed.join();
        assertThat(secondProvider.lock(task)).isPresent();
    }

    @Test
    void keepAliveProvider_takesThisOne() {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        LockConfiguration task = task("t", Duration.ofMinutes(1));
        var lock = new KeepAliveLockProvider(firstProvider, timer).lock(task).orElseThrow();
        assertThat(secondProvider.lock(task)).isEmpty();
        lock.unlock();
        assertThat(secondProvider.lock(task)).isPresent();
        timer.shutdownNow();
    }

    /** Lets the time pass for the service and for ShedLock. */
    private void advance(Duration time) {
        ClockProvider.setClock(Clock.fixed(ClockProvider.now().plus(time), ZoneOffset.UTC));
        node.advance(time);
    }

    /** Timers that run no task, and report those with a delay below the limit. */
    private static ScheduledThreadPoolExecutor timersThatReport(
            Duration limit, BiConsumer<Runnable, Duration> listener) {
        return new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long amount, TimeUnit unit) {
                Duration delay = Duration.of(amount, unit.toChronoUnit());
                if (delay.compareTo(limit) < 0) {
                    listener.accept(task, delay);
                }
                return super.schedule(() -> {}, 0, unit);
            }
        };
    }

    private static LockConfiguration weekly() {
        return new LockConfiguration(ClockProvider.now(), "t", Duration.ofDays(6), Duration.ofDays(6));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockAtLeastForAboveADay_lastsADayAfterTheClientIsClosed(boolean isClosedByAnotherThread) {
        firstProvider.lock(weekly()).orElseThrow().unlock();

        CompletableFuture<Void> closed = isClosedByAnotherThread
                ? CompletableFuture.supplyAsync(first::closeAsync).join()
                : first.closeAsync();
        node.advance(Duration.ofHours(23));

        assertThat(closed).isDone();
        assertThat(secondProvider.lock(weekly())).isEmpty();
        node.advance(Duration.ofHours(2));
        assertThat(secondProvider.lock(weekly())).isPresent();
    }

    @Test
    void lockAtLeastForAboveADay_isRenewedWhileTheClientIsOpen() {
        Deque<Runnable> renewals = new ArrayDeque<>();
        ScheduledThreadPoolExecutor timers = timersThatReport(Duration.ofHours(3), (task, _) -> renewals.add(task));
        new RtmLockProvider(first, "tasks", timers).lock(weekly()).orElseThrow().unlock();

        for (int renewal = 0; renewal < 2; renewal++) {
            advance(Duration.ofHours(3));
            renewals.remove().run();
            node.advance(Duration.ZERO);
        }
        first.close();
        advance(Duration.ofHours(23));

        assertThat(secondProvider.lock(weekly())).isEmpty();
    }

    @Test
    void renewalsOfManyTasks_leaveRoomInTheRateLimitForAcquires() {
        List<Long> renewalDelaysMillis = new ArrayList<>();
        ScheduledThreadPoolExecutor timers =
                timersThatReport(Duration.ofSeconds(9), (_, delay) -> renewalDelaysMillis.add(delay.toMillis()));
        RtmLockProvider provider = new RtmLockProvider(first, "tasks", timers);
        Instant start = ClockProvider.now();

        for (int i = 0; i < 8; i++) {
            // The service stops keeping the lock two hours early, as with a low lock.keepMaxSeconds.
            Instant later = start.plus(Duration.ofHours(2));
            LockConfiguration task =
                    new LockConfiguration(later, "t" + i, Duration.ofSeconds(9), Duration.ofSeconds(9));
            assertThat(provider.lock(task)).isPresent();
        }

        assertThat(renewalDelaysMillis).containsExactly(1000L, 1000L, 1500L, 2000L, 2500L, 3000L, 3500L, 4000L);
    }

    @Test
    void lockAtLeastForAboveADay_isReportedOnce() {
        List<String> warnings = new ArrayList<>();
        Logger logger = Logger.getLogger(RtmLockProvider.class.getName());
        logger.setFilter(line -> !line.getMessage().contains("lockAtLeastFor") || !warnings.add(line.getMessage()));
        try {
            for (int hours : List.of(24, 25, 26)) {
                Duration time = Duration.ofHours(hours);
                firstProvider
                        .lock(new LockConfiguration(ClockProvider.now(), "t" + hours, time, time))
                        .orElseThrow()
                        .unlock();
                assertThat(warnings).hasSize(hours > 24 ? 1 : 0);
            }
        } finally {
            logger.setFilter(null);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void taskThatRunsOnAnotherThread_keepsItsLockAtClose(boolean hasLockingThreadEnded) throws InterruptedException {
        LockConfiguration task = task("t", Duration.ofMinutes(2));
        CompletableFuture<SimpleLock> lock = new CompletableFuture<>();
        Runnable locking = () -> lock.complete(firstProvider.lock(task).orElseThrow());
        if (hasLockingThreadEnded) {
            Thread thread = new Thread(locking);
            thread.start();
            thread.join();
        } else {
            locking.run();
        }

        assertTimeout(
                Duration.ofSeconds(9), first::close, "close does not block for a task that may never be unlocked");
        CompletableFuture<Void> closed = first.closeAsync();
        node.advance(Duration.ofSeconds(30));
        assertThat(secondProvider.lock(task)).isEmpty();

        lock.join().unlock();
        node.advance(Duration.ZERO);
        assertThat(closed).isDone();
        assertThat(secondProvider.lock(task)).isPresent();
    }

    @Test
    void restThatTheServiceCannotKeep_isHeldByTheClosedClient() {
        LockConfiguration task =
                new LockConfiguration(ClockProvider.now(), "t", Duration.ofMinutes(2), Duration.ofSeconds(60));
        SimpleLock lock = firstProvider.lock(task).orElseThrow();
        node.refuseNext("acquireLock", -14010);
        lock.unlock();
        node.advance(Duration.ZERO);

        CompletableFuture<Void> closed = first.closeAsync();
        node.advance(Duration.ofSeconds(30));

        assertThat(closed).isNotDone();
        assertThat(secondProvider.lock(task)).isEmpty();
    }
}
