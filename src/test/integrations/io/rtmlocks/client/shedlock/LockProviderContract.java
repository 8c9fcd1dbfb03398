// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.harness.Stopwatch;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.Test;

/** The contract of a ShedLock provider: ShedLock's own tests, and what its JDBC provider does besides. */
abstract class LockProviderContract extends AbstractExtensibleLockProviderIntegrationTest {
    /** A provider that cannot reach its store. */
    abstract ExtensibleLockProvider brokenProvider();

    /** ShedLock's steps, but they wait with {@link #sleepFor}, in which a provider's timer can catch up. */
    @Override
    protected void doTestTimeout(Duration atMostFor) {
        assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1, atMostFor, Duration.ZERO)))
                .isPresent();
        sleepFor(atMostFor.multipliedBy(2));
        assertUnlocked(LOCK_NAME1);
        getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow().unlock();
    }

    /** ShedLock's steps, without the assumption that the second attempt comes before the time has passed. */
    @Override
    protected void doTestShouldLockAtLeastFor(int marginMillis) {
        Stopwatch stopwatch = new Stopwatch();
        getLockProvider()
                .lock(lockConfig(LOCK_NAME1, Duration.ofMinutes(5), LOCK_AT_LEAST_FOR))
                .orElseThrow()
                .unlock();

        Optional<SimpleLock> next = getLockProvider().lock(lockConfig(LOCK_NAME1));
        if (next.isEmpty()) {
            sleepFor(LOCK_AT_LEAST_FOR.plusMillis(marginMillis));
            next = getLockProvider().lock(lockConfig(LOCK_NAME1));
        }

        assertThat(stopwatch.elapsedMillis()).isGreaterThanOrEqualTo(LOCK_AT_LEAST_FOR.toMillis());
        next.orElseThrow().unlock();
    }

    @Test
    void failureOfTheStore_isALockException() {
        assertThatThrownBy(() -> brokenProvider().lock(lockConfig(LOCK_NAME1))).isInstanceOf(LockException.class);
    }

    @Test
    void interruptedThread_locksExtendsAndUnlocks() {
        Thread.currentThread().interrupt();
        try {
            SimpleLock lock = getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow();
            lock.extend(Duration.ofMinutes(1), Duration.ZERO).orElseThrow().unlock();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertUnlocked(LOCK_NAME1);
    }

    @Test
    void taskName_mayBeginWithAnUnderscore() {
        SimpleLock lock = getLockProvider().lock(lockConfig("_task")).orElseThrow();
        assertThat(getLockProvider().lock(lockConfig("_task"))).isEmpty();
        lock.unlock();
    }
}
