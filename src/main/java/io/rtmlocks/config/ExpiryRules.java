// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import io.rtmlocks.lock.model.ExpirySettings;
import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.wire.LockPath;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the setting {@code expiry.channels}. A time needs its unit, because a number that was meant as days would delete data early. */
final class ExpiryRules {

    static final ValueRule RULE = new ValueRule(
            "CHANNEL=TIME, such as lesson-*=30d, with a time from 10s to 3650d and without a lock's name",
            text -> parse(text).isPresent(),
            text -> text,
            false);

    private static final Duration TIME_MIN = Duration.ofSeconds(10);
    private static final Duration TIME_MAX = Duration.ofDays(3_650);

    private ExpiryRules() {}

    /** @return null for an empty list. The rules are sorted, so that nodes which list them in different orders agree */
    static @Nullable ExpirySettings read(String list) {
        List<ExpirySettings.Rule> rules = ValueRule.splitList(list).stream()
                .map(text -> parse(text).orElseThrow())
                .distinct()
                .sorted(Comparator.comparing(ExpirySettings.Rule::toString))
                .toList();
        return rules.isEmpty() ? null : new ExpirySettings(rules, true);
    }

    private static Optional<ExpirySettings.Rule> parse(String text) {
        int equals = text.lastIndexOf('=');
        String pattern = text.substring(0, Math.max(0, equals)).strip();
        String time = text.substring(equals + 1).strip();
        if (!ValueRule.CHANNEL_PATTERN.condition().test(pattern)
                || LockPath.split(pattern).size() > 1
                || time.matches("\\d*")) {
            return Optional.empty();
        }
        return ValueRule.parseDuration(time, ChronoUnit.SECONDS)
                .filter(duration -> duration.compareTo(TIME_MIN) >= 0 && duration.compareTo(TIME_MAX) <= 0)
                .map(duration -> new ExpirySettings.Rule(Glob.parse(pattern), duration.toMillis()));
    }
}
