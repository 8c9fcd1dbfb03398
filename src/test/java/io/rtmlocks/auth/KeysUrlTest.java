// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rtmlocks.support.outbound.HttpUrl;
import io.rtmlocks.support.outbound.OutboundSettings;
import java.io.IOException;
import java.security.PublicKey;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A download gives the keys, or fails with a reason for the operator. Its size and its time are limited. */
class KeysUrlTest {
    @AutoClose
    private final FakeProvider provider;

    private final KeysUrl url;

    KeysUrlTest() throws IOException {
        provider = new FakeProvider();
        url = keysUrl("", Duration.ofMinutes(1));
    }

    @Test
    void keySet_givesItsKeysEvenIfThereAreNone() {
        PublicKey key = KeyPairs.of("ES256").getPublic();
        provider.respond(200, "\uFEFF" + KeyPairs.keySet(KeyPairs.jwk("k", key)));
        assertThat(url.read()).containsExactly(TokenKey.of("k", key));

        provider.respond(200, KeyPairs.keySet());
        assertThat(url.read()).isEmpty();
    }

    @Test
    void otherResponse_isRefusedWithTheReason() {
        assertRefused(500, KeyPairs.keySet(), "HTTP status 500");
        assertRefused(200, "<html>", "not a JSON object");
        assertRefused(200, "", "not a JSON object");
        assertRefused(200, "{\"error\":\"busy\"}", "no list of public keys");
        assertRefused(200, "{\"jwks_uri\":\"/certs\"}", "whose keys are at /certs");
        assertRefused(200, " ".repeat(KeysUrl.BYTES_MAX) + KeyPairs.keySet(), "more than 524288 bytes");
    }

    @Test
    void redirect_isNotFollowed() {
        provider.handle(exchange -> {
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });

        assertThatIllegalArgumentException().isThrownBy(url::read).withMessageEndingWith("leads to /elsewhere");
    }

    @Test
    void bodyThatNeverEnds_timesOut() {
        provider.handle(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });

        assertThatIllegalArgumentException()
                .isThrownBy(keysUrl("", Duration.ofMillis(200))::read)
                .withMessageContaining("no complete response within 200 ms");
    }

    @Test
    void queryOfTheUrl_isNotLogged() {
        assertThat(keysUrl("?key=secret", Duration.ofMinutes(1)))
                .hasToString(provider.url().toString());
    }

    private KeysUrl keysUrl(String query, Duration timeout) {
        return new KeysUrl(HttpUrl.parse(provider.url() + query).orElseThrow(), OutboundSettings.DEFAULT, timeout);
    }

    private void assertRefused(int status, String body, String reason) {
        provider.respond(status, body);
        assertThatIllegalArgumentException().isThrownBy(url::read).withMessageContaining(reason);
    }
}
