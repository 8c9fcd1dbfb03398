// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import static io.rtmlocks.auth.ProviderKeys.PAUSE_MILLIS;
import static io.rtmlocks.auth.ProviderKeys.RETRY_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.wire.ErrorCode;
import io.vertx.core.Future;
import java.io.IOException;
import java.security.KeyPair;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the keys of a provider are fetched, and what logins get meanwhile, in virtual time. */
class ProviderKeysTest {
    private static final long REFRESH_MILLIS = 300_000;
    private static final KeyPair PAIR = KeyPairs.of("ES256");
    private static final Instant NOW = Instant.ofEpochSecond(1_000_000_000);

    private final List<CompletableFuture<KeyParser.ParsedKeys>> fetches = new ArrayList<>();
    private final PriorityQueue<Map.Entry<Long, Runnable>> timers =
            new PriorityQueue<>(Comparator.comparingLong(Map.Entry::getKey));
    private long nowMillis;
    private List<TokenKey> copy = List.of();

    private final ProviderKeys keys = new ProviderKeys(
            "url",
            () -> {
                fetches.add(new CompletableFuture<>());
                return fetches.get(fetches.size() - 1);
            },
            () -> copy,
            REFRESH_MILLIS,
            (millis, action) -> timers.add(Map.entry(nowMillis + millis, action)));

    private final Authenticator authenticator = new TokenAuthenticator(
            new TokenVerifier(Set.of(TokenAlgorithm.ES256), ClaimRules.of("", ""), keys::keys),
            keys,
            new ProfileClaims("", ""),
            InstantSource.fixed(NOW));

    @BeforeEach
    void start() {
        keys.refreshAfter(0);
    }

    @Test
    void loginDuringTheFirstFetch_waitsForItAndCausesNoOther() {
        Future<Access> login = login("a");
        assertThat(login.isComplete()).isFalse();

        publish("a");

        assertThat(login.succeeded()).isTrue();
        assertThat(login("a").succeeded()).isTrue();
        assertThat(fetches).hasSize(1);
    }

    @Test
    void newKey_isFetchedAtOnce() {
        publish("a");
        Future<Access> login = login("b");

        publish("a", "b");

        assertThat(login.succeeded()).isTrue();
    }

    @Test
    void fetchThatBeganBeforeALogin_doesNotRefuseIt() {
        Future<Access> login = login("b");
        publish("a");
        assertThat(login.isComplete()).isFalse();

        publish("a", "b");

        assertThat(login.succeeded()).isTrue();
    }

    @Test
    void inventedKeys_causeOneFetchPerPauseAndKeepNobodyOut() {
        publish("a");
        List<Future<Access>> invented = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            invented.add(login("invented " + i));
            publish("a");
            pass(PAUSE_MILLIS / 10);
        }
        assertThat(fetches).hasSize(1 + 5);
        publish("a");
        assertThat(invented).allSatisfy(login -> assertThat(codeOf(login)).isEqualTo(ErrorCode.TOKEN_INVALID));

