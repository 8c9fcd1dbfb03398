// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.microraft.RaftEndpoint;
import io.microraft.report.RaftGroupMembers;
import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The identity of one replica in its Raft group: a node and an incarnation of it.
 *
 * <p>An endpoint may vote only while it remembers its earlier votes. A node without a disk, or with an empty one,
 * starts as a new endpoint. A node with its data folder stays the same endpoint.
 *
 * @param node the configured name of the node, which never changes
 * @param incarnation the node's incarnation, which changes when it starts without its data, then a dot and the replica's restart count
 */
public record ReplicaEndpoint(String node, String incarnation) implements RaftEndpoint {
    private static final char DOT = '.';

    /** The endpoint of the same node after this number of restarts of its replica. */
    ReplicaEndpoint afterRestarts(int restarts) {
        return new ReplicaEndpoint(node, nodeIncarnation() + DOT + restarts);
    }

    String nodeIncarnation() {
        int dot = incarnation.lastIndexOf(DOT);
        return dot < 0 ? incarnation : incarnation.substring(0, dot);
    }

    int restarts() {
        int dot = incarnation.lastIndexOf(DOT);
        return dot < 0 ? 0 : Integer.parseInt(incarnation.substring(dot + 1));
    }

    /** Whether this endpoint has a higher restart count than the other one, in the same incarnation of the node. */
    boolean isLaterThan(ReplicaEndpoint other) {
        return nodeIncarnation().equals(other.nodeIncarnation()) && restarts() > other.restarts();
    }

    @Override
    public Object getId() {
        return node + "/" + incarnation;
    }

    /** @param incarnations by node name */
    static List<ReplicaEndpoint> listOf(Map<String, String> incarnations) {
        return incarnations.entrySet().stream()
                .map(each -> new ReplicaEndpoint(each.getKey(), each.getValue()))
                .sorted(Comparator.comparing(ReplicaEndpoint::node))
                .toList();
    }

    static List<ReplicaEndpoint> listOf(Collection<RaftEndpoint> members) {
        return members.stream().map(ReplicaEndpoint.class::cast).toList();
    }

    /** The nodes of the members. A node can appear twice: its old endpoint as a voter, and its new one as a learner. */
    static ReplicaGroup groupOf(RaftGroupMembers members) {
        List<ReplicaEndpoint> voters = listOf(members.getVotingMembers());
        return new ReplicaGroup(
                members.getLogIndex(),
                voters.stream().map(ReplicaEndpoint::node).toList(),
                listOf(members.getMembers()).stream()
                        .filter(each -> !voters.contains(each))
                        .map(ReplicaEndpoint::node)
                        .toList());
    }
}
