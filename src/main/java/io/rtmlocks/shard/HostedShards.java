// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.webhook.Webhooks;
import io.rtmlocks.support.time.ShardClock;
import io.vertx.core.CompositeFuture;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The shards that have a replica on this node. Can be called on any context. */
public final class HostedShards implements LocalReplicas {

    private final Vertx vertx;
    private final TableLimits limits;
    private final BiFunction<Integer, ShardLog.Factory, ShardVerticle> newVerticle;
    private final Map<Integer, ShardVerticle> verticles = new ConcurrentHashMap<>();

    /**
     * @param limits the limits for the shards that this node leads
     * @param clocks gives each shard a clock of its own
     */
    public HostedShards(
            Vertx vertx,
            NodeBus bus,
            TableLimits limits,
            Supplier<ShardClock> clocks,
            ShardMeters meters,
            Webhooks webhooks) {
        this.vertx = vertx;
        this.limits = limits;
        this.newVerticle = (shard, logs) -> new ShardVerticle(shard, limits, clocks.get(), bus, logs, meters, webhooks);
    }

    /** The limits with which this node is configured. */
    public TableLimits limits() {
        return limits;
    }

    @Override
    public Future<Void> host(IntStream shards, ShardLog.Factory logFactory) {
        return Future.join(shards.mapToObj(shard -> host(shard, logFactory)).toList())
                .mapEmpty();
    }

    private Future<String> host(int shard, ShardLog.Factory logFactory) {
        ShardVerticle verticle = newVerticle.apply(shard, logFactory);
        return vertx.deployVerticle(verticle).onSuccess(_ -> verticles.put(shard, verticle));
    }

    /** Calls each of these shards that has a replica here, on its context. */
    public <T> List<Future<T>> callEach(IntPredicate shards, Function<ShardVerticle, T> call) {
        return verticles.values().stream()
                .filter(each -> shards.test(each.shard()))
                .map(each -> each.call(call))
                .toList();
    }

    /** Calls each shard that has a replica here, on its context, and collects the results. */
    public <T> Future<List<T>> callAll(Function<ShardVerticle, T> call) {
        return Future.all(callEach(_ -> true, call)).map(CompositeFuture::list);
    }

    @Override
    public <T> Future<List<T>> callLogs(BiFunction<Integer, ShardLog, T> call) {
        return callAll(each -> call.apply(each.shard(), each.log()));
    }

    /** The shards that have a replica here. */
    public Set<Integer> numbers() {
        return Set.copyOf(verticles.keySet());
    }

    /** The shards whose replica on this node has stopped. */
    public Set<Integer> stopped() {
        return verticles.values().stream()
                .filter(each -> each.replica().isStopped())
                .map(ShardVerticle::shard)
                .collect(Collectors.toSet());
    }

    @Override
    public Map<Integer, ReplicaStatus> replicas() {
        Map<Integer, ReplicaStatus> replicas = new HashMap<>();
        verticles.forEach((shard, verticle) -> replicas.put(shard, verticle.replica()));
        return replicas;
    }
}
