// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long a ticket is valid, and when an owner gets none. A ticket is a signed proof of ownership that a client shows to a
 * backend.
 *
 * <p>A ticket always expires before its lock could expire: the owner was online when the shard read the lock for the ticket, so the ttl had
 * not started to run. A release, a revocation or a removal can still end the grant while the ticket is valid.
 */
public final class TicketLifetime {
    private static final long MILLIS_MAX = 60_000;

    /** How much the clocks of nodes and backends may differ. */
    private static final long CLOCK_DIFFERENCE_MILLIS = 2_000;

    private TicketLifetime() {}

    /** @return why there can be no ticket for this lock, null if there can be one */
    public static @Nullable String refusal(LockView lock) {
        if (!lock.owner().online()) {
            return "you unsubscribed from the channel, so the lock will expire: subscribe again";
        }
        return millis(lock) < TimeUnit.SECONDS.toMillis(1)
                ? "the lock has a ttl of " + lock.ttlSeconds()
                        + " s or is about to reach its maximum hold time, but a ticket needs at least 3 s"
                : null;
    }

    /**
     * Returns how long a new ticket is valid: the shortest of the lock's ttl, the time for which the owner may still keep the lock, and one
     * minute, less a margin for clock differences.
     *
     * @param lock the state of the lock, from the shard's reply to the request for the ticket. The result counts from the time of that
     *     reply, because the owner's remaining time was measured then
     */
    public static long millis(LockView lock) {
        long endsInMillis = lock.endsInMillis() == 0 ? Long.MAX_VALUE : lock.endsInMillis();
        long millis = Math.min(TimeUnit.SECONDS.toMillis(lock.ttlSeconds()), endsInMillis);
        return Math.min(MILLIS_MAX, millis) - CLOCK_DIFFERENCE_MILLIS;
    }
}
