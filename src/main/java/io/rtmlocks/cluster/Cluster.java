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
import io.rtmlocks.wire.binary.BadMessageException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's view of the cluster: the members, and the bootstrap of each shard (the initial configuration of its Raft group). Each node
 * sends its view to the others in a periodic report. This verticle's state is confined to its context; the public methods can be called on
 * any context.
 *
 * <p>A node that has lost its state may have granted locks that clients still trust. Until that trust has run out, the node sends no
 * reports unless it has a replica again. Creating a new Raft group needs every node's report, so no shard starts empty and grants those
 * locks again.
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
    private final int shardCount;
    private final boolean hasOwnCertificates;
    private final NodeClocks clocks;
    private final MemberSource membership;
    private final NodeBus bus;
    private final Supplier<Map<Integer, ReplicaStatus>> replicas;
    private final LongSupplier trustedMillis;
    private final BiConsumer<ShardBootstrap, BitSet> bootstrapHandler;
    private final Supplier<Future<Boolean>> syncsFast;
    private final ClusterState state;
    private final int beginSize;
    private final String loopbackProblem;
    private final boolean mayOverlookOthers;
    private volatile Map<String, Member> membersByName = Map.of();
    private volatile ClusterMap map = ClusterMap.EMPTY;
    private volatile ClusterHealth health = ClusterHealth.UNKNOWN;
    private volatile int size = 1;
    private final AtomicLong droppedReports = new AtomicLong();
    private final Map<Integer, ShardBootstrap> hostedBootstraps = new HashMap<>();
    private List<Member> members = List.of();
    private final DuplicateNames duplicateNames;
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
     * @param trustedMillis for how long clients may still trust locks that this node granted before it lost its state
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
            LongSupplier trustedMillis,
            Supplier<Future<Boolean>> syncsFast,
            BiConsumer<ShardBootstrap, BitSet> bootstrapHandler) {
        this.self = self;
        this.shardCount = config.cluster().shards();
        this.hasOwnCertificates = config.cluster().tls().isSet();
        this.clocks = clocks;
        this.membership = membership;
        this.bus = bus;
        this.replicas = replicas;
        this.trustedMillis = trustedMillis;
        this.syncsFast = syncsFast;
        this.bootstrapHandler = bootstrapHandler;
        this.duplicateNames = new DuplicateNames(membership::addressOf);
        MemberAddresses addresses = new MemberAddresses(config.cluster());
        this.beginSize = addresses.beginSize();
        this.mayOverlookOthers = beginSize == 1 && addresses.hasOpenName();
        this.loopbackProblem = addresses.loopbackProblem();
        this.state = new ClusterState(self, config, beginSize, storedBootstraps, () -> ShardBootstrap.newId(clocks));
    }

    @Override
    public Future<?> start() {
        if (!loopbackProblem.isEmpty()) {
            LogEvent.LISTENS_ON_LOOPBACK.log(LOG, "why", loopbackProblem);
        }
        if (mayOverlookOthers) {
            LogEvent.BEGINS_ALONE.log(LOG);
        }
        bus.registerMember(context, this::onReport);
        membership.listen(context, each -> bus.pulses().isPresent(NodeBus.addressOf(each.id())), this::onMembers);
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
                v -> (stopCheck == null ? beginStopCheck() : stopCheck).future().onComplete(answer));
        return answer.future();
    }

    private Promise<String> beginStopCheck() {
        Promise<String> check = Promise.promise();
        stopCheck = check;
        long timer = vertx.setTimer(STOP_CHECK_MILLIS, id -> endStopCheck());
        check.future().onComplete(any -> vertx.cancelTimer(timer));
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
        context.runOnContext(v -> state.setService(isReady, servedShards));
    }

    /** The names of the nodes that this node can reach only by relaying messages through a third node. */
    public Set<String> relayedNodes() {
        return namesOf(bus.pulses()::needsRelay);
    }

    private Set<String> namesOf(Predicate<String> byAddress) {
        return membersByName.values().stream()
                .filter(each -> byAddress.test(NodeBus.addressOf(each.id())))
                .map(Member::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The number of nodes in the cluster, present or not. Before the first bootstrap, at least the number needed to form it. */
    public int size() {
        return size;
    }

    /**
     * Whether this node would form a second cluster if it started without its data: the cluster has other nodes, but this node's settings
     * do not make it wait for them.
     */
    public boolean wouldBeginSecondCluster() {
        return beginSize == 1 && size > 1;
    }

    /**
     * The shards that were recovered from this node's copy, after which its disk was rolled back to a time before the recovery. Call it
     * only from the {@code bootstrapHandler}, which runs on this verticle's context.
     */
    public BitSet outdatedCopies() {
        return state.outdatedCopies();
    }

    /** The number of reports that could not be decoded. */
    public long droppedReports() {
        return droppedReports.get();
    }

    /** The {@link Member#stateId} of each present node by its name, including this node. */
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
            ownContext.runOnContext(v -> broadcastReport());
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
        context.runOnContext(v -> {
            state.remove(node);
            tick();
        });
    }

    private void onMembers(List<Member> allMembers) {
        List<Member> activeMembers = duplicateNames.activeMembers(allMembers);
        isNameTaken = allMembers.contains(self) && !activeMembers.contains(self);
        olderNodes = activeMembers.stream()
                .filter(each -> membership.versionOf(each) < FormatVersion.PREVIOUS)
                .map(Member::name)
                .sorted()
                .toList();
        boolean isInactive = isNameTaken || !olderNodes.isEmpty();
        List<Member> currentMembers = isInactive ? List.of(self) : activeMembers;
        logMembershipChanges(currentMembers);
        members = currentMembers;
        Map<String, Member> currentByName = new HashMap<>();
        currentMembers.forEach(each -> currentByName.put(each.name(), each));
        currentByName.put(self.name(), self);
        membersByName = Map.copyOf(currentByName);
        state.onMembers(isInactive ? List.of() : currentMembers);
        state.setCommonVersion(
                currentMembers.stream().map(membership::versionOf).reduce(FormatVersion.CURRENT, Math::min));
        updateBootstraps();
        broadcastReport();
    }

    private void updateLiveNodes() {
        Map<String, Integer> versions =
                members.stream().collect(Collectors.toMap(each -> NodeBus.addressOf(each.id()), membership::versionOf));
        size = state.size();
        bus.setLiveNodes(new LiveNodes(versions, size / 2 + 1, members.size() >= size));
    }

    private void logMembershipChanges(List<Member> currentMembers) {
        currentMembers.stream()
                .filter(each -> !members.contains(each) && !each.equals(self))
                .forEach(each -> LogEvent.NODE_JOINED.log(LOG, "node", each.name()));
        members.stream()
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
            LogEvent.REPORT_UNREADABLE.on(LOG).setCause(e).log();
        }
        if (map.bootstraps().size() < shardCount) {
            updateBootstraps();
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
                        context.runOnContext(v -> {
                            confirm.run();
                            broadcastReport();
                        });
                    }
                })
                .onFailure(FailureScope.TASK::report);
    }

    private void tick() {
        membership.requireVersion(bus.shared().usedVersion());
        updateBootstraps();
        broadcastReport();
        networkProblem = findNetworkProblem();
    }

    private String findNetworkProblem() {
        if (!loopbackProblem.isEmpty() && members.stream().noneMatch(state::hasReportOf)) {
            return loopbackProblem;
        }
        Set<String> unreachableNodes = namesOf(bus.pulses()::hasOnlyPulses);
        if (!unreachableNodes.isEmpty()) {
            return new TreeSet<>(unreachableNodes) + " are running, but messages to or from them do not get through:"
                    + " check the firewalls for cluster.busPort, and the MTU of the network";
        }
        List<String> silentNodes = members.stream()
                .filter(each -> !each.equals(self) && !state.hasReportOf(each))
                .map(Member::name)
                .sorted()
                .toList();
        if (!silentNodes.isEmpty() && mayBegin()) {
            return "no message has arrived from " + silentNodes
                    + " yet: check that they can reach this node at its cluster.host and cluster.busPort"
                    + (hasOwnCertificates
                            ? ", and that no node uses an expired or untrusted cluster.tlsCertificate"
                            : "");
        }
        List<String> blocking = state.blockingAddresses();
        if (!blocking.isEmpty() && members.size() >= size) {
            return "half or more of the addresses behind the name in cluster.members do not answer, and a cluster may be running there: "
                    + blocking
                    + ". Start these nodes or open the firewall. If they are gone for good, or are second addresses of the"
                    + " running nodes, as behind NAT, list the live addresses in cluster.members, one for each node";
        }
        long replyMillis = membership.replyMillis();
        return replyMillis <= REPLY_MILLIS_MAX
                ? ""
                : "another node took " + replyMillis
                        + " ms to answer: place the nodes so that a round trip takes at most " + ROUND_TRIP_MILLIS_MAX
                        + " ms";
    }

    private boolean mayBegin() {
        return trustedMillis.getAsLong() == 0
                || replicas.get().values().stream().anyMatch(ReplicaStatus::isVoter);
    }

    private void updateOwnState() {
        state.setFitness(ownFitness());
        if (!state.hasBegun()) {
            state.setAddresses(membership.addresses());
        }
    }

    private void broadcastReport() {
        if (!mayBegin()) {
            return;
        }
        updateOwnState();
        for (Member member : members) {
            if (!member.equals(self)) {
                String address = NodeBus.addressOf(member.id());
                int version = bus.liveNodes().versionFor(address);
                bus.send(address, new MemberMessage(state.report(member.name(), version)));
            }
        }
    }

    /**
     * Updates the cluster map, and starts the shards that have a new bootstrap. Runs on each tick. While a shard has no bootstrap it also
     * runs on each report, so that a starting node does not wait for a tick.
     */
    private void updateBootstraps() {
        Set<Integer> previousShards = map.bootstraps().keySet();
        updateOwnState();
        map = state.onTick(clocks.monotonicMillis(), replicas.get(), mayBegin());
        health = state.health();
        updateLiveNodes();
        logLostShards(previousShards);
        Map<ShardBootstrap, BitSet> startedShards = new HashMap<>();
        map.bootstraps().forEach((shard, bootstrap) -> {
            if (!bootstrap.equals(hostedBootstraps.put(shard, bootstrap))) {
                startedShards.computeIfAbsent(bootstrap, key -> new BitSet()).set(shard);
            }
        });
        startedShards.forEach(this::startShards);
    }

    private void logLostShards(Set<Integer> previousShards) {
        List<Integer> lostShards = previousShards.stream()
                .filter(shard -> !map.bootstraps().containsKey(shard))
                .sorted()
                .toList();
        if (!lostShards.isEmpty() && map.bootstraps().isEmpty()) {
            LogEvent.CLUSTER_LOST.log(LOG);
        } else if (!lostShards.isEmpty()) {
            LogEvent.SHARDS_LOST.log(LOG, "shards", lostShards);
        }
    }

    private void startShards(ShardBootstrap bootstrap, BitSet startedShards) {
        List<Integer> shards = startedShards.stream().boxed().toList();
        String nodes = bootstrap.initialMembers().stream().map(Member::name).collect(Collectors.joining(", "));
        if (bootstrap.isRecovered()) {
            LogEvent.SHARDS_RECOVERED.log(LOG, "shards", shards, "from", nodes);
        } else if (shards.size() == shardCount) {
            LogEvent.CLUSTER_BEGAN.log(LOG, "nodes", nodes);
        } else {
            LogEvent.SHARDS_BEGAN.log(LOG, "shards", shards, "nodes", nodes);
        }
        broadcastReport();
        bootstrapHandler.accept(bootstrap, startedShards);
    }
}
