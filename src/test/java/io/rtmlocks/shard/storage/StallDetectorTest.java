// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import static io.rtmlocks.shard.storage.StallDetector.CHECKS_UNTIL_STALLED;
import static io.rtmlocks.shard.storage.StallDetector.IDLE_CHECKS_UNTIL_PROBE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A disk that hangs, or takes seconds for each call, is found; one that is busy for a moment is not. */
class StallDetectorTest {
    private final StallDetector stalls = new StallDetector(new SimulatedDisk());

    /** @return after how many checks the disk counted as stalled, 0 if it did not */
    private int checksUntilStalled(int checks) {
        for (int i = 1; i <= checks; i++) {
            if (stalls.check()) {
                return i;
            }
        }
        return 0;
    }

    /** One call after the other, each as long as so many intervals. */
    private boolean isStalledAfter(int calls, int intervalsEach) {
        boolean isStalled = false;
        for (int i = 0; i < calls; i++) {
            long call = stalls.begin();
            for (int interval = 0; interval < intervalsEach; interval++) {
                isStalled = stalls.check();
            }
            stalls.end(call);
        }
        return isStalled;
    }

    @Test
    void callThatHangs_stallsUntilItReturnsAndForAsLongAgain() {
        long call = stalls.begin();
        assertThat(checksUntilStalled(100)).isEqualTo(CHECKS_UNTIL_STALLED + 1);
        assertThat(checksUntilStalled(100)).isEqualTo(1);

        stalls.end(call);

        for (int i = 1; i < CHECKS_UNTIL_STALLED; i++) {
            assertThat(stalls.check()).isTrue();
        }
        assertThat(checksUntilStalled(100)).isZero();
    }

    @Test
    void otherCallsReturn_hangingOneIsStillFound() {
        stalls.begin();
        assertThat(isStalledAfter(2 * CHECKS_UNTIL_STALLED, 1)).isTrue();
    }

    @Test
    void eachCallTakesSeconds_stalls() {
        assertThat(isStalledAfter(10, 6)).isTrue();
    }

    @Test
    void oneSlowCallAmongQuickOnes_isNoStall() {
        for (int i = 0; i < 10; i++) {
            assertThat(isStalledAfter(1, CHECKS_UNTIL_STALLED)).isFalse();
            assertThat(isStalledAfter(CHECKS_UNTIL_STALLED, 1)).isFalse();
        }
    }

    @Test
    void idleDisk_isProbedOnce() {
        for (int i = 1; i < IDLE_CHECKS_UNTIL_PROBE; i++) {
            stalls.check();
            assertThat(stalls.isProbeDue()).isFalse();
        }
        stalls.check();
        assertThat(stalls.isProbeDue()).isTrue();

        stalls.check();
        assertThat(stalls.isProbeDue()).isFalse();
    }

    @Test
    void usedDisk_isNotProbed() {
        for (int i = 0; i < 2 * IDLE_CHECKS_UNTIL_PROBE; i++) {
            stalls.end(stalls.begin());
            stalls.check();
            assertThat(stalls.isProbeDue()).isFalse();
        }
    }
}
