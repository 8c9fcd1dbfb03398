// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.journal.Journal;
import io.rtmlocks.shard.log.ShardLog;

/**
 * The size and the load of a replica.
 *
 * @param isMember whether this node is in the shard's Raft group. A node also runs an empty replica for each of the other shards
 * @param isLeader whether it leads its shard
 * @param table the size of the table, 0 on a follower
 * @param journal the size of the journal, 0 on a follower
 * @param callRecordBytes the size of the records of HTTP calls, 0 on a follower
 * @param queuedCommands the number of commands that are not appended to the log yet
 */
public record ShardCounts(
        boolean isMember,
        boolean isLeader,
        LockTable.Counts table,
        Journal.Counts journal,
        long callRecordBytes,
        int queuedCommands,
        ShardLog.LogStatus logStatus) {}
