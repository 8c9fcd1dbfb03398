// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.ClusterMap;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.ReplicatedLog;
import io.rtmlocks.shard.raft.ReplicatedLogFactory;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.SimulatedMembership;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.SimulatedVertx;
import io.rtmlocks.support.time.NodeClocks;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One run of a node of {@link GroupSimulation}: a replica, and what the node knows of the others. */
final class GroupNode {

    private final GroupSimulation simulation;
    private final Member self;
    private final SimulatedMembership membership;
    private final ReplicaNode replica;

    /** @param storage what is on the disk of this node; null to keep everything in memory */
    GroupNode(
            GroupSimulation simulation,
            SimulatedShard shard,
            SimulatedProcess process,
            String incarnation,
            @Nullable ReplicaStorage storage,
            Random random) {
        this.simulation = simulation;
        this.self = new Member(process.name(), incarnation);
        SimulatedVertx platform = new SimulatedVertx(process, simulation::route);
        NodeBus bus = new NodeBus(platform.asVertx(), SimulatedMembership.nodeId(process.name(), incarnation));
        bus.shared().setBootstrapId(ReplicaNode.SHARD, Simulation.BOOTSTRAP.id());
        this.membership = new SimulatedMembership(
                process,
                self,
                bus,
                1,
                storage == null ? Map.of() : Map.of(ReplicaNode.SHARD, storage),
                node -> FormatVersion.CURRENT);
        membership.listen(platform.asVertx().getOrCreateContext());
        NodeClocks clocks = new NodeClocks(process::utcMillis, process::nanos, random);
        ReplicatedLogFactory logFactory = new ReplicatedLogFactory(
                Simulation.BOOTSTRAP.id(),
                process.name(),
                self.stateId(),
                Simulation.BOOTSTRAP::initialMembersOf,
                membership::addressOf,
                ReplicaNode.RAFT_SETTINGS,
                bus,
                clocks,
                number -> storage,
                Simulation.BOOTSTRAP.encode());
        this.replica = new ReplicaNode(
                shard,
                simulation.failures(),
                platform,
                bus,
                node -> logFactory.open(
                        ReplicaNode.SHARD,
                        platform.asVertx(),
                        platform.asVertx().getOrCreateContext(),
                        clocks.clock(6_000),
                        node));
    }

    void start() {
        log().start();
        process().every(SimulatedMembership.HEARTBEAT_MILLIS, this::sendHeartbeats);
        process().every(SimulatedMembership.CHECK_MILLIS, () -> {
            membership.update(Map.of(
                    ReplicaNode.SHARD,
                    new ReplicaStatus(
                            log().bootstrapId(),
                            log().isVoter(),
                            replica.isStopped(),
                            log().status().failures() > 0,
                            replica.isServing() ? 1 : 0,
                            group(),
                            log().laggingVoters())));
            log().onMembershipChange(membership.stateIds());
            ClusterMap map = membership.cluster().map();
            Set<String> planned = simulation.defect().plan(map.nextNodesOf(ReplicaNode.SHARD));
            log().setMayServeAlone(!map.unconfirmedShards().contains(ReplicaNode.SHARD));
            log().onPlan(map.groupOf(ReplicaNode.SHARD), planned, map.leaders().containsKey(ReplicaNode.SHARD));
        });
    }

    private void sendHeartbeats() {
        simulation.sendToOthers(process(), node -> node.membership.onHeartbeat(self));
        membership.sendReports(false);
    }

    /** How many replicas the group is to have, as far as this node knows. */
    int plannedReplicas() {
        return membership.cluster().map().nextNodesOf(ReplicaNode.SHARD).size();
    }

    /** Gives the replica of a node away, as this node is told by an operator. */
    void remove(String node) {
        process().run(() -> membership.cluster().remove(node));
    }

    /** Lets the replica begin anew, as if its group had removed it. */
    void restartReplica() {
        process().run(((ReplicatedLog.Host) log())::onRemoved);
    }

    SimulatedProcess process() {
        return replica.process();
    }

    ReplicaNode replica() {
        return replica;
    }

    ShardLog log() {
        return replica.log();
    }

    ReplicaGroup group() {
        return log().group();
    }
}
