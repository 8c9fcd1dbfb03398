// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import io.rtmlocks.config.Config.GatewayLimits;
import org.jspecify.annotations.Nullable;

/**
 * The work that one user, or one address, may cause at this node, in units of {@link Cost}. It refills by the {@link RefillClock} and
 * saves up for a burst. When it is used up, requests are {@linkplain #draw refused}.
 *
 * <p>A burst must not reach the node in one piece, or other clients would wait behind it. So work is also {@linkplain #pace paced}: beyond
 * a second's worth, it is spread out at {@value #PACE_FACTOR} times the rate. While the allowance is used up, the pace is the rate itself,
 * which also bounds what is never refused, and the refusals. Both paces slow down with the clock.
 *
 * <p>Thread-safe.
 */
public final class Allowance {

    /** So long a delay costs no owner its lock. */
    public static final int DELAY_MILLIS_MAX = 1_000;

    private static final int BURST_SECONDS = 10;
    private static final int PACE_FACTOR = 2;
    private static final int EVENTS_FACTOR = 3;
    private static final int OPEN_READS_MAX = 4;
    private static final int OPEN_SMALL_READS_MAX = 64;
    private static final int LARGE_REPLY_COST = 10;
    private static final int STALLED_READ_MILLIS = 500;

    /** With less recent work, a user is of no interest to an operator. */
    private static final int NOTABLE_WORK = 100;

    private final RefillClock clock;
    private final boolean isLimited;
    private final RateLimit work;
    private final RateLimit pace;
    private final RateLimit events;
    private final TimeShare time;

    /** What the user's closed sessions have left of their bursts; null if that is all. */
    private @Nullable RequestRates leftBursts;

    private int openReads;
    private boolean areReadsSmall;
    private long lastReadMillis = Long.MIN_VALUE;
    private int sessions;
    private int subscriptions;
    private double recentWork;
    private double recentRefusals;

    /**
     * @param perSecond 0 for no limit
     * @param burstMin what it can save up at least
     */
    Allowance(int perSecond, int burstMin, RefillClock clock) {
        long nowMillis = clock.millis();
        this.clock = clock;
        this.isLimited = perSecond > 0;
        this.work = new RateLimit(perSecond, Math.max(burstMin, perSecond * BURST_SECONDS), nowMillis);
        this.events = new RateLimit(
                perSecond * EVENTS_FACTOR,
                (int) Math.min(Integer.MAX_VALUE, (long) perSecond * EVENTS_FACTOR * BURST_SECONDS),
                nowMillis);
        this.pace = new RateLimit(perSecond, paceMillis());
        this.time = new TimeShare(perSecond, clock::millis);
    }

    /** For reading from the WebSockets of a user. */
    TimeShare time() {
        return time;
    }

    /** @return 0 if the cost has been drawn; otherwise nothing is drawn, and this is the time to wait before trying again */
    public synchronized long draw(int cost) {
        long waitMillis = retryAfterMillis();
        if (waitMillis == 0) {
            charge(cost);
        } else {
            recentRefusals++;
        }
        return waitMillis;
    }

    /** @return 0 unless the allowance is used up */
    public synchronized long retryAfterMillis() {
        long waitMillis = isLimited ? work.waitMillis(clock.millis()) : 0;
        return Math.max(waitMillis, Math.min((long) (waitMillis / clock.speed()), BURST_SECONDS * 1_000L));
    }

    /** Draws for work that is never refused. A negative cost returns a deposit. */
    public synchronized void charge(int cost) {
        recentWork += cost;
        if (isLimited) {
            work.take(cost, BURST_SECONDS, clock.millis());
        }
    }

    /** Draws for work whose cost has turned out only afterwards, such as a large reply. It slows down what follows. */
    public void settle(int cost) {
        if (cost != 0) {
            synchronized (this) {
                areReadsSmall &= cost < LARGE_REPLY_COST;
                charge(cost);
                takePaceOfBurst(cost);
            }
        }
    }

    /**
     * Gives work its turn. It draws nothing.
     *
     * @param costIfUsedUp what the work takes while the allowance is used up: that of a refusal, unless it is never refused
     * @return for how long the work has to wait, a second at most
     */
    public synchronized long pace(int cost, int costIfUsedUp) {
        if (!isLimited) {
            return 0;
        }
        long waitMillis = Math.min(pace.waitMillis(paceMillis()) / PACE_FACTOR, DELAY_MILLIS_MAX);
        if (work.waitMillis(clock.millis()) == 0) {
            takePaceOfBurst(cost);
        } else {
            takePace(costIfUsedUp * PACE_FACTOR / clock.speed());
        }
        return waitMillis;
    }

