// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.auth.TokenVerifier;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What {@code serve} does if a setting is left out, and the settings without which it refuses to start. */
class ServeDefaultsTest {
    private static final String SECRET = "s".repeat(32);

    @Test
    void secretAlone_turnsOnTokensWithoutRights_andNoDemo() {
        Config config = forServe("auth.hmacSecret", SECRET);

        assertThat(config.auth().mode()).isEqualTo(AuthSettings.Mode.JWT);
        assertThat(config.http().demo()).isFalse();
        assertThat(verify(config, Duration.ofHours(1)).rights()).isEqualTo(Rights.NONE);
    }

    @Test
    void tokenThatWouldOutlastASignOut_isRefused() {
        Config config = forServe("auth.hmacSecret", SECRET);

        assertThat(verify(config, Duration.ofDays(7)).userId()).isEqualTo("alice");
        assertThatThrownBy(() -> verify(config, Duration.ofDays(7).plusMinutes(1)))
                .hasMessageContaining("auth.tokenLifeMaxSeconds");
    }

    @Test
    void insecureAnonymous_doesNotTurnTokensOff() {
        assertThatThrownBy(() -> forServe("http.host", "0.0.0.0", "insecure.anonymous", "true"))
                .hasMessageContaining("set auth.mode to none");
        assertThat(forServe("http.host", "0.0.0.0", "insecure.anonymous", "true", "auth.mode", "none")
                        .isOpenToAnonymous())
                .isTrue();
    }

    static Stream<ConfigKey> tokenSettings() {
        return Stream.of(ConfigKey.values()).filter(ConfigKey::isForLoginTokens);
    }

    @ParameterizedTest
    @MethodSource("tokenSettings")
    void tokenSettingBesideModeNone_isRefused_unlessItHasItsDefault(ConfigKey key) {
        String other = Stream.of("true", "RS256", "60", "https://login.example.com/keys")
                .filter(key::accepts)
                .findFirst()
                .orElseThrow();

        assertThatThrownBy(() -> forServe("auth.mode", "none", key.path(), other))
                .hasMessageStartingWith("auth.mode ")
                .hasMessageEndingWith("remove " + key.path() + " (from command line)");
        assertThat(forServe("auth.mode", "none", key.path(), key.defaultValue())
                        .auth()
                        .mode())
                .isEqualTo(AuthSettings.Mode.NONE);
    }

    @Test
    void missingDataFolder_isRefused() {
        assertThatThrownBy(() -> forServe("auth.hmacSecret", SECRET, "data.dir", " "))
                .hasMessageStartingWith("data.dir (RTM_DATA_DIR)")
                .hasMessageNotContaining("\n");
    }

    @Test
    void clusterOnOneMachine_needsASecret_ifItChecksTokens() {
        String member = "127.0.0.1:5701";

        assertThatThrownBy(() -> forServe("cluster.members", member, "auth.hmacSecret", SECRET))
                .hasMessageStartingWith("cluster.secret ");
        assertThat(forServe("cluster.members", member, "auth.mode", "none")
                        .cluster()
                        .secret())
                .isEmpty();
    }

    /** @param settings paths and values in turn */
    private static Config forServe(String... settings) {
        Map<String, String> all = new HashMap<>(Map.of("data.dir", "data"));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return ResolvedSettings.read(null, Map.of(), all).toConfig(Purpose.SERVE);
    }

    private static TokenVerifier.VerifiedToken verify(Config config, Duration life) {
        Instant now = Instant.now();
        String token = new TokenBuilder("alice", now.plus(life)).sign(TokenKey.ofSecret(SECRET));
        return new LoginKeys(config).tokenVerifier().verify(token, now.toEpochMilli());
    }
}
