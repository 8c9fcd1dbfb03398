// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks;

/**
 * How many seeds or rounds a randomized test runs. {@code mvn verify} runs a prefix of the fixed seeds. The full run, {@code mvn verify
 * -Pall} or {@code -Drtm.all=true}, runs them all. {@code test-size.js} does the same for the SDK's tests.
 */
public final class TestSize {

    /** An assertion that rare cases were reached holds only in the full run. */
    public static final boolean IS_FULL = Boolean.getBoolean("rtm.all");

    private TestSize() {}

    public static int of(int quick, int full) {
        return IS_FULL ? full : quick;
    }
}
