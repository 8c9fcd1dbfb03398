// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Carries calls of the user to the event loop, and results and events back: code of the user may block. Thread-safe. */
final class Scheduler {
    private final EventLoop loop;
    private CompletableFuture<Void> lastTold = CompletableFuture.completedFuture(null);

    Scheduler(EventLoop loop) {
        this.loop = loop;
    }

    /** Calls a listener of the user, after those before it. */
    synchronized void tell(Runnable listener) {
        lastTold = logged(lastTold.thenRunAsync(listener, loop.users()));
    }

    /** Calls a listener of the user, whatever others do. */
    void tellAtOnce(Runnable listener) {
        var unused = logged(CompletableFuture.runAsync(listener, loop.users()));
    }

    private static CompletableFuture<Void> logged(CompletableFuture<Void> call) {
        return call.exceptionally(failure -> {
            System.getLogger(LocksClient.class.getName()).log(System.Logger.Level.ERROR, "a listener failed", failure);
            return null;
        });
    }

    /** Calls this on the event loop. What depends on the result does not run there. */
    <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                var unused =
                        call.get().whenCompleteAsync((value, failure) -> pass(value, failure, result), loop.users());
            } catch (RuntimeException e) {
                // Such as a null in the place of options. Else the caller waits for ever.
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    /** Ends the second call as the first one ended. A failure of a step before the last one comes wrapped. */
    static <T> void pass(T value, @Nullable Throwable failure, CompletableFuture<T> result) {
        if (failure == null) {
            result.complete(value);
        } else {
            boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
            result.completeExceptionally(isWrapped ? failure.getCause() : failure);
        }
    }
}
