// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.bus.LiveNodes;
import io.rtmlocks.bus.MemberMessage;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.support.time.AlignedTimers;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.FailureScope;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.ServiceState.Condition;
import io.rtmlocks.wire.binary.BadMessageException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's {@link ClusterState}: exchanges its periodic reports with the other nodes, and publishes the result. This verticle's
 * state is confined to its context; the public methods can be called on any context.
 */
public final class Cluster extends VerticleBase {

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final long REPORT_PERIOD_MILLIS = 500;

    /** The longest supported round trip between nodes. With a longer one, a failover can cost owners their locks. */
    private static final int ROUND_TRIP_MILLIS_MAX = 100;

    /** A slower handshake reply is reported as a network problem. This exceeds the round-trip limit, because a starting node is slower. */
    private static final int REPLY_MILLIS_MAX = 150;

    /** How long the other nodes have to confirm a fast sync. {@code rtm-locks health} waits twice as long for its answer. */
    private static final long STOP_CHECK_MILLIS = 1_500;

    private final Member self;
    private final boolean hasOwnCertificates;
    private final NodeClocks clocks;
    private final MemberSource membership;
    private final NodeBus bus;
    private final Supplier<Map<Integer, ReplicaStatus>> replicas;
    private final BiConsumer<ShardBootstrap, BitSet> bootstrapHandler;
    private final Supplier<Future<Boolean>> syncsFast;
    private final ClusterState state;
    private final String loopbackProblem;
    private volatile Map<String, Member> membersByName = Map.of();
    private volatile ClusterMap map = ClusterMap.EMPTY;
    private volatile ClusterHealth health = ClusterHealth.UNKNOWN;
    private volatile int size = 1;
    private final AtomicLong droppedReports = new AtomicLong();
    private final BitSet hostedShards = new BitSet();

    /** All members that are up, whatever their cluster. */
    private List<Member> present = List.of();

    /** Those of them with which this node exchanges reports. */
    private List<Member> contacts = List.of();

    private volatile List<Member> activeMembers = List.of();
    private List<Member> ownMembers = List.of();
    private Map<Integer, ReplicaStatus> knownReplicas = Map.of();
    private volatile Map<Condition, String> problems = Map.of();
    private volatile String networkProblem = "";
    private volatile boolean isNameTaken;
    private volatile List<String> olderNodes = List.of();
    private volatile boolean isSelfDraining;
    private volatile Fitness diskFitness = Fitness.FAST;
    private @Nullable Promise<String> stopCheck;

    /**
     * May block, to look up a name.
     *
     * @param storedBootstraps the bootstraps on the disk of this node, by shard
     * @param replicas gives the replicas on this node, by shard
     * @param syncsFast syncs the disk, and tells whether that was fast. It may complete on any thread, or never
     * @param bootstrapHandler called on this context when shards get a bootstrap: with the bootstrap and the numbers of the shards
     */
    public Cluster(
            Member self,
            Config config,
            NodeClocks clocks,
            MemberSource membership,
            NodeBus bus,
            Map<Integer, StoredBootstrap> storedBootstraps,
            Supplier<Map<Integer, ReplicaStatus>> replicas,
            IdentityKeeper identity,
            Supplier<Future<Boolean>> syncsFast,
            BiConsumer<ShardBootstrap, BitSet> bootstrapHandler) {
        this.self = self;
        this.hasOwnCertificates = config.cluster().tls().isSet();
        this.clocks = clocks;
        this.membership = membership;
        this.bus = bus;
        this.replicas = replicas;
        this.syncsFast = syncsFast;
        this.bootstrapHandler = bootstrapHandler;
        this.loopbackProblem = new MemberAddresses(config.cluster()).loopbackProblem();
        this.state = new ClusterState(self, config, clocks, identity, membership, storedBootstraps);
    }

    @Override
    public Future<?> start() {
        if (!loopbackProblem.isEmpty()) {
            LogEvent.LISTENS_ON_LOOPBACK.log(LOG, "why", loopbackProblem);
        }
        bus.registerMember(context, this::onReport);
        bus.watchReplicas(context, this::onReplicaChange);
        membership.listen(
                context, each -> bus.failureDetector().isPresent(NodeBus.addressOf(each.id())), this::onMembers);
        new AlignedTimers(vertx, clocks.nanos()).schedulePeriodic(REPORT_PERIOD_MILLIS, this::tick);
        return Future.succeededFuture();
    }

    /** Where the shards are, as this node knew it at the last tick. */
    public ClusterMap map() {
        return map;
    }

    /** The health of the cluster according to the other nodes' reports, as of the last tick. */
    public ClusterHealth health() {
        return health;
    }

    /**
     * Why the cluster cannot do without this node; empty if it can. Unlike {@link #health}, a positive answer rests on syncs that the other
     * nodes make for this question. Concurrent callers share one check. Completes on this verticle's context.
     */
    public Future<String> checkStop() {
        String known = health.stopProblem();
        if (!known.isEmpty()) {
            return Future.succeededFuture(known);
        }
        Promise<String> answer = Promise.promise();
        context.runOnContext(
                _ -> (stopCheck == null ? beginStopCheck() : stopCheck).future().onComplete(answer));
        return answer.future();
    }

