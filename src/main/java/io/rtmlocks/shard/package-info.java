// SPDX-License-Identifier: Apache-2.0
/**
 * The replicas of shards on a node: each applies the commands that its log commits; the leader sends the effects to the gateways.
 *
 * <p>This package knows nothing about the rules of locks. It has four sub-packages: {@code shard.log} orders a shard's commands and applies
 * them, {@code shard.raft} replicates that log in a cluster, {@code shard.storage} keeps it in the data folder, and {@code shard.webhook}
 * delivers the journal's events to webhooks.
 *
 * <ul>
 *   <li>Which commands does a leader accept? {@link ShardLeader}; {@link CommandQueue} refuses new work once 10,000 commands and reads wait
 *       for the log
 *   <li>How do effects reach the gateways? {@link EffectRouter}, {@link LockLostBarrier}
 *   <li>How do the shards of a node share its budget for state? {@link QuotaKeeper}
 *   <li>What happens to waiting requests when a session's rights change? {@link WaitRights}
 *   <li>What happens to the sessions of a gateway that is down? {@link LostGateways}
 *   <li>What happens when a command throws an exception? {@code shard.log.ReplicaTable}
 * </ul>
 *
 * <p>A table that is new, or was stored by an older release, has an older format. Before the leader serves clients, it raises the table to
 * the format of the previous release. It raises the table to the current format once every node supports that format
 * ({@link SettingsKeeper}).
 */
@NullMarked
package io.rtmlocks.shard;

import org.jspecify.annotations.NullMarked;
