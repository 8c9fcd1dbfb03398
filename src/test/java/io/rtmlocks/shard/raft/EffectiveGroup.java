// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ShardLog;

/** Shows the simulations the last group in a replica's log, which may not be committed yet. */
public final class EffectiveGroup {

    private EffectiveGroup() {}

    public static ReplicaGroup of(ShardLog log) {
        return ((ReplicaSupervisor) log).effectiveGroup();
    }
}
