// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import java.util.function.LongSupplier;

/**
 * The flood limit that is shared by the connections of one user, or by those connections of one address that have not logged in. Once it is
 * used up, each of these connections is held to its own {@link FloodLimit}. It counts units of {@link Cost}. Thread-safe.
 *
 * <p>An address is charged only for traffic without a login, because an office has thousands of honest users behind one address, and they
 * all reconnect at once when a node is lost.
 *
 * <p>By default the limit is 2,000 units per second, with a burst of 10,000. A higher {@code limits.workPerSecond} raises the rate for
 * users, and a higher {@code limits.handshakesPerSecondPerAddress} raises the rate for addresses. A setting of 0 turns the limit off.
 */
public final class SharedFloodLimit {

    /** Applies even if the setting is lower, because an honest client can have thousands of requests refused at once. */
    private static final int PER_SECOND_MIN = 2_000;

    private static final int BURST_SECONDS = 5;
    private static final int DEBT_SECONDS_MAX = 10;

    private final LongSupplier monotonicMillis;
    private final RateLimit units;

    /** @param perSecond 0 for no limit */
    SharedFloodLimit(int perSecond, LongSupplier monotonicMillis) {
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

    /** Whether the limit is back in its initial state, so that it can be forgotten. */
    synchronized boolean hasRecovered() {
        return units.hasFullBurst(monotonicMillis.getAsLong());
    }
}
