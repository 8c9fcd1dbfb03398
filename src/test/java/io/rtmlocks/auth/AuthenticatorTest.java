// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.wire.ErrorCode;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A login needs a valid token of the same user. Every other token is refused with its error code. */
class AuthenticatorTest {
    private static final TokenKey KEY = TokenKey.ofSecret("a secret that is long enough to sign");
    private static final Instant NOW = Instant.ofEpochSecond(1_000_000_000);

    private final Authenticator authenticator = new TokenAuthenticator(
            new TokenVerifier(Set.of(TokenAlgorithm.HS256), ClaimRules.of("", ""), () -> List.of(KEY)),
            null,
            new ProfileClaims("", ""),
            InstantSource.fixed(NOW));

    @Test
    void anonymousLogin_hasAllRightsAndNeverExpires() {
        assertThat(Authenticator.ANONYMOUS.authenticate("bob", null).result())
                .isEqualTo(new Access("bob", Rights.ALL, Access.UNKNOWN, Access.NEVER, null));
    }

    @Test
    void usersOwnToken_isAcceptedUntilItExpires() {
        String token = new TokenBuilder("bob", NOW.plusSeconds(60)).sign(KEY);

        Access access = authenticator.authenticate("bob", token).result();

        assertThat(access)
                .isEqualTo(new Access(
                        "bob",
                        Rights.NONE,
                        Access.UNKNOWN,
                        NOW.plusSeconds(60).toEpochMilli() + TokenVerifier.LEEWAY_MS,
                        null));
    }

    @Test
    void tokenWithRights_grantsThem() {
        List<String> lines = List.of("room=acquire");
        String token = new TokenBuilder("bob", NOW.plusSeconds(60)).allow(lines).sign(KEY);

        assertThat(authenticator.authenticate("bob", token).result().rights()).isEqualTo(Rights.of(lines));
    }

    @Test
    void withoutClaimedUser_tokenNamesAValidOne() {
        assertThat(authenticator
                        .authenticate(null, new TokenBuilder("bob", NOW).sign(KEY))
                        .result()
                        .userId())
                .isEqualTo("bob");
        assertThat(authenticator
                        .authenticate(null, new TokenBuilder("_admin", NOW).sign(KEY))
                        .cause())
                .hasMessageStartingWith("the token's user (sub)");
    }

    @Test
    void timeOfIssue_isUnknownIfItIsInTheFuture() {
        long now = NOW.getEpochSecond();
        assertThat(List.of(now - 9, now + 5, now + 6, now * 1_000))
                .map(issued -> new TokenBuilder("bob", NOW).claim("iat", issued).sign(KEY))
                .map(token -> authenticator.authenticate("bob", token).result().issuedAtUtcMillis())
                .containsExactly((now - 9) * 1_000, (now + 5) * 1_000, Access.UNKNOWN, Access.UNKNOWN);
    }

    @Test
    void tokenOfAnotherUser_isRefused() {
        assertThat(refusal(new TokenBuilder("alice", NOW.plusSeconds(60)).sign(KEY)))
                .isEqualTo(ErrorCode.TOKEN_INVALID);
    }

    @Test
    void missingOrExpiredToken_isRefusedWithItsCode() {
        assertThat(refusal(null)).isEqualTo(ErrorCode.TOKEN_INVALID);
        assertThat(refusal(new TokenBuilder("bob", NOW.minusSeconds(60)).sign(KEY)))
                .isEqualTo(ErrorCode.TOKEN_EXPIRED);
    }

    private ErrorCode refusal(@Nullable String token) {
        return ((LoginRefusedException) authenticator.authenticate("bob", token).cause()).code();
    }
}
