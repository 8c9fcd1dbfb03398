// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.version.Since;
import java.util.List;

/**
 * How much state one table may hold for now, in the estimates of {@code StateBytes}. The budget belongs to a node and all its shards, so
 * the leader works out the table's part and puts it in the log, again whenever the node has become much fuller or emptier.
 *
 * @param bytesMax from this size on the table refuses additions
 * @param userBytesMax a user who has this many bytes in this table may add no more
 * @param usersAtShare users who may add no more because of what they have in all shards together
 * @param spareReplyBytesMax the most that the large reply caches of one user may take, see {@code ReplyBudget}
 * @param shardShareBytes an even share of the node's budget. It does not vary with the load, and bounds what the table retains
 *     without a client asking for it, such as empty channels
 * @param journalBytesMax the table's share of the budget for journals; 0 in an earlier format
 * @param callRecordBytesMax the same for {@code CallRecords}
 */
public record StateQuota(
        long bytesMax,
        long userBytesMax,
        List<String> usersAtShare,
        long spareReplyBytesMax,
        long shardShareBytes,
        @Since(16) long journalBytesMax,
        @Since(16) long callRecordBytesMax) {

    /** The journals take at most this part of the state budget, so that they never crowd out locks. */
    public static final int JOURNAL_DIVISOR = 4;

    private static final int EMPTY_CHANNELS_DIVISOR = 16;

    public long roomOfJournal() {
        return journalBytesMax == 0 ? shardShareBytes / JOURNAL_DIVISOR : journalBytesMax;
    }

    public long emptyChannelBytesMax() {
        return shardShareBytes / EMPTY_CHANNELS_DIVISOR;
    }
}
