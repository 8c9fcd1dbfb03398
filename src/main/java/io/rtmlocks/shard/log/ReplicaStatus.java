// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import java.util.List;

/**
 * The state of the replica of a shard on one node.
 *
 * @param bootstrapId the id of the bootstrap (the initial configuration of the Raft group) that the replica belongs to
 * @param isVoter whether the replica votes
 * @param isStopped whether it cannot load or apply its log. It keeps its files, and keeps its voter status
 * @param isReplacement whether it has replaced the replica with which the node started, whose stored state was deleted
 * @param term the term in which it leads, 0 if it does not
 * @param group the latest committed members of the Raft group that this replica knows
 * @param laggingVoters on a leader, the nodes whose voting replica does not respond or has not caught up; empty on a follower
 */
public record ReplicaStatus(
        String bootstrapId,
        boolean isVoter,
        boolean isStopped,
        boolean isReplacement,
        int term,
        ReplicaGroup group,
        List<String> laggingVoters) {

    /** A node without a replica. */
    public static final ReplicaStatus NONE =
            new ReplicaStatus("", false, false, false, 0, ReplicaGroup.NONE, List.of());
}
