// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.shard.webhook.WebhookEndpoint.Outcome;
import io.rtmlocks.shard.webhook.WebhookTarget.Source;
import io.rtmlocks.support.outbound.HttpUrl;
import io.rtmlocks.support.outbound.OutboundSettings;
import io.rtmlocks.support.reload.WatchedFile;
import io.rtmlocks.support.time.NodeClocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What goes over the wire, and what counts as delivered. */
class HttpEndpointTest {

    private static final WebhookMessage MESSAGE = new WebhookMessage("msg_1", "{\"type\":\"hold.ended\"}");
    private static final Duration PATIENT = Duration.ofMinutes(1);

    private final Receiver receiver = new Receiver();
    private final NodeClocks clocks = new NodeClocks(() -> 1_614_265_330_999L, () -> 0, new Random(0));

    @AfterEach
    void close() {
        receiver.close();
    }

    /** The example that the reference libraries of the specification are tested with. */
    @Test
    void publishedExample_hasThePublishedSignature() {
        HttpEndpoint endpoint = endpoint("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", "", PATIENT);

        assertThat(post(endpoint, new WebhookMessage("msg_p5jXN8AQM9LWM0D4loKWxJek", "{\"test\": 2432232314}")))
                .isEqualTo(Outcome.DELIVERED);

        Receiver.Request request = receiver.requests().get(0);
        assertThat(request.headers().get("webhook-id")).isEqualTo("msg_p5jXN8AQM9LWM0D4loKWxJek");
        assertThat(request.headers().get("webhook-timestamp")).isEqualTo("1614265330");
        assertThat(request.headers().get("webhook-signature"))
                .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
        assertThat(request.headers().get("content-type")).isEqualTo("application/json");
        assertThat(request.headers().get("authorization")).isNull();
        assertThat(request.body()).isEqualTo("{\"test\": 2432232314}");
    }

    @Test
    void secretFileChanges_allItsSecretsSignAndABrokenFileChangesNothing(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("secrets"), Receiver.secret('a') + "\r\n");
        HttpEndpoint endpoint = endpoint("", file.toString(), PATIENT);

        for (String content :
                List.of(Receiver.secret('a') + "\n" + Receiver.secret('b'), "whsec_", Receiver.secret('b'))) {
            Files.writeString(file, content);
            endpoint.secretFiles().forEach(WatchedFile::reload);
            post(endpoint, MESSAGE);
        }

        assertThat(receiver.requests())
                .map(request -> request.isSignedWith(Receiver.secret('a')))
                .containsExactly(true, true, false);
        assertThat(receiver.requests()).allMatch(request -> request.isSignedWith(Receiver.secret('b')));
    }

    @Test
    void authorization_isSent_andFollowsItsFile(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("authorization"), "\uFEFFBearer one\r\n");
        HttpEndpoint endpoint =
                endpoint(new Source(Receiver.secret('a'), ""), new Source("", file.toString()), PATIENT);

        for (String content : List.of("", "Bearer two\n")) {
            Files.writeString(file, content);
            endpoint.secretFiles().forEach(WatchedFile::reload);
            post(endpoint, MESSAGE);
        }

        assertThat(receiver.requests())
                .map(request -> request.headers().get("authorization"))
                .containsExactly("Bearer one", "Bearer two");
    }

    @Test
    void redirectOrRefusal_isAFailure() {
        HttpEndpoint endpoint = endpoint(Receiver.secret('a'), "", PATIENT);

        receiver.respondWith(response ->
                response.setStatusCode(307).putHeader("location", "/elsewhere").end());
        assertThat(post(endpoint, MESSAGE)).isEqualTo(new Outcome("status 307", 0));
        receiver.respondWith(response ->
                response.setStatusCode(429).putHeader("retry-after", "7").end());
        assertThat(post(endpoint, MESSAGE)).isEqualTo(new Outcome("status 429", 7_000));

        assertThat(receiver.requests()).map(Receiver.Request::path).containsExactly("/hooks", "/hooks");
    }

    /** The node's clock shows 15:02:10.999 on that day. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    Thu, 25 Feb 2021 15:04:11 GMT    |                               | 120001
                    Thursday, 25-Feb-21 15:04:11 GMT |                               | 120001
                    Thu, 25 Feb 2021 11:00:30 GMT    | Thu, 25 Feb 2021 11:00:00 GMT | 30000
                    Thu, 25 Feb 2021 15:00:00 GMT    |                               | 0
                    soon                             | today                         | 0
                    """)
    void retryAfter_mayBeADate(String retryAfter, String date, long expectedMillis) {
        receiver.respondWith(response -> {
            if (date != null) {
                response.putHeader("date", date);
            }
            response.setStatusCode(503).putHeader("retry-after", retryAfter).end();
        });

        assertThat(post(endpoint(Receiver.secret('a'), "", HttpEndpoint.TIMEOUT), MESSAGE))
                .isEqualTo(new Outcome("status 503", expectedMillis));
    }

    @Test
    void responseThatNeverEnds_timesOut() {
        receiver.respondWith(response -> response.setChunked(true).write("thinking"));

        assertThat(post(endpoint(Receiver.secret('a'), "", Duration.ofMillis(300)), MESSAGE)
                        .isDelivered())
                .isFalse();
    }

    private HttpEndpoint endpoint(String secret, String secretFile, Duration timeout) {
        return endpoint(new Source(secret, secretFile), Source.NONE, timeout);
    }

    private HttpEndpoint endpoint(Source secret, Source authorization, Duration timeout) {
        HttpUrl url = HttpUrl.parse(receiver.url()).orElseThrow();
        return new HttpEndpoint(
                new WebhookTarget("shop", url, OutboundSettings.DEFAULT, secret, authorization, 1), clocks, timeout);
    }

    private static Outcome post(HttpEndpoint endpoint, WebhookMessage message) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        endpoint.post(message, outcome::complete);
        return outcome.orTimeout(2, TimeUnit.MINUTES).join();
    }
}
