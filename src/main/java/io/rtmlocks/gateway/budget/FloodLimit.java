// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

/**
 * Slows down a connection that floods the node with traffic that refusals cannot stop: requests that have already been refused, requests
 * without a login, and frames that are never refused, such as heartbeats and WebSocket pings.
 *
 * <p>Reading from a connection is paused only while both its own small limit and its {@link SharedLimit} are used up. A connection
 * with little such traffic is therefore never paused, whatever the other connections of its user or address do.
 *
 * <p>The limit counts refused and invalid requests, pings, heartbeats, WebSocket fragments, all traffic without a login, and renewals that
 * were exempt from another limit. A small frame costs one unit, and an HTTP request four. The health checks of a trusted proxy do not
 * count, so that a flood cannot take the node out of service.
 *
 * <p>Confined to the thread of the connection.
 */
public final class FloodLimit {

    /** Enough for heartbeats and pings, and to load the SDK. */
    private static final int PER_SECOND = 5;

    private static final int BURST = 40;
    private static final int DEBT_SECONDS_MAX = 10;

    /** Thousands of connections may be waiting for the same shared limit. They must not all wake up whenever it gains a unit. */
    private static final int DELAY_MILLIS_MIN = 250;

    private final RateLimit own;

    public FloodLimit(long nowMillis) {
        this.own = new RateLimit(PER_SECOND, BURST, nowMillis);
    }

    /** @param cost in units of {@link Cost} */
    public void charge(int cost, SharedLimit share, long nowMillis) {
        own.take(cost, DEBT_SECONDS_MAX, nowMillis);
        share.charge(cost);
    }

    /** @return how long to pause reading from the connection; 0 to keep reading */
    public long delayMillis(SharedLimit share, long nowMillis) {
        long waitMillis = Math.min(own.waitMillis(nowMillis), share.waitMillis());
        return waitMillis == 0 ? 0 : Math.max(DELAY_MILLIS_MIN, waitMillis);
    }
}
