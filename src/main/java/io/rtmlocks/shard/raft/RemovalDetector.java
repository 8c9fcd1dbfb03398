// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.shard.log.ReplicaGroup;

/**
 * Concludes that a replica's group has removed it. A removed member never receives the entry that removes it, so it needs other evidence:
 * for several placement plans in a row (two arrive each second), a leader reports a newer group without it, and sends it nothing.
 *
 * <p>One plan is not enough, because the replica may have been added again. Nor is the report alone, because a leader of a release up to
 * 1.1.0 can report the group of an earlier bootstrap. Pure; confined to the shard's context.
 */
final class RemovalDetector {
    static final int PLANS_MIN = 6;

    /**
     * A report that omits this replica is considered wrong if leaders keep sending to the replica during this many plans. That is too long
     * to be explained by delayed messages.
     */
    static final int CONTRADICTIONS_MAX = 10;

    private ReplicaGroup reported = ReplicaGroup.NONE;
    private boolean hasHeardLeader;
    private int contradictions;
    private int plans;

    void onMessageFromLeader() {
        hasHeardLeader = true;
    }

    /**
     * @param isLeftOut whether a leader reports this group, and it is newer than the replica's own and lacks the replica's node
     * @param doublings how often the wait is doubled
     * @return whether the replica has been removed
     */
    boolean onPlan(ReplicaGroup group, boolean isLeftOut, int doublings) {
        if (isLeftOut && !group.equals(reported)) {
            reported = group;
            contradictions = 0;
        }
        if (isLeftOut && hasHeardLeader) {
            contradictions++;
        }
        plans = isLeftOut && !hasHeardLeader && contradictions < CONTRADICTIONS_MAX ? plans + 1 : 0;
        hasHeardLeader = false;
        return plans >= PLANS_MIN << doublings;
    }
}
