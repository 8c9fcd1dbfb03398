// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.shard.storage.ShardContents;
import io.rtmlocks.shard.storage.ShardStorage;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Marks the last log entry that an earlier process may have applied and acknowledged to clients. If a command up to the mark throws during
 * replay, the fault is in this process, and {@link ReplicaTable} does not let the shard skip it.
 *
 * <p>A replica stores the index of the last entry that it has applied with no unconfirmed skips, together with the release that applied it.
 * The same release gives the same results, so a later entry that throws was never acknowledged. For another release, and for a log without
 * a mark, every stored entry may have been acknowledged. Confined to the shard's context.
 */
public final class AppliedMark {

    /** The mark's key in the shard's stored state. Raft uses the lower keys. */
    private static final int KEY = 3;

    private final @Nullable ShardStorage storage;
    private final int releaseHash;
    private final long entryAtStart;
    private long commandAtStart;
    private long savedEntry;
    private long appliedEntry;

    private AppliedMark(@Nullable ShardStorage storage, int releaseHash, long entryAtStart) {
        this.storage = storage;
        this.releaseHash = releaseHash;
        this.entryAtStart = entryAtStart;
        this.savedEntry = entryAtStart;
    }

    /** For a log in memory. */
    public static AppliedMark none() {
        return new AppliedMark(null, 0, 0);
    }

    /**
     * Reads the mark, and stores one if there is none. Call it before the first entry is appended.
     *
     * @param found null for a new log
     * @param release see {@link ShardLog.ShardStateMachine#release}
     */
    public static AppliedMark open(ShardStorage storage, @Nullable ShardContents found, String release) {
        byte[] stored = found == null ? null : found.state().get(KEY);
        if (stored != null) {
            ByteBuffer value = ByteBuffer.wrap(stored);
            if (value.getInt() == release.hashCode()) {
                return new AppliedMark(storage, release.hashCode(), value.getLong());
            }
        }
        AppliedMark mark = new AppliedMark(storage, release.hashCode(), found == null ? 0 : found.lastIndex());
        if (stored == null) {
            mark.write(mark.entryAtStart);
        }
        return mark;
    }

    /** Called when the table has applied all commands of this entry. */
    public void onApplied(long entryIndex, long lastCommandIndex) {
        appliedEntry = entryIndex;
        if (entryIndex <= entryAtStart) {
            commandAtStart = lastCommandIndex;
        }
    }

    /** See {@link ShardLog#wasAppliedBeforeStart}. */
    public boolean covers(long commandIndex) {
        return commandIndex <= commandAtStart;
    }

    /** Moves the mark to the last applied entry. The table must be settled. */
    public void advance() {
        if (appliedEntry > savedEntry) {
            write(appliedEntry);
        }
    }

    private void write(long entryIndex) {
        if (storage != null) {
            ByteBuffer value = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
            storage.saveState(KEY, value.putInt(releaseHash).putLong(entryIndex).array());
        }
        savedEntry = entryIndex;
    }
}
