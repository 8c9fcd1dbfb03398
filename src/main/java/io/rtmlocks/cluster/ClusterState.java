// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.ClusterMap.ClusterNode;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.Suspension;
import io.rtmlocks.wire.binary.BadMessageException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's view of its cluster: the members, the bootstrap of each shard, and the current and planned placement of replicas. Each node
 * sends its view to the others in a periodic {@link MemberReport}. Pure; confined to one context.
 */
public final class ClusterState {

    private final Member self;
    private final String zone;
    private final int beginSize;
    private final Supplier<String> idSupplier;

    private final List<BootstrapProtocol> protocols = new ArrayList<>();

    private final Roster roster;
    private final StatusExchange statusExchange = new StatusExchange();
    private final HealthExchange healthExchange = new HealthExchange();
    private final SyncRequests syncRequests = new SyncRequests();
    private final Map<Member, Fitness> fitnessOfOthers = new HashMap<>();
    private final Map<Member, Integer> beginSizes = new HashMap<>();

    /** Those of the members that have no bootstrap, including this node. */
    private final Map<Member, NodeAddresses> addresses = new HashMap<>();

    private int memberCount;
    private int commonVersion = FormatVersion.CURRENT;
    private Fitness fitness = Fitness.FAST;
    private Map<String, MemberReport.Health> healthByNode = Map.of();

    /** The id of all bootstraps that this node creates in one tick. */
    private @Nullable String newId;

    private ClusterMap map = ClusterMap.EMPTY;
    private ClusterHealth health = ClusterHealth.UNKNOWN;
    private @Nullable PlanInput planInput;
    private SortedMap<Integer, Set<String>> plan = new TreeMap<>();

    /**
     * @param stopped by shard, the nodes whose replica has stopped or cannot start. Only shards with a leader are included, because only
     *     they are known to work without those replicas
     */
    private record PlanInput(
            List<ClusterNode> nodes,
            Map<Integer, ReplicaGroup> groups,
            Map<Integer, Set<String>> stopped,
            boolean mayMove) {}

    /**
     * @param beginSize the number of nodes needed to form a new cluster, or 0 if this node only joins. The highest of all nodes applies
     * @param stored the bootstraps on the disk of this node, by shard
     * @param idSupplier creates unique ids of bootstraps
     */
    public ClusterState(
            Member self,
            Config config,
            int beginSize,
            Map<Integer, StoredBootstrap> stored,
            Supplier<String> idSupplier) {
        this.self = self;
        this.zone = config.node().zone();
        this.beginSize = beginSize;
        this.idSupplier = idSupplier;
        for (int shard = 0; shard < config.cluster().shards(); shard++) {
            protocols.add(new BootstrapProtocol(self, shard, stored.get(shard), this::newIdOfTick));
        }
        this.roster = new Roster(
                self, zone, TimeUnit.SECONDS.toMillis(config.cluster().replaceAfter()));
    }

    private String newIdOfTick() {
        if (newId == null) {
            newId = idSupplier.get();
        }
        return newId;
    }

    /**
     * @param members the members that are up, including this node; empty while this node is inactive, for example because another has its
     *     name
     */
    public void onMembers(List<Member> members) {
        memberCount = members.size();
        beginSizes.keySet().retainAll(members);
        addresses.keySet().retainAll(members);
        fitnessOfOthers.keySet().retainAll(members);
        syncRequests.onMembers(members);
        protocols.forEach(each -> each.onMembers(members));
        roster.onMembers(members);
        statusExchange.onMembers(members);
        healthExchange.onMembers(members);
    }

