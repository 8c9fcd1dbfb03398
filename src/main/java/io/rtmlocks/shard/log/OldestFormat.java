// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.model.Command;

/**
 * Tracks the oldest format version in a log and its snapshot. Once the shard has moved to a later version, a snapshot is due. Otherwise a
 * quiet shard would keep its old commands, and need the code that replays them, for ever. Confined to the shard's context.
 */
public final class OldestFormat {
    private int oldest = Integer.MAX_VALUE;

    /**
     * Records the format of a command that is about to be applied. Commands that start a term or raise the format are ignored, because
     * every new shard writes them in an old format and would otherwise need a snapshot at once.
     *
     * @param version the table's current format version
     */
    public void onCommand(Command command, int version) {
        if (!(command instanceof Command.LeaderChanged || command instanceof Command.VersionRaised)) {
            oldest = Math.min(oldest, version);
        }
    }

    /** A snapshot of a table with this version replaces all commands so far. */
    public void onSnapshot(int version) {
        oldest = version;
    }

    public boolean isBefore(int version) {
        return oldest < version;
    }
}
