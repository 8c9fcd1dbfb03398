// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiryRulesTest {

    @Test
    void rulesInAnotherOrderOrUnit_areTheSameSetting() {
        assertThat(ExpiryRules.read("b-*=2h, a=b = 1d")).isEqualTo(ExpiryRules.read("a=b=24h,b-*=120m"));
    }

    @Test
    void byDefault_nothingExpires() {
        assertThat(Config.of(Map.of()).lockTable().expiry()).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "room-*",
                "room-*=",
                "=1d",
                "room-*=30",
                "room-*=9s",
                "room-*=3651d",
                "room-*=1w",
                "room/seat=1d",
                "a=1d,"
            })
    void ruleThatIsUnclear_isRefused(String rule) {
        assertThatThrownBy(() -> Config.of(Map.of("expiry.channels", rule))).hasMessageContaining("CHANNEL=TIME");
    }
}
