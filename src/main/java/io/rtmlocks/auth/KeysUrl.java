// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.support.outbound.HttpUrl;
import io.rtmlocks.support.outbound.OutboundClient;
import io.rtmlocks.support.outbound.OutboundSettings;
import io.rtmlocks.support.text.TextFile;
import io.rtmlocks.support.text.UnreadableFileException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** The URL at which an identity provider publishes its keys. A download is limited in size and in time. Thread-safe. */
public final class KeysUrl {
    static final int BYTES_MAX = 512 << 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Map<String, String> HEADERS = Map.of("accept", "application/jwk-set+json, application/json");

    private final HttpUrl url;
    private final OutboundClient client;

    public KeysUrl(HttpUrl url, OutboundSettings outbound) {
        this(url, outbound, TIMEOUT);
    }

    KeysUrl(HttpUrl url, OutboundSettings outbound, Duration timeout) {
        this.url = url;
        this.client = new OutboundClient(url, outbound, timeout);
    }

    /**
     * Fetches the keys once. Blocks.
     *
     * @throws IllegalArgumentException with the reason if there is no key set at the URL
     */
    public List<TokenKey> read() {
        try {
            return fetch().toCompletableFuture().join().keys();
        } catch (CompletionException e) {
            throw new IllegalArgumentException(OutboundClient.messageOf(e), e);
        }
    }

    /**
     * Downloads and parses the keys without blocking. On failure, the exception's {@linkplain OutboundClient#messageOf message} explains
     * the reason to the operator.
     */
    CompletionStage<KeyParser.ParsedKeys> fetch() {
        return client.get(HEADERS, BYTES_MAX).thenApplyAsync(KeysUrl::parse);
    }

    private static KeyParser.ParsedKeys parse(OutboundClient.Response response) {
        if (response.status() != HttpURLConnection.HTTP_OK) {
            String target = response.headers().get("location");
            throw new IllegalArgumentException("the response has the HTTP status " + response.status()
                    + (target == null ? "" : "; redirects are not followed, and this one leads to " + target));
        }
        try {
            return KeyParser.keySet(TextFile.of(response.body().getBytes()).text());
        } catch (UnreadableFileException e) {
            throw new IllegalArgumentException("the response is not text", e);
        }
    }

    @Override
    public String toString() {
        return url.withPath();
    }
}
