// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

/**
 * A token bucket. It refills at a fixed rate per second, and holds at least one second's worth of tokens.
 *
 * <p>Unlike a library's rate limiter, it takes the current time as a parameter.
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
     * @param burst the capacity of the bucket; raised to {@code perSecond} if it is smaller
     */
    public RateLimit(int perSecond, int burst, long nowMillis) {
        this.perSecond = perSecond;
        this.burst = Math.max(perSecond, burst);
        this.tokens = this.burst;
        this.lastMillis = nowMillis;
    }

    /** Whether the bucket is full, as it is when it is created. */
    public boolean hasFullBurst(long nowMillis) {
        return refill(nowMillis) >= burst;
    }

    /** Takes a token. Returns false when there is none. */
    public boolean allows(long nowMillis) {
        return allows(1, nowMillis);
    }

    /**
     * Takes {@code size} tokens if the bucket has at least one token. If it has fewer than {@code size}, it goes into debt, and later calls
     * are refused until the debt is repaid.
     */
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
