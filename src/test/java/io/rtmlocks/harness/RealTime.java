// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

/** The only way for a test to sleep. To wait until something has happened, wait for that condition instead. */
public final class RealTime {

    private RealTime() {}

    /** For durations that are part of the scenario: the length of a measurement or an outage, or the pace of a client. */
    public static void sleepMillis(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }
}
