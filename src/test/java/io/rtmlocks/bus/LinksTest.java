// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinksTest {

    private static final Pulse DIRECT = new Pulse("b", false, "");
    private static final Pulse COMPLAINT = new Pulse("b", true, "");
    private static final Pulse THROUGH_C = new Pulse("b", false, "c");
    private static final Pulse THROUGH_D = new Pulse("b", false, "d");

    private final Links links = new Links();
    private long nowMillis;

    private String relayAfter(long millis, Pulse... eachPeriod) {
        for (long end = nowMillis + millis; nowMillis < end; nowMillis += NodePulses.PERIOD_MILLIS) {
            for (Pulse pulse : eachPeriod) {
                links.onPulse(pulse, nowMillis);
            }
        }
        return links.relayTo("b", nowMillis);
    }

    @Test
    void workingLink_getsNoDetour() {
        assertThat(relayAfter(1_000, DIRECT, THROUGH_C)).isNull();
    }

    @Test
    void linkThatWorksOneWay_getsADetour() {
        assertThat(relayAfter(1_000, COMPLAINT, THROUGH_C)).isEqualTo("c");
        assertThat(links.hears("b", nowMillis)).isTrue();
        assertThat(links.works("b", nowMillis)).isFalse();
    }

    @Test
    void relay_changesOnlyWhenItFails() {
        relayAfter(1_000, THROUGH_C);

        assertThat(relayAfter(10_000, THROUGH_D, THROUGH_C, THROUGH_D)).isEqualTo("c");
        assertThat(relayAfter(1_000, THROUGH_D)).isEqualTo("d");
        assertThat(relayAfter(1_000)).isNull();
    }

    @Test
    void flappingLink_keepsItsDetourUntilItHasRecovered() {
        for (int i = 0; i < 3; i++) {
            relayAfter(1_000, THROUGH_C);
            assertThat(relayAfter(Links.RECOVERY_MILLIS - 1_000, DIRECT, THROUGH_C))
                    .isEqualTo("c");
        }

        assertThat(relayAfter(1_000, DIRECT, THROUGH_C)).isNull();
    }
}
