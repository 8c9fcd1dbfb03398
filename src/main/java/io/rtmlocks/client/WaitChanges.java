// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends the {@code changeWait} requests of a session, one at a time, so that a retry cannot undo a later change. Confined to the event
 * loop.
 */
final class WaitChanges {
    private final Requests requests;
    private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);

    WaitChanges(Requests requests) {
        this.requests = requests;
    }

    /** Starts a change when the earlier ones have ended. */
    CompletableFuture<Void> inOrder(Supplier<CompletableFuture<Void>> change) {
        CompletableFuture<Void> result = latest.handle((value, failure) -> true).thenCompose(any -> change.get());
        latest = result;
        return result;
    }

    /** Completes with whether the service has changed the wait: false if it has no such wait. */
    CompletableFuture<Boolean> send(Map<String, Object> fields) {
        return requests.startWithPriority("changeWait", fields).handle((reply, failure) -> {
            if (!(failure instanceof LocksException refusal)) {
                return true;
            }
            if (refusal.isWithoutWait()) {
                return false;
            }
            throw refusal;
        });
    }
}
