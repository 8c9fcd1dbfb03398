// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the resources that clients can use on a node: work and time per user and per address, and one budget for all connection buffers.
 *
 * <p>These are the overload guards that {@code capacity.md} describes for operators. They do not restrict a signed-in user while the node
 * has spare capacity, and they never refuse or delay a request that keeps or frees a lock. When a guard acts, it reports that in the reply,
 * in a metric and in the log. Work is counted in the units of {@link Cost}, and each threshold is a constant of the class that applies it:
 *
 * <ul>
 *   <li>When is a gateway overloaded, and which users are then held to their {@link Allowance}? {@link GatewayLoad}
 *   <li>How large may a reply be? {@link GatewayLoad} counts a user's reads of whole channels, and {@code gateway.Admission} sets the limit
 *   <li>When does the node stop reading from a connection that floods it? {@link FloodLimit}, {@link SharedLimit}
 *   <li>When is a connection paused or closed because of its buffers? {@link BufferBudget}, {@link ConnectionBuffers},
 *       {@link HttpRequestGate}
 *   <li>How many connections and closed sessions fit into the heap? {@code memory.ConnectionMemory}
 * </ul>
 *
 * <p>The bytes of each TCP connection are counted in its Netty pipeline, below Vert.x, so a new route needs no code for that. An event is
 * charged to the user who caused it. That matters most for storage, because each write sends the whole storage to its subscribers.
 */
@NullMarked
package io.rtmlocks.gateway.budget;

import org.jspecify.annotations.NullMarked;