        Future<Access> login = login("b");
        assertThat(login("a").succeeded()).isTrue();
        pass(PAUSE_MILLIS);
        publish("a", "b");
        assertThat(login.succeeded()).isTrue();
    }

    @Test
    void tooManyWaiters_areToldToTryAgain() {
        for (int i = 0; i < ProviderKeys.WAITERS_MAX; i++) {
            assertThat(keys.refreshFor("x").toCompletableFuture()).isNotDone();
        }

        assertThat(codeOf(login("a"))).isEqualTo(ErrorCode.UNAVAILABLE);
        publish("a");
        assertThat(login("a").succeeded()).isTrue();
    }

    @Test
    void removedKey_stopsWorkingAtTheNextRefresh() {
        publish("a");
        pass(REFRESH_MILLIS - 1);
        assertThat(fetches).hasSize(1);
        pass(1);
        publish();

        Future<Access> login = login("a");
        publish();

        assertThat(codeOf(login)).isEqualTo(ErrorCode.TOKEN_INVALID);
    }

    @Test
    void providerIsDown_knownKeysWorkAndOthersAreToldToTryAgain() {
        publish("a");
        Future<Access> login = login("b");
        fetches.get(1).completeExceptionally(new IOException("down"));

        assertThat(codeOf(login)).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(login("a").succeeded()).isTrue();

        pass(RETRY_MILLIS);
        publish("b");
        assertThat(login("b").succeeded()).isTrue();
        pass(REFRESH_MILLIS - 1);
        assertThat(fetches)
                .as("the timer from before the failure starts no fetch")
                .hasSize(3);
    }

    @Test
    void copyOfTheKeys_countsOnlyFromAFailedFetchUntilOneSucceeds() {
        copy = List.of(TokenKey.of("withdrawn", PAIR.getPublic()));
        Future<Access> early = login("withdrawn");
        assertThat(early.isComplete()).isFalse();
        assertThat(authenticator.lacksKeys()).isTrue();

        fetches.get(0).completeExceptionally(new IOException("down"));
        assertThat(early.succeeded()).isTrue();
        assertThat(authenticator.lacksKeys()).isFalse();

        pass(RETRY_MILLIS);
        publish("a");
        Future<Access> late = login("withdrawn");
        fetches.get(2).completeExceptionally(new IOException("down again"));
        assertThat(codeOf(late)).isEqualTo(ErrorCode.UNAVAILABLE);
    }

    @Test
    void setWithoutAUsableKey_leavesTheNodeWithoutKeys_andIsFetchedAgainSoon() {
        TokenKey other = TokenKey.of("a", KeyPairs.of("EdDSA").getPublic());
        KeyParser.ParsedKeys set =
                new KeyParser.ParsedKeys(List.of(other), List.of()).ifUsableWith(Set.of(TokenAlgorithm.ES256));
        assertThat(set.problems()).singleElement().asString().contains("[EdDSA]", "auth.algorithms");

        fetches.get(0).complete(set);
        assertThat(authenticator.lacksKeys()).isTrue();

        pass(RETRY_MILLIS);
        publish("a");
        assertThat(authenticator.lacksKeys()).isFalse();
    }

    @Test
    void tokenWithoutKeyId_causesAFetchIfNoKeyFits() {
        publish();
        Future<Access> login = login(null);
        publish("a");

        assertThat(login.succeeded()).isTrue();
    }

    @Test
    void wrongSignatureOfAKnownKey_isRefusedWithoutAFetch() {
        publish("a");
        String forged = new TokenBuilder("bob", NOW)
                .sign(TokenKey.of("a", KeyPairs.of("ES256").getPrivate()));

        assertThat(codeOf(authenticator.authenticate("bob", forged))).isEqualTo(ErrorCode.TOKEN_INVALID);
        assertThat(fetches).hasSize(1);
    }

    private Future<Access> login(@Nullable String keyId) {
        return authenticator.authenticate(
                "bob", new TokenBuilder("bob", NOW).sign(TokenKey.of(keyId, PAIR.getPrivate())));
    }

    /** Completes the fetch that is under way, if there is one. */
    private void publish(String... keyIds) {
        List<TokenKey> published =
                Stream.of(keyIds).map(id -> TokenKey.of(id, PAIR.getPublic())).toList();
        fetches.get(fetches.size() - 1).complete(new KeyParser.ParsedKeys(published, List.of()));
    }

    private void pass(long millis) {
        nowMillis += millis;
        while (!timers.isEmpty() && timers.element().getKey() <= nowMillis) {
            timers.remove().getValue().run();
        }
    }

    private static ErrorCode codeOf(Future<Access> login) {
        assertThat(login.cause()).isInstanceOf(LoginRefusedException.class);
        return ((LoginRefusedException) login.cause()).code();
    }
}
