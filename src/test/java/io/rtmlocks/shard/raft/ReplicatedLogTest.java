// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.SnapshotScan;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.LoadedTable;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.log.ShardLog.AppendResult;
import io.rtmlocks.sim.runtime.InjectedFailure;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Situations in which MicroRaft alone would block the log: three replicas in virtual time. */
class ReplicatedLogTest {

    private static final Command REQUEST = new Command.SessionLogout("s", 1);
    private static final Command READ = new Command.FindSessions(1, List.of());
    private static final int ENTRIES = 3_000;

    /** Messages take a millisecond: enough to transfer the log in batches, too short for a rejection for each entry. */
    private static final long CATCH_UP_MILLIS_MAX = 200 + 2 * ENTRIES / RaftSettings.STANDARD.entriesPerMessageMax();

    private static final int SNAPSHOT_EVERY_ENTRIES = 100;
    private static final int LARGE_ENTRY_BYTES = 10_000;

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Map<ReplicaEndpoint, ReplicaNode> nodes = new HashMap<>();

    /** Drops all messages from and to these replicas. */
    private final Set<ReplicaEndpoint> partitioned = new HashSet<>();

    /** Drops all messages from these replicas, and delivers those to them. */
    private final Set<ReplicaEndpoint> outboundPartitioned = new HashSet<>();

    /** The last dropped message to each replica. */
    private final Map<ReplicaEndpoint, byte[]> undelivered = new HashMap<>();

    private final Map<ReplicaEndpoint, Integer> delayMillis = new HashMap<>();
    private int sentMessages;
    private RaftSettings settings = RaftSettings.STANDARD;
    private List<ReplicaEndpoint> initialMembers = initialMembers(3);

