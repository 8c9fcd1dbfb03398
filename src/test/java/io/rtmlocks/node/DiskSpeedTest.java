// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskSpeedTest {
    private long nowMillis;
    private final DiskSpeed speed = new DiskSpeed(() -> nowMillis);

    private boolean isSlowAfter(long... syncs) {
        for (long millis : syncs) {
            nowMillis += millis;
            speed.onSync(millis);
        }
        return speed.isSlow();
    }

    @Test
    void ordinaryHardDisk_andOnePauseOfTheProcess_isNotSlow() {
        assertThat(isSlowAfter(100, 100, 100, 100, 60_000, 100)).isFalse();
    }

    @Test
    void twoLongSyncs_areSlow() {
        assertThat(isSlowAfter(800, 1, 800)).isTrue();
    }

    @Test
    void throttledDiskHasABurst_itStaysSlowForAWhile() {
        assertThat(isSlowAfter(300, 300, 300, 300, 300, 1, 1, 1, 1, 1, 1)).isTrue();

        nowMillis += DiskSpeed.RECOVERY_MILLIS;
        assertThat(speed.isSlow()).isFalse();
    }
}
