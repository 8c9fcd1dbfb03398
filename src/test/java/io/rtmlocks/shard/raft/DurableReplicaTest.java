// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static io.rtmlocks.shard.raft.RaftMessages.B;
import static io.rtmlocks.shard.raft.RaftMessages.appendRequest;
import static io.rtmlocks.shard.raft.RaftMessages.appendSuccess;
import static io.rtmlocks.shard.raft.RaftMessages.entries;
import static io.rtmlocks.shard.raft.RaftMessages.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.LogOwner;
import io.rtmlocks.shard.storage.LogUnavailableException;
import io.rtmlocks.shard.storage.ShardContents;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.shard.storage.SimulatedThreads;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageListener;
import io.rtmlocks.shard.storage.StorageSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica keeps what it has acknowledged while it installs a snapshot, and when its storage refuses writes. */
class DurableReplicaTest {

    private static final int QUEUED_BYTES_MAX = 16 * 1024;
    private static final StorageSettings SETTINGS =
            new StorageSettings(8 * 1024, 4 * 1024, QUEUED_BYTES_MAX, 8 * 1024, 500);
    private static final ReplicaGroup GROUP = new ReplicaGroup(7, List.of("a", "b", "c"), List.of());

    private final SimulatedDisk disk = new SimulatedDisk();
    private final SimulatedThreads threads = new SimulatedThreads(1);
    private final DurableLog durableLog;
    private final ScriptedReplica replica;

    DurableReplicaTest() throws StorageException {
        durableLog = open(disk, threads);
        replica = start(durableLog);
        threads.runAll();
    }

    private static DurableLog open(SimulatedDisk disk, SimulatedThreads threads) throws StorageException {
        return DurableLog.open(disk, threads, new LogOwner("test", "a"), SETTINGS, new StorageListener() {});
    }

    private static ScriptedReplica start(DurableLog log) throws StorageException {
        ReplicaStorage storage = new ReplicaStorage(log, 0);
        storage.attach(Runnable::run, new byte[] {1});
        return new ScriptedReplica(storage);
    }

    private ShardContents contentsAfterKill() throws StorageException {
        return open(disk.copy(), new SimulatedThreads(1))
                .shard(0, Runnable::run)
                .restore();
    }

