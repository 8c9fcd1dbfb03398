// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.shard.HostedShards;

/** Makes a replica fail, and then begin anew without its state, as if its group had removed it. */
public final class ReplicaRestart {

    private ReplicaRestart() {}

    public static void of(HostedShards shards, int shard) {
        shards.forEach(each -> {
            if (each.shard() == shard) {
                each.log().halt(new IllegalStateException("the test has stopped this replica"));
                ((ReplicatedLog.Host) each.log()).onRemoved();
            }
        });
    }
}
