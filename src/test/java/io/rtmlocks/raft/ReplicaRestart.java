// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import io.rtmlocks.shard.HostedShards;

/** Makes a replica give up its state and begin anew, as if its group had removed it. */
public final class ReplicaRestart {

    private ReplicaRestart() {}

    public static void of(HostedShards shards, int shard) {
        shards.forEach(each -> {
            if (each.shard() == shard) {
                ((ReplicatedLog.Host) each.log()).onRemoved();
            }
        });
    }
}
