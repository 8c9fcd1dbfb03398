// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.support.outbound.OutboundClient;
import io.rtmlocks.telemetry.Failures;
import io.rtmlocks.telemetry.LogEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an identity provider, as last fetched. At most one fetch is under way. Thread-safe, and never blocks.
 *
 * <pre>
 * event                          what happens
 * start, or the refresh is due   a fetch begins
 * a token has an unknown key     it waits for a fetch that begins after it, or for an earlier one that brings its key
 * tokens wait                    a fetch begins, but at most one for tokens every {@value #PAUSE_MILLIS} ms
 * a fetch brings a key set       it replaces the keys; the refresh is due after the configured time
 * that set has no usable key     there are no keys; the refresh is due after at most {@value #RETRY_MILLIS} ms
 * a fetch fails                  the keys stay; the refresh is due after at most {@value #RETRY_MILLIS} ms
 * the first fetch fails          the keys of a file stand in, until a fetch succeeds
 * </pre>
 *
 * Anybody can send tokens with invented keys. They can delay a login with a new key by one pause, but cannot cause more fetches.
 */
public final class ProviderKeys {
    static final long PAUSE_MILLIS = 5_000;
    static final long RETRY_MILLIS = 15_000;

    /** Each holds a token in memory. */
    static final int WAITERS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ProviderKeys.class);

    /** Runs an action later, on any thread. */
    @FunctionalInterface
    public interface Timers {
        void after(long millis, Runnable action);
    }

    /** @param fetch the number of the first fetch that begins after the waiter has come */
    private record Waiter(String keyId, long fetch, CompletableFuture<Boolean> isCurrent) {}

    private final String url;
    private final Supplier<CompletionStage<KeyParser.ParsedKeys>> download;
    private final Supplier<List<TokenKey>> standIn;
    private final long refreshMillis;
    private final Timers timers;
    private final List<Waiter> waiters = new ArrayList<>();
    /** Null until a fetch has succeeded. */
    private volatile KeyParser.@Nullable ParsedKeys keys;

    private long fetches;
    private boolean isFetching;
    private boolean isPaused;

    /** The reason of the last fetch's failure; empty if it has succeeded, null before the first. */
    private volatile @Nullable String lastError;

    ProviderKeys(
            String url,
            Supplier<CompletionStage<KeyParser.ParsedKeys>> download,
            Supplier<List<TokenKey>> standIn,
            long refreshMillis,
            Timers timers) {
        this.url = url;
        this.download = download;
        this.standIn = standIn;
        this.refreshMillis = refreshMillis;
        this.timers = timers;
    }

    /**
     * Begins the first fetch, and keeps the keys up to date for as long as the timers run.
     *
     * @param standIn a copy of the provider's keys, which may be outdated or empty
     */
    public static ProviderKeys watch(
            KeysUrl url,
            Set<TokenAlgorithm> accepted,
            Supplier<List<TokenKey>> standIn,
            long refreshMillis,
            Timers timers) {
        ProviderKeys keys = new ProviderKeys(
                url.toString(),
                () -> url.fetch().thenApply(set -> set.ifUsableWith(accepted)),
                standIn,
                refreshMillis,
                timers);
        keys.refreshAfter(0);
        return keys;
    }

    public List<TokenKey> keys() {
        // Read first: a fetch that succeeds sets it after the keys.
        boolean hasTried = lastError != null;
        KeyParser.ParsedKeys latest = keys;
        if (latest != null) {
            return latest.keys();
        }
        return hasTried ? standIn.get() : List.of();
    }

    /** Whether no fetch has succeeded yet, and no keys stand in. */
    boolean isAwaited() {
        return keys == null && keys().isEmpty();
    }

    /**
     * Waits until it is known whether the provider has a key.
     *
     * @param keyId empty for a token that names no key
     * @return completes on any thread: with true if {@link #keys} has the answer, with false if the provider could not be asked
     */
    synchronized CompletionStage<Boolean> refreshFor(String keyId) {
        boolean isKnown = has(keyId);
        if (isKnown || waiters.size() >= WAITERS_MAX) {
            return CompletableFuture.completedStage(isKnown);
        }
        Waiter waiter = new Waiter(keyId, fetches + 1, new CompletableFuture<>());
        waiters.add(waiter);
        fetchForWaiters();
        return waiter.isCurrent;
    }

    private boolean has(String keyId) {
        return keys().stream().anyMatch(key -> keyId.equals(key.id()));
    }

    /** Does nothing if another fetch has begun since the one with this number. */
    synchronized void refreshAfter(long fetch) {
        if (fetch == fetches) {
            fetch();
        }
    }

    private void fetchForWaiters() {
        if (!waiters.isEmpty() && !isFetching && !isPaused) {
            timers.after(PAUSE_MILLIS, this::endPause);
            isPaused = true;
            fetch();
        }
    }

    private synchronized void endPause() {
        isPaused = false;
        fetchForWaiters();
    }

    private void fetch() {
        isFetching = true;
        fetches++;
        Failures.reportIfFailed(download.get().handle((fetched, failure) -> {
            onFetched(fetched, failure);
            return null;
        }));
    }

    private synchronized void onFetched(KeyParser.@Nullable ParsedKeys fetched, @Nullable Throwable failure) {
        isFetching = false;
        if (fetched != null) {
            replaceKeys(fetched);
        } else if (failure != null) {
            logFailure(failure);
        }
        long fetch = fetches;
        List<Waiter> answered = waiters.stream()
                .filter(waiter -> waiter.fetch <= fetch || has(waiter.keyId))
                .toList();
        waiters.removeIf(waiter -> waiter.fetch <= fetch || has(waiter.keyId));
        answered.forEach(waiter -> waiter.isCurrent.complete(fetched != null));
        boolean hasKeys = fetched != null && !fetched.keys().isEmpty();
        timers.after(hasKeys ? refreshMillis : Math.min(RETRY_MILLIS, refreshMillis), () -> refreshAfter(fetch));
        fetchForWaiters();
    }

    private void replaceKeys(KeyParser.ParsedKeys fetched) {
        if (!fetched.equals(keys) || !"".equals(lastError)) {
            keys = fetched;
            LogEvent.PROVIDER_KEYS_LOADED.log(
                    LOG, "url", url, "keys", fetched.keys().size());
            fetched.problems().forEach(problem -> LogEvent.KEY_SKIPPED.log(LOG, "url", url, "why", problem));
        }
        lastError = "";
    }

    /** Logs each reason once, until it changes. */
    private void logFailure(Throwable failure) {
        String reason = OutboundClient.messageOf(failure);
        if (!reason.equals(lastError)) {
            lastError = reason;
            LogEvent.PROVIDER_KEYS_UNAVAILABLE.log(LOG, "url", url, "why", reason);
        }
    }
}
