// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import java.util.function.LongSupplier;

/** A token bucket that several connections share, and that is charged after the work, so that it can go into debt. Thread-safe. */
public final class SharedLimit {

    /** Applies even if the setting is lower, because an honest client can have thousands of requests refused at once. */
    private static final int FLOOD_PER_SECOND_MIN = 2_000;

    private static final int FLOOD_BURST_SECONDS = 5;
    private static final int UNVERIFIED_PER_SECOND = 100;

    /** Allows one unverified exemption for each of the locks that a user can own in one shard by default. */
    private static final int UNVERIFIED_BURST = 2_000;

    private static final int DEBT_SECONDS_MAX = 10;

    private final LongSupplier monotonicMillis;
    private final RateLimit units;

    private SharedLimit(int perSecond, int burst, LongSupplier monotonicMillis) {
        this.monotonicMillis = monotonicMillis;
        this.units = new RateLimit(perSecond, burst, monotonicMillis.getAsLong());
    }

    /**
     * The flood limit of one user, or of those connections of one address that have not logged in. Once it is used up, each of these
     * connections is held to its own {@link FloodLimit}. It counts units of {@link Cost}.
     *
     * <p>An address is charged only for traffic without a login, because an office has thousands of honest users behind one address, and
     * they all reconnect at once when a node is lost.
     *
     * @param perSecond {@code limits.workPerSecond} or {@code limits.handshakesPerSecondPerAddress}; 0 for no limit
     */
    static SharedLimit ofFloods(int perSecond, LongSupplier monotonicMillis) {
        int rate = perSecond == 0 ? 0 : Math.max(FLOOD_PER_SECOND_MIN, perSecond);
        return new SharedLimit(rate, rate * FLOOD_BURST_SECONDS, monotonicMillis);
    }

    /** A user's {@linkplain Account#unverifiedLimit limit of unverified exemptions}. It counts requests. */
    static SharedLimit ofUnverified(LongSupplier monotonicMillis) {
        return new SharedLimit(UNVERIFIED_PER_SECOND, UNVERIFIED_BURST, monotonicMillis);
    }

    public synchronized void charge(int cost) {
        units.take(cost, DEBT_SECONDS_MAX, monotonicMillis.getAsLong());
    }

    public boolean isLeft() {
        return waitMillis() == 0;
    }

    synchronized long waitMillis() {
        return units.waitMillis(monotonicMillis.getAsLong());
    }

    /** Whether the limit is back in its initial state, so that it can be forgotten. */
    synchronized boolean hasRecovered() {
        return units.hasFullBurst(monotonicMillis.getAsLong());
    }
}
