// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cluster.ClusterId.Origin;
import org.junit.jupiter.api.Test;

/** Which cluster replaces which. */
class ClusterIdTest {
    private static final ClusterId BEGUN = new ClusterId("a", Origin.INIT, 1_000);
    private static final ClusterId UPGRADED = ClusterId.ofUpgrade("bootstrap");
    private static final ClusterId COPY = new ClusterId("c", Origin.COPY, 2_000);

    @Test
    void restore_replacesItsSource_evenIfTheClockHasGoneBack() {
        ClusterId restored = ClusterId.replacing(BEGUN, 500);

        assertThat(restored.replaces(BEGUN)).isTrue();
        assertThat(BEGUN.replaces(restored)).isFalse();
        assertThat(restored.replaces(restored)).isFalse();
    }

    @Test
    void otherLineages_areNeverReplaced() {
        ClusterId restored = ClusterId.replacing(BEGUN, 9_000);

        assertThat(restored.replaces(new ClusterId("b", Origin.INIT, 1_000))).isFalse();
        assertThat(restored.replaces(UPGRADED)).isFalse();
        assertThat(ClusterId.replacing(UPGRADED, 9_000).replaces(ClusterId.ofUpgrade("another")))
                .isFalse();
    }

    @Test
    void backupWithoutAnId_matchesEveryLineageOfAnEarlierRelease_andNoOther() {
        ClusterId restored = ClusterId.replacing(null, 9_000);

        assertThat(restored.replaces(null)).isTrue();
        assertThat(restored.replaces(UPGRADED)).isTrue();
        assertThat(ClusterId.replacing(UPGRADED, 9_001).replaces(restored)).isTrue();
        assertThat(restored.replaces(BEGUN)).isFalse();
        assertThat(restored.replaces(COPY)).isFalse();
    }

    @Test
    void copyAndItsRestores_neverStopDataWithoutAnId() {
        assertThat(COPY.replaces(null)).isFalse();
        assertThat(ClusterId.replacing(COPY, 9_000).replaces(null)).isFalse();
        assertThat(BEGUN.replaces(null)).isTrue();
    }
}