    /** Another shard takes up all the room for records that wait for the disk. */
    private void fillQueue() {
        var other = durableLog.shard(1, Runnable::run);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < QUEUED_BYTES_MAX; i++) {
                        other.saveState(0, new byte[0]);
                    }
                })
                .isInstanceOf(LogUnavailableException.class);
    }

    /** The leader may have committed entries 2 to 5 because this replica has them. */
    @Test
    void killedWhileInstallingSnapshot_keepsEntriesOrSnapshot() throws Exception {
        replica.receive(appendRequest(2, 0, 1, entries(1, 5, 1)));
        threads.runAll();
        assertThat(replica.acknowledged()).containsExactly(5L);

        replica.receive(snapshot(2, 9, 1).build());

        do {
            assertThat(contentsAfterKill().lastIndex()).isIn(5L, 9L);
        } while (threads.runOne());
        assertThat(replica.acknowledged()).containsExactly(9L);
    }

    /** Entries 2 to 12 are those of a leader that reached nobody else. */
    @Test
    void snapshotWithinConflictingEntries_neverStoredTogetherWithThem() throws Exception {
        replica.receive(appendRequest(2, 0, 1, entries(1, 12, 1)));
        threads.runAll();

        replica.receive(snapshot(3, 9, 3).build());

        do {
            ShardContents found = contentsAfterKill();
            assertThat(found.snapshot() == null || found.entries().isEmpty()).isTrue();
        } while (threads.runOne());
        assertThat(replica.acknowledged()).containsExactly(9L);
        assertThat(contentsAfterKill().snapshotIndex()).isEqualTo(9);
    }

    @Test
    void diskFarBehind_followerGoesOnWhenItHasCaughtUp() {
        replica.receive(appendRequest(2, 0, 0, entries(1, 5, 1)));
        fillQueue();
        replica.receive(appendRequest(2, 5, 5, entries(6, 8, 1)));
        threads.runAll();

        replica.receive(appendRequest(2, 5, 5, entries(6, 8, 1)));
        threads.runAll();

        assertThat(replica.acknowledged()).containsExactly(8L);
    }

    @Test
    void groupChangesWhileTheDiskIsFarBehind_isStoredWithTheNextPlan() throws Exception {
        ReplicaStorage storage = new ReplicaStorage(durableLog, 2);
        fillQueue();

        storage.saveGroup(GROUP);
        threads.runAll();
        storage.saveGroup(GROUP);
        threads.runAll();

        DurableLog afterKill = open(disk.copy(), new SimulatedThreads(1));
        assertThat(new ReplicaStorage(afterKill, 2).group()).isEqualTo(GROUP);
    }

    @Test
    void groupChangesWhileTheNodeShutsDown_isNoError() throws Exception {
        ReplicaStorage storage = new ReplicaStorage(durableLog, 2);
        durableLog.close();

        storage.saveGroup(GROUP);

        assertThat(storage.group()).isEqualTo(ReplicaGroup.NONE);
    }

    @Test
    void writeRefused_leaderStopsAndKeepsItsState() {
        replica.winElection(1);
        threads.runAll();
        replica.receive(appendSuccess(B, 1, 1));
        replica.log().append("g", new Command.SessionLogout("s", 1));
        fillQueue();

        replica.runFor(1);

        assertThat(replica.log().isLeader()).isFalse();
        assertThat(replica.log().pendingCommands()).isZero();
        assertThat(replica.removals()).isZero();
        assertThat(replica.failures()).isOne();
    }

    @Test
    void newTermRefused_followerStopsAndKeepsItsState() {
        fillQueue();

        replica.receive(appendRequest(2, 0, 0, List.of()));
        threads.runAll();
        replica.runFor(2_000);

        assertThat(replica.sent()).isEmpty();
        assertThat(replica.removals()).isZero();
        assertThat(replica.failures()).isOne();
    }

    @Test
    void diskHangs_onlyOneSnapshotWaitsForIt() {
        for (int index = 10; index <= 50; index += 10) {
            replica.receive(snapshot(2, index, 1).build());
        }
        threads.runAll();
        assertThat(replica.acknowledged()).containsExactly(10L);

        replica.receive(snapshot(2, 50, 1).build());
        threads.runAll();
        assertThat(replica.acknowledged()).containsExactly(50L);
    }

    @Test
    void diskHangs_fewRepliesWaitForIt() {
        for (int i = 0; i < 2 * HeldMessages.COUNT_MAX; i++) {
            replica.receive(appendRequest(2, 0, 0, entries(1, 1, 1)));
        }
        threads.runAll();
        assertThat(replica.acknowledged()).hasSize(HeldMessages.COUNT_MAX);

        replica.receive(appendRequest(2, 1, 1, List.of()));
        assertThat(replica.acknowledged()).containsExactly(1L);
    }

    private void raiseFormat() {
        replica.setVersion(FormatVersion.PREVIOUS);
        replica.receive(appendRequest(2, 0, 2, entries(1, 2, 1)));
        replica.setVersion(FormatVersion.CURRENT);
        replica.receive(appendRequest(2, 2, 4, entries(3, 4, 1)));
        threads.runAll();
    }

    @Test
    void formatRaised_oneSnapshotReplacesTheOldCommands() throws Exception {
        raiseFormat();

        assertThat(contentsAfterKill().snapshotIndex()).isEqualTo(3);
    }

    @Test
    void snapshotFails_replicaGoesOnAndTriesAgain() throws Exception {
        replica.failNextSnapshot();
        raiseFormat();
        assertThat(contentsAfterKill().snapshotIndex()).isZero();

        replica.runFor(10_000);
        threads.runAll();

        assertThat(replica.failures()).isZero();
        assertThat(contentsAfterKill().snapshotIndex()).isEqualTo(4);
    }
}
