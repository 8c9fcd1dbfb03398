// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.vertx.core.Future;
import java.util.BitSet;
import java.util.Map;

/** The data folder, as a member of a cluster uses it. Can be called on any context, and never blocks. */
interface MemberStorage {
    /** The stored replicas, by shard. */
    Map<Integer, ReplicaStorage> replicas();

    /** Runs {@link ReplicaRecovery#prepare}, and fails as that does. */
    Future<Void> prepare(ShardBootstrap next, BitSet shards, BitSet outdated);

    /** Whether the disk hangs or takes seconds for each call, or has only just recovered from that. */
    boolean isStalled();

    DiskSpeed speed();

    /** See {@link DiskSpeed#syncsFast}. */
    Future<Boolean> syncsFast();

    boolean isFull();
}
