// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.microraft.persistence.RestoredRaftState;
import io.rtmlocks.shard.log.AppliedMark;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.Suspension;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.FolderCheck;
import io.rtmlocks.shard.storage.ShardContents;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageException.DamagedShardException;
import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import io.rtmlocks.telemetry.Label;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The persistent state of a shard's replica on this node: which endpoint it is, and that endpoint's term, vote, log and
 * snapshot.
 *
 * <p>This is the only class that gives up a replica's state, and only for a {@link DiscardReason}. State that cannot be loaded stays on the
 * disk. The writes of a running replica lose nothing that was committed: Raft truncates only entries that conflict with the leader's, and
 * a snapshot replaces entries and the previous snapshot only once it is durable.
 *
 * <p>An endpoint (the replica's identity in Raft) that has lost votes or entries must never be used again. So before the state is
 * discarded, the restart count, which is part of the endpoint, is increased and stored separately. One object exists for each shard in a
 * process; {@link #attach} moves it to the shard's context.
 */
public final class ReplicaStorage {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaStorage.class);

    /** The {@link Identity} of shard n is stored as if it were a shard with this number plus n. No real shard has such a high number. */
    private static final int IDENTITIES = 2_048;

    private static final int IDENTITY_KEY = 0;

    /** The rival of a final {@link Suspension}, as releases 1.3.0 and 1.4.0 stored it. */
    private static final int RIVAL_KEY = 1;

    /** Any other suspension of release 1.4.0. */
    private static final int SUSPENSION_KEY = 2;

    private static final BinaryCodec<Suspension> SUSPENSION = BinaryCodecs.of(Suspension.class);
    private static final BinaryCodec<Identity> IDENTITY = BinaryCodecs.of(Identity.class);

    /** Why the state of a replica is not needed any more. */
    public enum DiscardReason {
        /** The Raft group has committed the removal of this replica, so a majority of the other replicas has all committed entries. */
        REMOVED,
        /** The disk was rolled back to an earlier state. The leader whose message revealed this has everything that was committed. */
        OUTDATED
    }

    /** Identifies the replica's endpoint, with the latest group that it knew. The group is null in data from older releases. */
    @SuppressWarnings("ArrayRecordComponent") // stored, and never compared
    private record Identity(
            byte[] bootstrap,
            int restarts,
            boolean isVoter,
            @Nullable ReplicaGroup group) {}

    private final DurableLog disk;
    private final int shard;
    private final ShardStorage identity;
    private final ShardStorage log;
    private final boolean isSuspended;
    private volatile Executor executor = Runnable::run;
    private byte[] bootstrap = {};
    private int restarts;
    private boolean isVoter;
    private ReplicaGroup group = ReplicaGroup.NONE;

    /** What the disk had when the process started, until a replica has restored it. */
    private @Nullable ShardContents contents;

    /** The state with which a new group begins, until the replica starts. */
    private @Nullable RestoredRaftState firstState;

    private boolean isRestored;
    private int lastEndpoint;
    private volatile int lastDurableEndpoint;
    private long writes;
    private long durableWrites;

    /**
     * Reads the replica's state from the disk.
     *
     * @throws DamagedShardException if the disk no longer says which endpoint the replica was: the node cannot use its folder any more
     */
    public ReplicaStorage(DurableLog disk, int shard) throws StorageException {
        this.disk = disk;
        this.shard = shard;
        this.identity = disk.shard(IDENTITIES + shard, Runnable::run);
        this.log = disk.shard(shard, task -> executor.execute(task));
        Map<Integer, byte[]> stored = identity.restore().state();
        try {
            isSuspended = isSuspendedIn(stored);
            readIdentity(stored.get(IDENTITY_KEY));
        } catch (BadMessageException e) {
            throw new StorageException(
                    "the folder was written by a newer release: run that release (" + e.getMessage() + ")");
        }
        try {
            contents = log.restore();
        } catch (DamagedShardException e) {
            LogEvent.REPLICA_DAMAGED.log(LOG, "shard", shard, "what", e.damage());
        }
    }

    private static boolean isSuspendedIn(Map<Integer, byte[]> stored) throws BadMessageException {
        byte[] other = stored.get(SUSPENSION_KEY);
        return stored.getOrDefault(RIVAL_KEY, new byte[0]).length > 0
                || (other != null && SUSPENSION.decode(new BinaryReader(other)).state() != Suspension.State.ACTIVE);
    }

    private void readIdentity(byte @Nullable [] value) throws BadMessageException {
        if (value != null) {
            Identity found = IDENTITY.decode(new BinaryReader(value));
            bootstrap = found.bootstrap;
            restarts = found.restarts;
            isVoter = found.isVoter;
            group = found.group == null ? ReplicaGroup.NONE : found.group;
        }
    }

    /**
     * Reads a shard's encoded bootstrap (the initial configuration of its Raft group) from a backup or a stopped node's folder. Empty if
     * the folder has none.
     */
    public static byte[] bootstrapIn(FolderCheck folder, int shard) throws BadMessageException {
        ShardContents stored = folder.shards().get(IDENTITIES + shard);
        byte[] value = stored == null ? null : stored.state().get(IDENTITY_KEY);
        return value == null ? new byte[0] : IDENTITY.decode(new BinaryReader(value)).bootstrap;
    }

    private void writeIdentity() {
        Identity current = new Identity(bootstrap, restarts, isVoter, group);
        identity.saveState(
                IDENTITY_KEY, new BinaryWriter().value(current, IDENTITY).toBytes());
    }

    /** The encoded bootstrap that the stored replica belongs to; empty if the disk holds none. */
    public byte[] bootstrap() {
        return bootstrap.clone();
    }

    public boolean isVoter() {
        return isVoter;
    }

    /** The latest members of the shard's Raft group that this node knew. They are stored even if the node is not a member. */
    public ReplicaGroup group() {
        return group;
    }

    /**
     * Stores the group, so that a restarted node knows where the replicas are. Does nothing while the log is closed or far behind; the next
     * plan brings the group again.
     */
    void saveGroup(ReplicaGroup latest) {
        if (!latest.equals(group) && takesCommands()) {
            group = latest;
            writeIdentity();
        }
    }

    public boolean isSuspended() {
        return isSuspended;
    }

    /**
     * Binds this storage to a replica that is about to start, and stores the replica's bootstrap if it is new.
     *
     * @param newExecutor runs tasks on the shard's context
     * @throws IllegalStateException if the disk has the state of another bootstrap
     */
    void attach(Executor newExecutor, byte[] currentBootstrap) {
        executor = newExecutor;
        if (!Arrays.equals(bootstrap, currentBootstrap)) {
            beginBootstrap(currentBootstrap);
        }
    }

    /**
     * Stores the bootstrap (the initial configuration of the Raft group) of a shard that has no replica on this node. It shows which
     * cluster the node belongs to.
     */
    public void writeBootstrap(byte[] currentBootstrap, Runnable whenDurable) {
        attach(Runnable::run, currentBootstrap);
        whenEndpointDurable(whenDurable);
    }

    /** Stores the initial state of a new group's replica in an empty log. Use {@link #whenDurable} to wait for the write. */
    void begin(byte[] newBootstrap, RestoredRaftState state) {
        executor = Runnable::run;
        beginBootstrap(newBootstrap);
        firstState = state;
        new RaftStateStore(this).save(state);
    }

    /**
     * Switches the storage to a new Raft group. Retires the old endpoint first, so that after a crash its stored vote cannot be mistaken
     * for a vote in the new group.
     */
    private void beginBootstrap(byte[] newBootstrap) {
        if (hasState()) {
            throw new IllegalStateException("shard " + shard + " has the state of another Raft group");
        }
        endEndpoint();
        bootstrap = newBootstrap.clone();
        group = ReplicaGroup.NONE;
        restarts = 0;
        writeIdentity();
        awaitEndpoint();
    }

    /** Whether the disk has entries, a snapshot or damaged data. */
    public boolean hasState() {
        return !log.isEmpty();
    }

    boolean isDamaged() {
        return log.damage() != null;
    }

    /**
     * Deletes the replica's state, so that it starts as a new endpoint.
     *
     * @param usedRestarts the restart count of the latest endpoint that is known to have existed, which may exceed the stored count if the
     *     disk was rolled back
     */
    void discard(DiscardReason reason, int usedRestarts) {
        restarts = Math.max(restarts, usedRestarts);
        LogEvent.REPLICA_DISCARDED.log(LOG, "shard", shard, "why", Label.lowerCaseName(reason));
        endEndpoint();
        awaitEndpoint();
    }

    /**
     * Retires the current endpoint. The new restart count is written before the log is cleared, so that after a crash in between,
     * {@link #restore} recognizes the log as that of a retired endpoint.
     */
    private void endEndpoint() {
        restarts++;
        isVoter = false;
        writeIdentity();
        clear();
    }

    private void clear() {
        contents = null;
        firstState = null;
        isRestored = false;
        log.clear();
    }

    private void awaitEndpoint() {
        int number = ++lastEndpoint;
        log.whenDurable(() -> lastDurableEndpoint = number);
    }

    /**
     * Runs an action when the current endpoint is durable. Other replicas must not learn of the endpoint sooner: after a crash, this node
     * would return with its previous endpoint, while they kept waiting for the new one.
     */
    void whenEndpointDurable(Runnable action) {
        if (lastDurableEndpoint == lastEndpoint) {
            action.run();
        } else {
            log.whenDurable(action);
        }
    }

    /** How many times the replica has started as a new endpoint. */
    int restarts() {
        return restarts;
    }

    boolean isFull() {
        return disk.status() == StorageStatus.FULL;
    }

    boolean isStalled() {
        return disk.status() == StorageStatus.STALLED;
    }

    boolean takesCommands() {
        return disk.takesCommands();
    }

    /**
     * The state that the endpoint had when the process started. If this fails, it can be called again until {@link #onRestored}.
     *
     * @return null if the disk holds none; then the endpoint has never voted or acknowledged anything
     * @throws RuntimeException if the state is damaged, or cannot be read or decoded
     */
    @Nullable
    RestoredRaftState restore(ReplicaEndpoint self) {
        if (isDamaged()) {
            throw new IllegalStateException("shard " + shard + " is damaged: " + log.damage());
        }
        if (isRestored) {
            throw new IllegalStateException("shard " + shard + " was restored already");
        }
        ShardContents found = contents;
        if (found == null || found.isEmpty()) {
            return firstState;
        }
        try {
            ReplicaEndpoint stored = RaftStateStore.endpointOf(found);
            if (self.equals(stored)) {
                return RaftStateStore.read(self, found);
            }
            if (!log.isEmpty() && (stored == null || !self.isLaterThan(stored))) {
                throw new IllegalStateException("shard " + shard + " holds the log of " + stored + ", not of " + self);
            }
            // The previous process ended while it was deleting an old endpoint's state, or before it had stored a new
            // endpoint completely. What is left is not needed.
            clear();
            return null;
        } catch (BadMessageException e) {
            throw new IllegalStateException("shard " + shard + " contains data that cannot be read", e);
        } catch (StorageException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Called when a replica has loaded the result of {@link #restore}, and is about to write. Frees the restored contents. */
    AppliedMark onRestored(String release) {
        AppliedMark mark = AppliedMark.open(log, contents, release);
        contents = null;
        firstState = null;
        isRestored = true;
        return mark;
    }

    void write(Consumer<ShardStorage> write) {
        write.accept(log);
        writes++;
    }

    /** Stores whether the replica is a voter, for {@link #isVoter} after a restart. */
    void saveVoter(boolean votes) {
        if (votes != isVoter) {
            isVoter = votes;
            writeIdentity();
        }
    }

    /** Runs an action on the shard's context when all earlier writes are durable; at once, if they are. */
    void whenDurable(Runnable action) {
        if (writes == durableWrites) {
            action.run();
            return;
        }
        long awaitedWrites = writes;
        log.whenDurable(() -> {
            durableWrites = Math.max(durableWrites, awaitedWrites);
            action.run();
        });
    }
}
