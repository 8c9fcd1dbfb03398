// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.ReplicaStorage.DiscardReason;
import io.rtmlocks.shard.raft.StoredReplica;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.FolderBackup;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
    /** The folder of the backups, in the data folder. */
    static final String BACKUPS = "set-aside";

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRecovery.class);
    private static final int NOTE_KEY = 1;
    private static final BinaryCodec<Note> NOTE = BinaryCodecs.of(Note.class);
    private static final byte[] NO_NOTE = {};

    private final Path folder;
    private final Member self;
    private final DurableLog log;
    private final ShardStorage nodeStorage;
    private final Map<Integer, ReplicaStorage> replicas;
    private @Nullable Note unfinished;

    /** The backup that {@link #prepare} made before it failed. The replicas have not run since, so the retry can reuse it. */
    private @Nullable String backupOfFailedCall;

    /** The shards that are being restored from a backup. */
    @SuppressWarnings("ArrayRecordComponent") // stored, and never compared
    private record Note(byte[] bootstrap, byte[] shards, String backup) {}

    /** @param self this node. Only its name and the id of its data folder are used */
    ReplicaRecovery(
            Path folder, Member self, DurableLog log, ShardStorage nodeStorage, Map<Integer, ReplicaStorage> replicas) {
        this.folder = folder;
        this.self = self;
        this.log = log;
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
        await(synced);
        String backup = String.valueOf(System.currentTimeMillis());
        FolderBackup.create(folder, backups().resolve(backup), damagedShards());
        LogEvent.DATA_SET_ASIDE.log(LOG, "shards", replaced, "backup", backups().resolve(backup));
        return backup;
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
        List<StoredNode> backup = List.of(StoredNode.read(backups().resolve(note.backup)));
        int[] shards = BitSet.valueOf(note.shards).stream().toArray();
        CountDownLatch written = new CountDownLatch(shards.length);
        for (int shard : shards) {
            ShardCopy copy = ShardCopy.latest(ShardCopy.allIn(backup, shard), shard);
            Snapshot table = copy.replay().afterRestoreAt(bootstrap.recoveredUtcMillis());
            replica(shard).discard(DiscardReason.SET_ASIDE);
            StoredReplica.write(
                    replica(shard),
                    note.bootstrap,
                    self.name(),
                    bootstrap.initialMembersOf(shard),
                    table,
                    written::countDown);
        }
        await(written);
        nodeStorage.saveState(NOTE_KEY, NO_NOTE);
        unfinished = null;
    }

    private Set<Integer> damagedShards() {
        return replicas.keySet().stream()
                .filter(shard -> replica(shard).isDamaged())
                .collect(Collectors.toSet());
    }

    private Path backups() {
        return folder.resolve(BACKUPS);
    }

    private ReplicaStorage replica(int shard) {
        return Objects.requireNonNull(replicas.get(shard));
    }

    /** Waits until the writes are durable, or the disk has failed. */
    private void await(CountDownLatch written) throws StorageException {
        try {
            while (!written.await(1, TimeUnit.SECONDS)) {
                if (log.status() == StorageStatus.FAILED || log.status() == StorageStatus.CLOSED) {
                    throw new StorageException("the disk under " + folder + " failed: check it", null);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException("interrupted while writing to " + folder, e);
        }
    }
}
