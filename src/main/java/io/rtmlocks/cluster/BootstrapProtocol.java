// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps one shard: the nodes agree on a {@link ShardBootstrap}, and a restarted node adopts the existing one. A node
 * with a data folder begins with the bootstrap on its disk.
 *
 * <pre>
 * state        | reports of the other nodes                          | next state
 * -------------+-----------------------------------------------------+------------------------------------
 * NONE         | a node has a bootstrap that is not abandoned        | BOOTSTRAPPED with that one
 * NONE         | a majority votes in the bootstrap that this node    | BOOTSTRAPPED with that one
 *              |   abandoned last                                    |
 * NONE         | enough nodes to start are up, none of them has a    | BOOTSTRAPPED with a new one
 *              |   bootstrap, and this node has the first name       |
 * BOOTSTRAPPED | a node has one that supersedes this one             | BOOTSTRAPPED with that one
 * BOOTSTRAPPED | a majority of the nodes has another bootstrap       | BOOTSTRAPPED with that one
 * BOOTSTRAPPED | no other node has this one, and the leader of       | BOOTSTRAPPED with that one
 *              |   a later one counts this node among its voters     |
 * BOOTSTRAPPED | all nodes are up, but no majority of the shard's    |
 *              |   replicas votes,                                   |
 *              |   and no disk has a copy, for QUORUM_LOST_MILLIS    | NONE, the bootstrap is abandoned
 *              |   and only this node's disk has, for                | BOOTSTRAPPED with one that supersedes
 *              |   RECOVERY_MILLIS                                   |   this one: recovers from the copy
 *              |   and another disk has                              | BOOTSTRAPPED as before
 * BOOTSTRAPPED | the same, but a replica has stopped                 | BOOTSTRAPPED as before
 * </pre>
 *
 * <p>A shard recovers from a single copy, or starts empty, only when all nodes are up, because a node that is down may have a newer copy.
 * Two cases are left to the operator. If several copies exist but form no majority, {@code data restore} picks the latest. If a replica has
 * stopped, its files may hold the latest copy, and may load again once the fault is fixed.
 *
 * <p>A leader's word on the shard's group overrules what other nodes have stored or heard, whatever its index. Releases up to 1.1.0 can
 * store and report the group of an earlier bootstrap, and only a leader can tell that from a change that it has missed.
 *
 * <p>Two clusters that began separately can meet, for example once a name in {@code cluster.members} has all its addresses. If the table
 * replaces neither bootstrap, the nodes of the one with fewer nodes, or else the later one, are <em>suspended</em>: their replicas keep
 * their data, but take no part in their Raft group. If that leaves the group without a majority, the bootstrap has <em>given way</em>. Its
 * other nodes are then suspended too, it replaces no other bootstrap, and new nodes do not adopt it. That outlasts a restart, a recovery
 * and the disappearance of the other cluster, whose clients may still own locks.
 *
 * <p>Each shard has its own bootstrap, so a shard that loses its replicas does not affect the others.
 *
 * <p>A node that dies while it creates a bootstrap can leave two of them. Only one can get a majority, because an initial member takes
 * part in one only. Pure; confined to one context.
 */
final class BootstrapProtocol {

    static final long QUORUM_LOST_MILLIS = 10_000;

    /** Gives an operator time to stop a node that started before its disk was mounted. */
    static final long RECOVERY_MILLIS = 30_000;

    /** How long a replica that was a voter before a restart counts as one while it loads, unless a leader says that it was removed. */
    static final long RESTORE_MILLIS_MAX = 600_000;

    private static final long NEVER = -1;

    private final Member self;
    private final int shard;
    private final Supplier<String> idSupplier;
    private final Map<Member, ShardStatus> statusByMember = new HashMap<>();
    private final Set<String> abandonedIds = new HashSet<>();

    /** Sorted by name. */
    private List<Member> members = List.of();

    private Adoption adoption = new Adoption(null);
    private @Nullable ShardBootstrap lastBootstrap;
    private Conditions conditions = new Conditions(false, false, 1);

    /** All that this node knows under one bootstrap, or while it has none. It is replaced whole, because log indexes start again. */
    private static final class Adoption {
        private final @Nullable ShardBootstrap bootstrap;
        private ReplicaStatus replica = ReplicaStatus.NONE;
        private ReplicaGroup group = ReplicaGroup.NONE;
        private boolean isRestoring;
        private boolean isCopyOutdated;
        private boolean hasHeardOthers;
        private String rival = "";
        private long restoringSinceMillis = NEVER;
        private long quorumLostSinceMillis = NEVER;

