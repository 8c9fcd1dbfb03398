// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica gives up its data only if a leader has left it out both in its reports and in its messages. */
class RemovalDetectorTest {
    private final RemovalDetector detector = new RemovalDetector();

    private boolean isRemovedWithin(int plans, long groupIndex) {
        ReplicaGroup group = new ReplicaGroup(groupIndex, List.of("b", "c", "d"), List.of());
        return IntStream.range(0, plans).anyMatch(i -> detector.onPlan(group, true, 0));
    }

    @Test
    void lateMessageOfTheLeader_restartsTheWait() {
        assertThat(isRemovedWithin(RemovalDetector.PLANS_MIN - 1, 9)).isFalse();
        detector.onMessageFromLeader();

        assertThat(isRemovedWithin(RemovalDetector.PLANS_MIN, 9)).isFalse();
        assertThat(isRemovedWithin(1, 9)).isTrue();
    }

    @Test
    void leaderHasContradictedItsReport_thatGroupNeverRemovesTheReplica() {
        for (int i = 0; i < RemovalDetector.CONTRADICTIONS_MAX; i++) {
            detector.onMessageFromLeader();
            assertThat(isRemovedWithin(2, 900)).isFalse();
        }

        assertThat(isRemovedWithin(100, 900)).isFalse();
        assertThat(isRemovedWithin(RemovalDetector.PLANS_MIN, 9)).isTrue();
    }
}
