// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Records when a session last used each shard, and which of its replies a shard has forgotten.
 *
 * <p>A use only sets a bit, and gets its time at the next regular heartbeat. Requests therefore need not read the clock, and the answer to
 * that heartbeat shows that the client has received their replies.
 */
public final class ShardUse {

    private static final long[] NONE = {};

    /** The columns of {@link #rows}. */
    private static final int USED_AT_MILLIS = 0;

    private static final int ANSWERED_UP_TO_ID = 1;
    private static final int FORGOTTEN_UP_TO_ID = 2;
    private static final int FORGOTTEN_UNTIL_MILLIS = 3;
    private static final int COLUMNS = 4;

    private final BitSet usedSinceHeartbeat = new BitSet();

    /** One row for each shard, up to the highest that the session has used. */
    private long[] rows = NONE;

    private long datingHeartbeat;
    private long pinnedUntilMillis = Long.MIN_VALUE;
    private long resendExpectedAtMillis = Long.MIN_VALUE;

    public void onUsed(int shard) {
        usedSinceHeartbeat.set(shard);
    }

    /** The shard has cached a reply to the request with this id. */
    public void onAnswered(int shard, long requestId) {
        onUsed(shard);
        raise(shard, ANSWERED_UP_TO_ID, requestId);
    }

    /** Dates the uses since the previous regular heartbeat. */
    public void onHeartbeat(long number, long nowMillis) {
        usedSinceHeartbeat.stream().forEach(shard -> set(shard, USED_AT_MILLIS, nowMillis));
        usedSinceHeartbeat.clear();
        datingHeartbeat = number;
    }

    /** The number of the heartbeat that has followed all dated uses. */
    public long datingHeartbeat() {
        return datingHeartbeat;
    }

    public boolean isUnusedSince(int shard, long millis) {
        return !usedSinceHeartbeat.get(shard) && get(shard, USED_AT_MILLIS) <= millis;
    }

    /** The client may lack a reply, and is likely to resend its request. */
    public void expectResend(long nowMillis) {
        resendExpectedAtMillis = nowMillis;
    }

    public boolean expectsResendSince(long millis) {
        return resendExpectedAtMillis > millis;
    }

    /** The shard has been told to forget the session, and with it the replies that it would have kept for this long. */
    public void onForgetting(int shard, long retentionMillis) {
        forget(shard, get(shard, ANSWERED_UP_TO_ID), get(shard, USED_AT_MILLIS) + retentionMillis);
    }

    /** Whether the shard may have executed a request with this id, and has dropped the reply before its time. */
    public boolean isForgotten(int shard, long requestId, long nowMillis) {
        return requestId <= forgottenUpToId(shard, nowMillis);
    }

    /** By shard, the highest id that {@link #isForgotten}. */
    public List<Long> forgottenUpToIds(long nowMillis) {
        return IntStream.range(0, rows.length / COLUMNS)
                .mapToObj(shard -> forgottenUpToId(shard, nowMillis))
                .toList();
    }

    /** Takes over the {@link #forgottenUpToIds} of the session's former gateway. */
    public void addForgotten(List<Long> upToIds, long untilMillis) {
        for (int shard = 0; shard < upToIds.size(); shard++) {
            forget(shard, upToIds.get(shard), untilMillis);
        }
    }

    private void forget(int shard, long upToId, long untilMillis) {
        raise(shard, FORGOTTEN_UP_TO_ID, upToId);
        set(shard, FORGOTTEN_UNTIL_MILLIS, untilMillis);
    }

    private long forgottenUpToId(int shard, long nowMillis) {
        return nowMillis < get(shard, FORGOTTEN_UNTIL_MILLIS) ? get(shard, FORGOTTEN_UP_TO_ID) : 0;
    }

    /** Keeps the session in its shards until this time, because only its epoch there stops the late requests of a former gateway. */
    public void pinUntil(long millis) {
        pinnedUntilMillis = millis;
    }

    /** @return how much of the time from {@link #pinUntil} remains, 0 for none */
    public long pinnedMillis(long nowMillis) {
        return pinnedUntilMillis > nowMillis ? pinnedUntilMillis - nowMillis : 0;
    }

    private long get(int shard, int column) {
        return shard * COLUMNS < rows.length ? rows[shard * COLUMNS + column] : 0;
    }

    private void raise(int shard, int column, long value) {
        if (value > get(shard, column)) {
            set(shard, column, value);
        }
    }

    private void set(int shard, int column, long value) {
        if (shard * COLUMNS >= rows.length) {
            rows = Arrays.copyOf(rows, (shard + 1) * COLUMNS);
        }
        rows[shard * COLUMNS + column] = value;
    }
}
