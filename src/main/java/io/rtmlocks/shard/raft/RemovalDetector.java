// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

/**
 * Detects that a replica has been removed from its Raft group. A removed member never receives the entry that removes it, so it needs other
 * evidence. Twice a second, its node passes it a placement plan with the group's members as the leader reports them. The replica counts as
 * removed if several plans in a row have a newer group without it, and no leader has sent it a message meanwhile.
 *
 * <p>One plan is not enough, because the replica may have been added again. Pure; confined to the shard's context.
 */
final class RemovalDetector {
    static final int PLANS_MIN = 6;

    private boolean hasHeardLeader;
    private int plans;

    void onMessageFromLeader() {
        hasHeardLeader = true;
    }

    /**
     * @param isLeftOut whether a leader reports a group that is newer than the replica's own and lacks the replica's node
     * @param doublings how many times to double the number of plans that are needed, as a backoff for a replica that keeps failing
     * @return whether the replica has been removed
     */
    boolean onPlan(boolean isLeftOut, int doublings) {
        plans = isLeftOut && !hasHeardLeader ? plans + 1 : 0;
        hasHeardLeader = false;
        return plans >= PLANS_MIN << doublings;
    }
}
