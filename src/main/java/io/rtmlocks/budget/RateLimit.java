// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

/**
 * A token bucket: it fills at a rate per second, and holds the tokens of at least one second.
 *
 * <p>Unlike a library's rate limiter, it takes the time as a parameter.
 */
public final class RateLimit {

    private static final double MILLIS_PER_SECOND = 1_000;

    private final int perSecond;
    private final int burst;
    private double tokens;
    private long lastMillis;

    /** @param perSecond 0 for no limit */
    public RateLimit(int perSecond, long nowMillis) {
        this(perSecond, 0, nowMillis);
    }

    /**
     * @param perSecond 0 for no limit
     * @param burst what the bucket holds, if more than the tokens of one second
     */
    public RateLimit(int perSecond, int burst, long nowMillis) {
        this.perSecond = perSecond;
        this.burst = Math.max(perSecond, burst);
        this.tokens = this.burst;
        this.lastMillis = nowMillis;
    }

    /** Whether the bucket is full, as that of a new limit. */
    public boolean hasFullBurst(long nowMillis) {
        return refill(nowMillis) >= burst;
    }

    /** Takes a token. Returns false when there is none. */
    public boolean allows(long nowMillis) {
        return allows(1, nowMillis);
    }

    /** Takes tokens for something of this size. A size above what is left is allowed once, and delays what comes next. */
    public boolean allows(int size, long nowMillis) {
        if (perSecond == 0) {
            return true;
        }
        if (refill(nowMillis) < 1) {
            return false;
        }
        tokens -= size;
        return true;
    }

    /** @return the time until the bucket has a token, 0 if it has one now */
    long waitMillis(long nowMillis) {
        return perSecond == 0
                ? 0
                : (long) Math.ceil(Math.max(0, 1 - refill(nowMillis)) * MILLIS_PER_SECOND / perSecond);
    }

    /**
     * Takes tokens whether or not the bucket has them.
     *
     * @param debtSecondsMax limits the debt to what the bucket refills in this time
     */
    void take(long size, int debtSecondsMax, long nowMillis) {
        if (perSecond > 0) {
            tokens = Math.max(refill(nowMillis) - size, -(double) debtSecondsMax * perSecond);
        }
    }

    private double refill(long nowMillis) {
        tokens = Math.min(burst, tokens + (double) (nowMillis - lastMillis) * perSecond / MILLIS_PER_SECOND);
        lastMillis = nowMillis;
        return tokens;
    }
}
