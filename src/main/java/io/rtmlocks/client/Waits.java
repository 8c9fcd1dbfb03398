// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The ways in which a thread of the user waits for a result. They differ in what an interrupt does. */
final class Waits {
    private Waits() {}

    /** An interrupt cancels the call. If the result is there by then, it is returned, and the thread stays interrupted. */
    static <T> T interruptibly(CompletableFuture<T> result) throws InterruptedException {
        try {
            phaserOf(result).awaitAdvanceInterruptibly(0);
            return result.get();
        } catch (ExecutionException e) {
            throw failure(e);
        } catch (InterruptedException e) {
            if (result.cancel(true)) {
                throw e;
            }
            Thread.currentThread().interrupt();
            return uninterruptibly(result);
        }
    }

    /** The thread stays interrupted. */
    static <T> T uninterruptibly(CompletableFuture<T> result) {
        try {
            phaserOf(result).awaitAdvance(0);
            return result.join();
        } catch (CompletionException e) {
            throw failure(e);
        }
    }

    /** For a result that has a time limit. An interrupt ends the wait with a {@link LocksException}, and the call goes on. */
    static <T> T forReply(CompletableFuture<T> result) {
        try {
            phaserOf(result).awaitAdvanceInterruptibly(0);
            return result.get();
        } catch (ExecutionException e) {
            throw failure(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocksException(
                    "wait", LocksException.OUTCOME_UNKNOWN, "the thread was interrupted", "INTERRUPTED");
        }
    }

    /** For an end, which interrupted threads wait for as well. Never throws. */
    static void atMost(Duration limit, CompletableFuture<?> end) {
        long endNanos = System.nanoTime() + limit.toNanos();
        Phaser done = phaserOf(end);
        boolean isInterrupted = false;
        while (!end.isDone() && endNanos - System.nanoTime() > 0) {
            try {
                done.awaitAdvanceInterruptibly(0, endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                isInterrupted = true;
            } catch (TimeoutException e) {
                break;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns a phaser that leaves phase 0 when the future is done. On a thread of a {@code ForkJoinPool}, {@code get} and {@code join} run
     * other queued tasks while they wait. Such a task could enter the caller's reentrant lock, or wait forever for the caller's grant. A
     * phaser runs no tasks, and unlike a latch it lets the pool replace the waiting thread.
     */
    private static Phaser phaserOf(CompletableFuture<?> future) {
        Phaser done = new Phaser(1);
        var unused = future.whenComplete((value, failure) -> done.arrive());
        return done;
    }

    /** The failure with the stack of the caller: that of the event loop would not help. */
    private static RuntimeException failure(Exception wrapper) {
        Throwable cause = wrapper.getCause();
        return cause instanceof LocksException refusal ? refusal.copy() : new IllegalStateException(cause);
    }
}
