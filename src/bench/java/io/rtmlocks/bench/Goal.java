// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/**
 * Something to reach.
 *
 * @param value what is held against the bound, in one round; NaN when something of it was not measured
 */
record Goal(String name, boolean atLeast, double limit, ToDoubleFunction<Samples.Round> value) {

    static Goal atLeast(double limit, String name, ToDoubleFunction<Samples.Round> value) {
        return new Goal(name, true, limit, value);
    }

    static Goal atMost(double limit, String name, ToDoubleFunction<Samples.Round> value) {
        return new Goal(name, false, limit, value);
    }

    /** @return the median over the rounds, empty when there is none that has all of it */
    OptionalDouble measured(Samples readings) {
        return readings.medianOverRounds(value);
    }

    boolean isMet(double measured) {
        return atLeast ? measured >= limit : measured <= limit;
    }

    String boundText() {
        return (atLeast ? "≥ " : "≤ ") + String.format(Locale.ROOT, limit == Math.rint(limit) ? "%.0f" : "%.2f", limit);
    }
}
