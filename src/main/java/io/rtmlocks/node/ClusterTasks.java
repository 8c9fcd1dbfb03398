// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.Cluster;
import io.rtmlocks.cluster.ClusterMap;
import io.rtmlocks.cluster.Fitness;
import io.rtmlocks.cluster.IdentityKeeper;
import io.rtmlocks.cluster.MemberSource;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.node.admin.AdminNode;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.ReplicatedLogFactory;
import io.rtmlocks.support.time.AlignedTimers;
import io.rtmlocks.telemetry.FailureScope;
import io.rtmlocks.telemetry.Failures;
import io.rtmlocks.telemetry.LogEvent;
import io.vertx.core.Future;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tasks that a node has only as a member of a cluster: it hosts the replicas placed on it, tells them which nodes are up, moves
 * leadership to the preferred nodes, and describes the cluster for its {@link ServiceMonitor}.
 */
final class ClusterTasks {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTasks.class);
    private static final int DISK_INTERVAL_MILLIS = 250;
    private static final int MEMBERSHIP_INTERVAL_MILLIS = 500;

    private final MemberParts node;
    private final IdentityKeeper identity;
    private final Cluster cluster;
    private final LeaderBalancer leaderBalancer;
    private Fitness fitness = Fitness.FAST;

    ClusterTasks(MemberParts node, MemberSource membership) {
        this.node = node;
        this.identity = new IdentityKeeper(
                node.config(),
                node.clocks(),
                node.bus().shared(),
                node.data(),
                !node.storedBootstraps().isEmpty());
        this.cluster = new Cluster(
                node.self(),
                node.config(),
                node.clocks(),
                membership,
                node.bus(),
                node.storedBootstraps(),
                node.shards()::replicas,
                identity,
                this::syncsFast,
                this::onBootstrap);
        this.leaderBalancer = new LeaderBalancer(node, cluster);
    }

    private Future<Boolean> syncsFast() {
        MemberStorage data = node.data();
        return data == null ? Future.succeededFuture(true) : data.syncsFast();
    }

    /** The nodes of the cluster, as its operators see them. */
    List<AdminNode.MemberState> members() {
        ClusterMap map = cluster.map();
        return map.nodes().stream()
                .map(each -> new AdminNode.MemberState(
                        each.name(), each.zone(), each.isLeaving(), map.shardsOf(each.name())))
                .toList();
    }

    IdentityKeeper identity() {
        return identity;
    }

    /** The verticle to deploy before {@link #start}. */
    Cluster cluster() {
        return cluster;
    }

    void onBootstrap(ShardBootstrap bootstrap, BitSet bootstrappedShards) {
        FailureScope.REPLICA.run(() -> hostShards(bootstrap, bootstrappedShards), ClusterTasks::onNotHosted);
    }

    /**
     * Starts a replica of each of these shards, even if this node is not in the shard's Raft group. Such a replica stays empty until the
     * leader adds it.
     */
    private void hostShards(ShardBootstrap bootstrap, BitSet bootstrappedShards) {
        MemberStorage data = node.data();
        Map<Integer, ReplicaStorage> replicas = data == null ? Map.of() : data.replicas();
        ReplicatedLogFactory logFactory = new ReplicatedLogFactory(
                bootstrap.id(),
                node.self().name(),
                node.self().stateId(),
                bootstrap::initialMembersOf,
                cluster::addressOf,
                node.raft(),
                node.bus(),
                node.clocks(),
                replicas::get,
                bootstrap.encode(),
                new ConcurrentHashMap<>());
        bootstrappedShards.stream().forEach(shard -> node.bus().shared().setBootstrapId(shard, bootstrap.id()));
        node.shards().host(bootstrappedShards.stream(), logFactory).onFailure(ClusterTasks::onNotHosted);
    }

    /**
     * Ends the process because replicas have failed to start. {@link Cluster} asks only once for them to be started, so nothing but a
     * restart would try again.
     */
    private static void onNotHosted(Throwable failure) {
        LogEvent.SHARDS_NOT_HOSTED.log(LOG, failure);
        Failures.endProcess("the replicas on this node failed to start", failure);
    }

    void start() {
        AlignedTimers timers = new AlignedTimers(node.vertx(), node.clocks().nanos());
        timers.schedulePeriodic(MEMBERSHIP_INTERVAL_MILLIS, this::updateShards);
        timers.schedulePeriodic(DISK_INTERVAL_MILLIS, this::checkDisk);
        timers.schedulePeriodic(LeaderBalancer.REBALANCE_INTERVAL_MILLIS, this::rebalance);
    }

    private void updateShards() {
        Map<String, String> stateIds = cluster.stateIds();
        ClusterMap map = cluster.map();
        node.shards()
                .callLogs((shard, log) -> {
                    log.onMembershipChange(stateIds);
                    map.passPlanTo(shard, log);
                    return true;
                })
                .onFailure(FailureScope.TASK::report);
    }

    private void rebalance() {
        leaderBalancer.rebalance().onFailure(FailureScope.TASK::report);
    }

    /** Tells the cluster about the disk. If this node has become less fit, transfers leadership without waiting for the next round. */
    private void checkDisk() {
        DiskState state = DiskState.of(node.data());
        cluster.setDiskFitness(state.fitness);
        leaderBalancer.onDisk(state);
        Fitness previous = fitness;
        fitness = cluster.map().fitnessOf(node.self().name());
        if (fitness.compareTo(previous) > 0) {
            rebalance();
        }
    }

    /** A disk that takes seconds for each sync counts as stalled only if a fast node can take over. */
    DiskState diskState() {
        MemberStorage data = node.data();
        DiskState state = DiskState.of(data);
        boolean isShared =
                data != null && data.speed().isSlow() && cluster.map().lacksFastNode();
        return state == DiskState.STALLED && isShared ? DiskState.SLOW : state;
    }

    ServiceRules.Peers peers() {
        return new ServiceRules.Peers(
                node.bus().liveNodes().hasQuorum(),
                cluster.isDuplicateName(),
                cluster.map().missingNodes(),
                isVoting(),
                cluster.networkProblem(),
                cluster.olderFormat(),
                cluster.relayedNodes(),
                cluster.problems(),
                cluster.health());
    }

    /** Whether every replica on this node votes. */
    private boolean isVoting() {
        Map<Integer, ReplicaStatus> replicas = node.shards().replicas();
        return cluster.map().shardsOf(node.self().name()).stream()
                .allMatch(shard ->
                        replicas.getOrDefault(shard, ReplicaStatus.NONE).isVoter());
    }

    /** Tells the cluster that this node is draining, hands the leadership of its shards to other nodes, and disconnects its clients. */
    Future<Void> drain(Supplier<Future<Void>> disconnectClients) {
        cluster.drain();
        return leaderBalancer.drain(disconnectClients);
    }
}
