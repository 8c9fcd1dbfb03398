// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import java.util.function.LongSupplier;

/**
 * How much junk the connections of one user, or those of one address without a login, may send together before each is held to the rate
 * of its {@link JunkBrake}. In units of {@link Cost}. Thread-safe.
 *
 * <p>An address is charged only for what has no login, because an office has thousands of honest users behind one address, and they all
 * return at once when a node is lost.
 */
public final class JunkShare {

    /** However low the setting from which it follows: an honest client can have thousands of requests refused at once. */
    private static final int PER_SECOND_MIN = 2_000;

    private static final int BURST_SECONDS = 5;
    private static final int DEBT_SECONDS_MAX = 10;

    private final LongSupplier monotonicMillis;
    private final RateLimit units;

    /** @param perSecond 0 for no limit */
    JunkShare(int perSecond, LongSupplier monotonicMillis) {
        int rate = perSecond == 0 ? 0 : Math.max(PER_SECOND_MIN, perSecond);
        this.monotonicMillis = monotonicMillis;
        this.units = new RateLimit(rate, rate * BURST_SECONDS, monotonicMillis.getAsLong());
    }

    synchronized void charge(int cost) {
        units.take(cost, DEBT_SECONDS_MAX, monotonicMillis.getAsLong());
    }

    synchronized long waitMillis() {
        return units.waitMillis(monotonicMillis.getAsLong());
    }

    /** Whether a new share would do as well as this one. */
    synchronized boolean hasRecovered() {
        return units.hasFullBurst(monotonicMillis.getAsLong());
    }
}
