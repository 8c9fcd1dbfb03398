// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.bus.LiveNodes;
import io.rtmlocks.bus.MemberMessage;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.NodePulses;
import io.rtmlocks.cluster.ClusterState;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.PresentMembers;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.vertx.core.Context;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** What a node knows of the others from their heartbeats. Stands for Hazelcast and {@link io.rtmlocks.cluster.Cluster}. */
public final class SimulatedMembership {

    public static final int HEARTBEAT_MILLIS = 500;
    public static final int CHECK_MILLIS = 500;
    private static final long REPLACE_AFTER_MILLIS = 15_000;

    private final SimulatedProcess process;
    private final Member self;
    private final NodeBus bus;
    private final ToIntFunction<String> versions;
    private final ClusterState cluster;
    private final BinaryOperator<String> nodeIds;
    private final boolean mayBootstrap;

    /** The last heartbeat of each other node. */
    private final Map<String, Heartbeat> heartbeatsByNode = new TreeMap<>();

    /** Without this node. */
    private List<Member> present = List.of();

    private record Heartbeat(Member member, long receivedMillis) {}

    /**
     * @param replicas what is on the disk of this node, empty for a node that keeps everything in memory
     * @param versions the {@link io.rtmlocks.lock.version.FormatVersion} that a node knows
     */
    public SimulatedMembership(
            SimulatedProcess process,
            Member self,
            NodeBus bus,
            int shards,
            Map<Integer, ReplicaStorage> replicas,
            ToIntFunction<String> versions) {
        this.process = process;
        this.self = self;
        this.bus = bus;
        this.versions = versions;
        this.cluster = new ClusterState(
                self,
                Config.of(Map.of("cluster.shards", "" + shards, "cluster.replaceAfter", REPLACE_AFTER_MILLIS + "ms")),
                Simulation.NODES.size(),
                storedBootstraps(shards, replicas),
                () -> "another bootstrap");
        this.nodeIds = SimulatedMembership::nodeId;
        this.mayBootstrap = false;
    }

    /** For a {@link ScriptedNode}, which agrees on the bootstraps with the other nodes. */
    public SimulatedMembership(SimulatedProcess process, Member self, NodeBus bus, ClusterState cluster) {
        this(process, self, bus, cluster, node -> FormatVersion.CURRENT);
    }

    /** The same among nodes of several releases. */
    public SimulatedMembership(
            SimulatedProcess process, Member self, NodeBus bus, ClusterState cluster, ToIntFunction<String> versions) {
        this.process = process;
        this.self = self;
        this.bus = bus;
        this.versions = versions;
        this.cluster = cluster;
        this.nodeIds = (node, incarnation) -> new Member(node, incarnation).id();
        this.mayBootstrap = true;
    }

    /** Every node knows from the start how the cluster began. */
    private static Map<Integer, StoredBootstrap> storedBootstraps(int shards, Map<Integer, ReplicaStorage> replicas) {
        Map<Integer, StoredBootstrap> bootstraps = new TreeMap<>();
        for (int shard = 0; shard < shards; shard++) {
            ReplicaStorage replica = replicas.get(shard);
            bootstraps.put(
                    shard,
                    replica == null
                            ? new StoredBootstrap(Simulation.BOOTSTRAP, false, ReplicaGroup.NONE)
                            : new StoredBootstrap(Simulation.BOOTSTRAP, replica.isVoter(), replica.group()));
        }
        return bootstraps;
    }

    /** Identifies a run of a node, as part of its address. */
    public static String nodeId(String node, String incarnation) {
        return node + "-" + incarnation;
    }

    public ClusterState cluster() {
        return cluster;
    }

    public void listen(Context context) {
        bus.registerMember(context, report -> assertDoesNotThrow(() -> cluster.onReport(report)));
    }

    public void sendReports(boolean isDraining) {
        for (Member other : present) {
            int version = Math.min(versions.applyAsInt(self.name()), versions.applyAsInt(other.name()));
            bus.send(addressOf(other), new MemberMessage(cluster.report(other.name(), isDraining, version)));
        }
    }

    /** Like those of Hazelcast, heartbeats never take a detour. */
    public void onHeartbeat(Member other) {
        heartbeatsByNode.put(other.name(), new Heartbeat(other, process.monotonicMillis()));
        updatePresent();
    }

    private void updatePresent() {
        List<Member> listed =
                heartbeatsByNode.values().stream().map(Heartbeat::member).toList();
        present = PresentMembers.next(present, listed, each -> bus.pulses().isPresent(addressOf(each)));
        cluster.onMembers(liveMembers());
    }

    private String addressOf(Member member) {
        return NodeBus.addressOf(nodeIds.apply(member.name(), member.incarnation()));
    }

    /** Updates the nodes that this node considers up, and where the replicas are to be. */
    public void update(Map<Integer, ReplicaStatus> replicas) {
        heartbeatsByNode
                .values()
                .removeIf(each -> process.monotonicMillis() - each.receivedMillis > NodePulses.ABSENT_MILLIS);
        updatePresent();
        Map<String, Integer> versionsByAddress = new TreeMap<>();
        liveIncarnations()
                .forEach((node, incarnation) -> versionsByAddress.put(
                        NodeBus.addressOf(nodeIds.apply(node, incarnation)),
                        Math.min(versions.applyAsInt(self.name()), versions.applyAsInt(node))));
        cluster.onTick(process.monotonicMillis(), replicas, true);
        bus.setLiveNodes(
                new LiveNodes(versionsByAddress, cluster.size() / 2 + 1, versionsByAddress.size() >= cluster.size()));
        if (!mayBootstrap && !cluster.map().bootstraps().values().stream().allMatch(Simulation.BOOTSTRAP::equals)) {
            throw new InvariantViolation("ShardsKeepTheirState", self.name() + " begins a shard anew");
        }
    }

    public List<String> others() {
        return present.stream().map(Member::name).toList();
    }

    private List<Member> liveMembers() {
        return liveIncarnations().entrySet().stream()
                .map(each -> new Member(each.getKey(), each.getValue()))
                .toList();
    }

    private Map<String, String> liveIncarnations() {
        Map<String, String> incarnations = new TreeMap<>();
        present.forEach(each -> incarnations.put(each.name(), each.incarnation()));
        incarnations.put(self.name(), self.incarnation());
        return incarnations;
    }

    /** The {@link Member#stateId} of each node that seems up. */
    public Map<String, String> stateIds() {
        Map<String, String> stateIds = liveIncarnations();
        stateIds.replaceAll((node, incarnation) -> new Member(node, incarnation).stateId());
        return stateIds;
    }

    public @Nullable String addressOf(String node, String stateId) {
        return stateId.equals(stateIds().get(node))
                ? NodeBus.addressOf(nodeIds.apply(
                        node, Objects.requireNonNull(liveIncarnations().get(node))))
                : null;
    }
}
