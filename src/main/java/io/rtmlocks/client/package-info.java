// SPDX-License-Identifier: Apache-2.0
/**
 * The Java client, which gives programs access to locks, events and channel storage. It ships as a separate jar and depends only on the
 * JDK.
 *
 * <p>To read its source, start with {@code AcquireCall} and {@code LockTurns}, which follow an acquire and the lock that it gets.
 * {@code Validity} calculates for how long the client can be sure that it owns a lock. {@code Failover} decides when to change nodes, and
 * {@code Scheduler} calls the application's code.
 */
@NullMarked
package io.rtmlocks.client;

import org.jspecify.annotations.NullMarked;
