// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The nodes with a replica of a shard.
 *
 * @param index the index of the log entry that changed the group last; of two groups the one with the higher index is current
 * @param voters the nodes whose replica votes
 * @param learners the nodes whose replica is to vote when it has caught up
 */
public record ReplicaGroup(long index, List<String> voters, List<String> learners) {

    /** Older than every group. */
    public static final ReplicaGroup NONE = new ReplicaGroup(-1, List.of(), List.of());

    public ReplicaGroup {
        voters = voters.stream().distinct().sorted().toList();
        learners = learners.stream().distinct().sorted().toList();
    }

    /** The nodes with a replica, sorted by name. */
    public Set<String> nodes() {
        Set<String> nodes = new TreeSet<>(voters);
        nodes.addAll(learners);
        return nodes;
    }

    public ReplicaGroup latest(ReplicaGroup other) {
        return other.index > index ? other : this;
    }
}
