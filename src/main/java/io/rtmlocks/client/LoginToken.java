// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The login token of a client: a fixed one, or the latest of a supplier. A supplier may throw, block, or return something that the service
 * refuses, such as an error page: the client then calls it again with backoff. Confined to the event loop.
 */
final class LoginToken {
    /** What follows when the service refuses a token. */
    enum Refusal {
        /** There is no other token. */
        IS_FINAL,
        /** The next login has another token. */
        TRY_AT_ONCE,
        /** The refused token came fresh from the supplier, so calling the supplier again at once would not help. */
        TRY_LATER
    }

    /** A supplier that blocks for longer is called again. */
    private static final long SUPPLIER_MILLIS_MAX = 30_000;

    private final Scheduler scheduler;
    private final @Nullable Supplier<String> supplier;
    private @Nullable String current;
    private boolean isOutdated;

    /** The service has not accepted the current token yet. */
    private boolean isFresh;

    private @Nullable CompletableFuture<Optional<String>> supplierCall;
    private long supplierCallMillis;

    /** Incremented by each login and each new renewal, so that an earlier renewal notices that it is obsolete and stops retrying. */
    private int generation;

    LoginToken(Scheduler scheduler, @Nullable String first, @Nullable Supplier<String> supplier) {
        this.scheduler = scheduler;
        this.current = first;
        this.supplier = supplier;
        this.isOutdated = first == null;
    }

    /** The token for a login, or empty if the client has none. The stage fails if the supplier throws. */
    CompletionStage<Optional<String>> forLogin() {
        if (supplier == null || !isOutdated) {
            return CompletableFuture.completedFuture(Optional.ofNullable(current));
        }
        return call(supplier).thenApply(token -> {
            current = token.orElse(null);
            isOutdated = false;
            isFresh = true;
            return token;
        });
    }

    private CompletableFuture<Optional<String>> call(Supplier<String> source) {
        long now = scheduler.loop().nowMillis();
        if (supplierCall == null || supplierCall.isDone() || now - supplierCallMillis > SUPPLIER_MILLIS_MAX) {
            supplierCall = scheduler.callSupplier(() -> Optional.ofNullable(source.get()));
            supplierCallMillis = now;
        }
        return supplierCall;
    }

    /** Whether the supplier has just made the current token. */
    boolean isFresh() {
        return isFresh;
    }

    void onAccepted() {
        generation++;
        isFresh = false;
    }

    Refusal onRefused() {
        isOutdated = true;
        return supplier == null ? Refusal.IS_FINAL : isFresh ? Refusal.TRY_LATER : Refusal.TRY_AT_ONCE;
    }

    /** Sends new tokens of the supplier until the service accepts one, or the client logs in again. */
    void renew(Requests requests) {
        renew(requests, ++generation, 1);
    }

    private void renew(Requests requests, int renewal, int attempt) {
        if (supplier == null || renewal != generation) {
            return;
        }
        var unused = call(supplier)
                .thenCompose(token -> send(requests, renewal, token.orElseThrow()))
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        long pauseMillis = Connection.backoffMillis(attempt, scheduler);
                        scheduler.loop().schedule(pauseMillis, () -> renew(requests, renewal, attempt + 1));
                    }
                });
    }

    private CompletableFuture<Void> send(Requests requests, int renewal, String token) {
        if (renewal != generation) {
            return CompletableFuture.completedFuture(null);
        }
        return requests.start("renewToken", Map.of("token", token)).thenRun(() -> {
            if (renewal == generation) {
                current = token;
            }
        });
    }
}
