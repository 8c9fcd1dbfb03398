// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.TableLimits;
import org.junit.jupiter.api.Test;

/** Of two sets of limits, the stricter value of each applies, in whatever order. */
class StrictestLimitsTest {

    private static final TableLimits ONE =
            new TableLimits(10, 300, 20, 5, 50, 5, 50, 5, 500, 5, 5_000, 50_000, 5, null, 0, 0, null);
    private static final TableLimits OTHER =
            new TableLimits(40, 60, 50, 50, 5, 50, 5, 50, 50, 50, 500, 500_000, 50, null, 0, 0, null);

    @Test
    void eachValue_isTheStricter() {
        assertThat(TableLimits.strictest(ONE, OTHER))
                .isEqualTo(TableLimits.strictest(OTHER, ONE))
                .isEqualTo(new TableLimits(40, 60, 20, 5, 5, 5, 5, 5, 50, 50, 5_000, 500_000, 5, null, 0, 0, null));
    }

    @Test
    void disjointRangesOfTtl_giveTheHigherMinimum() {
        TableLimits short60 = new TableLimits(10, 60, 10, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, null, 0, 0, null);
        TableLimits long100 = new TableLimits(100, 300, 100, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, null, 0, 0, null);

        TableLimits strictest = TableLimits.strictest(short60, long100);

        assertThat(strictest.effectiveTtlSeconds(0)).isEqualTo(100);
        assertThat(strictest.effectiveTtlSeconds(300)).isEqualTo(100);
    }
}
