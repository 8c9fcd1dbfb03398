// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.upstream;

/**
 * How many shards cannot do all that the clients of a gateway ask.
 *
 * @param withoutLeader those whose leader the gateway cannot reach
 * @param diskFull those whose leader has no disk space for anything new
 * @param stateFull those that have no memory for it
 */
public record ShardHealth(int withoutLeader, int diskFull, int stateFull) {}
