// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.shard.HostedShards;

/** Makes a replica fail, and then begin anew without its state, as if its group had removed it. */
public final class ReplicaRestart {

    private ReplicaRestart() {}

    public static void of(HostedShards shards, int shard) {
        shards.callEach(number -> number == shard, each -> {
            each.log().halt(new IllegalStateException("the test has stopped this replica"));
            ((ReplicatedLog.Host) each.log()).onRemoved();
            return true;
        });
    }
}
