// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.LogOwner;
import io.rtmlocks.shard.storage.ShardContents.StoredSnapshot;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.shard.storage.SimulatedThreads;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageListener;
import io.rtmlocks.shard.storage.StorageSettings;
import io.rtmlocks.wire.binary.SnapshotPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A replica acknowledges a snapshot of the leader when it is durable: the leader counts the entries in it as stored here. */
class InstalledSnapshotTest {

    private static final int SHARD = 0;
    private static final long INDEX = 7;
    private static final StorageSettings SETTINGS = new StorageSettings(8 * 1024, 1 << 20, 64L << 20, 8 * 1024, 500);

    /** Loses everything that was not synced. */
    private static final Random LOSES_ALL = new Random() {
        private static final long serialVersionUID = 1;

        @Override
        public boolean nextBoolean() {
            return false;
        }
    };

    private final SimulatedDisk disk = new SimulatedDisk();
    private final SimulatedThreads threads = new SimulatedThreads(1);
    private final List<@Nullable StoredSnapshot> foundAfterPowerCut = new ArrayList<>();

    private static DurableLog open(SimulatedDisk disk, SimulatedThreads threads) throws StorageException {
        return DurableLog.open(disk, threads, new LogOwner("test", "n1"), SETTINGS, new StorageListener() {});
    }

    private void cutPower() {
        try {
            DurableLog log = open(disk.afterPowerCut(LOSES_ALL), new SimulatedThreads(1));
            foundAfterPowerCut.add(log.shard(SHARD, Runnable::run).restore().snapshot());
        } catch (StorageException e) {
            throw new AssertionError(e);
        }
    }

    private static SnapshotEntry snapshot() {
        ReplicaEndpoint leader = new ReplicaEndpoint("n2", "i1");
        RaftGroupMembersView members = RaftInternals.MODEL
                .createRaftGroupMembersViewBuilder()
                .setLogIndex(0)
                .setMembers(List.of(leader))
                .setVotingMembers(List.of(leader))
                .build();
        SnapshotPart part = () -> new byte[5_000];
        return RaftModelCodec.snapshotEntry(1, INDEX, List.of(part, part), members);
    }

    @Test
    void powerFailsWithTheAcknowledgement_snapshotIsKept() throws Exception {
        ReplicaStorage storage = new ReplicaStorage(open(disk, threads), SHARD);
        storage.attach(Runnable::run, new byte[] {1});
        threads.runAll();
        RaftStateStore store = new RaftStateStore(storage);

        for (Object chunk : (List<?>) snapshot().getOperation()) {
            store.persistSnapshotChunk((SnapshotChunk) chunk);
        }
        storage.whenDurable(this::cutPower);

        assertThat(foundAfterPowerCut).isEmpty();
        threads.runAll();
        assertThat(foundAfterPowerCut)
                .singleElement()
                .extracting(StoredSnapshot::index)
                .isEqualTo(INDEX);
    }
}
