// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.config.Config;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.node.SimulatedFolder;
import io.rtmlocks.node.SimulatedNode;
import io.rtmlocks.shard.HostedShards;
import io.rtmlocks.shard.ShardMeters;
import io.rtmlocks.shard.ShardVerticle;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.raft.RaftSettings;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.webhook.Webhooks;
import io.rtmlocks.sim.ObservedNode;
import io.rtmlocks.sim.runtime.ForwardingReplicas;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.sim.runtime.SimulatedMembership;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.telemetry.Meters;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A node of a {@link PastCluster}: one real shard, and no gateway. */
final class PastNode extends SimulatedNode {
    private static final int SHARD = PastCluster.SHARD;
    private static final Config CONFIG = memberConfig(PastCluster.REPLICAS, 1, "40s");
    private static final RaftSettings RAFT = new RaftSettings(4, 500, 20, 4_096, 16, 150, 50_000, 8_192, 20);
    private static final Meters METERS = Meters.unexported();

    final SimulatedFolder folder;
    final ReplicaStorage storage;

    private final PastCluster machines;
    private @Nullable ShardVerticle shard;

    PastNode(PastCluster machines, SimulatedProcess process, SimulatedFolder folder, Random random) {
        super(
                machines,
                process,
                Member.withFolder(folder.node(), folder.id(), "i" + process.startNumber()),
                CONFIG,
                new SimulatedDataFolder(process, folder.disk(), random, process::kill, process::kill),
                random);
        this.machines = machines;
        this.folder = folder;
        storage = storageOf(SHARD);
    }

    void start() {
        NodeBus bus = new NodeBus(platform().asVertx(), self.id());
        bus.shared().setLimits(TableLimits.STANDARD);
        bus.open();
        HostedShards shards = new HostedShards(
                vertx(),
                bus,
                TableLimits.STANDARD,
                () -> clocks.clock(ObservedNode.OFFLINE_AFTER_MILLIS),
                new ShardMeters(METERS, clocks.nanos()),
                new Webhooks(Map.of(), METERS, clocks));
        join(bus, new SupervisedReplicas(shards), RAFT);
        process().every(SimulatedMembership.HEARTBEAT_MILLIS, () -> cluster().setService(!status().isStopped(), 1));
    }

    private final class SupervisedReplicas extends ForwardingReplicas {
        SupervisedReplicas(HostedShards shards) {
            super(shards);
        }

        @Override
        public Future<Void> host(IntStream shards, ShardLog.Factory logFactory) {
            return super.host(shards, (number, vertx, context, clock, stateMachine) -> {
                shard = (ShardVerticle) stateMachine;
                return logFactory.open(number, vertx, context, clock, stateMachine);
            });
        }

        @Override
        public Map<Integer, ReplicaStatus> replicas() {
            ReplicaStatus own = status();
            return Map.of(
                    SHARD,
                    new ReplicaStatus(
                            own.bootstrapId(),
                            own.isVoter(),
                            own.isStopped(),
                            own.isReplacement(),
                            own.term(),
                            machines.defect().group(own.group()),
                            own.laggingVoters()));
        }

        @Override
        public <T> Future<List<T>> callLogs(BiFunction<Integer, ShardLog, T> call) {
            return super.callLogs((number, log) -> machines.supervise(PastNode.this, () -> call.apply(number, log)));
        }
    }

    ReplicaStatus status() {
        return shard == null ? ReplicaStatus.NONE : shard.replica();
    }

    ReplicaGroup group() {
        return cluster().map().groupOf(SHARD);
    }

    boolean isHosting() {
        return shard != null && !process().isDead();
    }

    ShardVerticle shard() {
        return Objects.requireNonNull(shard);
    }

    /** Whether its disk has entries or a snapshot. */
    boolean hasCopy() {
        return storage.hasState();
    }

    @Override
    public String toString() {
        return "\n" + self.id() + (process().isDead() ? " dead " : " ") + status() + " knows " + group() + " of "
                + cluster().size() + " nodes; " + cluster().health().stopProblem();
    }
}
