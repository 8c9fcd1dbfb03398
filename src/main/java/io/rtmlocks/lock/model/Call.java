// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;

/**
 * The sender of a request that comes over the HTTP API, without a login. {@code Calls} implements the rules.
 *
 * <p>The fields of a call's {@link Caller} have special meanings. The session id is derived from the idempotency key, the request id is a
 * hash of the request's content, and the epoch identifies one attempt. Unlike the epochs of a login session, attempts have no order.
 *
 * <p>A call can acquire locks only as a {@link Lease}.
 *
 * @param userId the user of the call's session
 * @param gateway the gateway at which the caller waits for the reply
 * @param retentionMillis how long a retry gets the same reply: {@link #WITH_KEY_MILLIS} or {@link #WITHOUT_KEY_MILLIS}
 * @param blockStampMillis the timestamp of the user's latest {@link UserBlock} that the gateway knows, 0 for none
 */
@Since(15)
public record Call(String userId, String gateway, long retentionMillis, long blockStampMillis) {

    public static final long WITH_KEY_MILLIS = 300_000;

    /**
     * How long the outcome of a call without an idempotency key is remembered. A short time is enough, because only the gateway retries
     * such a call, and only until the request times out.
     */
    public static final long WITHOUT_KEY_MILLIS = 2L * Times.REPLY_MILLIS;

    private static final long UPPER_HALF = -1L << Integer.SIZE;

    /**
     * Computes the request id of a call, which is a hash of its content. The upper 32 bits come from the hash that format 15 used, so that
     * a retry is recognized across an upgrade. That hash can be equal for different requests, so the lower 32 bits are a hash of the exact
     * content. The result is always even, which distinguishes it from the ids of format 15, which are odd.
     */
    public static long requestIdOf(long format15Id, int contentHash) {
        return (format15Id & UPPER_HALF) | Integer.toUnsignedLong(contentHash << 1);
    }

    /**
     * Whether two request ids are hashes of the same request. If only one is from format 15, their upper halves are compared, see
     * {@link #requestIdOf}.
     */
    public static boolean isSameRequest(long one, long other) {
        boolean areOfTwoFormats = (one & 1) != (other & 1) && (one & UPPER_HALF) != 0;
        return one == other || (areOfTwoFormats && (one & UPPER_HALF) == (other & UPPER_HALF));
    }

    /** One attempt of a call: the gateway at which it waits for the reply, and the epoch that identifies it. */
    public record Attempt(String gateway, long epoch) {}
}
