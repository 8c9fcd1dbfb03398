// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.util.Locale;

/**
 * How much work the tests do, as {@code -Drtm.size} says: {@code quick}, {@code full} or {@code deep}. {@code test-size.js} does the same
 * for the SDK's tests, with the variable {@code RTM_SIZE}.
 *
 * <p>In a randomized test, state how many seeds to try at each size, with {@code new Seeds(quick, full, deep).forEach(…)}, or with
 * {@code forEachSeed} in JavaScript. To scale other amounts of work, use {@code TestSize.of}, or {@code testSize} in JavaScript.
 */
public enum TestSize {
    /** {@code mvn verify}: the first few of the fixed {@link Seeds}. */
    QUICK,

    /** {@code mvn verify -Pall} and {@code .ci/run}: all fixed seeds. */
    FULL,

    /** {@code .ci/deep}: the largest sizes, and fresh seeds. */
    DEEP;

    public static final TestSize CURRENT =
            valueOf(System.getProperty("rtm.size", "quick").toUpperCase(Locale.ROOT));

    /** For a number that is no larger in the deep run. */
    public static int of(int quick, int full) {
        return of(quick, full, full);
    }

    public static int of(int quick, int full, int deep) {
        return switch (CURRENT) {
            case QUICK -> quick;
            case FULL -> full;
            case DEEP -> deep;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
