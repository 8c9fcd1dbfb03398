// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.config.Config;
import io.rtmlocks.node.SimulatedNode;
import io.rtmlocks.shard.LocalReplicas;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.raft.ReplicatedLog;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A node of {@link GroupSimulation}: its only shard is a {@link ReplicaNode}, in which commands can be made to fail. */
final class GroupNode extends SimulatedNode implements LocalReplicas {
    private static final Config CONFIG = memberConfig(Simulation.NODES.size(), 1, "15s");

    private final GroupSimulation simulation;
    private final SimulatedShard shard;
    private final NodeBus bus;
    private @Nullable ReplicaNode replica;

    /** @param folder null to keep everything in memory */
    GroupNode(
            GroupSimulation simulation,
            SimulatedShard shard,
            SimulatedProcess process,
            String incarnation,
            @Nullable SimulatedDataFolder folder,
            Random random) {
        super(simulation, process, new Member(process.name(), incarnation), CONFIG, folder, random);
        this.simulation = simulation;
        this.shard = shard;
        this.bus = new NodeBus(platform().asVertx(), self.id());
    }

    void start() {
        fixBootstrap(Simulation.BOOTSTRAP);
        join(bus, this, ReplicaNode.RAFT_SETTINGS);
    }

    @Override
    public Future<Void> host(IntStream shards, ShardLog.Factory logFactory) {
        Vertx vertx = platform().asVertx();
        replica = new ReplicaNode(
                shard,
                simulation.failures(),
                platform(),
                bus,
                node -> logFactory.open(
                        ReplicaNode.SHARD, vertx, vertx.getOrCreateContext(), clocks.clock(6_000), node));
        log().start();
        return Future.succeededFuture();
    }

    @Override
    public Map<Integer, ReplicaStatus> replicas() {
        if (replica == null) {
            return Map.of();
        }
        return Map.of(
                ReplicaNode.SHARD,
                new ReplicaStatus(
                        log().bootstrapId(),
                        log().isVoter(),
                        replica.isStopped(),
                        log().status().failures() > 0,
                        replica.isServing() ? 1 : 0,
                        group(),
                        log().laggingVoters()));
    }

    @Override
    public <T> Future<List<T>> callLogs(BiFunction<Integer, ShardLog, T> call) {
        return Future.succeededFuture(List.of(call.apply(ReplicaNode.SHARD, logWithDefect())));
    }

    @SuppressWarnings("unchecked")
    private ShardLog logWithDefect() {
        return (ShardLog) Proxy.newProxyInstance(
                ShardLog.class.getClassLoader(), new Class<?>[] {ShardLog.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("onPlan")) {
                        arguments[1] = simulation.defect().plan((Set<String>) arguments[1]);
                    }
                    return method.invoke(log(), arguments);
                });
    }

    /** How many replicas the group is to have, as far as this node knows. */
    int plannedReplicas() {
        return cluster().map().nextNodesOf(ReplicaNode.SHARD).size();
    }

    /** Gives the replica of a node away, as this node is told by an operator. */
    void remove(String node) {
        process().run(() -> cluster().remove(node));
    }

    /** Lets the replica begin anew, as if its group had removed it. */
    void restartReplica() {
        process().run(((ReplicatedLog.Host) log())::onRemoved);
    }

    ReplicaNode replica() {
        return Objects.requireNonNull(replica);
    }

    ShardLog log() {
        return replica().log();
    }

    ReplicaGroup group() {
        return log().group();
    }
}
