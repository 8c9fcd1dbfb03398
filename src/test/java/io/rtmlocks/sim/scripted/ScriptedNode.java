// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.cluster.ClusterHealth;
import io.rtmlocks.cluster.ClusterMap;
import io.rtmlocks.cluster.ClusterState;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.node.NodeCore;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.raft.RaftSettings;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.ReplicatedLogFactory;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.sim.runtime.HostingVertx;
import io.rtmlocks.sim.runtime.Network;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.sim.runtime.SimulatedMembership;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.SimulatedVertx;
import io.rtmlocks.support.time.NodeClocks;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * One run of a node of a {@link SimulatedCluster}. Unlike a {@link SimulatedNode}, it is assembled from its settings by the service's own
 * code, and bootstraps its shards together with the other nodes. This class stands for {@code Cluster} and {@code ClusterTasks}.
 */
final class ScriptedNode {

    private final SimulatedVertx platform;
    private final HostingVertx vertx;
    private final Member self;
    private final NodeClocks clocks;
    private final NodeCore core;
    private final SimulatedMembership membership;
    private final Map<Integer, ReplicaStorage> replicas = new TreeMap<>();
    private final Map<Integer, ShardBootstrap> hostedBootstraps = new TreeMap<>();

    /** @param disk used if {@code data.dir} is set */
    ScriptedNode(SimulatedCluster cluster, SimulatedProcess process, Config config, SimulatedDisk disk, Random random) {
        String start = "i" + process.startNumber();
        if (config.data().dir().isEmpty()) {
            self = new Member(process.name(), start);
        } else {
            self = Member.withFolder(process.name(), "folder", start);
            SimulatedDataFolder folder = new SimulatedDataFolder(process, disk, random, process::kill, process::kill);
            for (int shard = 0; shard < config.cluster().shards(); shard++) {
                replicas.put(shard, folder.openReplica(shard));
            }
        }
        platform = new SimulatedVertx(process, cluster::route);
        vertx = new HostingVertx(platform, cluster.repliers());
        clocks = new NodeClocks(process::utcMillis, process::nanos, process::cpuNanos, random);
        ClusterState state = new ClusterState(
                self, config, config.cluster().size(), storedBootstraps(), () -> "bootstrap" + random.nextLong());
        core = new NodeCore(vertx.asVertx(), clocks, config, self, state::map, cluster.webhooks());
        membership = new SimulatedMembership(process, self, core.bus(), state);
    }

    private Map<Integer, StoredBootstrap> storedBootstraps() {
        Map<Integer, StoredBootstrap> stored = new TreeMap<>();
        replicas.forEach((shard, replica) -> {
            if (replica.bootstrap().length > 0) {
                ShardBootstrap bootstrap = assertDoesNotThrow(() -> ShardBootstrap.decode(replica.bootstrap()));
                stored.put(shard, new StoredBootstrap(bootstrap, replica.isVoter(), replica.group()));
            }
        });
        return stored;
    }

    /** @param nodes the latest run of each node, kept up to date by the caller */
    void start(Network network, Collection<ScriptedNode> nodes) {
        updateShards();
        platform.startPulses(core.bus().pulses());
        core.start();
        membership.listen(platform.asVertx().getOrCreateContext());
        process().every(SimulatedMembership.CHECK_MILLIS, this::updateShards);
        process().every(SimulatedMembership.HEARTBEAT_MILLIS, () -> {
            nodes.forEach(each -> sendHeartbeat(network, each));
            membership.sendReports(core.isDraining());
        });
    }

    private void sendHeartbeat(Network network, ScriptedNode receiver) {
        if (receiver != this) {
            Runnable arrival = () -> receiver.membership.onHeartbeat(self);
            network.sendInOrder(
                    self.name(), receiver.self.name(), () -> receiver.process().run(arrival));
        }
    }

    private void updateShards() {
        membership.update(core.shards().replicas());
        membership.cluster().setService(true, hostedBootstraps.size());
        ClusterMap map = membership.cluster().map();
        new TreeMap<>(map.bootstraps()).forEach((shard, bootstrap) -> {
            if (!bootstrap.equals(hostedBootstraps.put(shard, bootstrap))) {
                host(shard, bootstrap);
            }
        });
        core.shards().forEach(shard -> {
            shard.log().onMembershipChange(membership.stateIds());
            map.passPlanTo(shard.shard(), shard.log());
        });
    }

    private void host(int shard, ShardBootstrap bootstrap) {
        ReplicatedLogFactory logs = new ReplicatedLogFactory(
                bootstrap.id(),
                self.name(),
                self.stateId(),
                bootstrap::initialMembersOf,
                membership::addressOf,
                RaftSettings.STANDARD,
                core.bus(),
                clocks,
                replicas::get,
                bootstrap.encode());
        core.bus().shared().setBootstrapId(shard, bootstrap.id());
        core.shards().host(IntStream.of(shard), logs);
    }

    /** Whether this node votes in every shard, and sees no reason to move a leader. */
    boolean isSettled() {
        ClusterMap map = membership.cluster().map();
        return map.leaders().keySet().equals(hostedBootstraps.keySet())
                && map.leaderTransfers(node -> !map.unfitNodes().contains(node)).isEmpty()
                && core.shards().replicas().values().stream().allMatch(ReplicaStatus::isVoter);
    }

    /** Tells the other nodes first, as a real node does, so that they hand no shard back. */
    Future<Void> drain() {
        membership.sendReports(true);
        return core.drain();
    }

    ClusterHealth health() {
        return membership.cluster().health();
    }

    void stopVerticles() {
        vertx.close();
    }

    NodeCore core() {
        return core;
    }

    SimulatedVertx platform() {
        return platform;
    }

    SimulatedProcess process() {
        return platform.process();
    }
}