    private static List<ReplicaEndpoint> initialMembers(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new ReplicaEndpoint("n" + i, "first"))
                .toList();
    }

    private void runFor(long millis) {
        scheduler.runUntil(scheduler.nowMillis() + millis);
    }

    /** A replica that applies its commands to a lock table. */
    private final class ReplicaNode implements ShardLog.ShardStateMachine, ReplicatedLog.Host {
        private final LockTable table = new LockTable(TableLimits.STANDARD);
        private final ReplicaEndpoint self;
        private final ReplicatedLog log;
        private final Set<String> droppedGateways = new HashSet<>();
        private final Set<Moment> moments = new HashSet<>();
        /** For each read, how many commands were applied before it. */
        private final List<Integer> readPositions = new ArrayList<>();

        private int appliedCount;
        private int snapshotCount;
        private int installedCount;
        private long forgottenReplies;
        private boolean isSettled = true;
        private boolean isThrowing;
        private @Nullable Throwable stoppedBy;

        ReplicaNode(ReplicaEndpoint self) {
            this.self = self;
            nodes.put(self, this);
            log = new ReplicatedLog(
                    0,
                    self,
                    initialMembers,
                    settings,
                    VirtualPorts.of(scheduler, self.hashCode(), this::send),
                    null,
                    this,
                    this);
            log.start();
        }

        private void send(ReplicaEndpoint target, byte[] message) {
            sentMessages++;
            scheduler.after(Math.max(delayMillis.getOrDefault(self, 1), delayMillis.getOrDefault(target, 1)), () -> {
                if (partitioned.contains(target) || partitioned.contains(self) || outboundPartitioned.contains(self)) {
                    undelivered.put(target, message);
                } else if (nodes.containsKey(target)) {
                    nodes.get(target).log.onMessage(message);
                }
            });
        }

        @Override
        public void apply(long index, Moment moment, String gateway, Command command) {
            table.apply(index, moment, command instanceof Command.SessionOnline ? command : new Command.Tick());
            appliedCount++;
            moments.add(moment);
        }

        @Override
        public void read(Moment moment, String gateway, Command command) {
            throwIfPlanted();
            readPositions.add(appliedCount);
        }

        private void throwIfPlanted() {
            if (isThrowing) {
                throw new InjectedFailure();
            }
        }

        @Override
        public int version() {
            return FormatVersion.CURRENT;
        }

        @Override
        public TableLimits limits() {
            return TableLimits.STANDARD.forVersion(version());
        }

        @Override
        public SnapshotScan scan() {
            snapshotCount++;
            return table.scan();
        }

        @Override
        public boolean isSettled() {
            return isSettled;
        }

        @Override
        public long forgottenReplies() {
            return forgottenReplies;
        }

        @Override
        public void install(@Nullable LoadedTable loaded) {
            installedCount++;
        }

        @Override
        public void onLeader(int term) {}

        @Override
        public void onFollower() {}

        @Override
        public void onCommandsDropped(String gateway) {
            throwIfPlanted();
            droppedGateways.add(gateway);
        }

        @Override
        public void onRemoved() {}

        @Override
        public void onOutdated() {
            stoppedBy = new AssertionError("no disk goes back in time here");
        }

        @Override
        public void onFailed(Throwable failure) {
            stoppedBy = failure;
            if (!isThrowing) {
                scheduler.fail(failure);
            }
        }
    }

    private ReplicaNode startAndElect() {
        initialMembers.forEach(ReplicaNode::new);
        runFor(5_000);
        return nodes.values().stream()
                .filter(each -> each.log.isLeader())
                .findFirst()
                .orElseThrow();
    }

    private ReplicaEndpoint followerOf(ReplicaNode leader) {
        return followersOf(leader).get(0);
    }

    private List<ReplicaEndpoint> followersOf(ReplicaNode leader) {
        return initialMembers.stream().filter(each -> !each.equals(leader.self)).toList();
    }

    private void append(ReplicaNode leader) {
        assertThat(leader.log.append("", REQUEST)).isEqualTo(AppendResult.ACCEPTED);
        runFor(5);
    }

    private void runUntil(BooleanSupplier condition) {
        long deadlineMillis = scheduler.nowMillis() + 60_000;
        while (!condition.getAsBoolean()) {
            runFor(1);
            assertThat(scheduler.nowMillis()).isLessThan(deadlineMillis);
        }
    }

    @Test
    void reads_keepTheirPlaceAmongCommandsAndWriteNothing() {
        ReplicaNode leader = startAndElect();
        int before = leader.appliedCount;

        for (int i = 0; i < 2; i++) {
            leader.log.read("g", READ);
            leader.log.append("g", REQUEST);
        }
        leader.log.read("g", READ);
        runFor(1_000);

        assertThat(leader.readPositions).containsExactly(before, before + 1, before + 2);
        assertThat(nodes.values()).allMatch(each -> each.appliedCount == before + 2);
    }

    @Test
    void commandThatNobodyAwaits_waitsBrieflyButDelaysNoRequestOrRead() {
        ReplicaNode leader = startAndElect();
        int before = leader.appliedCount;
        long soonMillis = ReplicationRounds.PATIENCE_MILLIS / 3;

        leader.log.append("g", new Command.Tick());
        runFor(soonMillis);
        assertThat(leader.appliedCount).isEqualTo(before);
        runFor(ReplicationRounds.PATIENCE_MILLIS);
        assertThat(leader.appliedCount).isEqualTo(before + 1);

        leader.log.append("g", new Command.Tick());
        leader.log.read("g", READ);
        runFor(soonMillis);
        assertThat(leader.readPositions).containsExactly(before + 2);

        leader.log.append("g", new Command.Tick());
        leader.log.append("g", REQUEST);
        runFor(soonMillis);
        assertThat(leader.appliedCount).isEqualTo(before + 4);
    }

    @Test
    void clientsOfABusyRoundReturnOneByOne_shareTheNextRound() {
        ReplicaNode leader = startAndElect();
        delayMillis.put(leader.self, ReplicationRounds.BUSY_REQUESTS);
        int answered = leader.appliedCount + ReplicationRounds.BUSY_REQUESTS;
        for (int i = 0; i < ReplicationRounds.BUSY_REQUESTS; i++) {
            leader.log.append("g", REQUEST);
        }
        runUntil(() -> leader.appliedCount == answered);

        for (int i = 0; i < ReplicationRounds.BUSY_REQUESTS; i++) {
            leader.log.append("g", REQUEST);
            runFor(1);
        }
        runUntil(() -> leader.appliedCount > answered);

        assertThat(leader.appliedCount).isEqualTo(answered + ReplicationRounds.BUSY_REQUESTS);
    }

    /** The responses that confirm the first read have left the followers before the second one comes. */
    @Test
    void leaderIsCutOffBetweenTwoReads_answersOnlyTheFirst() {
        ReplicaNode leader = startAndElect();
        delayMillis.put(leader.self, 10);
        leader.log.read("first", READ);
        runFor(15);

        leader.log.read("second", READ);
        outboundPartitioned.add(leader.self);
        runFor(5_000);

        assertThat(leader.readPositions).hasSize(1);
        assertThat(leader.droppedGateways).containsExactly("second");
    }

    @Test
    void entriesNowAndThen_costARequestAndAResponseForEachFollower() {
        ReplicaNode leader = startAndElect();
        append(leader);
        runFor(40);
        sentMessages = 0;

        for (int i = 0; i < 100; i++) {
            append(leader);
            runFor(40);
        }

        assertThat(sentMessages).isEqualTo(100 * 4);
    }

    @Test
    void entriesOneAfterAnother_reachTheSecondFollowerTogether() {
        ReplicaNode leader = startAndElect();
        sentMessages = 0;

        for (int i = 0; i < 100; i++) {
            assertThat(commitMillis(leader)).isEqualTo(2);
        }

        assertThat(sentMessages).isBetween(100 * 2, 100 * 2 + 30);
        runFor(300);
        assertThat(nodes.values()).allMatch(each -> each.appliedCount == leader.appliedCount);
    }

    private long commitMillis(ReplicaNode leader) {
        long startMillis = scheduler.nowMillis();
        assertThat(leader.log.append("", REQUEST)).isEqualTo(AppendResult.ACCEPTED);
        runUntil(() -> leader.log.pendingCommands() == 0);
        return scheduler.nowMillis() - startMillis;
    }

    private List<Long> commitMillis(ReplicaNode leader, int count) {
        return IntStream.range(0, count).mapToObj(_ -> commitMillis(leader)).toList();
    }

    @Test
    void eitherFollowerStalls_atMostOneCommitWaitsForTheOther() {
        ReplicaNode leader = startAndElect();
        for (ReplicaEndpoint follower : followersOf(leader)) {
            commitMillis(leader, 25);
            partitioned.add(follower);

            List<Long> millis = commitMillis(leader, 50);

            assertThat(millis)
                    .filteredOn(each -> each > 2)
                    .hasSizeLessThan(2)
                    .allMatch(each -> each <= SlowFollowerBatcher.LAG_MILLIS + 2);
            partitioned.clear();
            runFor(1_000);
        }
    }

    @Test
    void eitherFollowerIsFarAway_commitsWaitForTheNearOne() {
        ReplicaNode leader = startAndElect();
        for (ReplicaEndpoint follower : followersOf(leader)) {
            delayMillis.clear();
            delayMillis.put(follower, 4);
            commitMillis(leader, 25);

            assertThat(commitMillis(leader, 50)).containsOnly(2L);
        }
    }

    @Test
    void commandsWhileAnEntryIsUnderWay_shareTheNextEntry() {
        ReplicaNode leader = startAndElect();
        delayMillis.put(leader.self, 4);
        leader.moments.clear();

        for (int i = 0; i < 6; i++) {
            leader.log.append("", REQUEST);
            runFor(1);
        }
        runUntil(() -> leader.log.pendingCommands() == 0);

        assertThat(leader.moments).hasSize(2);
    }

    @Test
    void votesTakeLongerThanTheElectionTimeout_aLeaderIsElected() {
        initialMembers.forEach(each -> delayMillis.put(each, 200));
        initialMembers.stream().limit(2).forEach(ReplicaNode::new);

        runUntil(() -> nodes.values().stream().anyMatch(each -> each.appliedCount > 0));
    }

    @Test
    void lastEntry_isAppliedByFollowersAfterTheNextHeartbeat() {
        ReplicaNode leader = startAndElect();
        append(leader);
        ReplicaNode follower = nodes.get(followerOf(leader));
        assertThat(follower.appliedCount).isEqualTo(leader.appliedCount - 1);

        runFor(300);

        assertThat(follower.appliedCount).isEqualTo(leader.appliedCount);
    }

    @Test
    void leaderDiesBeforeFollowersKnowOfACommit_nextLeaderAppliesTheEntry() {
        ReplicaNode leader = startAndElect();
        append(leader);
        nodes.remove(leader.self).log.stop();
        assertThat(nodes.values()).allMatch(each -> each.appliedCount < leader.appliedCount);

        runFor(5_000);

        assertThat(nodes.values())
                .as("the entry, and LeaderChanged")
                .allMatch(each -> each.appliedCount == leader.appliedCount + 1);
    }

    @Test
    void moreNewReplicasThanRoomForLearners_allVoteInTheEnd() {
        ReplicaNode leader = startAndElect();
        Map<String, ReplicaEndpoint> endpoints = new HashMap<>();
        initialMembers(6).forEach(each -> endpoints.put(each.node(), each));
        initialMembers(6).stream().skip(3).forEach(ReplicaNode::new);
        leader.log.membership().updateEndpoints(endpoints);
        partitioned.addAll(initialMembers(6).subList(3, 6));

        for (int second = 0; second < 20; second++) {
            if (second == 5) {
                partitioned.clear();
            }
            leader.log.membership().plan(leader.log.membership().group(), endpoints.keySet());
            runFor(1_000);
        }

        assertThat(leader.log.membership().voters()).hasSize(6);
    }

    @Test
    void newReplica_catchesUpWithLongLog() {
        settings = snapshotsEvery(2 * ENTRIES);
        ReplicaNode leader = startAndElect();
        for (int i = 0; i < ENTRIES; i++) {
            assertThat(leader.log.append("", REQUEST)).isEqualTo(AppendResult.ACCEPTED);
            runFor(2);
        }

        ReplicaEndpoint newEndpoint = new ReplicaEndpoint(followerOf(leader).node(), "second");
        ReplicaNode newReplica = new ReplicaNode(newEndpoint);
        leader.log.membership().updateEndpoints(Map.of(newEndpoint.node(), newEndpoint));
        while (!leader.log.membership().members().contains(newEndpoint)) {
            runFor(1);
        }
        runFor(CATCH_UP_MILLIS_MAX);

        assertThat(newReplica.appliedCount).isGreaterThan(ENTRIES);
    }

    @Test
    void leadershipTransferFails_droppedCommandsAreReported() {
        ReplicaNode leader = startAndElect();
        ReplicaEndpoint dead = followerOf(leader);
        nodes.remove(dead);

        leader.log.transferLeadership(dead);
        runFor(1);
        assertThat(leader.log.append("a gateway", REQUEST)).isEqualTo(AppendResult.ACCEPTED);
        runFor(5_000);

        assertThat(leader.log.isLeader()).isTrue();
        assertThat(leader.droppedGateways).containsExactly("a gateway");
    }

    @Test
    void tableWithAnUnconfirmedSkip_getsNoSnapshotUntilItIsSettled() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES);
        ReplicaNode leader = startAndElect();
        ReplicaNode follower = nodes.get(followerOf(leader));
        follower.isSettled = false;
        while (leader.snapshotCount < 3) {
            append(leader);
        }
        assertThat(follower.snapshotCount).isZero();

        follower.isSettled = true;
        append(leader);
        runFor(500);

        assertThat(follower.snapshotCount).isOne();
        assertThat(follower.appliedCount).isEqualTo(leader.appliedCount);
    }

    @Test
    void tableThatStaysUnsettled_getsEveryFourthSnapshot_andAnotherOnceItIsSettled() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES);
        ReplicaNode leader = startAndElect();
        ReplicaNode follower = nodes.get(followerOf(leader));
        follower.isSettled = false;

        for (int i = 0; i < 8.5 * SNAPSHOT_EVERY_ENTRIES; i++) {
            append(leader);
        }
        runFor(500);
        assertThat(follower.snapshotCount).isEqualTo(2);

        follower.isSettled = true;
        follower.log.onSettled();
        runFor(500);
        follower.log.onSettled();

        assertThat(follower.snapshotCount).isEqualTo(3);
    }

    /** The size of such a table decides when its snapshot is due, not the settings. */
    @Test
    void largeTableThatStaysUnsettled_postponesItsSnapshotsToo() {
        settings = snapshotsEvery(10);
        ReplicaNode leader = startAndElect();
        ReplicaNode follower = nodes.get(followerOf(leader));
        for (int i = 0; i < 500; i++) {
            leader.log.append("", new Command.SessionOnline("session-" + i, 1, "user-" + i, "gateway"));
        }
        while (follower.snapshotCount < 1) {
            append(leader);
        }
        follower.isSettled = false;

        while (leader.snapshotCount < 4) {
            append(leader);
        }

        assertThat(follower.snapshotCount).isOne();
    }

    /** Otherwise a restart would bring back a command that the other replicas have skipped. */
    @Test
    void confirmedSkip_replacesTheSnapshotOnce_onlyIfThatIncludesTheCommand() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES);
        ReplicaNode leader = startAndElect();
        append(leader);
        long includedIndex = leader.table.lastIndex();
        while (leader.snapshotCount < 1) {
            append(leader);
        }
        append(leader);

        leader.log.append("", new Command.SkipsConfirmed(List.of(leader.table.lastIndex()), 0));
        runFor(6_000);
        assertThat(nodes.values()).allMatch(each -> each.snapshotCount == 1);

        for (int i = 0; i < 3; i++) {
            leader.log.append("", new Command.SkipsConfirmed(List.of(includedIndex), 0));
            runFor(100);
        }
        runFor(6_000);
        assertThat(nodes.values()).allMatch(each -> each.snapshotCount == 2);
    }

    @Test
    void responseAfterSnapshotLost_followerCatchesUp() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES);
        ReplicaNode leader = startAndElect();
        ReplicaNode laggingFollower = partitionUntilSnapshot(leader);
        append(leader);

        partitioned.remove(laggingFollower.self);
        partitioned.add(followersOf(leader).get(1));
        int appliedBefore = laggingFollower.appliedCount;
        runUntil(() -> laggingFollower.appliedCount > appliedBefore);
        assertThat(laggingFollower.installedCount).isEqualTo(1);
        partitioned.add(laggingFollower.self);
        runFor(1);
        partitioned.remove(laggingFollower.self);

        runUntil(leader.log::isLeader);
        append(leader);
        runUntil(() -> laggingFollower.appliedCount == appliedBefore + 2);
    }

    /** The follower's log begins after the first snapshot, the leader's before it. */
    @Test
    void the_answer_to_entries_may_be_lost_when_one_snapshot_follows_soon_on_another() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES, 6 * LARGE_ENTRY_BYTES);
        ReplicaNode leader = startAndElect();
        ReplicaNode late = nodes.get(followerOf(leader));
        ReplicaNode third = nodes.get(followersOf(leader).get(1));
        partitioned.add(late.self);
        while (leader.appliedCount < SNAPSHOT_EVERY_ENTRIES - 10) {
            append(leader);
        }
        appendLarge(leader, 6);
        assertThat(leader.snapshotCount).isEqualTo(1);
        partitioned.clear();
        runUntil(() -> late.installedCount == 1);
        runFor(500);

        outboundPartitioned.add(late.self);
        append(leader);
        leader.forgottenReplies = SNAPSHOT_EVERY_ENTRIES;
        late.forgottenReplies = SNAPSHOT_EVERY_ENTRIES;
        append(leader);
        assertThat(leader.snapshotCount).isEqualTo(2);
        runUntil(() -> late.snapshotCount == 1);
        runFor(5);
        outboundPartitioned.clear();
        partitioned.add(third.self);
        int before = leader.appliedCount;
        append(leader);
        runUntil(() -> leader.appliedCount == before + 1);
        assertThat(late.installedCount).isEqualTo(1);
    }

    /** The last snapshot keeps them in memory, for ever if nothing else happens. */
    @Test
    void manyRepliesForgotten_newSnapshotIsTaken() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES);
        ReplicaNode leader = startAndElect();

        leader.forgottenReplies = SNAPSHOT_EVERY_ENTRIES - 1;
        append(leader);
        assertThat(leader.snapshotCount).isZero();
        leader.forgottenReplies++;
        append(leader);
        append(leader);
        assertThat(leader.snapshotCount).isEqualTo(1);
    }

    @Test
    void isolatedLeaderAfterSnapshot_followsAgain() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES);
        ReplicaNode leader = startAndElect();
        ReplicaNode isolatedLeader = partitionUntilSnapshot(leader);
        partitioned.clear();
        runUntil(() -> isolatedLeader.installedCount > 0);

        transferLeadership(leader, isolatedLeader);
        partitioned.add(isolatedLeader.self);
        runUntil(() -> !isolatedLeader.log.isLeader());
        runUntil(() -> nodes.values().stream().anyMatch(each -> each.log.isLeader()));
        int appliedBefore = isolatedLeader.appliedCount;

        partitioned.clear();
        nodes.values().stream()
                .filter(each -> each != isolatedLeader && !each.log.isLeader())
                .forEach(each -> partitioned.add(each.self));
        runUntil(() -> isolatedLeader.appliedCount > appliedBefore);
    }

    @Test
    void a_follower_that_does_not_answer_is_not_waited_for() {
        ReplicaNode leader = startAndElect();
        for (ReplicaEndpoint silent : followersOf(leader)) {
            runFor(500);
            partitioned.add(silent);
            int before = leader.appliedCount;
            append(leader);
            assertThat(leader.appliedCount).isEqualTo(before + 1);
            partitioned.clear();
        }
    }

    @Test
    void responseOfFormerTerm_followerCatchesUp() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES);
        ReplicaNode leader = startAndElect();
        ReplicaNode laggingFollower = nodes.get(followerOf(leader));
        ReplicaNode otherFollower = nodes.get(followersOf(leader).get(1));
        partitionAfterResponse(laggingFollower, leader);
        byte[] staleResponse = undelivered.get(leader.self);
        partitioned.clear();
        while (leader.snapshotCount == 0) {
            append(leader);
        }
        append(leader);

        transferLeadership(leader, otherFollower);
        transferLeadership(otherFollower, leader);
        partitioned.add(laggingFollower.self);
        leader.log.onMessage(staleResponse);
        runFor(5);
        partitioned.clear();
        partitioned.add(otherFollower.self);

        append(leader);
        int appliedBefore = laggingFollower.appliedCount;
        int term = leader.log.term();
        runUntil(() -> laggingFollower.appliedCount > appliedBefore);
        assertThat(leader.log.term()).isEqualTo(term);
    }

    @Test
    void snapshotAlreadyApplied_isNotInstalled() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES);
        initialMembers = initialMembers(5);
        ReplicaNode leader = startAndElect();
        for (int i = 0; i < 10; i++) {
            append(leader);
        }
        ReplicaNode laggingFollower = nodes.get(followerOf(leader));
        ReplicaNode otherFollower = nodes.get(followersOf(leader).get(1));
        partitioned.add(otherFollower.self);
        while (leader.appliedCount < SNAPSHOT_EVERY_ENTRIES - 1) {
            append(leader);
        }
        assertThat(leader.log.append("", REQUEST)).isEqualTo(AppendResult.ACCEPTED);
        runUntil(() -> leader.snapshotCount > 0);
        partitioned.add(laggingFollower.self);
        partitioned.remove(otherFollower.self);
        runUntil(() -> otherFollower.installedCount == 1);
        assertThat(laggingFollower.appliedCount).isEqualTo(SNAPSHOT_EVERY_ENTRIES - 1);

        transferLeadership(leader, otherFollower);
        transferLeadership(otherFollower, leader);
        partitioned.clear();

        runUntil(() -> laggingFollower.appliedCount > SNAPSHOT_EVERY_ENTRIES
                && laggingFollower.appliedCount == leader.appliedCount);
        assertThat(laggingFollower.installedCount).isZero();
    }

    private void transferLeadership(ReplicaNode leader, ReplicaNode nextLeader) {
        leader.log.transferLeadership(nextLeader.self);
        runUntil(nextLeader.log::isLeader);
    }

    /** Partitioned right after it has received and acknowledged an entry. */
    private void partitionAfterResponse(ReplicaNode follower, ReplicaNode leader) {
        int appliedBefore = follower.appliedCount;
        assertThat(leader.log.append("", REQUEST)).isEqualTo(AppendResult.ACCEPTED);
        runUntil(() -> follower.appliedCount > appliedBefore);
        partitioned.add(follower.self);
        runFor(1);
    }

    @Test
    void staleIncarnationReported_nodeStaysMember() {
        ReplicaNode leader = startAndElect();
        ReplicaEndpoint formerEndpoint = followerOf(leader);
        partitioned.add(formerEndpoint);
        ReplicaEndpoint currentEndpoint = new ReplicaEndpoint(formerEndpoint.node(), "second");
        var _ = new ReplicaNode(currentEndpoint);
        leader.log.membership().updateEndpoints(Map.of(formerEndpoint.node(), currentEndpoint));
        runUntil(() -> !leader.log.membership().members().contains(formerEndpoint));
        assertThat(leader.log.membership().voters()).doesNotContain(currentEndpoint);

        leader.log.membership().updateEndpoints(Map.of(formerEndpoint.node(), formerEndpoint));
        runFor(5_000);
        leader.log.membership().updateEndpoints(Map.of(formerEndpoint.node(), currentEndpoint));

        runUntil(() -> leader.log.membership().voters().contains(currentEndpoint)
                && leader.log.membership().members().size() == 3);
    }

    /** MicroRaft alone would wait for ever for a target that is no member any more. The first removal shows when the next one is due. */
    @Test
    void targetOfTransferIsToBeRemoved_leaderTakesCommands() {
        initialMembers = initialMembers(5);
        ReplicaNode leader = startAndElect();
        ReplicaEndpoint removedFirst = followersOf(leader).get(0);
        ReplicaEndpoint target = followersOf(leader).get(1);
        removeDeadNode(leader, removedFirst);
        runUntil(() -> !leader.log.membership().members().contains(removedFirst));
        runFor(400);

        removeDeadNode(leader, target);
        leader.log.transferLeadership(target);
        runUntil(() -> !leader.log.membership().members().contains(target));
        runFor(1_000);
        append(leader);
    }

    /** The plan for the group as it is now may be another one. A leader that follows both lets replicas come and go for ever. */
    @Test
    void planForEarlierGroup_isNotFollowed() {
        ReplicaNode leader = startAndElect();
        ReplicaEndpoint unplanned = followerOf(leader);
        ReplicaEndpoint added = new ReplicaEndpoint("n3", "first");
        var _ = new ReplicaNode(added);
        Set<String> planned =
                Set.of(leader.self.node(), followersOf(leader).get(1).node(), added.node());
        ReplicaGroup earlierGroup = leader.log.membership().group();
        leader.log
                .membership()
                .updateEndpoints(Stream.concat(Stream.of(added), initialMembers.stream())
                        .collect(Collectors.toMap(ReplicaEndpoint::node, each -> each)));
        leader.log.membership().plan(earlierGroup, planned);
        runUntil(() -> leader.log.membership().members().contains(added));

        runFor(5_000);
        assertThat(leader.log.membership().members()).contains(unplanned);

        leader.log.membership().plan(leader.log.membership().group(), planned);
        runUntil(() -> !leader.log.membership().members().contains(unplanned));
    }

    private void removeDeadNode(ReplicaNode leader, ReplicaEndpoint dead) {
        partitioned.add(dead);
        Map<String, ReplicaEndpoint> others = leader.log.membership().members().stream()
                .filter(each -> !each.equals(dead))
                .collect(Collectors.toMap(ReplicaEndpoint::node, each -> each));
        leader.log.membership().updateEndpoints(others);
        leader.log.membership().plan(leader.log.membership().group(), others.keySet());
    }

    /** With so few entries, MicroRaft alone would keep all entries before the snapshot. */
    @Test
    void largeEntries_areCompactedOnEveryReplica() {
        settings = snapshotsEvery(ENTRIES, 20 * LARGE_ENTRY_BYTES);
        ReplicaNode leader = startAndElect();
        ReplicaNode follower = nodes.get(followerOf(leader));
        ReplicaNode laggingFollower = nodes.get(followersOf(leader).get(1));
        assertThat(laggingFollower.appliedCount).isEqualTo(1);

        partitioned.add(laggingFollower.self);
        appendLarge(leader, 100);
        assertThat(leader.snapshotCount).isEqualTo(5);
        partitioned.clear();
        runUntil(() -> laggingFollower.installedCount == 1);

        partitioned.add(laggingFollower.self);
        appendLarge(leader, 100);
        runUntil(() -> follower.appliedCount == leader.appliedCount);
        transferLeadership(leader, follower);
        assertThat(follower.snapshotCount).isEqualTo(leader.snapshotCount).isEqualTo(10);
        partitioned.clear();
        runUntil(() -> laggingFollower.installedCount == 2);
        runFor(500);
        assertThat(laggingFollower.appliedCount).isLessThan(40);
    }

    /** The second snapshot is due for the number of entries, soon after the first, which was due for their size. */
    @Test
    void twoSnapshotsInQuickSuccession_logHasNoHoles() {
        settings = snapshotsEvery(SNAPSHOT_EVERY_ENTRIES, 6 * LARGE_ENTRY_BYTES);
        ReplicaNode leader = startAndElect();
        ReplicaNode follower = nodes.get(followerOf(leader));
        ReplicaNode laggingFollower = nodes.get(followersOf(leader).get(1));
        appendLarge(leader, SNAPSHOT_EVERY_ENTRIES - 8);
        runFor(500);

        int installedBefore = laggingFollower.installedCount;
        partitioned.add(laggingFollower.self);
        appendLarge(leader, 8);
        assertThat(leader.appliedCount).isGreaterThan(SNAPSHOT_EVERY_ENTRIES);
        transferLeadership(leader, follower);
        partitioned.clear();
        runUntil(() -> laggingFollower.installedCount > installedBefore);
        int appliedBefore = laggingFollower.appliedCount;
        append(follower);
        runUntil(() -> laggingFollower.appliedCount > appliedBefore);
    }

    private void appendLarge(ReplicaNode leader, int times) {
        Command large = new Command.ClientRequest(
                new Caller("a session", 1, 1),
                new Request.WriteMetadata(
                        new ChannelKey(ChannelType.MESSAGE, "c"),
                        Operation.SET_METADATA,
                        List.of(new Metadata.Change("k", "x".repeat(LARGE_ENTRY_BYTES), Metadata.ANY_REVISION)),
                        Metadata.ANY_REVISION,
                        new Request.LockGuard("", 0, false, "")));
        for (int i = 0; i < times; i++) {
            assertThat(leader.log.append("", large)).isEqualTo(AppendResult.ACCEPTED);
            runFor(5);
        }
    }

    /** Partitioned until the log of the other replicas ends with a snapshot. */
    private ReplicaNode partitionUntilSnapshot(ReplicaNode leader) {
        ReplicaEndpoint follower = followerOf(leader);
        partitioned.add(follower);
        while (leader.snapshotCount == 0) {
            append(leader);
        }
        return nodes.get(follower);
    }

    private static RaftSettings snapshotsEvery(int entries) {
        return snapshotsEvery(entries, RaftSettings.STANDARD.snapshotEveryBytes());
    }

    private static RaftSettings snapshotsEvery(int entries, int bytes) {
        RaftSettings standard = RaftSettings.STANDARD;
        return new RaftSettings(
                standard.timeScale(),
                standard.pendingCommandsMax(),
                standard.batchCommandsMax(),
                standard.batchBytesMax(),
                standard.entriesPerMessageMax(),
                entries,
                bytes,
                standard.snapshotChunkBytes(),
                standard.learnerLagEntriesMax());
    }

    /** MicroRaft runs the read in the callback of a future, which would swallow the exception. */
    @Test
    void confirmedReadThrows_replicaStops() {
        ReplicaNode leader = startAndElect();
        leader.isThrowing = true;

        leader.log.read("g", READ);
        runFor(100);

        assertThat(leader.stoppedBy).isInstanceOf(InjectedFailure.class);
    }

    /** Otherwise the batcher would wait for the end of its round forever, and the leader would never commit again. */
    @Test
    void reportOfDroppedCommandsThrows_replicaStops() {
        ReplicaNode leader = startAndElect();
        ReplicaEndpoint follower = followerOf(leader);
        partitioned.add(follower);
        append(leader);
        leader.log.transferLeadership(follower);
        runFor(1);
        leader.isThrowing = true;

        append(leader);

        assertThat(leader.stoppedBy).isInstanceOf(InjectedFailure.class);
    }

    @Test
    void termEndsAndNoTransferSucceeds_leaderStepsDownForAnElection() {
        ReplicaNode leader = startAndElect();
        int term = leader.log.term();

        leader.log.endTerm(() -> {});

        runUntil(() -> nodes.values().stream().anyMatch(each -> each.log.isLeader() && each.log.term() > term));
    }
}
