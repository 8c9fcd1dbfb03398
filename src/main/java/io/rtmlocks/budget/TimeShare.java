// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import java.util.function.LongSupplier;

/**
 * The time that a node spends on reading from one user, or from one address before a login. An {@link Allowance} prices requests that the
 * node has understood. This is measured instead, so it also covers bytes that never become a request, and holds on a slow machine.
 *
 * <pre>
 * the share is                       | connections that are open            | new connections of the address
 * -----------------------------------+--------------------------------------+----------------------------------
 * not used up                        | are read                             | are accepted
 * used up                            | wait, see {@link ReadThrottle}       | are accepted
 * overdrawn by ten seconds' worth    | wait                                 | are reset, except for a few
 * </pre>
 *
 * <p>Thread-safe.
 */
public final class TimeShare {

    /** A twentieth of a core. */
    private static final int MICROS_PER_SECOND_MIN = 50_000;

    private static final int BURST_SECONDS = 2;

    /** Enough for several hundred handshakes whose logins are yet to come. */
    private static final int OVERDRAFT_SECONDS = 10;

    /** Others may have the same address as a flood. */
    private static final int OVERDRAWN_CONNECTIONS_PER_SECOND = 20;

    private final LongSupplier refillMillis;
    private final RateLimit micros;
    private final RateLimit overdrawnConnections;

    /**
     * @param unitsPerSecond of {@link Cost}; 0 for no limit
     * @param refillMillis the {@link RefillClock}
     */
    TimeShare(int unitsPerSecond, LongSupplier refillMillis) {
        long nowMillis = refillMillis.getAsLong();
        long wantedMicros = Math.max(MICROS_PER_SECOND_MIN, Cost.toMicros(unitsPerSecond));
        int perSecond = unitsPerSecond == 0 ? 0 : (int) Math.min(wantedMicros, Integer.MAX_VALUE / BURST_SECONDS);
        this.refillMillis = refillMillis;
        this.micros = new RateLimit(perSecond, perSecond * BURST_SECONDS, nowMillis);
        this.overdrawnConnections = new RateLimit(OVERDRAWN_CONNECTIONS_PER_SECOND, nowMillis);
    }

    /** @param spentMicros negative for a refund */
    public synchronized void charge(long spentMicros) {
        micros.take(spentMicros, OVERDRAFT_SECONDS + 1, refillMillis.getAsLong());
    }

    /** @return 0 unless the share is used up */
    public synchronized long waitMillis() {
        return micros.waitMillis(refillMillis.getAsLong());
    }

    /** Charges for a new connection, unless it is to be refused. */
    public synchronized boolean admitConnection(long costMicros) {
        boolean isAdmitted =
                waitMillis() < OVERDRAFT_SECONDS * 1_000L || overdrawnConnections.allows(refillMillis.getAsLong());
        if (isAdmitted) {
            charge(costMicros);
        }
        return isAdmitted;
    }

    /** Whether a new share would do as well as this one. */
    synchronized boolean hasRecovered() {
        return micros.hasFullBurst(refillMillis.getAsLong());
    }
}
