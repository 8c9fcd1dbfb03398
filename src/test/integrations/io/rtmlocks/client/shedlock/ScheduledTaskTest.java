// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.testing.MemoryNode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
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
    }

    private static LockConfiguration task(String name, Duration atMostFor) {
        return new LockConfiguration(Instant.now(), name, atMostFor, Duration.ZERO);
    }

    /** What the service sees of a process that stands still, dies or has no network. */
    @ParameterizedTest
    @ValueSource(ints = {5, 60, 290})
    void processThatIsGone_keepsItsTaskForLockAtMostFor(int seconds) {
        LockConfiguration task = task("t", Duration.ofSeconds(seconds));
        assertThat(firstProvider.lock(task)).isPresent();
        node.disconnect("first");
        node.advance(Duration.ofSeconds(seconds - 1));
        assertThat(secondProvider.lock(task)).isEmpty();
        node.advance(Duration.ofSeconds(3));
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
}