        Adoption(@Nullable ShardBootstrap bootstrap) {
            this.bootstrap = bootstrap;
        }

        void onReplica(ReplicaStatus status, long nowMillis) {
            boolean isOfBootstrap = bootstrap != null && status.bootstrapId().equals(bootstrap.id());
            replica = isOfBootstrap ? status : ReplicaStatus.NONE;
            boolean isRunning = isOfBootstrap && !replica.isStopped();
            restoringSinceMillis = restoringSinceMillis == NEVER || !isRunning ? nowMillis : restoringSinceMillis;
            isRestoring &= !replica.isVoter()
                    && !replica.isReplacement()
                    && nowMillis - restoringSinceMillis < RESTORE_MILLIS_MAX;
        }

        boolean isVoter() {
            return replica.isVoter() || isRestoring;
        }
    }

    /**
     * The state of the whole cluster, as this node sees it.
     *
     * @param isComplete whether all nodes of the cluster are up, and a shard may start empty
     * @param isSizeReached whether there are enough nodes to form a new cluster
     * @param nodeCount the number of nodes of the cluster, present or not
     */
    record Conditions(boolean isComplete, boolean isSizeReached, int nodeCount) {}

    /**
     * @param known the bootstrap on the disk of this node, or null
     * @param idSupplier creates unique ids of bootstraps
     */
    BootstrapProtocol(Member self, int shard, @Nullable StoredBootstrap known, Supplier<String> idSupplier) {
        this.self = self;
        this.shard = shard;
        this.idSupplier = idSupplier;
        if (known != null) {
            lastBootstrap = known.bootstrap();
            adoption = new Adoption(known.bootstrap());
            adoption.isRestoring = known.isVoter();
            adoption.group = known.group();
            adoption.rival = known.rival();
        }
    }

    @Nullable
    ShardBootstrap bootstrap() {
        return adoption.bootstrap;
    }

    /** Whether the shard has recovered from this node's copy already, and its disk has since gone back to a time before that. */
    boolean isCopyOutdated() {
        return adoption.isCopyOutdated;
    }

    ShardStatus status() {
        return new ShardStatus(
                bootstrap(),
                adoption.isVoter(),
                adoption.replica.isStopped() ? ShardStatus.STOPPED : ownTerm(),
                bootstrap() == null ? null : adoption.group,
                adoption.rival);
    }

    /** The nodes with a replica of the shard, as far as this node knows. */
    ReplicaGroup group() {
        return adoption.group;
    }

    /** The member that leads the shard with the highest term, or null. */
    @Nullable
    Member leader() {
        int term = ownTerm();
        Member leader = term > 0 ? self : null;
        for (Map.Entry<Member, ShardStatus> each : statusByMember.entrySet()) {
            if (each.getValue().term() > term
                    && Objects.equals(bootstrap(), each.getValue().bootstrap())
                    && !hasMissedGrowth(each.getValue().group())) {
                leader = each.getKey();
                term = each.getValue().term();
            }
        }
        return leader;
    }

    private int ownTerm() {
        return hasMissedGrowth(adoption.replica.group()) ? 0 : adoption.replica.term();
    }

    /**
     * Whether this group has one voter, although some node knows a later group with other voters. A disk that has gone back to the time of
     * the first voter elects itself. It must not count as the leader, or it would spread its old data and overwrite the real copies.
     */
    private boolean hasMissedGrowth(@Nullable ReplicaGroup group) {
        if (group == null || group.voters().size() != 1) {
            return false;
        }
        return Stream.concat(Stream.of(adoption.group), reportedGroupsOf(bootstrap()))
                .filter(known -> known.index() > group.index())
                .flatMap(known -> known.voters().stream())
                .anyMatch(node -> !group.voters().contains(node) && mayVote(node));
    }

    /** True unless the node itself says that it does not vote. Only that refutes a stale group from release 1.1.0. */
    private boolean mayVote(String node) {
        return node.equals(self.name())
                ? adoption.isVoter()
                : statusByMember.entrySet().stream()
                        .filter(each -> each.getKey().name().equals(node))
                        .allMatch(each -> each.getValue().isVoter());
    }

    private Stream<ReplicaGroup> reportedGroupsOf(@Nullable ShardBootstrap wanted) {
        return statusByMember.values().stream()
                .filter(each -> Objects.equals(wanted, each.bootstrap()))
                .map(ShardStatus::group)
                .filter(Objects::nonNull);
    }

