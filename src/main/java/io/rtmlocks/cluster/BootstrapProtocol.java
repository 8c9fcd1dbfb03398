// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.Suspension;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
 * NONE         | a node has a bootstrap that is not abandoned, and   | BOOTSTRAPPED with that one
 *              |   the guard allows it                               |
 * NONE         | a majority votes in the bootstrap that this node    | BOOTSTRAPPED with that one
 *              |   abandoned last                                    |
 * NONE         | enough nodes to start are up, none of them has a    | BOOTSTRAPPED with a new one
 *              |   bootstrap, and this node has the first name       |
 * BOOTSTRAPPED | a node has one that supersedes this one             | BOOTSTRAPPED with that one
 * BOOTSTRAPPED | the guard lets another cluster replace this one     | BOOTSTRAPPED with that cluster's
 * BOOTSTRAPPED | all nodes are up, but no majority of the shard's    |
 *              |   replicas votes,                                   |
 *              |   and no disk has a copy, for QUORUM_LOST_MILLIS    | NONE, the bootstrap is abandoned
 *              |   and only this node's disk has, for                | BOOTSTRAPPED with one that supersedes
 *              |   RECOVERY_MILLIS, if the guard allows it           |   this one: recovers from the copy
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
 * <p>Two clusters that began separately can meet, for example once a name in {@code cluster.members} has all its addresses. The
 * {@link SplitClusterGuard} then decides which of them serves, and which bootstrap a node may take.
 *
 * <p>Each shard has its own bootstrap, so a shard that loses its replicas does not affect the others.
 *
 * <p>A node that dies while it creates a bootstrap can leave two of them. Only one can get a majority, because an initial member takes
 * part in one only. Pure; confined to one context.
 */
final class BootstrapProtocol implements SplitClusterGuard.Shard {

    static final long QUORUM_LOST_MILLIS = 10_000;

    /** Gives an operator time to stop a node that started before its disk was mounted. */
    static final long RECOVERY_MILLIS = 30_000;

    /** How long a replica that was a voter before a restart counts as one while it loads, unless a leader says that it was removed. */
    static final long RESTORE_MILLIS_MAX = 600_000;

    /** How long a node waits for missing reports before it adopts a bootstrap, because one of them may be from another cluster. */
    private static final long REPORTS_MILLIS_MAX = 1_000;

    private static final long NEVER = -1;

