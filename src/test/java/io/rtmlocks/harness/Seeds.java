// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * The seeds of a randomized test, which are consecutive numbers. The fixed seeds begin at 0, so that a commit has one result. Fresh seeds
 * begin anywhere, and are printed with the command that repeats them.
 *
 * <p>Seeds are fresh in the deep run, and with {@code -Drtm.seeds=N}, which sets their number. {@code -Drtm.seed=N} runs one seed, or names
 * the first of several.
 *
 * @param quick the number of seeds at that {@link TestSize}, like the other two
 */
public record Seeds(int quick, int full, int deep) {

    public static final Seeds ONE = new Seeds(1, 1, 1);

    private static final @Nullable Long FIRST = Long.getLong("rtm.seed");
    private static final @Nullable Integer COUNT = Integer.getInteger("rtm.seeds");

    /** Whether a test may assert what its runs have reached. Other seeds can miss it by chance. */
    public static final boolean ARE_FIXED = FIRST == null && COUNT == null && TestSize.CURRENT != TestSize.DEEP;

    /** The same for cases so rare that only all fixed seeds together reach them. */
    public static final boolean REACH_RARE_CASES = ARE_FIXED && TestSize.CURRENT == TestSize.FULL;

    /** The seeds of the full run, among which a planted defect has to be found. */
    public long[] fixed() {
        return LongStream.range(0, full).toArray();
    }

    /** The number of seeds in this run. */
    public int count() {
        if (COUNT != null) {
            return COUNT;
        }
        return FIRST != null ? 1 : TestSize.of(quick, full, deep);
    }

    /** Chooses the first seed of this run. Only a test that cannot use {@link #forEach} needs this. */
    public long chooseFirst() {
        if (ARE_FIXED) {
            return 0;
        }
        long first = FIRST != null ? FIRST : new SplittableRandom().nextInt(Integer.MAX_VALUE);
        System.out.println(
                "Seeds " + first + " to " + (first + count() - 1) + ": " + command(first) + " -Drtm.seeds=" + count());
        return first;
    }

    /**
     * Runs the test with each seed, also after one has failed.
     *
     * @throws AssertionError with the failing seeds by cause, and the commands that repeat them
     */
    public void forEach(ThrowingConsumer<Long> test) {
        SeedFailures failures = new SeedFailures();
        long first = chooseFirst();
        for (int i = 0; i < count(); i++) {
            try {
                test.accept(first + i);
            } catch (Throwable failure) {
                System.out.println("A seed fails: " + command(first + i));
                failures.add(first + i, failure);
            }
        }
        failures.check(count(), Seeds::command);
    }

    /** Runs the calling test again, with the same options. */
    private static String command(long seed) {
        StackWalker.StackFrame test = StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> frame.getClassName().startsWith("io.rtmlocks."))
                        .reduce((inner, outer) -> outer))
                .orElseThrow();
        String maven = test.getClassName().endsWith("Test")
                ? "mvn -q test -Pall -Dtest="
                : "mvn verify -Pall -Dtest=None -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=";
        String options = System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("rtm.") && !name.matches("rtm\\.(seeds?|test\\.fork)"))
                .sorted()
                .map(name -> " -D" + name + "=" + System.getProperty(name))
                .collect(Collectors.joining());
        return maven + "'" + test.getClassName() + "#" + test.getMethodName() + "'" + options + " -Drtm.seed=" + seed;
    }
}
