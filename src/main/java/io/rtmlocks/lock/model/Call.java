// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.version.Since;

/**
 * The sender of a request that comes without a login, over the HTTP API. {@code Calls} implements the rules.
 *
 * <p>In the {@link Caller} of a call, the session id stands for the idempotency key, the request id for the content of the request, and the
 * epoch for one attempt. Attempts have no order.
 *
 * <p>A call acquires locks only as a {@link Lease}.
 *
 * @param userId the user of the session
 * @param gateway where the caller waits for the reply
 * @param retentionMillis how long a retry gets the same reply: {@link #WITH_KEY_MILLIS} or {@link #WITHOUT_KEY_MILLIS}
 * @param blockStampMillis the stamp of the user's latest {@link UserBlock} that the gateway knows, 0 for none
 */
@Since(15)
public record Call(String userId, String gateway, long retentionMillis, long blockStampMillis) {

    public static final long WITH_KEY_MILLIS = 300_000;

    /** Without an idempotency key, only the gateway retries a request, and only until the request times out. */
    public static final long WITHOUT_KEY_MILLIS = 2L * Times.REPLY_MILLIS;

    private static final long UPPER_HALF = -1L << Integer.SIZE;

    /**
     * In format 15, request ids are odd, and different requests can get the same one. Later formats keep the upper half of that id, so that
     * a retry is recognized across an upgrade, and fill the lower half with an even hash of the exact content.
     */
    public static long requestIdOf(long format15Id, int contentHash) {
        return (format15Id & UPPER_HALF) | Integer.toUnsignedLong(contentHash << 1);
    }

    /** Whether two request ids stand for the same content. */
    public static boolean isSameRequest(long one, long other) {
        boolean areOfTwoFormats = (one & 1) != (other & 1) && (one & UPPER_HALF) != 0;
        return one == other || (areOfTwoFormats && (one & UPPER_HALF) == (other & UPPER_HALF));
    }

    /** Where a caller waits for the reply of a call. */
    public record Attempt(String gateway, long epoch) {}
}
