// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.rtmlocks.shard.LocalReplicas;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.ShardLog;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Passes all calls on, so that a simulation can override those that it wants to watch. */
public class ForwardingReplicas implements LocalReplicas {
    private final LocalReplicas target;

    protected ForwardingReplicas(LocalReplicas target) {
        this.target = target;
    }

    @Override
    public Future<Void> host(IntStream shards, ShardLog.Factory logFactory) {
        return target.host(shards, logFactory);
    }

    @Override
    public Map<Integer, ReplicaStatus> replicas() {
        return target.replicas();
    }

    @Override
    public <T> Future<List<T>> callLogs(BiFunction<Integer, ShardLog, T> call) {
        return target.callLogs(call);
    }
}
