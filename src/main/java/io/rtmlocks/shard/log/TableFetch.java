// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * An attempt to copy the table of another replica: a follower asks its leader, a leader the other members. A replica needs a copy if it
 * disagrees with the log on which failed commands are {@linkplain io.rtmlocks.lock.SkippedCommands skipped}. The other replica refuses
 * unless its own table agrees with the log up to a later index. Called on the shard's context; it never throws.
 */
public interface TableFetch {

    /** The fetch of a replica that has no peers. */
    TableFetch WITHOUT_PEERS = new TableFetch() {};

    /** Asks for what is still missing. Messages may be lost, so it is called periodically. */
    default void request() {}

    /** The copy, once it is complete. */
    default @Nullable Snapshot copy() {
        return null;
    }

    /**
     * Whether this replica and those that have refused because the same command threw on them are a majority of the voters, and no copy is
     * arriving.
     */
    default boolean isRefusedByMajority() {
        return true;
    }

    /** Whether all other members have refused. */
    default boolean isRefusedByAll() {
        return true;
    }

    /** Ends the attempt, and frees the parts that have arrived. */
    default void close() {}
}
