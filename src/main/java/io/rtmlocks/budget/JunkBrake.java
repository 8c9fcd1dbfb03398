// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

/**
 * Slows down one connection that keeps sending junk: what costs the node time and cannot be stopped by a refusal, such as requests that it
 * has refused already, WebSocket pings, and requests without a login.
 *
 * <p>A connection waits only while its own small rate and its {@link JunkShare} are both used up. So a connection that sends little junk is
 * always read, whatever the others of its user or address do. Confined to the thread of the connection.
 */
public final class JunkBrake {

    /** Enough for heartbeats and pings, and to load the SDK. */
    private static final int PER_SECOND = 5;

    private static final int BURST = 40;
    private static final int DEBT_SECONDS_MAX = 10;

    /** Thousands of connections may wait for one share, and must not all wake up for each unit of it. */
    private static final int DELAY_MILLIS_MIN = 250;

    private final RateLimit own;

    public JunkBrake(long nowMillis) {
        this.own = new RateLimit(PER_SECOND, BURST, nowMillis);
    }

    /** @param cost in units of {@link Cost} */
    public void charge(int cost, JunkShare share, long nowMillis) {
        own.take(cost, DEBT_SECONDS_MAX, nowMillis);
        share.charge(cost);
    }

    /** @return for how long the connection is not to be read, 0 to go on */
    public long delayMillis(JunkShare share, long nowMillis) {
        long waitMillis = Math.min(own.waitMillis(nowMillis), share.waitMillis());
        return waitMillis == 0 ? 0 : Math.max(DELAY_MILLIS_MIN, waitMillis);
    }
}
