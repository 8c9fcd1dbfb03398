// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's listeners and completes its futures. It uses the application's executor if there is one, and otherwise the
 * client's callback threads ({@link EventLoop#users}). The event loop never calls the application's executor itself, because that executor
 * might block, or run the task on the calling thread. Thread-safe.
 */
final class Callbacks {
    /** A future that the application gets. It completes on the application's executor, unless a blocking call waits for it. */
    static final class Result<T> extends CompletableFuture<T> {
        private final CompletableFuture<T> source;

        private Result(CompletableFuture<T> source) {
            this.source = source;
        }

        /** Completes this future without the executor, because a blocking call may be occupying the executor's only thread. */
        void bypassExecutor() {
            var _ = source.whenComplete((value, failure) -> Scheduler.complete(this, value, failure));
        }
    }

    private static final System.Logger LOG = System.getLogger(LocksClient.class.getName());

    private final EventLoop loop;
    private final Executor executor;
    private final Executor listeners = new ListenerQueue();

    /** @param executor null for the client's callback threads */
    Callbacks(EventLoop loop, @Nullable Executor executor) {
        this.loop = loop;
        this.executor = executor == null ? Runnable::run : executor;
    }

    /** @param source must not complete on the event loop; see {@link Scheduler#submit} */
    <T> CompletableFuture<T> deliver(CompletableFuture<T> source) {
        Result<T> result = new Result<>(source);
        var _ = source.whenComplete((value, failure) -> execute(() -> Scheduler.complete(result, value, failure)));
        return result;
    }

    /** Runs the task on the application's executor. If that has been shut down, runs it here, so that every future still completes. */
    void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException _) {
            task.run();
        }
    }

    /**
     * Returns an executor that never runs a task on the current thread. Use it for a stage that runs the application's code after a
     * {@linkplain #deliver delivered} future. If that future is already complete, the code would otherwise block the thread that adds the
     * stage.
     */
    Executor offCurrentThread() {
        Thread caller = Thread.currentThread();
        return task -> {
            if (Thread.currentThread().equals(caller)) {
                executeLater(task);
            } else {
                task.run();
            }
        };
    }

    private void executeLater(Runnable task) {
        loop.users().execute(() -> execute(task));
    }

    /** Calls one of the application's listeners, after all earlier calls of this method have returned. */
    void callListener(Runnable listener) {
        listeners.execute(listener);
    }

    /** Returns a queue for listeners that run one at a time, but do not wait for those of any other queue. */
    Executor newListenerQueue() {
        return new ListenerQueue();
    }

    /** Calls one of the application's listeners without waiting for earlier listener calls, which may be blocked. */
    void callListenerAtOnce(Runnable listener) {
        var _ = logFailure(CompletableFuture.runAsync(listener, this::executeLater));
    }

    private static CompletableFuture<Void> logFailure(CompletableFuture<Void> call) {
        return call.exceptionally(failure -> {
            LOG.log(System.Logger.Level.ERROR, "a listener failed", failure);
            return null;
        });
    }

    private final class ListenerQueue implements Executor {
        private CompletableFuture<Void> lastCall = CompletableFuture.completedFuture(null);

        @Override
        public synchronized void execute(Runnable listener) {
            lastCall = logFailure(lastCall.thenRunAsync(listener, Callbacks.this::executeLater));
        }
    }
}
