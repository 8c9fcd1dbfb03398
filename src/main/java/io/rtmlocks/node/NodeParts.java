// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.config.Config;
import io.rtmlocks.memory.StateBudget;
import io.rtmlocks.shard.HostedShards;
import io.rtmlocks.shard.ShardMeters;
import io.rtmlocks.shard.webhook.Webhooks;
import io.rtmlocks.support.reload.FileWatcher;
import io.rtmlocks.support.time.AlignedTimers;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.Meters;
import io.vertx.core.Vertx;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The components that every node has, alone or as a member of a cluster.
 *
 * @param data null for a node that keeps everything in memory
 */
record NodeParts(
        NodeThreads threads,
        NodeClocks clocks,
        Config config,
        Member self,
        @Nullable DataFolder data,
        PrometheusMeterRegistry metrics,
        FileWatcher files,
        NodeBus bus,
        HostedShards shards,
        Gateways gateways) {

    /** Creates the components without starting them. */
    static NodeParts of(NodeThreads threads, Config config, Member self, @Nullable DataFolder data) {
        Function<Meters, Webhooks> webhooks = meters -> Webhooks.of(config.webhooks(), meters);
        return of(threads, NodeClocks.SYSTEM, config, self, data, webhooks);
    }

    /** Creates the components with the given clocks and webhooks, which a simulation replaces. */
    static NodeParts of(
            NodeThreads threads,
            NodeClocks clocks,
            Config config,
            Member self,
            @Nullable DataFolder data,
            Function<Meters, Webhooks> webhooks) {
        Vertx vertx = threads.vertx();
        PrometheusMeterRegistry metrics = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        Meters meters = new Meters(metrics);
        NodeBus bus = new NodeBus(vertx, threads.busContext(), self.id());
        bus.shared().setLimits(config.lockTable());
        bus.shared()
                .setStateBudget(
                        new StateBudget(config.state().bytes(), config.state().percentPerUser()));
        FileWatcher files = new FileWatcher(vertx, meters);
        Webhooks endpoints = webhooks.apply(meters);
        endpoints.watch(files);
        config.outbound().watch(files);
        HostedShards shards = new HostedShards(
                vertx,
                bus,
                config.lockTable(),
                () -> clocks.clock(config.session().offlineAfterMs()),
                new ShardMeters(meters, clocks.nanos()),
                endpoints);
        Gateways gateways =
                new Gateways(threads.gatewayVertx(), config, new NodeKeys(config, data, files), bus, clocks, meters);
        return new NodeParts(threads, clocks, config, self, data, metrics, files, bus, shards, gateways);
    }

    Vertx vertx() {
        return threads.vertx();
    }

    /** Runs a task periodically on the context of the caller. */
    void every(long periodMillis, Runnable task) {
        new AlignedTimers(vertx(), clocks.nanos()).schedulePeriodic(periodMillis, task);
    }
}
