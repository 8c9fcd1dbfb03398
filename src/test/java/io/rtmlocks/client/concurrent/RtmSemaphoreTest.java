// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksException;
import io.rtmlocks.testing.MemoryNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** So many clients have a permit as the semaphore has permits. */
class RtmSemaphoreTest {
    private static Grant tryAcquire(MemoryNode node, int permits) throws InterruptedException {
        return new RtmSemaphore(node.connect("user"), "c", "s", permits)
                .tryAcquire(Duration.ZERO)
                .orElse(null);
    }

    @Test
    void permits_areLimited_andComeBack() throws Exception {
        try (MemoryNode node = new MemoryNode()) {
            List<Grant> permits = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                permits.add(tryAcquire(node, 3));
            }
            assertThat(permits).doesNotContainNull().extracting(Grant::token).doesNotHaveDuplicates();
            assertThat(tryAcquire(node, 3)).isNull();
            permits.get(1).close();
            assertThat(tryAcquire(node, 3)).isNotNull();
            assertThat(tryAcquire(node, 3)).isNull();
        }
    }

    @Test
    void firstAcquire_inALongOutage_fails() {
        try (MemoryNode node = new MemoryNode()) {
            RtmSemaphore semaphore = new RtmSemaphore(node.connect("alice"), "c", "s", 1);
            node.disconnect("alice");
            BlockedThread<Grant> waiter = BlockedThread.calling(semaphore::acquire);

            await().atMost(Duration.ofSeconds(60)).until(() -> {
                node.advance(Duration.ofMinutes(1));
                return waiter.task().isDone();
            });

            assertThatThrownBy(waiter::result).hasCauseInstanceOf(LocksException.class);
        }
    }

    /** An HTTP client that reconnects needs a thread of the common pool, on which the callers may be waiting. */
    @Test
    void firstAcquire_onAThreadOfAPool_leavesItsQueuedTasksToAnotherThread() throws Exception {
        ForkJoinPool pool = new ForkJoinPool(1);
        try (MemoryNode node = new MemoryNode()) {
            RtmSemaphore semaphore = new RtmSemaphore(node.connect("alice"), "c", "s", 1);
            node.disconnect("alice");
            CompletableFuture<Thread> waiter = new CompletableFuture<>();
            CompletableFuture<Thread> threadOfTask = new CompletableFuture<>();

            pool.execute(new FutureTask<>(() -> {
                waiter.complete(Thread.currentThread());
                var _ = threadOfTask.completeAsync(Thread::currentThread, pool);
                return semaphore.acquire();
            }));

            assertThat(threadOfTask.get(60, TimeUnit.SECONDS)).isNotSameAs(waiter.get());
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void anotherNumber_countsFromItsFirstUse() throws Exception {
        try (MemoryNode node = new MemoryNode()) {
            assertThat(tryAcquire(node, 1)).isNotNull();
            assertThat(tryAcquire(node, 1)).isNull();
            assertThat(tryAcquire(node, 2)).isNotNull();
            assertThat(tryAcquire(node, 2)).isNull();
        }
    }
}
