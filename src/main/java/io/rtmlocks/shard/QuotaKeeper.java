// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.StateBudget;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.StateBytes;
import io.rtmlocks.lock.StateLedger;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.StateQuota;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Calculates the {@link StateQuota} of a shard for its leader. The shards of a node share one {@link StateBudget} without coordination:
 * each may grow by a fraction of the free space, and gets a new quota before it has used that up. One busy shard can therefore take nearly
 * the whole budget, and all shards slow down as the node fills. The share of a user is divided in the same way.
 *
 * <p>A new quota takes effect only after the commands that are already in the log. To keep these from exhausting the old quota, the leader
 * holds back further commands while the pending ones could add too much. A burst is then served in portions instead of being refused.
 *
 * <p>The quota is based on the node with the least free space, as reported by the gateways. Confined to the shard's context.
 */
final class QuotaKeeper {

    /** A shard may take twice its even part of the free room, since few are busy at once, but never more than half of it. */
    private static final int SHARDS_MIN = 4;

    /** In one shard, a user may take this many times the even part of what is left of the user's share. */
    private static final int USER_ROOM_FACTOR = 4;

    /** A quota is renewed when a quarter of its room is used, or when its room is 50% larger than it should be. */
    private static final int RENEWAL_DIVISOR = 4;

    /** Spare replies may not use the last quarter of the budget. Those of one user may take a third of the free space below that. */
    private static final int REPLY_RESERVE_DIVISOR = 4;

    private static final int REPLY_ROOM_DIVISOR = 3;
    private static final long SPARE_REPLY_BYTES_MIN = 8 * 1024;

    /** Commands that are appended but not yet applied may add this fraction of the shard's even share. */
    private static final int UNDER_WAY_DIVISOR = 8;

    /** Records of calls get this fraction of the budget in addition to it, or three quarters of the free space if that is more. */
    private static final int CALL_RECORD_DIVISOR = 16;

    private static final int CALL_RECORD_RESERVE_DIVISOR = 4;
    private static final long CALL_RECORD_BYTES_MIN = 256 * 1024;

    /** The room of a journal, or of the records of calls, is renewed when it is off by this part. */
    private static final int SHARED_ROOM_DIVISOR = 8;

    private final int shard;
    private final StateBudget budget;

    /** For each gateway of another node, the size of this node's state at which the other node is full, if both grow equally. */
    private final Map<String, Long> bytesMaxByGateway = new HashMap<>();

    private long bytesMax;
    private long reportsSeen = -1;
    private long bytesUnderWay;
    private boolean isRenewing;

    QuotaKeeper(int shard, StateBudget budget) {
        this.shard = shard;
        this.budget = budget;
        this.bytesMax = budget.bytesMax();
    }

    /** @param freeBytes on the node of the gateway, 0 if it has no budget */
    void onReport(String gateway, long freeBytes) {
        if (freeBytes != 0) {
            long reported = Math.max(1, budget.usedBytes() + freeBytes);
            bytesMaxByGateway.put(gateway, reported);
            bytesMax = Math.min(bytesMax, reported);
        }
    }

    /** Forgets all other gateways, and the reports that later ones have replaced. */
    void retainGateways(Predicate<String> isRetained) {
        bytesMaxByGateway.keySet().removeIf(isRetained.negate());
        bytesMax = bytesMaxByGateway.values().stream().reduce(budget.bytesMax(), Math::min);
        reportsSeen = -1;
    }

    /** Whether the log may get another command. */
    boolean takesCommands() {
        return bytesMax == 0 || bytesUnderWay <= budget.bytesMax() / budget.replicas() / UNDER_WAY_DIVISOR;
    }

    /** Call this before the log gets the command, which it may apply at once. */
    void beforeAppend(Command command) {
        bytesUnderWay += StateBytes.growthOf(command);
    }

    /** The log has applied the command, or refused it. */
    void onDone(Command command) {
        bytesUnderWay = Math.max(0, bytesUnderWay - StateBytes.growthOf(command));
        isRenewing &= !(command instanceof Command.QuotaChanged);
    }

    /** The log has lost commands. */
    void onDropped() {
        bytesUnderWay = 0;
        isRenewing = false;
    }

    /**
     * Gives the table a new quota if it needs one, and none is under way.
     *
     * @param append appends a command to the log, returns whether the log accepted it
     */
    void renew(LockTable table, Predicate<Command> append) {
        StateQuota quota = isRenewing ? null : renewal(table);
        if (quota != null) {
            isRenewing = true;
            if (!append.test(new Command.QuotaChanged(quota))) {
                isRenewing = false;
            }
        }
    }

