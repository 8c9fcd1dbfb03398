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
 * a token has an unknown key     its login waits for the next fetch, or for the running one if that returns the key
 * logins are waiting             a fetch begins, but logins can trigger one at most once every {@value #PAUSE_MILLIS} ms
 * a fetch brings a key set       it replaces the keys; the refresh is due after the configured time
 * that set has no usable key     there are no keys; the refresh is due after at most {@value #RETRY_MILLIS} ms
 * a fetch fails                  the keys stay; the refresh is due after at most {@value #RETRY_MILLIS} ms
 * the first fetch fails          the keys in the key file are used as a fallback, until a fetch succeeds
 * </pre>
 *
 * Anybody can send tokens with invented key ids, which is why fetches for unknown keys are rate limited. Such tokens can delay a genuine
 * login with a new key by {@value #PAUSE_MILLIS} ms, but cannot make the node fetch more often.
 */
public final class ProviderKeys {
    static final long PAUSE_MILLIS = 5_000;
    static final long RETRY_MILLIS = 15_000;

    /** The maximum number of logins that can wait for a fetch. It is limited because each of them holds a token in memory. */
    static final int WAITERS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ProviderKeys.class);

    /** Runs an action later, on any thread. */
    @FunctionalInterface
    public interface Timers {
        void after(long millis, Runnable action);
    }

    /**
     * A login whose token names an unknown key, and which waits for the provider's keys to be fetched again.
     *
     * @param fetch the number of the first fetch that begins after the login has arrived. The login waits no longer than for that fetch
     */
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

    /** Why the last fetch failed; empty if it succeeded, and null until the first fetch has ended. */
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
     * @param standIn fallback keys, which are used if the first fetch fails, until a fetch succeeds. They may be outdated or empty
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
        // Read lastError before keys, because a successful fetch sets them in the opposite order. Otherwise this method
        // could return the fallback keys although the first fetch has just succeeded.
        boolean hasTried = lastError != null;
        KeyParser.ParsedKeys latest = keys;
        if (latest != null) {
            return latest.keys();
        }
        return hasTried ? standIn.get() : List.of();
    }

    /** Whether the node is still waiting for keys: no fetch has succeeded yet, and no fallback keys are in use. */
    boolean isAwaited() {
        return keys == null && keys().isEmpty();
    }

    /**
     * Requests another fetch, unless the key with this id is already known.
     *
     * @param keyId empty for a token that names no key
     * @return a stage that completes on any thread. Its value is true if {@link #keys} now shows whether the provider has the key, and
     *     false if the fetch failed or too many logins are waiting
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

    /**
     * Starts the refresh that was scheduled when fetch number {@code fetch} ended. Does nothing if a later fetch has begun in the meantime,
     * because that fetch schedules its own refresh.
     */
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

    /** Logs a failed fetch, unless the previous fetch failed for the same reason. */
    private void logFailure(Throwable failure) {
        String reason = OutboundClient.messageOf(failure);
        if (!reason.equals(lastError)) {
            lastError = reason;
            LogEvent.PROVIDER_KEYS_UNAVAILABLE.log(LOG, "url", url, "why", reason);
        }
    }
}
