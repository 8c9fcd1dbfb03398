// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

/** An exponentially decaying sum: after one time constant, an amount counts for about a third. Not thread-safe. */
final class FadingSum {

    private final double timeConstantMillis;
    private double value;
    private long atMillis;

    FadingSum(long timeConstantMillis, long nowMillis) {
        this.timeConstantMillis = (double) timeConstantMillis;
        this.atMillis = nowMillis;
    }

    double at(long nowMillis) {
        if (nowMillis > atMillis) {
            value *= Math.exp((atMillis - nowMillis) / timeConstantMillis);
            atMillis = nowMillis;
        }
        return value;
    }

    void add(double amount, long nowMillis) {
        value = at(nowMillis) + amount;
    }

    void raiseTo(double minimum, long nowMillis) {
        value = Math.max(at(nowMillis), minimum);
    }
}
