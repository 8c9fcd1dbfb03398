// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The login token of a client: one that it was given, or those of a supplier. A supplier may throw, block, or return something that the
 * service refuses, such as the page of an error: it is asked again with growing pauses. Confined to the event loop.
 */
final class LoginToken {
    /** What follows when the service refuses a token. */
    enum Refusal {
        /** There is no other token. */
        IS_FINAL,
        /** The next login has another token. */
        TRY_AT_ONCE,
        /** The supplier made this one just now, so it is better asked later. */
        TRY_LATER
    }

    /** A supplier that blocks for longer is asked again. */
    private static final long SUPPLIER_MILLIS_MAX = 30_000;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final @Nullable Supplier<String> supplier;
    private @Nullable String current;
    private boolean isOutdated;

    /** The service has not accepted the present token yet. */
    private boolean isFresh;

    private @Nullable CompletableFuture<Optional<String>> asked;
    private long askedMillis;

    /** The one that goes on. */
    private @Nullable Renewal renewal;

    LoginToken(EventLoop loop, RandomGenerator random, @Nullable String first, @Nullable Supplier<String> supplier) {
        this.loop = loop;
        this.random = random;
        this.current = first;
        this.supplier = supplier;
        this.isOutdated = first == null;
    }

    /** The token for a login: nothing if the client has none. Fails as the supplier does. */
    CompletableFuture<Optional<String>> forLogin() {
        renewal = null;
        if (supplier == null || !isOutdated) {
            return CompletableFuture.completedFuture(Optional.ofNullable(current));
        }
        return ask(supplier).whenComplete((token, failure) -> {
            if (failure == null) {
                current = token.orElse(null);
                isOutdated = false;
                isFresh = true;
            }
        });
    }

    private CompletableFuture<Optional<String>> ask(Supplier<String> source) {
        if (asked == null || loop.nowMillis() - askedMillis > SUPPLIER_MILLIS_MAX) {
            CompletableFuture<Optional<String>> reply = new CompletableFuture<>();
            var unused = CompletableFuture.supplyAsync(() -> Optional.ofNullable(source.get()), loop.users())
                    .whenCompleteAsync(
                            (token, failure) -> {
                                asked = reply == asked ? null : asked;
                                Scheduler.pass(token, failure, reply);
                            },
                            loop::execute);
            asked = reply;
            askedMillis = loop.nowMillis();
        }
        return asked;
    }

    void onAccepted() {
        isFresh = false;
    }

    /** The service refuses the token. */
    Refusal onRefused() {
        isOutdated = true;
        return supplier == null ? Refusal.IS_FINAL : isFresh ? Refusal.TRY_LATER : Refusal.TRY_AT_ONCE;
    }

    /**
     * Asks for another token, and again until the service accepts one, or there is another login.
     *
     * @param offer sends the token to the service
     */
    void renew(Function<String, CompletableFuture<?>> offer) {
        if (supplier != null) {
            renewal = new Renewal(supplier, offer);
            renewal.start();
        }
    }

    private final class Renewal {
        private final Supplier<String> source;
        private final Function<String, CompletableFuture<?>> offer;
        private int failures;

        Renewal(Supplier<String> source, Function<String, CompletableFuture<?>> offer) {
            this.source = source;
            this.offer = offer;
        }

        void start() {
            var unused = ask(source).whenComplete((token, failure) -> {
                if (failure == null && token.isPresent()) {
                    offerToService(token.get());
                } else {
                    tryLater();
                }
            });
        }

        private void offerToService(String token) {
            if (renewal != this) {
                return;
            }
            var unused = offer.apply(token).whenComplete((reply, refusal) -> {
                if (refusal != null) {
                    tryLater();
                } else if (renewal == this) {
                    renewal = null;
                    current = token;
                }
            });
        }

        private void tryLater() {
            loop.schedule(Connection.growingPauseMillis(++failures, random), () -> {
                if (renewal == this) {
                    start();
                }
            });
        }
    }
}
