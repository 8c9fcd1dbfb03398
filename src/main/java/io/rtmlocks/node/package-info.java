// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles a node from the components in the other packages. It has two sub-packages: {@code node.admin} is the operators' page and its
 * API, and {@code node.ops} serves health checks and metrics, watches the event loops and tunes the JVM.
 *
 * <ul>
 *   <li>Which event loops does a node have? {@link NodeThreads}. Shards get one loop for every two cores, and the bus runs on one of those
 *       loops
 *   <li>Is a node ready, and should it get traffic? {@link ServiceRules}, {@link ServiceMonitor}
 *   <li>How do backups become new data folders? {@link DataRestore}
 *   <li>Which node should lead a shard? {@link LeaderBalancer}, which suspends balancing while a node is down
 * </ul>
 *
 * <p>Every node has a replica object for every shard. If the node is not in that shard's Raft group, the replica stays empty until a leader
 * adds it. The packages {@code shard.storage} and {@code support.outbound} have threads of their own, and so has {@code LogQueue}, which
 * writes the log lines.
 */
@NullMarked
package io.rtmlocks.node;

import org.jspecify.annotations.NullMarked;
