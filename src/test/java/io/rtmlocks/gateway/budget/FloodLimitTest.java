// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Connections that share the flood limit of one user or address, in virtual time. */
class FloodLimitTest {

    private long nowMillis;
    private final SharedLimit share = SharedLimit.ofFloods(1, () -> nowMillis);

    /** @return how many units the connection has got through */
    private int flood(FloodLimit brake, long millis) {
        int units = 0;
        for (long endMillis = nowMillis + millis; nowMillis < endMillis; units++) {
            brake.charge(1, share, nowMillis);
            nowMillis += brake.delayMillis(share, nowMillis);
        }
        return units;
    }

    @Test
    void flood_getsTheBurstOfItsShareAtOnce_andThenTheRate() {
        FloodLimit brake = new FloodLimit(nowMillis);
        assertThat(flood(brake, 1)).isEqualTo(10_000);
        assertThat(flood(brake, 10_000)).isEqualTo(20_000);
    }

    @Test
    void quietConnection_neverWaits_whileItsShareIsDeepInDebt() {
        FloodLimit tab = new FloodLimit(nowMillis);
        for (int second = 0; second < 100; second++, nowMillis += 1_000) {
            share.charge(1_000_000);
            tab.charge(second == 0 ? 30 : Cost.HTTP_REQUEST, share, nowMillis);
            assertThat(tab.delayMillis(share, nowMillis)).isZero();
        }
    }

    @Test
    void floodingConnection_keepsItsOwnRate_whileItsShareIsDeepInDebt() {
        share.charge(1_000_000);
        assertThat(flood(new FloodLimit(nowMillis), 5_000)).isBetween(60, 65);
    }
}
