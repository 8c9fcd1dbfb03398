// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Implements {@link LocksClient#withLockAsync}: acquire, run the work, release. The application gets a future that is separate from this
 * chain of stages, so cancelling or completing that future cannot skip the release.
 */
final class ScopedCall {
    private ScopedCall() {}

    static <T> CompletableFuture<T> run(
            CompletableFuture<Grant> acquired,
            Callbacks callbacks,
            Function<? super Grant, ? extends CompletionStage<T>> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        var _ = result.whenComplete((_, _) -> acquired.cancel(false));
        Function<Grant, CompletableFuture<T>> workAndRelease = grant -> {
            CompletableFuture<T> outcome = result.isDone()
                    ? result
                    : CompletableFuture.completedFuture(grant).thenCompose(work);
            return whenDone(outcome).thenCompose(_ -> {
                CompletableFuture<Void> released = grant.closeAsync();
                // A failure of the work takes precedence over a refused release.
                return whenDone(released)
                        .thenCompose(_ -> outcome)
                        .thenCompose(value -> released.thenApply(_ -> value));
            });
        };
        var _ = acquired.thenComposeAsync(workAndRelease, callbacks.offCurrentThread())
                .whenComplete((value, failure) -> callbacks.execute(() -> Scheduler.complete(result, value, failure)));
        return result;
    }

    /** Completes normally, whether the stage succeeds or fails. */
    private static CompletableFuture<Boolean> whenDone(CompletableFuture<?> stage) {
        return stage.handle((_, _) -> true);
    }
}