    /**
     * Takes the report of another node.
     *
     * @return if that node asks for a sync, the action to run once the disk has made a fast one; otherwise null
     */
    public @Nullable Runnable onReport(byte[] bytes) throws BadMessageException {
        MemberReport report = MemberReport.decode(bytes);
        MemberReport.Changes changes = report.changes();
        if (changes == null) {
            throw new BadMessageException("the report has the format of an older release");
        }
        beginSizes.put(report.member(), report.beginSize());
        addresses.compute(report.member(), (member, earlier) -> report.addresses());
        boolean hearsThisNode = statusExchange.acknowledgesMore(report.member(), changes);
        Map<Integer, MemberReport.ShardStatus> changed = statusExchange.onChanges(report.member(), changes);
        for (int shard = 0; shard < protocols.size(); shard++) {
            MemberReport.ShardStatus status = changed.get(shard);
            if (status != null) {
                protocols.get(shard).onStatus(report.member(), status);
            }
        }
        roster.onReport(report);
        healthExchange.onReport(report, hearsThisNode);
        fitnessOfOthers.put(report.member(), report.fitness());
        return syncRequests.onReport(report.member(), report.disk());
    }

    /** @param version the highest {@link FormatVersion} that all members support */
    void setCommonVersion(int version) {
        commonVersion = version;
    }

    /** Call it before each tick and each report until the cluster {@link #hasBegun}. */
    void setAddresses(NodeAddresses own) {
        addresses.put(self, own);
    }

    void setFitness(Fitness own) {
        fitness = own;
    }

    /** Makes the next reports ask the other nodes for a sync. */
    void requestSyncs() {
        syncRequests.request();
    }

    /** As {@link ClusterHealth#stopProblem}, but counts only the nodes that have made a fast sync since {@link #requestSyncs}. */
    String stopProblemAfterSyncs() {
        return new HealthRules(self.name(), map, healthByNode).stopProblem(syncRequests::hasConfirmed);
    }

    /** Whether a report of the member has arrived since it joined. */
    boolean hasReportOf(Member member) {
        return beginSizes.containsKey(member);
    }

    /**
     * This node's next report for another one.
     *
     * @param receiver the name of that node
     * @param version the {@link FormatVersion} that the receiver can read
     */
    public byte[] report(String receiver, int version) {
        List<MemberReport.ShardStatus> statuses =
                protocols.stream().map(BootstrapProtocol::status).toList();
        return new MemberReport(
                        self,
                        List.of(),
                        fitness != Fitness.FAST,
                        beginSize,
                        zone,
                        roster.leaving(),
                        statusExchange.changesFor(receiver, statuses),
                        healthExchange.own(),
                        syncRequests.reportFor(receiver, fitness),
                        hasBegun() ? null : addresses.get(self))
                .encode(version);
    }

    /**
     * @param replicas the replicas on this node, by shard
     * @param mayBegin whether a shard may start empty; false while clients may still rely on grants that this node lost in a restart
     */
    public ClusterMap onTick(long nowMillis, Map<Integer, ReplicaStatus> replicas, boolean mayBegin) {
        newId = null;
        BootstrapProtocol.Conditions conditions =
                new BootstrapProtocol.Conditions(mayBegin && roster.isComplete(), isSizeReached(), roster.size());
        Map<Integer, ShardBootstrap> bootstraps = new TreeMap<>();
        SortedMap<Integer, ReplicaGroup> groups = new TreeMap<>();
        SortedMap<Integer, String> leaders = new TreeMap<>();
        Map<Integer, Set<String>> stopped = new HashMap<>();
        Set<String> replicaNodes = new HashSet<>();
        Set<Integer> unconfirmedShards = new HashSet<>();
        Map<Integer, Suspension> suspensions = new TreeMap<>();
        Census census = new Census(
                self.name(),
                protocols.stream().map(BootstrapProtocol::groups).toList(),
                commonVersion < FormatVersion.STORED_VOTERS_DECIDE);
        for (int shard = 0; shard < protocols.size(); shard++) {
            BootstrapProtocol protocol = protocols.get(shard);
            protocol.onTick(nowMillis, replicas.getOrDefault(shard, ReplicaStatus.NONE), conditions, census);
            ShardBootstrap bootstrap = protocol.bootstrap();
            if (bootstrap != null) {
                bootstraps.put(shard, bootstrap);
                groups.put(shard, protocol.group());
                replicaNodes.addAll(protocol.group().nodes());
            }
            if (!protocol.mayServeAlone()) {
                unconfirmedShards.add(shard);
            }
            if (!protocol.suspension().isActive()) {
                suspensions.put(shard, protocol.suspension());
            }
            Member leader = protocol.leader();
            if (leader != null) {
                leaders.put(shard, leader.name());
                Set<String> unusable = new HashSet<>(protocol.stoppedNodes());
                unusable.addAll(protocol.foreignNodes());
                stopped.put(shard, unusable);
            }
        }
        roster.onTick(nowMillis, replicaNodes);
        boolean mayMove = roster.hasQuorum() && protocols.stream().allMatch(BootstrapProtocol::mayChangeGroup);
        updatePlan(new PlanInput(roster.nodes(), groups, stopped, mayMove));
        healthByNode = healthExchange.onTick(nowMillis, self.name(), replicas.values());
        Map<String, List<String>> lagging = new HashMap<>();
        healthByNode.forEach((node, each) -> lagging.put(node, each.laggingVoters()));
        map = new ClusterMap(
                roster.nodes(),
                bootstraps,
                groups,
                plan,
                leaders,
                fitnessByNode(),
                lagging,
                unconfirmedShards,
                suspensions);
        health = new HealthRules(self.name(), map, healthByNode).evaluate();
        return map;
    }