    /**
     * Draws for work that has been done and is never refused.
     *
     * @return for how long more of it has to wait
     */
    public synchronized long chargeAndPace(int cost) {
        charge(cost);
        return pace(cost, cost);
    }

    /** A burst gets one rate on top of the refill, so it is over after the same time however slow that is. */
    private void takePaceOfBurst(int cost) {
        takePace(cost * PACE_FACTOR / (PACE_FACTOR - 1 + clock.speed()));
    }

    private void takePace(double cost) {
        pace.take(Math.round(cost), DELAY_MILLIS_MAX * PACE_FACTOR / 1_000, paceMillis());
    }

    /** This bucket has a faster clock, so that it holds less than a second of its rate. */
    private long paceMillis() {
        return clock.realMillis() * PACE_FACTOR;
    }

    // Reads whose size is known only afterwards. Each has drawn a deposit.

    public synchronized void onReadStarted() {
        if (!hasRecentReads()) {
            openReads = 0;
            areReadsSmall = false;
            lastReadMillis = clock.realMillis();
        }
        openReads++;
    }

    /** Returns the deposit. If the reply is large, {@link #settle} follows. */
    public synchronized void onReadEnded() {
        openReads = Math.max(0, openReads - 1);
        lastReadMillis = clock.realMillis();
        areReadsSmall = true;
        charge(-Cost.DEPOSIT);
    }

    /**
     * Whether the next read should wait for one of those under way. Unlike the pace, this follows the speed of the node. Reads that make no
     * progress, as when their shard is down, hold nothing up.
     */
    public synchronized boolean hasManyReads() {
        return isLimited && openReads >= (areReadsSmall ? OPEN_SMALL_READS_MAX : OPEN_READS_MAX) && hasRecentReads();
    }

    private boolean hasRecentReads() {
        return clock.realMillis() < lastReadMillis + STALLED_READ_MILLIS;
    }

    // Events. They are not drawn from the allowance, because others cause them.

    /** Whether the user's subscribers together have got no more events lately than one user may. */
    public synchronized boolean takesEvents() {
        return !isLimited || events.waitMillis(clock.millis()) == 0;
    }

    /** Counts one write of events or of a snapshot to a subscriber. */
    public void onEventsSent(int bytes) {
        if (isLimited) {
            synchronized (this) {
                events.take(Cost.FRAME + Cost.ofBytesOut(bytes), 1, clock.millis());
            }
        }
    }

    // Sessions of a user

    /** The rates for a new session. It gets no more of a burst than the user's closed sessions have left. */
    synchronized RequestRates newRates(GatewayLimits limits) {
        RequestRates rates = new RequestRates(limits, clock::realMillis);
        if (leftBursts != null) {
            rates.lowerTo(leftBursts, clock.realMillis());
        }
        return rates;
    }

    synchronized void onConnected() {
        sessions++;
    }

    synchronized void onDisconnected(RequestRates rates, GatewayLimits limits) {
        sessions--;
        long nowMillis = clock.realMillis();
        if (!rates.hasFullBursts(nowMillis)) {
            leftBursts = leftBursts == null ? new RequestRates(limits, clock::realMillis) : leftBursts;
            leftBursts.lowerTo(rates, nowMillis);
        }
    }

    /** The number of sessions that have a connection. */
    public synchronized int sessions() {
        return sessions;
    }

    /** Counts a subscription, unless there are that many already. */
    public synchronized boolean addSubscription(int subscriptionsMax) {
        boolean hasRoom = subscriptions < subscriptionsMax;
        subscriptions += hasRoom ? 1 : 0;
        return hasRoom;
    }

    public synchronized void removeSubscription() {
        subscriptions--;
    }

    synchronized Allowances.Usage usage(String userId) {
        return new Allowances.Usage(userId, sessions, Math.max(0, Math.round(recentWork)), Math.round(recentRefusals));
    }

    /**
     * Lets the recent work fade.
     *
     * @return whether a new allowance would do as well as this one
     */
    synchronized boolean fade(double factor) {
        recentWork *= factor;
        recentRefusals *= factor;
        if (sessions > 0 || subscriptions > 0 || recentWork >= NOTABLE_WORK) {
            return false;
        }
        long nowMillis = clock.millis();
        return work.hasFullBurst(nowMillis)
                && events.hasFullBurst(nowMillis)
                && time.hasRecovered()
                && pace.hasFullBurst(paceMillis())
                && (leftBursts == null || leftBursts.hasFullBursts(clock.realMillis()));
    }
}
