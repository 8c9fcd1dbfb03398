// SPDX-License-Identifier: Apache-2.0
/** Simulations of the replicas of one shard, without gateways or clients: elections, changes of members and power cuts. */
package io.rtmlocks.sim.replica;
