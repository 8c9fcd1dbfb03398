// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code expiry.channels}: which unused channels are removed, and when.
 *
 * @param isAgreed whether all nodes have exactly these rules. If not, these are the rules that they share, and nothing expires
 */
public record ExpirySettings(List<Rule> rules, boolean isAgreed) {

    /** Channels whose name matches the pattern expire when they have been unused for this long. Of several rules, the longest applies. */
    public record Rule(Glob channels, long unusedMillis) {

        /** The rule in the syntax of the setting. */
        @Override
        public String toString() {
            return channels + "=" + TimeUnit.MILLISECONDS.toSeconds(unusedMillis) + "s";
        }
    }

    /** Merges the settings of two nodes. Null stands for no rules. */
    public static @Nullable ExpirySettings common(@Nullable ExpirySettings one, @Nullable ExpirySettings other) {
        if (one == null || other == null) {
            return null;
        }
        List<Rule> shared = one.rules.stream().filter(other.rules::contains).toList();
        boolean isAgreed = one.isAgreed && Objects.equals(one, other);
        return shared.isEmpty() ? null : new ExpirySettings(shared, isAgreed);
    }
}
