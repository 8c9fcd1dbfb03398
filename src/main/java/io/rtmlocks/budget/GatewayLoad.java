// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import io.rtmlocks.lock.model.ChannelKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a gateway is overloaded, and decides which users are then held to their allowance.
 *
 * <pre>
 * resource              | is overloaded while
 * ----------------------+---------------------------------------------------------------------------------------
 * the queues of shards  | the backlog (admitted work that is not finished) exceeds a limit, called the room
 * the gateway's thread  | its last two ticks both came more than a tenth of a second late
 * </pre>
 *
 * <p>The room is large enough for any ordinary burst. A flood would keep it full, however, and delay everybody. For ten seconds after an
 * overload the gateway is therefore <em>strained</em>, which means that work beyond users' allowances may fill only an eighth of the room.
 *
 * <p>Latency is not used as a signal, because a slow disk or a distant node also raises it, and refusing work helps with neither. Nor is
 * the utilization of the thread, because a thread that is never idle does no harm as long as its turns are short.
 *
 * <p>In figures, the room is 6,000 units, or about 3,000 plain requests, and an eighth of it is 750. A user who has spent the allowance is
 * refused if, in about the last second, they asked for at least half as much work as the gateway's heaviest user. They are then held to the
 * allowance for a second, so that the backlog can drain.
 *
 * <p>Confined to the gateway's context.
 */
public final class GatewayLoad {

    /** How often {@link #onTick} is to be called. */
    public static final int TICK_MILLIS = 250;

    private static final int LATE_MILLIS = 100;

    /** One late tick may be a pause of the process. */
    private static final int LATE_TICKS_MIN = 2;

    private static final int STRAINED_MILLIS = 10_000;
    private static final int STRAINED_DIVISOR = 8;

    /** Admitted work. It counts as backlog until it is {@linkplain #finish finished} or times out. */
    public final class Work {
        private final int cost;
        private final boolean isExcess;
        private final long endMillis;
        private @Nullable String repeatingUser;
        private boolean isOver;

        private Work(int cost, boolean isExcess, long endMillis) {
            this.isExcess = isExcess;
            this.cost = cost;
            this.endMillis = endMillis;
        }

        /** Does nothing when it is called again. */
        public void finish() {
            if (!isOver) {
                isOver = true;
                backlog -= cost;
                excessBacklog -= isExcess ? cost : 0;
                if (repeatingUser != null) {
                    repeatsByUser.computeIfPresent(repeatingUser, (user, count) -> count == 1 ? null : count - 1);
                }
            }
        }
    }

    private final int room;
    private final LongSupplier monotonicMillis;
    private final List<Work> admitted = new ArrayList<>();

    /** The weight of the heaviest user. */
    private final FadingSum heaviest;

    private final Set<ChannelKey> channelsOfTick = new HashSet<>();
    private final Map<String, Integer> repeatsByUser = new HashMap<>();
    private long backlog;

    /** The part of the backlog that was admitted while the gateway was strained, for users who had spent their allowance. */
    private long excessBacklog;

    private int lateTicks;
    private boolean isStrained;
    private long overloadedAtMillis;

    /** @param room the backlog, in units of {@link Cost}, beyond which the gateway is overloaded */
    public GatewayLoad(int room, LongSupplier monotonicMillis) {
        this.room = room;
        this.monotonicMillis = monotonicMillis;
        this.heaviest = new FadingSum(Allowance.WEIGHT_MILLIS, monotonicMillis.getAsLong());
    }

    public boolean isOverloaded() {
        return backlog > room || excessBacklog > room / STRAINED_DIVISOR || lateTicks >= LATE_TICKS_MIN;
    }

    /**
     * Whether the user is currently limited to the allowance. That is the case while the gateway is overloaded and the user is among the
     * heaviest, and for a second afterwards.
     */
    public boolean enforces(Allowance user) {
        if (isOverloaded() && isHeavy(user)) {
            user.enforce();
            strain();
        }
        return user.isEnforced();
    }

    private void strain() {
        isStrained = true;
        overloadedAtMillis = monotonicMillis.getAsLong();
    }

    /** Whether the user has lately asked for at least half as much work as the heaviest one. */
    private boolean isHeavy(Allowance user) {
        return 2 * user.weight() >= heaviest.at(monotonicMillis.getAsLong());
    }

    /** @return how much of another budget this user may use: all of it, or an eighth for a heavy user while the gateway is strained */
    public long shareOf(long otherRoom, Allowance user) {
        return isStrained && isHeavy(user) ? otherRoom / STRAINED_DIVISOR : otherRoom;
    }

    public void onRefused(Allowance user) {
        user.onRefused();
        heaviest.raiseTo(user.weight(), monotonicMillis.getAsLong());
    }

    /** Counts work that is done already, such as a large reply. */
    public void charge(Allowance user, int cost) {
        if (cost > 0) {
            user.charge(cost);
            heaviest.raiseTo(user.weight(), monotonicMillis.getAsLong());
        }
    }

    /**
     * Charges for admitted work, and adds it to the backlog.
     *
     * @param millisMax the work times out at the first tick after this time, unless it has been finished
     */
    public Work begin(Allowance user, int cost, long millisMax) {
        Work work = new Work(cost, isStrained && user.waitMillis() > 0, monotonicMillis.getAsLong() + millisMax);
        charge(user, cost);
        admitted.add(work);
        backlog += cost;
        excessBacklog += work.isExcess ? cost : 0;
        return work;
    }

    /**
     * Records that the reply to this work is a copy of a channel, whose size only the shard knows. The first such request for each channel
     * in a tick needs no limit, because together these replies cannot exceed the size of the state. Later ones count as repeats.
     *
     * @return the number of the user's pending repeats, including this one; 0 if this is not a repeat
     */
    public int countRepeats(Work work, String userId, ChannelKey channel) {
        if (channelsOfTick.add(channel)) {
            return 0;
        }
        work.repeatingUser = userId;
        return repeatsByUser.merge(userId, 1, Integer::sum);
    }

    /** @param lateMillis how late this tick is, because it had to wait for the gateway's thread */
    public void onTick(long lateMillis) {
        lateTicks = lateMillis > LATE_MILLIS ? Math.min(LATE_TICKS_MIN, lateTicks + 1) : 0;
        channelsOfTick.clear();
        long nowMillis = monotonicMillis.getAsLong();
        if (isOverloaded()) {
            strain();
        } else if (nowMillis - overloadedAtMillis >= STRAINED_MILLIS) {
            isStrained = false;
        }
        admitted.stream().filter(work -> work.endMillis <= nowMillis).forEach(Work::finish);
        admitted.removeIf(work -> work.isOver);
    }
}
