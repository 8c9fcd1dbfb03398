// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import java.util.function.LongSupplier;

/**
 * Limits how often a gateway takes a user's word for having a lease or a grant. A request for a lease or grant is exempt from other limits,
 * but sometimes only a shard can tell whether the user really has it. The gateway then exempts the request as long as the user has credit
 * left. A claim uses up credit only if the shard does not confirm it. Thread-safe.
 */
public final class Credit {

    private static final int CLAIMS_PER_SECOND = 100;

    /** Allows one claim for each of the locks that a user can own in one shard by default. */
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

    /** Charges for a claim that a shard has denied, or that could not be checked with a shard. */
    public synchronized void onUnconfirmedClaim() {
        claims.take(1, DEBT_SECONDS_MAX, monotonicMillis.getAsLong());
    }

    synchronized boolean hasRecovered() {
        return claims.hasFullBurst(monotonicMillis.getAsLong());
    }
}
