// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.IdentityKeeper;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.vertx.core.Future;
import java.util.Map;

/** The data folder, as a member of a cluster uses it. Can be called on any context, and never blocks. */
interface MemberStorage extends IdentityKeeper.Store {
    /** The stored replicas, by shard. */
    Map<Integer, ReplicaStorage> replicas();

    /** Whether the disk hangs or takes seconds for each call, or has only just recovered from that. */
    boolean isStalled();

    DiskSpeed speed();

    /** See {@link DiskSpeed#syncsFast}. */
    Future<Boolean> syncsFast();

    boolean isFull();
}