    private Promise<String> beginStopCheck() {
        Promise<String> check = Promise.promise();
        stopCheck = check;
        long timer = vertx.setTimer(STOP_CHECK_MILLIS, _ -> endStopCheck());
        check.future().onComplete(_ -> vertx.cancelTimer(timer));
        state.requestSyncs();
        broadcastReport();
        return check;
    }

    private void endStopCheck() {
        Promise<String> check = stopCheck;
        stopCheck = null;
        if (check != null) {
            check.complete(state.stopProblemAfterSyncs());
        }
    }

    /** Sets what this node tells the other nodes about itself: whether it is ready, and for how many shards it can serve clients. */
    public void setService(boolean isReady, int servedShards) {
        context.runOnContext(_ -> state.setService(isReady, servedShards));
    }

    /** The names of the nodes that this node can reach only by relaying messages through a third node. */
    public Set<String> relayedNodes() {
        return namesOf(bus.failureDetector()::needsRelay);
    }

    private Set<String> namesOf(Predicate<String> byAddress) {
        return activeMembers.stream()
                .filter(each -> byAddress.test(NodeBus.addressOf(each.id())))
                .map(Member::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The number of nodes in the cluster, present or not. While this node is empty, {@code cluster.size}. */
    public int size() {
        return size;
    }

    /** What the operator has to know about this node's cluster, as of the last tick. */
    public Map<Condition, String> problems() {
        return problems;
    }

    /** The number of reports that could not be decoded. */
    public long droppedReports() {
        return droppedReports.get();
    }

    /** The {@link Member#stateId} of each present node of this cluster by its name, including this node. */
    public Map<String, String> stateIds() {
        Map<String, String> stateIds = new TreeMap<>();
        membersByName.forEach((name, member) -> stateIds.put(name, member.stateId()));
        return stateIds;
    }

    /** @return the address of the node with this {@link Member#stateId}, or null if it is not present */
    public @Nullable String addressOf(String node, String stateId) {
        Member member = membersByName.get(node);
        return member != null && member.stateId().equals(stateId) ? NodeBus.addressOf(member.id()) : null;
    }

    /** Marks this node as draining and reports it to the other nodes at once. */
    public void drain() {
        isSelfDraining = true;
        Context ownContext = context;
        if (ownContext != null) {
            ownContext.runOnContext(_ -> broadcastReport());
        }
    }

    public boolean isSelfDraining() {
        return isSelfDraining;
    }

    public void setDiskFitness(Fitness fitness) {
        diskFitness = fitness;
    }

    private Fitness ownFitness() {
        return isSelfDraining || map.isLeaving(self.name()) ? Fitness.UNFIT : diskFitness;
    }

    /** A likely fault of the network between the nodes, for the operator; empty if none is known. */
    public String networkProblem() {
        return networkProblem;
    }

    /** Whether an older member has the same name. This node is inactive then, until that member is gone. */
    public boolean isDuplicateName() {
        return isNameTaken;
    }

    /**
     * Names the nodes or data whose format is too old for this node; empty if there are none. The handshake normally refuses such nodes,
     * but a member that runs the previous release admits both them and this node. This node then stays inactive.
     */
    public String olderFormat() {
        List<String> older = olderNodes.isEmpty() ? membership.olderPeers() : olderNodes;
        if (!older.isEmpty() && !bus.liveNodes().hasQuorum()) {
            return "the nodes " + older;
        }
        int version = bus.shared().usedVersion();
        return version > 0
                        && version < FormatVersion.PREVIOUS
                        && bus.liveNodes().commonVersion() < FormatVersion.CURRENT
                ? "the shards"
                : "";
    }

    /** Moves all replicas off a node, and keeps them off until it restarts. Must be called on every node. */
    public void remove(String node) {
        context.runOnContext(_ -> {
            state.remove(node);
            tick();
        });
    }

    private void onMembers(List<Member> members) {
        present = members;
        update();
        broadcastReport();
    }

    /** Replicas often change together, and the first call then reports all of them. */
    private void onReplicaChange() {
        if (!replicas.get().equals(knownReplicas)) {
            update();
            broadcastReport();
        }
    }

    /** Ignores the members that lack the cluster's format: they belong to another cluster, and must not mistake this one for theirs. */
    private void updateContacts() {
        int usedVersion = bus.shared().usedVersion();
        List<Member> compatible = present.stream()
                .filter(each -> each.equals(self) || membership.versionOf(each) >= usedVersion)
                .toList();
        olderNodes = compatible.stream()
                .filter(each -> membership.versionOf(each) < FormatVersion.PREVIOUS)
                .map(Member::name)
                .sorted()
                .toList();
        contacts = olderNodes.isEmpty() ? compatible : List.of(self);
        state.onMembers(contacts);
    }

    private void publishMembers() {
        OwnCluster ownCluster = state.ownCluster();
        isNameTaken = ownCluster.isNameTaken();
        activeMembers = ownCluster.activeMembers();
        logMembershipChanges(ownCluster.ownMembers());
        ownMembers = ownCluster.ownMembers();
        Map<String, Member> byName = new HashMap<>();
        ownMembers.forEach(each -> byName.put(each.name(), each));
        byName.put(self.name(), self);
        membersByName = Map.copyOf(byName);
        Map<String, Integer> versions = activeMembers.stream()
                .collect(Collectors.toMap(each -> NodeBus.addressOf(each.id()), membership::versionOf));
        size = state.size();
        bus.setLiveNodes(new LiveNodes(versions, size / 2 + 1, state.isComplete()));
    }

    private void logMembershipChanges(List<Member> currentMembers) {
        currentMembers.stream()
                .filter(each -> !ownMembers.contains(each) && !each.equals(self))
                .forEach(each -> LogEvent.NODE_JOINED.log(LOG, "node", each.name()));
        ownMembers.stream()
                .filter(each -> !currentMembers.contains(each))
                .forEach(each -> LogEvent.NODE_LEFT.log(LOG, "node", each.name()));
    }

    private void onReport(byte[] bytes) {
        try {
            Runnable confirm = state.onReport(bytes);
            if (confirm != null && ownFitness() == Fitness.FAST) {
                syncAndConfirm(confirm);
            }
        } catch (BadMessageException e) {
            droppedReports.incrementAndGet();
            LogEvent.REPORT_UNREADABLE.log(LOG, e);
        }
        // A starting node does not wait for a tick, and neither do the others for its answer.
        boolean hasNews = state.hasNews();
        if (hasNews || map.bootstraps().isEmpty() || !health.isConfirmed()) {
            List<String> promise = state.ownCluster().promise();
            update();
            if (hasNews || !promise.equals(state.ownCluster().promise())) {
                broadcastReport();
            }
        }
        if (stopCheck != null && state.stopProblemAfterSyncs().isEmpty()) {
            endStopCheck();
        }
    }

    private void syncAndConfirm(Runnable confirm) {
        syncsFast
                .get()
                .onSuccess(isFast -> {
                    if (isFast) {
                        context.runOnContext(_ -> {
                            confirm.run();
                            broadcastReport();
                        });
                    }
                })
                .onFailure(FailureScope.TASK::report);
    }

    private void tick() {
        membership.requireVersion(bus.shared().usedVersion());
        update();
        broadcastReport();
        networkProblem = findNetworkProblem();
    }

    private String findNetworkProblem() {
        if (!loopbackProblem.isEmpty() && contacts.stream().noneMatch(state::hasReportOf)) {
            return loopbackProblem;
        }
        Set<String> unreachableNodes = namesOf(bus.failureDetector()::hasOnlyHeartbeats);
        if (!unreachableNodes.isEmpty()) {
            return new TreeSet<>(unreachableNodes) + " are running, but messages to or from them do not get through:"
                    + " check the firewalls for cluster.busPort, and the MTU of the network";
        }
        List<String> silentNodes = activeMembers.stream()
                .filter(each -> !each.equals(self) && !state.hasReportOf(each))
                .map(Member::name)
                .sorted()
                .toList();
        if (!silentNodes.isEmpty()) {
            return "no message has arrived from " + silentNodes
                    + " yet: check that they can reach this node at its cluster.host and cluster.busPort"
                    + (hasOwnCertificates
                            ? ", and that no node uses an expired or untrusted cluster.tlsCertificate"
                            : "");
        }
        long replyMillis = membership.replyMillis();
        return replyMillis <= REPLY_MILLIS_MAX
                ? ""
                : "another node took " + replyMillis
                        + " ms to answer: place the nodes so that a round trip takes at most " + ROUND_TRIP_MILLIS_MAX
                        + " ms";
    }

    private void broadcastReport() {
        state.setFitness(ownFitness());
        for (Member member : contacts) {
            String address = NodeBus.addressOf(member.id());
            int version = bus.liveNodes().versionFor(address);
            // The bus knows only the formats of active members, so a foreign node of 2.0.0 gets nothing.
            if (!member.equals(self) && version <= membership.versionOf(member)) {
                bus.send(address, new MemberMessage(state.report(member, version)));
            }
        }
    }

    /** Updates the cluster map, and starts the shards that have got their bootstrap. */
    private void update() {
        updateContacts();
        state.setFitness(ownFitness());
        knownReplicas = replicas.get();
        map = state.onTick(knownReplicas);
        health = state.health();
        problems = state.problems();
        publishMembers();
        if (hostedShards.cardinality() < map.bootstraps().size()
                && !state.ownCluster().isRetired()) {
            startShards();
        }
    }

    private void startShards() {
        Map<ShardBootstrap, BitSet> shardsByBootstrap = new LinkedHashMap<>();
        new TreeMap<>(map.bootstraps()).forEach((shard, bootstrap) -> {
            if (!hostedShards.get(shard)) {
                hostedShards.set(shard);
                shardsByBootstrap.computeIfAbsent(bootstrap, _ -> new BitSet()).set(shard);
            }
        });
        broadcastReport();
        shardsByBootstrap.forEach(bootstrapHandler);
    }
}
