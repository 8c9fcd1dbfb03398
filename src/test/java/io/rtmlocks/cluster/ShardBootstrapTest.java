// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which bootstraps count as restored when two clusters meet. */
class ShardBootstrapTest {
    private static final Member ORIGINAL = Member.withFolder("a", "folder", "start");
    private static final Member REPLACED = Member.withFolder("a", "other", "start");

    @Test
    void restore_outlastsItsFoldersAndARecovery() {
        ShardBootstrap restored = ShardBootstrap.ofRestore("id@1", Map.of("a", "folder"));

        assertThat(restored.isRestoredOn(REPLACED)).isTrue();
        assertThat(restored.recoveredBy(REPLACED, "next@2").isRestoredOn(REPLACED))
                .isTrue();
    }

    @Test
    void restoreWithAnUnmarkedId_isRecognizedByItsFolder_andOutlastsARecovery() {
        ShardBootstrap restored = new ShardBootstrap("id@1", List.of(new Member("a", "folder")));

        assertThat(restored.isRestoredOn(ORIGINAL)).isTrue();
        assertThat(restored.recoveredBy(ORIGINAL, "next@2").isRestoredOn(REPLACED))
                .isTrue();
    }

    @Test
    void clusterBeganInMemoryAndGotFoldersLater_isNotRestored() {
        ShardBootstrap begun = new ShardBootstrap("id@1", List.of(new Member("a", "start")));

        assertThat(begun.isRestoredOn(ORIGINAL)).isFalse();
        assertThat(begun.recoveredBy(ORIGINAL, "next@2").isRestoredOn(ORIGINAL)).isFalse();
    }
}
