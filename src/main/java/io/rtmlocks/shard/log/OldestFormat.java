// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.model.Command;

/**
 * The oldest format in a log and its snapshot. Once the shard has a later one, a snapshot is due, so that a quiet shard does not depend for
 * ever on how old commands are replayed. Confined to the shard's context.
 */
public final class OldestFormat {
    private int oldest = Integer.MAX_VALUE;

    /**
     * Call it before a command is applied. Every new shard begins in an old format, so the commands that take it from there do not count.
     *
     * @param version of the table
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
