// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

/**
 * What the other nodes contribute to the health checks of this one.
 *
 * @param mostServedShards the most shards that any other node serves
 * @param isConfirmed whether each replica on this node is in sync and reaches the other in-sync replicas, so that together they could elect
 *     a leader
 * @param stopProblem why the cluster cannot do without this node now; empty if it can
 */
public record ClusterHealth(int mostServedShards, boolean isConfirmed, String stopProblem) {

    public static final ClusterHealth SINGLE_NODE = new ClusterHealth(0, true, "this is the only node");

    /** For a node that will never serve again. */
    static final ClusterHealth RETIRED = new ClusterHealth(0, false, "");

    static final ClusterHealth UNKNOWN =
            new ClusterHealth(0, false, "this node does not know yet where the replicas are");
}