    /** Whether any shard has a bootstrap on this node. */
    boolean hasBegun() {
        return protocols.stream().anyMatch(each -> each.bootstrap() != null);
    }

    /** Whether enough nodes are present to form a new cluster. Always true once any shard has been bootstrapped. */
    private boolean isSizeReached() {
        int size = clusterBeginSize();
        return hasBegun()
                || (size > 0 && memberCount >= size && blockingAddresses().isEmpty());
    }

    /** As {@link NodeAddresses#blocking}, but empty unless all members have reported their addresses. */
    List<String> blockingAddresses() {
        boolean areAllKnown = !hasBegun() && addresses.size() >= memberCount;
        return areAllKnown ? NodeAddresses.blocking(addresses.values()) : List.of();
    }

    /** The number of nodes needed to form the cluster, or 0 if all present nodes only join. */
    private int clusterBeginSize() {
        return beginSizes.values().stream().reduce(beginSize, Math::max);
    }

    private Map<String, Fitness> fitnessByNode() {
        Map<String, Fitness> byNode = new HashMap<>();
        fitnessOfOthers.forEach((member, each) -> byNode.put(member.name(), each));
        byNode.put(self.name(), fitness);
        return byNode;
    }

    /** Replicas move only while a majority of the nodes is present: the missing ones may be healthy behind a partition. */
    private void updatePlan(PlanInput input) {
        if (!input.equals(planInput)) {
            planInput = input;
            plan = new PlacementPlan(input.mayMove ? input.nodes : List.of(), input.groups, input.stopped).nextNodes();
        }
    }

    public ClusterMap map() {
        return map;
    }

    /** The shards that were recovered from this node's copy, after which its disk was rolled back to a time before the recovery. */
    public BitSet outdatedCopies() {
        BitSet shards = new BitSet();
        for (int shard = 0; shard < protocols.size(); shard++) {
            shards.set(shard, protocols.get(shard).isCopyOutdated());
        }
        return shards;
    }

    public ClusterHealth health() {
        return health;
    }

    /** Sets what the next reports say about this node's service to clients. */
    public void setService(boolean isReady, int servedShards) {
        healthExchange.setService(isReady, servedShards);
    }

    /** The number of nodes in the cluster, present or not. Before the first bootstrap, at least the number needed to form it. */
    public int size() {
        return map.bootstraps().isEmpty() ? Math.max(roster.size(), clusterBeginSize()) : roster.size();
    }

    /**
     * Moves all replicas off a node, and keeps them off until it restarts.
     *
     * @return whether the node is known
     */
    public boolean remove(String node) {
        return roster.remove(node);
    }
}
