// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import java.util.function.LongSupplier;

/**
 * A token bucket for the work that a node guarantees to one user, in units of {@link Cost}. It also tracks how much work the user has
 * caused recently. {@link GatewayLoad} decides whether a user who has spent the allowance is refused. Thread-safe.
 *
 * <p>Nodes do not share allowances, because that would cost a message for each request. A user who connects to every node gets an allowance
 * on each of them. A restart resets all allowances.
 */
public final class Allowance {

    /** How quickly past work fades from {@link #weight}: after this time, it counts for about a third. */
    static final int WEIGHT_MILLIS = 1_000;

    /** How long {@link #enforce} lasts: long enough for the backlog to drain, and for the processors to do other work. */
    private static final int ENFORCED_MILLIS = 1_000;

    private static final int BURST_SECONDS = 10;
    private static final int MINUTE_MILLIS = 60_000;

    /**
     * An idle user's statistics may be dropped once the work of the last minute is below this, which is too little to interest an operator.
     */
    private static final int NOTABLE_WORK = 100;

    private final LongSupplier monotonicMillis;
    private final RateLimit units;
    private final FadingSum weight;
    private final FadingSum recentWork;
    private final FadingSum recentRefusals;
    private long enforcedUntilMillis = Long.MIN_VALUE;

    /**
     * @param perSecond 0 for no limit
     * @param burstMin the minimum size of the bucket
     */
    Allowance(int perSecond, int burstMin, LongSupplier monotonicMillis) {
        long nowMillis = monotonicMillis.getAsLong();
        this.monotonicMillis = monotonicMillis;
        this.units = new RateLimit(perSecond, Math.max(burstMin, perSecond * BURST_SECONDS), nowMillis);
        this.weight = new FadingSum(WEIGHT_MILLIS, nowMillis);
        this.recentWork = new FadingSum(MINUTE_MILLIS, nowMillis);
        this.recentRefusals = new FadingSum(MINUTE_MILLIS, nowMillis);
    }

    /** Charges for work, even if the allowance is already spent. */
    public synchronized void charge(int cost) {
        long nowMillis = monotonicMillis.getAsLong();
        units.take(cost, BURST_SECONDS, nowMillis);
        weight.add(cost, nowMillis);
        recentWork.add(cost, nowMillis);
    }

    /** @return the time until the allowance has units again; 0 if it is not spent */
    public synchronized long waitMillis() {
        return units.waitMillis(monotonicMillis.getAsLong());
    }

    /** The work that the user has requested in about the last second. It is used to find the heaviest users. */
    synchronized double weight() {
        return weight.at(monotonicMillis.getAsLong());
    }

    /** A refused request still adds to the weight, so that a flooding user stays the heaviest while being refused. */
    synchronized void onRefused() {
        long nowMillis = monotonicMillis.getAsLong();
        weight.add(Cost.REQUEST, nowMillis);
        recentRefusals.add(1, nowMillis);
    }

    /** Limits the user to the allowance for a short time, because the user has overloaded a gateway. */
    synchronized void enforce() {
        enforcedUntilMillis = monotonicMillis.getAsLong() + ENFORCED_MILLIS;
    }

    synchronized boolean isEnforced() {
        return monotonicMillis.getAsLong() < enforcedUntilMillis;
    }

    /** The work of about the last minute. */
    synchronized long recentWork() {
        return Math.round(recentWork.at(monotonicMillis.getAsLong()));
    }

    /** The refusals of about the last minute. */
    synchronized long recentRefusals() {
        return Math.round(recentRefusals.at(monotonicMillis.getAsLong()));
    }

    /** Whether the allowance is full and hardly used, so that it can be forgotten. */
    synchronized boolean hasRecovered() {
        return recentWork() < NOTABLE_WORK && units.hasFullBurst(monotonicMillis.getAsLong());
    }
}
