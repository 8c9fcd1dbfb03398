// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.shard.log.ReplayedTable;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.ReplicaStorage.DiscardReason;
import io.rtmlocks.shard.raft.StoredReplica;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Backs up a node's stored state before a shard starts over under a new bootstrap, that is, as a new Raft group.
 *
 * <pre>
 * what this disk has of the shard                 | what happens
 * ------------------------------------------------+---------------------------------------------------------------------------------
 * nothing                                         | nothing
 * a state that the new group does not start from  | the data folder is backed up to a subfolder, and the state is deleted
 * the copy that the new group is to start from    | as above; the shard is then restored from that backup, as by {@link DataRestore}
 * that copy, but only because the disk was rolled | the data folder is backed up and the state is deleted, without a restore
 *   back after the new group had started          |
 * </pre>
 *
 * <p>A note in the log says which shards are being restored, so that the next process repeats the restore after a crash. The methods block,
 * and must be called while the replicas of those shards are stopped.
 */
final class ReplicaRecovery {

    private static final int NOTE_KEY = 1;
    private static final BinaryCodec<Note> NOTE = BinaryCodecs.of(Note.class);
    private static final byte[] NO_NOTE = {};

    private final Backups backups;
    private final Member self;
    private final ShardStorage nodeStorage;
    private final Map<Integer, ReplicaStorage> replicas;
    private @Nullable Note unfinished;

    /** The backup that {@link #prepare} made before it failed. The replicas have not run since, so the retry can reuse it. */
    private @Nullable String backupOfFailedCall;

    /** The shards that are being restored from a backup. */
    @SuppressWarnings("ArrayRecordComponent") // stored, and never compared
    private record Note(byte[] bootstrap, byte[] shards, String backup) {}

    /** The steps that need real files or another thread. All of them block. */
    interface Backups {
        /** Copies the data folder because these shards are about to be replaced, and returns the name of the durable copy. */
        String create(BitSet replaced, Set<Integer> damagedShards) throws StorageException;

        Backup open(String backup) throws StorageException;

        /** Waits for writes to the data folder, and throws if its disk has failed. */
        void await(CountDownLatch written) throws StorageException;
    }

    interface Backup {
        ReplayedTable replay(int shard) throws StorageException;
    }

    /** @param self this node. Only its name and the id of its data folder are used */
    ReplicaRecovery(Backups backups, Member self, ShardStorage nodeStorage, Map<Integer, ReplicaStorage> replicas) {
        this.backups = backups;
        this.self = self;
        this.nodeStorage = nodeStorage;
        this.replicas = replicas;
    }

    /**
     * Prepares the storage of these shards for the Raft group that {@code next} describes.
     *
     * @param outdated the shards that were already recovered from this node's copy before its disk was rolled back, and must not be
     *     restored again
     * @throws StorageException if the backup or its restore failed; nothing is lost then, and the call must be repeated
     *     before any other
     */
    void prepare(ShardBootstrap next, BitSet shards, BitSet outdated) throws StorageException {
        if (unfinished != null) {
            restore(unfinished);
        }
        setAside(next, shards, outdated);
        shards.stream().filter(outdated::get).forEach(shard -> replica(shard).rejoin(next.encode()));
        backupOfFailedCall = null;
    }

    private void setAside(ShardBootstrap next, BitSet shards, BitSet outdated) throws StorageException {
        byte[] bootstrap = next.encode();
        BitSet replaced = new BitSet();
        shards.stream()
                .filter(shard -> replica(shard).hasStateOfOther(bootstrap))
                .forEach(replaced::set);
        if (replaced.isEmpty()) {
            return;
        }
        String backup = backupOfFailedCall == null ? backUp(replaced) : backupOfFailedCall;
        backupOfFailedCall = backup;
        BitSet recovered = new BitSet();
        for (int shard : replaced.stream().toArray()) {
            if (next.isRecoveredBy(self) && !outdated.get(shard)) {
                recovered.set(shard);
            } else {
                replica(shard).discard(DiscardReason.SET_ASIDE);
            }
        }
        if (!recovered.isEmpty()) {
            Note note = new Note(bootstrap, recovered.toByteArray(), backup);
            nodeStorage.saveState(NOTE_KEY, new BinaryWriter().value(note, NOTE).toBytes());
            restore(note);
        }
    }

    private String backUp(BitSet replaced) throws StorageException {
        CountDownLatch synced = new CountDownLatch(1);
        nodeStorage.whenDurable(synced::countDown);
        backups.await(synced);
        return backups.create(replaced, damagedShards());
    }

    /** Repeats a restore that the last process did not complete. Call it before any replica starts. */
    void resume(Map<Integer, byte[]> nodeState) throws StorageException {
        byte[] stored = nodeState.getOrDefault(NOTE_KEY, NO_NOTE);
        if (stored.length > 0) {
            try {
                restore(NOTE.decode(new BinaryReader(stored)));
            } catch (BadMessageException e) {
                throw NodeState.ofLaterRelease(e);
            }
        }
    }

    private void restore(Note note) throws StorageException {
        unfinished = note;
        ShardBootstrap bootstrap = DataFolder.decodeBootstrap(note.bootstrap);
        Backup backup = backups.open(note.backup);
        int[] shards = BitSet.valueOf(note.shards).stream().toArray();
        CountDownLatch written = new CountDownLatch(shards.length);
        for (int shard : shards) {
            Snapshot table = backup.replay(shard).afterRestoreAt(bootstrap.recoveredUtcMillis());
            replica(shard).discard(DiscardReason.SET_ASIDE);
            StoredReplica.write(
                    replica(shard),
                    note.bootstrap,
                    self.name(),
                    bootstrap.initialMembersOf(shard),
                    table,
                    written::countDown);
        }
        backups.await(written);
        nodeStorage.saveState(NOTE_KEY, NO_NOTE);
        unfinished = null;
    }

    private Set<Integer> damagedShards() {
        return replicas.keySet().stream()
                .filter(shard -> replica(shard).isDamaged())
                .collect(Collectors.toSet());
    }

    private ReplicaStorage replica(int shard) {
        return Objects.requireNonNull(replicas.get(shard));
    }
}
