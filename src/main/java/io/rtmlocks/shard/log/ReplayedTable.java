// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.SkippedCommands;
import io.rtmlocks.lock.Snapshot;

/**
 * The result of replaying a stored log outside a running node.
 *
 * @param lastUtcMillis the time of its last command; {@code Long.MAX_VALUE} if the log ends with a snapshot, which records no time
 */
public record ReplayedTable(Snapshot snapshot, long lastUtcMillis) {

    /** The state with which the shard starts if this table is restored at the given time. See {@link Snapshot#afterRestore}. */
    public Snapshot afterRestoreAt(long utcMillis) {
        return snapshot.afterRestore(Math.max(0, utcMillis - lastUtcMillis), utcMillis);
    }

    /** How many commands threw and were left out, although no leader had decided to skip them. */
    public int failedCommands() {
        SkippedCommands.State skipped = snapshot.header().skipped();
        return skipped == null ? 0 : skipped.unconfirmed().size();
    }
}