    private final Member self;
    private final int shard;
    private final Supplier<String> idSupplier;
    private final ShardReports reports;
    private final SplitClusterGuard guard;
    private final Set<String> abandonedIds = new HashSet<>();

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
        private long offeredSinceMillis = NEVER;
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
        this.reports = new ShardReports(self);
        this.guard = new SplitClusterGuard(self, reports, this, known == null ? Suspension.NONE : known.suspension());
        if (known != null) {
            lastBootstrap = known.bootstrap();
            adoption = new Adoption(known.bootstrap());
            adoption.isRestoring = known.isVoter();
            adoption.group = known.group();
        }
    }

    @Override
    public int number() {
        return shard;
    }

    @Override
    public @Nullable ShardBootstrap bootstrap() {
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
                guard.suspension());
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
        for (Map.Entry<Member, ShardStatus> each : reports.byMember().entrySet()) {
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
        return Stream.concat(Stream.of(adoption.group), reports.groupsOf(bootstrap()))
                .filter(known -> known.index() > group.index())
                .flatMap(known -> known.voters().stream())
                .anyMatch(node -> !group.voters().contains(node) && mayVote(node));
    }

    /** True unless the node itself says that it does not vote. Only that refutes a stale group from release 1.1.0. */
    private boolean mayVote(String node) {
        return node.equals(self.name())
                ? adoption.isVoter()
                : reports.byMember().entrySet().stream()
                        .filter(each -> each.getKey().name().equals(node))
                        .allMatch(each -> each.getValue().isVoter());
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
        ShardStatus status = reports.byMember().get(member);
        return status == null ? adoption.group : Objects.requireNonNullElse(status.group(), ReplicaGroup.NONE);
    }

    /** A single voter has no majority to confirm its group, so it first hears every node that is up. */
    boolean mayChangeGroup() {
        return !adoption.group.voters().equals(List.of(self.name())) || (reports.areComplete() && mayServeAlone());
    }

    Set<String> stoppedNodes() {
        Set<String> nodes = new HashSet<>(adoption.replica.isStopped() ? Set.of(self.name()) : Set.of());
        reports.byMember().forEach((member, status) -> {
            if (status.isStopped() && Objects.equals(bootstrap(), status.bootstrap())) {
                nodes.add(member.name());
            }
        });
        return nodes;
    }

    /** The nodes with another bootstrap, on which no replica can start, except voters, which may yet join. */
    Set<String> foreignNodes() {
        Set<String> nodes = new HashSet<>();
        reports.byMember().forEach((member, status) -> {
            if (status.bootstrap() != null && !status.bootstrap().equals(bootstrap())) {
                nodes.add(member.name());
            }
        });
        adoption.group.voters().forEach(nodes::remove);
        return nodes;
    }

    void onMembers(List<Member> currentMembers) {
        reports.onMembers(currentMembers);
    }

    void onStatus(Member member, ShardStatus status) {
        reports.onStatus(member, status);
    }

    /** This shard's part of a {@link Census}. */
    List<Census.Group> groups() {
        return Stream.concat(Stream.ofNullable(bootstrap()), reports.bootstraps())
                .distinct()
                .map(each -> {
                    Map<Member, ShardStatus> nodes = reports.nodesOf(each);
                    if (each.equals(bootstrap())) {
                        nodes.put(self, status());
                    }
                    return new Census.Group(each, groupOf(each).voters(), nodes, guard.hasGivenWay(each));
                })
                .toList();
    }

    /** @param replicaHere the replica of the shard on this node */
    void onTick(long nowMillis, ReplicaStatus replicaHere, Conditions currentConditions, Census census) {
        conditions = currentConditions;
        adoption.onReplica(replicaHere, nowMillis);
        ShardBootstrap previous = bootstrap();
        ShardBootstrap next =
                previous == null ? findOrCreate(census, nowMillis) : keepOrReplace(previous, census, nowMillis);
        if (!Objects.equals(previous, next)) {
            adopt(next);
        }
        if (next != null) {
            adoption.group = groupOf(next);
            adoption.isRestoring &= leader() == null || adoption.group.nodes().contains(self.name());
            adoption.hasHeardOthers |=
                    reports.areComplete() && (reports.members().size() > 1 || !expectsOthers(next));
            guard.update(next, census);
        }
    }

    Suspension suspension() {
        return guard.suspension();
    }

    private void adopt(@Nullable ShardBootstrap next) {
        boolean isRecovery = next != null && adoption.bootstrap != null && next.supersedes(adoption.bootstrap);
        if (!isRecovery) {
            guard.reset();
        }
        adoption = new Adoption(next);
        lastBootstrap = next == null ? lastBootstrap : next;
        if (next != null && next.isRecoveredBy(self)) {
            adoption.isCopyOutdated = votersIn(next).findAny().isPresent();
            adoption.isRestoring = !adoption.isCopyOutdated;
        }
    }

    /** The group of a bootstrap according to its leader. Without a leader, the latest one that any node knows. */
    @Override
    public ReplicaGroup groupOf(ShardBootstrap wanted) {
        ReplicaGroup latest = new ReplicaGroup(0, wanted.nodesOf(shard), List.of());
        if (wanted.equals(bootstrap())) {
            latest = latest.latest(adoption.replica.group());
            Member leader = leader();
            if (leader != null) {
                return leader.equals(self) ? latest : latest.latest(groupKnownTo(leader));
            }
            latest = latest.latest(adoption.group);
        }
        return reports.groupsOf(wanted).reduce(latest, ReplicaGroup::latest);
    }

    private @Nullable ShardBootstrap findOrCreate(Census census, long nowMillis) {
        if (adoption.offeredSinceMillis == NEVER
                && reports.bootstraps().findAny().isPresent()) {
            adoption.offeredSinceMillis = nowMillis;
        }
        if (!reports.areComplete() && nowMillis - adoption.offeredSinceMillis < REPORTS_MILLIS_MAX) {
            return null;
        }
        return reports.bootstraps()
                .distinct()
                .filter(guard::mayAdopt)
                .filter(each -> !hasAbandoned(each) || isActiveAgain(each))
                .filter(each -> reports.bootstraps().noneMatch(other -> other.supersedes(each)))
                .sorted(ShardBootstrap.OLDEST_FIRST)
                .reduce((one, other) -> guard.choose(one, other, census))
                .orElseGet(() -> canCreate() ? new ShardBootstrap(idSupplier.get(), reports.members()) : null);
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
        Stream<Member> others = reports.byMember().entrySet().stream()
                .filter(each -> each.getValue().isVoter()
                        && wanted.equals(each.getValue().bootstrap()))
                .map(Map.Entry::getKey);
        return adoption.isVoter() && wanted.equals(bootstrap()) ? Stream.concat(Stream.of(self), others) : others;
    }

    private boolean canCreate() {
        return isEveryMemberKnown()
                && conditions.isSizeReached()
                && reports.bootstraps().findAny().isEmpty()
                && reports.members().get(0).equals(self);
    }

    private @Nullable ShardBootstrap keepOrReplace(ShardBootstrap current, Census census, long nowMillis) {
        for (ShardBootstrap other :
                reports.bootstraps().filter(each -> !each.equals(current)).toList()) {
            if (other.supersedes(current)
                    ? isOutcomeKnown(other)
                    : guard.mayReplace(current, other, census, conditions.nodeCount(), leader() != null)) {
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
        return withCopies.equals(List.of(self)) && lostMillis >= RECOVERY_MILLIS && guard.mayRecover()
                ? current.recoveredBy(self, idSupplier.get())
                : current;
    }

    @Override
    public boolean hasAbandoned(ShardBootstrap other) {
        return abandonedIds.contains(other.id());
    }

    @Override
    public boolean isEveryMemberKnown() {
        return conditions.isComplete() && reports.areComplete();
    }
}