    /** @return the quota that the table needs; null if the one that it has will do, or no replica has reported anything since */
    private @Nullable StateQuota renewal(LockTable lockTable) {
        if (bytesMax == 0 || reportsSeen == budget.reports()) {
            return null;
        }
        reportsSeen = budget.reports();
        StateLedger ledger = lockTable.ledger();
        long usedBytes = budget.usedBytes();
        Limit table = StateBudget.isFull(usedBytes, bytesMax)
                ? new Limit(0, 0)
                : new Limit(ledger.bytes(), 2 * (bytesMax - usedBytes) / Math.max(SHARDS_MIN, budget.replicas()));
        Limit user = StateBudget.isNearlyFull(usedBytes, bytesMax)
                ? new Limit(budget.reservedUserBytes(), 0)
                : userLimit(ledger);
        long replyRoomBytes = (bytesMax - bytesMax / REPLY_RESERVE_DIVISOR - usedBytes) / REPLY_ROOM_DIVISOR;
        Limit replies = new Limit(0, Math.max(SPARE_REPLY_BYTES_MIN, replyRoomBytes / budget.replicas()));
        List<String> usersAtShare = budget.usersAtShare();
        long shardShareBytes = budget.bytesMax() / budget.replicas();
        long journalBytes = budget.journalBytesMax(shard, budget.bytesMax() / StateQuota.JOURNAL_DIVISOR);
        long recordBytes = callRecordBytesMax(bytesMax - usedBytes);
        StateQuota present = ledger.quota();
        boolean willDo = present != null
                && table.isCloseTo(present.bytesMax())
                && user.isCloseTo(present.userBytesMax())
                && replies.isCloseTo(present.spareReplyBytesMax())
                && usersAtShare.equals(present.usersAtShare())
                && shardShareBytes == present.shardShareBytes()
                && willDo(
                        present.journalBytesMax(),
                        journalBytes,
                        lockTable.journal().bytes())
                && willDo(
                        present.callRecordBytesMax(),
                        recordBytes,
                        lockTable.callRecords().bytes());
        return willDo
                ? null
                : new StateQuota(
                        table.bytesMax(),
                        user.bytesMax(),
                        usersAtShare,
                        replies.bytesMax(),
                        shardShareBytes,
                        journalBytes,
                        recordBytes);
    }

    private long callRecordBytesMax(long freeBytes) {
        long roomBytes = Math.max(bytesMax / CALL_RECORD_DIVISOR, freeBytes - freeBytes / CALL_RECORD_RESERVE_DIVISOR);
        return Math.max(CALL_RECORD_BYTES_MIN, budget.callRecordBytesMax(shard, roomBytes));
    }

    /** A shard that uses at most half of its part of a shared room needs no new quota when that part changes. */
    private static boolean willDo(long presentBytes, long wantedBytes, long usedBytes) {
        return 2 * usedBytes <= Math.min(presentBytes, wantedBytes)
                || Math.abs(presentBytes - wantedBytes) <= wantedBytes / SHARED_ROOM_DIVISOR;
    }

    /** The table has one limit for all users, so it is the highest that any user needs. It lets any user grow enough to count as large. */
    private Limit userLimit(StateLedger ledger) {
        Limit highest = new Limit(
                0, Math.max(roomOfUser(0), Math.min(budget.userBytesMax(), 2 * StateLedger.LARGE_USER_BYTES)));
        for (Map.Entry<String, Long> user : ledger.largeUsers().entrySet()) {
            Limit limit = new Limit(user.getValue(), roomOfUser(budget.bytesOf(user.getKey())));
            highest = limit.roomBytes > 0 && limit.bytesMax() > highest.bytesMax() ? limit : highest;
        }
        return highest;
    }

    private long roomOfUser(long bytesOnNode) {
        long restBytes = budget.userBytesMax() - bytesOnNode;
        return Math.min(restBytes, restBytes * USER_ROOM_FACTOR / budget.replicas());
    }

    private record Limit(long usedBytes, long roomBytes) {

        long bytesMax() {
            return usedBytes + roomBytes;
        }

        /** A small difference is not worth a log entry. */
        boolean isCloseTo(long presentBytesMax) {
            return presentBytesMax >= bytesMax() - roomBytes / RENEWAL_DIVISOR
                    && presentBytesMax <= bytesMax() + roomBytes / 2;
        }
    }
}
