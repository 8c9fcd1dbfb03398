// SPDX-License-Identifier: Apache-2.0
/**
 * Subscriptions, and the delivery of snapshots and events to the subscribers at one gateway.
 *
 * <p>A shard's subscribers are gateways, not sessions. {@link Subscriptions} carries out {@code subscribe} and {@code unsubscribe}. They go
 * through the log only if the session may own or wait for a lock in that shard, so a session that only watches causes no log entry.
 *
 * <p>A gateway has one {@link ChannelFeed} for each channel with subscribers. It fetches snapshots with {@code ReadChannel} commands, for a
 * large channel at most ten times a second. {@link FanOut} sends the events in rounds, encoded once for all sockets, and
 * {@link FanOutScheduler} spreads a round over several turns of the event loop, and decides how long a channel pauses after it.
 */
@NullMarked
package io.rtmlocks.gateway.fanout;

import org.jspecify.annotations.NullMarked;
