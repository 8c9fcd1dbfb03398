// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

/**
 * Receives the events of the log, for metrics and the node's log. The methods are called on the log's threads, and must neither block nor
 * throw.
 */
public interface StorageListener {

    /**
     * A group of records is on the disk.
     *
     * @param records the number of records in the group
     * @param syncNanos how long writing and syncing took
     */
    default void synced(int records, long syncNanos) {}

    /** An idle disk has taken this long for a test write and its sync. */
    default void probed(long syncNanos) {}

    /** A snapshot has replaced the entries of a shard. */
    default void snapshotSaved() {}

    /** Reports a problem that does not stop the log, such as an unfinished write that was truncated, or damage that affects no shard. */
    default void warned(String message) {}

    /** A task has thrown. {@link #statusChanged} then reports {@link StorageStatus#FAILED}, unless this call ends the process. */
    default void taskFailed(Throwable cause) {}

    /** The status changed; the message says why and what to do. */
    default void statusChanged(StorageStatus status, String message) {}

    /** Whether the log takes new commands. */
    enum StorageStatus {
        /** The log accepts all writes. */
        OPEN,
        /**
         * The disk is slower than the callers: more than half of {@link StorageSettings#queuedBytesMax} is queued. Refuse new commands
         * until the status is {@link #OPEN} again.
         */
        OVERLOADED,
        /**
         * The disk has not answered for seconds, or takes seconds for each call. Appended records are queued, and become durable when the
         * disk responds.
         */
        STALLED,
        /**
         * No space for another segment. Refuse commands that add state. Other records, such as votes and a leader's entries, use the
         * remaining space. After that they queue in order and become durable once there is room, without a retry.
         */
        FULL,
        /** A write or sync failed. Nothing becomes durable any more: stop the node. */
        FAILED,
        /** {@link DurableLog#close} was called. */
        CLOSED
    }
}
