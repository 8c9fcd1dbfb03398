// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import java.util.function.LongSupplier;

/**
 * How often a gateway believes that a user has a lease or a grant which only a shard can confirm, and exempts a request for it from a
 * limit. A claim that the shard confirms costs nothing. Thread-safe.
 */
public final class Credit {

    private static final int CLAIMS_PER_SECOND = 100;

    /** As many as the locks that a user can own in one shard by default. */
    private static final int CLAIMS_BURST = 2_000;

    private static final int DEBT_SECONDS_MAX = 10;

    private final LongSupplier monotonicMillis;
    private final RateLimit claims;

    Credit(LongSupplier monotonicMillis) {
        this.monotonicMillis = monotonicMillis;
        this.claims = new RateLimit(CLAIMS_PER_SECOND, CLAIMS_BURST, monotonicMillis.getAsLong());
    }

    public synchronized boolean isLeft() {
        return claims.waitMillis(monotonicMillis.getAsLong()) == 0;
    }

    /** A shard has denied a claim, or cannot be asked. */
    public synchronized void onUnconfirmedClaim() {
        claims.take(1, DEBT_SECONDS_MAX, monotonicMillis.getAsLong());
    }

    synchronized boolean hasRecovered() {
        return claims.hasFullBurst(monotonicMillis.getAsLong());
    }
}