    /** Whether this node's replica may serve if it is the only voter, and so has no majority that would notice an outdated disk. */
    boolean mayServeAlone() {
        return adoption.hasHeardOthers && !hasMissedGrowth(adoption.replica.group());
    }

    /** Whether the disk shows that the cluster has other nodes. A group that has not changed since a recovery is about to grow. */
    private boolean expectsOthers(ShardBootstrap current) {
        return adoption.group.nodes().size() > 1 || (current.isRecovered() && adoption.group.index() == 0);
    }

    private ReplicaGroup groupKnownTo(Member member) {
        ShardStatus status = statusByMember.get(member);
        return status == null ? adoption.group : Objects.requireNonNullElse(status.group(), ReplicaGroup.NONE);
    }

    /** A single voter has no majority to confirm its group, so it first hears every node that is up. */
    boolean mayChangeGroup() {
        return !adoption.group.voters().equals(List.of(self.name())) || (haveAllReported() && mayServeAlone());
    }

    Set<String> stoppedNodes() {
        Set<String> nodes = new HashSet<>(adoption.replica.isStopped() ? Set.of(self.name()) : Set.of());
        statusByMember.forEach((member, status) -> {
            if (status.isStopped() && Objects.equals(bootstrap(), status.bootstrap())) {
                nodes.add(member.name());
            }
        });
        return nodes;
    }

    /** The nodes with another bootstrap, on which no replica can start, except voters, which may yet {@linkplain #isExpectedIn join}. */
    Set<String> foreignNodes() {
        Set<String> nodes = new HashSet<>();
        statusByMember.forEach((member, status) -> {
            if (status.bootstrap() != null && !status.bootstrap().equals(bootstrap())) {
                nodes.add(member.name());
            }
        });
        adoption.group.voters().forEach(nodes::remove);
        return nodes;
    }

    void onMembers(List<Member> currentMembers) {
        members = currentMembers.stream()
                .sorted(Comparator.comparing(Member::name))
                .toList();
        statusByMember.keySet().retainAll(currentMembers);
    }

    void onStatus(Member member, ShardStatus status) {
        if (members.contains(member) && !member.equals(self)) {
            statusByMember.put(member, status);
        }
    }

    /** @param replicaHere the replica of the shard on this node */
    void onTick(long nowMillis, ReplicaStatus replicaHere, Conditions currentConditions) {
        conditions = currentConditions;
        adoption.onReplica(replicaHere, nowMillis);
        ShardBootstrap previous = bootstrap();
        ShardBootstrap next = previous == null ? findOrCreate() : keepOrReplace(previous, nowMillis);
        if (!Objects.equals(previous, next)) {
            adopt(next);
        }
        if (next != null) {
            adoption.group = groupOf(next);
            adoption.isRestoring &= leader() == null || adoption.group.nodes().contains(self.name());
            adoption.hasHeardOthers |= haveAllReported() && (members.size() > 1 || !expectsOthers(next));
            updateRival(next);
        }
    }

    /** The node of another cluster because of which this node must not serve the shard; empty for none. */
    String rivalNode() {
        return adoption.rival;
    }

    /** A suspension ends if the rival yields, or if the rest of this cluster was never outranked and has a leader. */
    private void updateRival(ShardBootstrap own) {
        if (hasGivenWay(own)) {
            adoption.rival = Stream.concat(Stream.of(adoption.rival), rivalsOf(own).values().stream())
                    .filter(each -> !each.isEmpty() && !hasYielded(each, own))
                    .findFirst()
                    .orElse("");
        } else if (!isLeaderless(own) || hasYielded(adoption.rival, own)) {
            adoption.rival = "";
        }
        for (Member member : members) {
            ShardStatus status = statusByMember.get(member);
            if (status == null || status.term() <= 0 || !haveAllReported()) {
                continue;
            }
            ShardBootstrap other = status.bootstrap();
            if (other != null && outranks(other, own) && !hasGivenWay(other)) {
                adoption.rival = member.name();
            }
        }
    }

    /** The suspended nodes of a bootstrap, each with the node to which it has given way. */
    private Map<String, String> rivalsOf(ShardBootstrap wanted) {
        Map<String, String> rivals = new TreeMap<>();
        statusByMember.forEach((member, status) -> {
            if (!status.rival().isEmpty() && wanted.equals(status.bootstrap())) {
                rivals.put(member.name(), status.rival());
            }
        });
        if (!adoption.rival.isEmpty() && wanted.equals(bootstrap())) {
            rivals.put(self.name(), adoption.rival);
        }
        return rivals;
    }

