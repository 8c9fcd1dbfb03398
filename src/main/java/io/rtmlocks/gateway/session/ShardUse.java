// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Records when a session last used each shard, and what keeps it from leaving its shards.
 *
 * <p>A use only sets a bit, and gets its time at the next regular heartbeat. Requests therefore need not read the clock, and the answer to
 * that heartbeat shows that the client has received their replies.
 */
public final class ShardUse {

    private static final long[] NONE = {};

    private final BitSet usedSinceHeartbeat = new BitSet();

    /** By shard, up to the highest that the session has used. */
    private long[] usedAtMillis = NONE;

    private long datingHeartbeat;
    private long pinnedUntilMillis = Long.MIN_VALUE;
    private long resendExpectedAtMillis = Long.MIN_VALUE;

    public void onUsed(int shard) {
        usedSinceHeartbeat.set(shard);
    }

    /** Dates the uses since the previous regular heartbeat. */
    public void onHeartbeat(long number, long nowMillis) {
        if (usedSinceHeartbeat.length() > usedAtMillis.length) {
            usedAtMillis = Arrays.copyOf(usedAtMillis, usedSinceHeartbeat.length());
        }
        usedSinceHeartbeat.stream().forEach(shard -> usedAtMillis[shard] = nowMillis);
        usedSinceHeartbeat.clear();
        datingHeartbeat = number;
    }

    /** The number of the heartbeat that has followed all dated uses. */
    public long datingHeartbeat() {
        return datingHeartbeat;
    }

    public boolean isUnusedSince(int shard, long millis) {
        return !usedSinceHeartbeat.get(shard) && (shard >= usedAtMillis.length || usedAtMillis[shard] <= millis);
    }

    /** The client may lack a reply, and is likely to resend its request. */
    public void expectResend(long nowMillis) {
        resendExpectedAtMillis = nowMillis;
    }

    public boolean expectsResendSince(long millis) {
        return resendExpectedAtMillis > millis;
    }

    /** Keeps the session in its shards until this time, because only its epoch there stops the late requests of a former gateway. */
    public void pinUntil(long millis) {
        pinnedUntilMillis = millis;
    }

    /** @return how much of the time from {@link #pinUntil} remains, 0 for none */
    public long pinnedMillis(long nowMillis) {
        return pinnedUntilMillis > nowMillis ? pinnedUntilMillis - nowMillis : 0;
    }
}
