// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.TableLimits;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The names and limits of a random run: few names, so that sessions compete, and often low limits.
 *
 * @param extraAcquirePercent above 0 in a crowded run: more acquires and less time between them, so that waits cross
 * @param hasBudget whether the leader gives the table quotas, which are small enough to be used up
 */
record RunConfig(
        long seed,
        TableLimits limits,
        List<ChannelKey> channels,
        List<String> locks,
        List<String> sessions,
        int extraAcquirePercent,
        boolean hasBudget) {

    private static final int LARGE_ONE_IN = 8;
    private static final int CROWDED_ONE_IN = 3;
    private static final int BUDGET_ONE_IN = 4;
    private static final int STAGE_ONE_IN = 3;
    private static final int SESSIONS_PER_USER = 2;
    private static final TableLimits NARROW =
            new TableLimits(10, 40, 15, 2, 2, 2, 1, 2, 24, 12, 60_000, 300_000, 2, null, 1, 30, null);
    private static final TableLimits FEW_PLACES = new TableLimits(
            10, 300, 10, 2_000, 4, 2_000, 2_000, 250_000, 16_384, 4_000, 60_000, 300_000, 1_000, null, 1, 60, null);

    static RunConfig of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        boolean isLarge = random.nextInt(LARGE_ONE_IN) == 0;
        TableLimits limits = random.nextBoolean() ? TableLimits.STANDARD : NARROW;
        boolean isCrowded = random.nextInt(CROWDED_ONE_IN) == 0;
        boolean isSmall = random.nextBoolean();
        boolean hasBudget = random.nextInt(BUDGET_ONE_IN) == 0;
        if (isCrowded) {
            return new RunConfig(
                    seed,
                    TableLimits.STANDARD,
                    channels(1),
                    names("lock", isSmall ? 2 : 7),
                    names("s", isSmall ? 4 : 8),
                    50,
                    hasBudget);
        }
        return isLarge
                ? new RunConfig(seed, limits, channels(5), names("lock", 8), names("s", 24), 0, hasBudget)
                : new RunConfig(seed, limits, channels(2), names("lock", 3), names("s", 6), 0, hasBudget);
    }

    private static List<ChannelKey> channels(int count) {
        ChannelType[] types = ChannelType.values();
        return IntStream.range(0, count)
                .mapToObj(i -> new ChannelKey(types[i % types.length], "c" + i / types.length))
                .toList();
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    /** The limits of a leader with this clock. Every other leader has different ones. */
    TableLimits limitsOfLeader(long monotonicMillis) {
        boolean isOdd = (monotonicMillis & 1) == 1;
        TableLimits wide = (monotonicMillis & 2) == 0 ? TableLimits.STANDARD : FEW_PLACES;
        return isOdd == limits.equals(NARROW) ? wide : NARROW;
    }

    /** The lock that sessions mostly moderate, and do not create by acquiring it. Only some runs have one; else the name is empty. */
    String stage() {
        return seed % STAGE_ONE_IN == 1 ? locks.get(locks.size() - 1) : "";
    }

    /** Each user has two sessions, or four in a crowded run. */
    String userOf(String sessionId) {
        return "u"
                + sessions.indexOf(sessionId) / (extraAcquirePercent > 0 ? 2 * SESSIONS_PER_USER : SESSIONS_PER_USER);
    }
}
