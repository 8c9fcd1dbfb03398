// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.shard.storage.ShardContents;
import io.rtmlocks.shard.storage.ShardStorage;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Marks the last log entry that an earlier process of this node may have applied and acknowledged to clients. A shard normally skips a
 * command that throws. But if a command up to the mark throws during replay, clients may rely on its earlier result, so
 * {@link ReplicaTable} does not let the shard skip it.
 *
 * <p>A replica stores the index of its last applied entry whenever its table agrees with the log on which commands are skipped. It also
 * stores its release. If the same release reads the mark, that index is used: a later command that throws now would have thrown before too,
 * and so was never acknowledged. If another release reads it, or there is no mark, every stored entry counts as possibly acknowledged.
 * Confined to the shard's context.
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
     * @param found what the disk has for the shard; null for a new log
     * @param release the version of the program that applies the commands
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

    /** Whether an earlier process may have applied this command, which this process has replayed. */
    public boolean covers(long commandIndex) {
        return commandIndex <= commandAtStart;
    }

    /** Moves the mark to the last applied entry. Call it only while the table agrees with the log on which commands are skipped. */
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
