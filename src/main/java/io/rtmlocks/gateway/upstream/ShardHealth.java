// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.upstream;

/**
 * How many shards are in which condition, as a gateway sees them.
 *
 * @param served those that have a leader, or have only just lost it; none if the node is cut off from the cluster
 * @param withoutLeader those whose leader the gateway cannot reach
 * @param diskFull those whose leader has no disk space for anything new
 * @param stateFull those that have no memory for new state
 * @param permanentPercent how much of their part of this node's memory permanent locks and storage take
 */
public record ShardHealth(int served, int withoutLeader, int diskFull, int stateFull, int permanentPercent) {}
