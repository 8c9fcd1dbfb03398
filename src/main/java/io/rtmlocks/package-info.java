// SPDX-License-Identifier: Apache-2.0
/**
 * A lock service for browser apps. Each node is a Vert.x application, and {@link Main} is its command line.
 *
 * <p>The channels of locks are divided into shards, and clients reach the shards through gateways. Read the code in this order:
 *
 * <ol>
 *   <li>{@link io.rtmlocks.gateway.GatewayVerticle} holds the clients' connections, and {@link io.rtmlocks.shard.ShardVerticle} runs one
 *       replica of a shard. Requests travel from the gateway to the shard, and replies and events travel back.
 *   <li>{@code lock.LockRules} has the rules of a plain lock, such as who gets it next. The scenario
 *       {@code src/test/resources/scripts/fifo.txt} shows them at work, with one owner and three waiters.
 *   <li>{@link io.rtmlocks.lock.LockTable} applies each command. {@code lock.Acquisition} grants a {@code lock.Lock} or adds the caller to
 *       its {@code lock.WaitQueue}, and {@code lock.Settlement} passes a freed lock to the next waiter.
 *   <li>{@code gateway.RequestHandler} checks a request at the gateway, and {@code shard.ShardLeader} appends it to the
 *       {@link io.rtmlocks.shard.log.ShardLog}. In a cluster, that is a {@link io.rtmlocks.shard.raft.ReplicatedLog}, which uses Raft.
 *   <li>{@code shard.EffectRouter} sends the replies and events to the gateways, where a {@code gateway.fanout.ChannelFeed} pushes each
 *       event to the subscribers.
 *   <li>{@link io.rtmlocks.node.Node} assembles these parts, and {@link io.rtmlocks.cluster.Cluster} joins the nodes through Hazelcast.
 * </ol>
 *
 * <p>{@code src/docs/internals/architecture.md} shows the tree of packages, and follows a request through them.
 */
@NullMarked
package io.rtmlocks;

import org.jspecify.annotations.NullMarked;
