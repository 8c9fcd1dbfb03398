// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.ShardLog;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** The replicas on this node, as far as the cluster controls them. Can be called on any context; failures arrive in the futures. */
public interface LocalReplicas {
    /**
     * Starts the replicas of these shards. Call it once for each shard.
     *
     * @param logFactory opens the logs of the new replicas
     */
    Future<Void> host(IntStream shards, ShardLog.Factory logFactory);

    /** The status of each replica, by shard. */
    Map<Integer, ReplicaStatus> replicas();

    /** Calls the function with the shard and the log of each replica, on that replica's context, and collects the results. */
    <T> Future<List<T>> callLogs(BiFunction<Integer, ShardLog, T> call);
}