    /** Whether so many voters are suspended that the others are no majority. */
    private boolean hasGivenWay(ShardBootstrap wanted) {
        Set<String> suspended = rivalsOf(wanted).keySet();
        if (suspended.isEmpty()) {
            return false;
        }
        List<String> voters = groupOf(wanted).voters();
        return 2 * voters.stream().filter(suspended::contains).count() >= voters.size();
    }

    /** Only a leader shows that the absent voters of a bootstrap with a suspended node are not suspended too. */
    private boolean mayHaveGivenWay(ShardBootstrap wanted) {
        return hasGivenWay(wanted) || (!rivalsOf(wanted).isEmpty() && isLeaderless(wanted));
    }

    /** Whether the rival has joined this cluster and left none behind, or both gave way at once and this cluster is the older one. */
    private boolean hasYielded(String rival, ShardBootstrap own) {
        for (Map.Entry<Member, ShardStatus> each : statusByMember.entrySet()) {
            ShardBootstrap other = each.getValue().bootstrap();
            if (other != null && each.getKey().name().equals(rival)) {
                return own.equals(other)
                        ? isOnlyBootstrap(own)
                        : ShardBootstrap.OLDEST_FIRST.compare(own, other) < 0
                                && isNodeOf(own, each.getValue().rival());
            }
        }
        return false;
    }

    private boolean isNodeOf(ShardBootstrap own, String node) {
        return node.equals(self.name())
                || statusByMember.entrySet().stream()
                        .anyMatch(each -> each.getKey().name().equals(node)
                                && own.equals(each.getValue().bootstrap()));
    }

    private boolean isOnlyBootstrap(ShardBootstrap wanted) {
        return isEveryMemberKnown() && bootstrapsOfOthers().allMatch(wanted::equals);
    }

    private boolean outranks(ShardBootstrap other, ShardBootstrap own) {
        if (other.equals(own) || other.supersedes(own) || own.supersedes(other) || abandonedIds.contains(other.id())) {
            return false;
        }
        long ownNodes = 1 + bootstrapsOfOthers().filter(own::equals).count();
        long otherNodes = bootstrapsOfOthers().filter(other::equals).count();
        return ownNodes == otherNodes ? ShardBootstrap.OLDEST_FIRST.compare(other, own) < 0 : otherNodes > ownNodes;
    }

    private void adopt(@Nullable ShardBootstrap next) {
        boolean isRecovery = next != null && adoption.bootstrap != null && next.supersedes(adoption.bootstrap);
        String rival = isRecovery ? adoption.rival : "";
        adoption = new Adoption(next);
        adoption.rival = rival;
        lastBootstrap = next == null ? lastBootstrap : next;
        if (next != null && next.isRecoveredBy(self)) {
            adoption.isCopyOutdated = votersIn(next).findAny().isPresent();
            adoption.isRestoring = !adoption.isCopyOutdated;
        }
    }

    /** The group of a bootstrap according to its leader. Without a leader, the latest one that any node knows. */
    private ReplicaGroup groupOf(ShardBootstrap wanted) {
        ReplicaGroup latest = new ReplicaGroup(0, wanted.nodesOf(shard), List.of());
        if (wanted.equals(bootstrap())) {
            latest = latest.latest(adoption.replica.group());
            Member leader = leader();
            if (leader != null) {
                return leader.equals(self) ? latest : latest.latest(groupKnownTo(leader));
            }
            latest = latest.latest(adoption.group);
        }
        return reportedGroupsOf(wanted).reduce(latest, ReplicaGroup::latest);
    }

    /**
     * A bootstrap that one node began and nobody leads may be suspended, so all nodes are heard before it is adopted. One that has given
     * way is adopted only by its rival, whose own cluster is then lost.
     */
    private @Nullable ShardBootstrap findOrCreate() {
        return bootstrapsOfOthers()
                .filter(each -> haveAllReported()
                        || !isLeaderless(each)
                        || each.initialMembers().size() > 1)
                .filter(each ->
                        !mayHaveGivenWay(each) || (rivalsOf(each).containsValue(self.name()) && isOnlyBootstrap(each)))
                .filter(each -> !abandonedIds.contains(each.id()) || isActiveAgain(each))
                .filter(each -> bootstrapsOfOthers().noneMatch(other -> other.supersedes(each)))
                .min(Comparator.comparing(this::isLeaderless).thenComparing(ShardBootstrap.OLDEST_FIRST))
                .orElseGet(() -> canCreate() ? new ShardBootstrap(idSupplier.get(), members) : null);
    }

