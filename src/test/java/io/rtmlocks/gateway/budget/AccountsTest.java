// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.Config;
import io.rtmlocks.config.Config.GatewayLimits;
import io.rtmlocks.config.Config.UserLimit;
import io.rtmlocks.gateway.budget.Accounts.Usage;
import java.util.Comparator;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The accounts of users with their default limits, in virtual time. */
class AccountsTest {

    private long nowMillis = -5_000;
    private final Accounts accounts = new Accounts(Config.of(Map.of()).limits(), () -> nowMillis);

    private static int spendAll(Account user) {
        int units = 0;
        for (; user.allowance().waitMillis() == 0; units++) {
            user.allowance().charge(1);
        }
        return units;
    }

    @Test
    void user_getsOneBurstAndThenTheRate_whateverItsSessions() {
        assertThat(spendAll(accounts.onConnected("alice"))).isEqualTo(15_000);
        assertThat(spendAll(accounts.onConnected("alice"))).isZero();
        nowMillis += 2_000;
        assertThat(spendAll(accounts.ofUser("alice"))).isEqualTo(3_000);
        assertThat(spendAll(accounts.ofUser("bob"))).isEqualTo(15_000);
    }

    @Test
    void debt_isPaidAfterTheTimeThatIsNamed_tenSecondsAtMost() {
        Allowance alice = accounts.ofUser("alice").allowance();
        alice.charge(1_000_000);
        assertThat(alice.waitMillis()).isEqualTo(10_001);
        nowMillis += 10_000;
        assertThat(alice.waitMillis()).isPositive();
        nowMillis++;
        assertThat(alice.waitMillis()).isZero();
    }

    @Test
    void account_isForgottenOnlyWhenItHasRecoveredAndHasNoSession() {
        Account alice = accounts.onConnected("alice");
        spendAll(accounts.ofUser("bob"));
        accounts.floodLimitOf("192.0.2.1").charge(1_000);
        accounts.sweep();
        assertThat(accounts.size()).isEqualTo(3);
        nowMillis += 500_000;
        accounts.sweep();
        assertThat(accounts.size()).isEqualTo(1);
        alice.onDisconnected();
        accounts.sweep();
        assertThat(accounts.size()).isZero();
    }

    @Test
    void topUsers_areListedByWorkOrSessions() {
        accounts.onConnected("alice").allowance().charge(5);
        accounts.onConnected("alice");
        spendAll(accounts.ofUser("bob"));
        accounts.ofUser("bob").allowance().onRefused();
        assertThat(accounts.top(Comparator.comparingLong(Usage::work), 1))
                .containsExactly(new Usage("bob", 0, 15_000, 1));
        assertThat(accounts.top(Comparator.comparingInt(Usage::sessions), 1))
                .containsExactly(new Usage("alice", 2, 5, 0));
    }

    @Test
    void defaultAllowance_followsTheRatesOfASession_andOnlyOneThatIsSetIsStrict() {
        assertThat(limits("limits.acquirePerSecond", "1000").workPerSecond()).isEqualTo(new UserLimit(51_000, false));
        assertThat(limits("limits.opsPerSecond", "1").workPerSecond()).isEqualTo(new UserLimit(1_500, false));
        assertThat(limits("limits.workPerSecond", "1500").workPerSecond()).isEqualTo(new UserLimit(1_500, true));
        Allowance unlimited = new Accounts(limits("limits.opsPerSecond", "0"), () -> 0)
                .ofUser("alice")
                .allowance();
        unlimited.charge(Integer.MAX_VALUE);
        assertThat(unlimited.waitMillis()).isZero();
    }

    private static GatewayLimits limits(String key, String value) {
        return Config.of(Map.of(key, value)).limits();
    }
}
