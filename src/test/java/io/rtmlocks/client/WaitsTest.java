// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A thread that waits for the client does nothing else meanwhile. */
class WaitsTest {
    @ParameterizedTest
    @ValueSource(strings = {"interruptibly", "uninterruptibly", "forReply", "atMost"})
    void waitingThreadOfAPool_leavesItsQueuedTasksToAnotherThread(String way) throws Exception {
        ForkJoinPool pool = new ForkJoinPool(1);
        // The pool stands in for the common one, which older JDKs do not use on a small machine.
        CompletableFuture<Thread> threadOfTask = new CompletableFuture<>() {
            @Override
            public Executor defaultExecutor() {
                return pool;
            }
        };
        FutureTask<Thread> waiting = new FutureTask<>(() -> {
            var _ = threadOfTask.completeAsync(Thread::currentThread, pool);
            waitFor(threadOfTask, way);
            return Thread.currentThread();
        });
        try {
            pool.execute(waiting);
            Thread waiter = waiting.get(60, TimeUnit.SECONDS);

            assertThat(threadOfTask.getNow(waiter)).isNotSameAs(waiter);
        } finally {
            pool.shutdownNow();
        }
    }

    /** The common pool is in this state when 256 of its threads wait. */
    @ParameterizedTest
    @ValueSource(strings = {"interruptibly", "uninterruptibly", "forReply", "atMost"})
    void threadOfAPoolThatCannotGrow_stillWaitsForItsResult(String way) throws Exception {
        ForkJoinPool pool = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 1, 1, 1, null, 60, TimeUnit.SECONDS);
        CompletableFuture<Thread> started = new CompletableFuture<>();
        CompletableFuture<Thread> result = new CompletableFuture<>();
        FutureTask<Boolean> waiting = new FutureTask<>(() -> {
            started.complete(Thread.currentThread());
            waitFor(result, way);
            return result.isDone();
        });
        try {
            pool.execute(waiting);
            Thread waiter = started.get(60, TimeUnit.SECONDS);
            Set<Thread.State> parked = Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING);
            await().atMost(Duration.ofSeconds(60)).until(() -> waiting.isDone() || parked.contains(waiter.getState()));

            result.complete(waiter);

            assertThat(waiting.get(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            pool.shutdownNow();
        }
    }

    /** A wait that ended with the error would leave its call running, and nobody would close the grant. */
    @Test
    void threadOfAPoolThatCannotStartAThread_stillWaitsForItsResult() throws Exception {
        CompletableFuture<Thread> result = new CompletableFuture<>();
        AtomicBoolean hasThread = new AtomicBoolean();
        ForkJoinPool.ForkJoinWorkerThreadFactory scarce = owner -> {
            if (hasThread.getAndSet(true)) {
                result.complete(Thread.currentThread());
                throw new OutOfMemoryError("unable to create native thread");
            }
            return ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(owner);
        };
        ForkJoinPool pool = new ForkJoinPool(1, scarce, null, false);
        FutureTask<Thread> waiting = new FutureTask<>(() -> Waits.uninterruptibly(result));
        try {
            pool.execute(waiting);

            assertThat(waiting.get(60, TimeUnit.SECONDS)).isSameAs(result.get());
        } finally {
            pool.shutdownNow();
        }
    }

    /** Such a pool answers every attempt to block with an interrupt. */
    @Test
    void threadOfAStoppedPool_waitsWithoutSpinning() throws Exception {
        ForkJoinPool pool = new ForkJoinPool(1);
        CompletableFuture<Thread> stopped = new CompletableFuture<>();
        CompletableFuture<Thread> result = new CompletableFuture<>();
        try {
            pool.execute(() -> {
                pool.shutdownNow();
                stopped.complete(Thread.currentThread());
                Waits.uninterruptibly(result);
            });
            Thread waiter = stopped.get(60, TimeUnit.SECONDS);

            await().atMost(Duration.ofSeconds(60)).until(() -> waiter.getState() == Thread.State.TIMED_WAITING);
        } finally {
            result.complete(Thread.currentThread());
        }
    }

    private static void waitFor(CompletableFuture<Thread> result, String way) throws InterruptedException {
        switch (way) {
            case "interruptibly" -> Waits.interruptibly(result);
            case "uninterruptibly" -> Waits.uninterruptibly(result);
            case "forReply" -> Waits.forReply(result);
            default -> Waits.atMost(Duration.ofSeconds(60), result);
        }
    }
}
