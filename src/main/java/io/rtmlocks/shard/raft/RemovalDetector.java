// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.shard.log.ReplicaGroup;

/**
 * Detects that a replica has been removed from its Raft group. A removed member never receives the entry that removes it, so it needs other
 * evidence. Twice a second, its node passes it a placement plan with the group's members as the leader reports them. The replica counts as
 * removed if several plans in a row have a newer group without it, and no leader has sent it a message meanwhile.
 *
 * <p>One plan is not enough, because the replica may have been added again. The leader must also be silent, because a leader of a release
 * up to 1.1.0 can report the members of an earlier Raft group of the same shard. Pure; confined to the shard's context.
 */
final class RemovalDetector {
    static final int PLANS_MIN = 6;

    /**
     * A reported group that omits this replica is considered wrong if leaders keep sending to the replica during this many calls of
     * {@link #onPlan}. That is too long to be explained by delayed messages.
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
     * @param doublings how many times to double the number of plans that are needed, as a backoff for a replica that keeps failing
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