    private boolean isLeaderless(ShardBootstrap wanted) {
        return statusByMember.values().stream().noneMatch(each -> each.term() > 0 && wanted.equals(each.bootstrap()));
    }

    /** This node abandoned the bootstrap, but a majority still votes in it. */
    private boolean isActiveAgain(ShardBootstrap other) {
        return other.equals(lastBootstrap) && hasQuorum(other);
    }

    /**
     * Whether the voting replicas of this bootstrap form a majority of its latest group. A replica that was removed while it was cut off
     * still takes itself for a voter. It counts only if it is on a disk: the group may be wrong, and the operator can compare the copies.
     */
    private boolean hasQuorum(ShardBootstrap wanted) {
        List<String> voters = groupOf(wanted).voters();
        return votersIn(wanted)
                        .filter(each -> each.hasFolder() || voters.contains(each.name()))
                        .count()
                > voters.size() / 2;
    }

    private Stream<Member> votersIn(ShardBootstrap wanted) {
        Stream<Member> others = statusByMember.entrySet().stream()
                .filter(each -> each.getValue().isVoter()
                        && wanted.equals(each.getValue().bootstrap()))
                .map(Map.Entry::getKey);
        return adoption.isVoter() && wanted.equals(bootstrap()) ? Stream.concat(Stream.of(self), others) : others;
    }

    private boolean canCreate() {
        return isEveryMemberKnown()
                && conditions.isSizeReached()
                && bootstrapsOfOthers().findAny().isEmpty()
                && members.get(0).equals(self);
    }

    private @Nullable ShardBootstrap keepOrReplace(ShardBootstrap current, long nowMillis) {
        for (ShardBootstrap other :
                bootstrapsOfOthers().filter(each -> !each.equals(current)).toList()) {
            boolean isUsedByMajority =
                    bootstrapsOfOthers().filter(other::equals).count() > conditions.nodeCount() / 2;
            boolean mayReplace =
                    !current.supersedes(other) && !abandonedIds.contains(other.id()) && !mayHaveGivenWay(other);
            if (other.supersedes(current)
                    ? isOutcomeKnown(other)
                    : mayReplace && (isUsedByMajority || (other.beganAfter(current) && isExpectedIn(other)))) {
                abandonedIds.add(current.id());
                return other;
            }
        }
        if (!isEveryMemberKnown()
                || leader() != null
                || hasQuorum(current)
                || !stoppedNodes().isEmpty()) {
            adoption.quorumLostSinceMillis = NEVER;
        } else if (adoption.quorumLostSinceMillis == NEVER) {
            adoption.quorumLostSinceMillis = nowMillis;
        } else {
            return withoutQuorum(current, nowMillis - adoption.quorumLostSinceMillis);
        }
        return current;
    }

    /** A node whose disk has gone back to before a restore cannot wait for a majority, because it counts nodes that are long gone. */
    private boolean isExpectedIn(ShardBootstrap other) {
        return leader() == null
                && bootstrapsOfOthers().allMatch(other::equals)
                && haveAllReported()
                && statusByMember.values().stream()
                        .filter(each -> each.term() > 0)
                        .map(ShardStatus::group)
                        .anyMatch(group -> group != null && group.voters().contains(self.name()));
    }

    /** A node that hears of a recovery from its own copy has either crashed before it stored that, or has an outdated disk. */
    private boolean isOutcomeKnown(ShardBootstrap other) {
        return !other.isRecoveredBy(self)
                || isEveryMemberKnown()
                || votersIn(other).findAny().isPresent();
    }

    private @Nullable ShardBootstrap withoutQuorum(ShardBootstrap current, long lostMillis) {
        List<Member> withCopies = votersIn(current).filter(Member::hasFolder).toList();
        if (withCopies.isEmpty() && lostMillis >= QUORUM_LOST_MILLIS) {
            abandonedIds.add(current.id());
            return null;
        }
        return withCopies.equals(List.of(self)) && lostMillis >= RECOVERY_MILLIS
                ? current.recoveredBy(self, idSupplier.get())
                : current;
    }

    private Stream<ShardBootstrap> bootstrapsOfOthers() {
        return statusByMember.values().stream().map(ShardStatus::bootstrap).filter(Objects::nonNull);
    }

    /** Whether all nodes are up and have sent a report. */
    private boolean isEveryMemberKnown() {
        return conditions.isComplete() && haveAllReported();
    }

    private boolean haveAllReported() {
        return statusByMember.size() == members.size() - 1;
    }
}
