// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static io.rtmlocks.client.AcquireOptions.EXISTING;

import io.rtmlocks.client.AcquireOptions;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Draws arguments as ordinary programs bring them. Two instances with the same seed draw the same arguments, one in a loose form and one in
 * the clean form that it stands for. Some loose values stand for nothing, and must be refused.
 */
final class LooseValues {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    private final SplittableRandom random;
    private final boolean isLoose;
    private boolean isInvalid;

    LooseValues(long seed, boolean isLoose) {
        this.random = new SplittableRandom(seed);
        this.isLoose = isLoose;
    }

    /** Whether one of the values so far has no clean form. */
    boolean isInvalid() {
        return isInvalid;
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private <T> T draw(T clean, List<T> equivalent, List<T> invalid) {
        if (!invalid.isEmpty() && oneIn(10)) {
            isInvalid = true;
            return pick(invalid);
        }
        T loose = pick(equivalent);
        return isLoose ? loose : clean;
    }

    String name(String clean) {
        return draw(clean, List.of(clean), Arrays.asList(null, "", "_admin", clean + "\n", "\ud83c", "é".repeat(129)));
    }

    /** Null and a null option stand for none. Throws for a time that the options refuse themselves. */
    AcquireOptions options(AcquireOptions base) {
        if (oneIn(10)) {
            return isLoose ? null : EXISTING;
        }
        AcquireOptions options = sometimes(base, AcquireOptions::ttl, this::seconds);
        options = sometimes(options, AcquireOptions::maxHold, this::seconds);
        options = sometimes(options, oneIn(2) ? AcquireOptions::keep : AcquireOptions::minHold, this::seconds);
        options = sometimes(options, AcquireOptions::note, this::note);
        options = sometimes(options, AcquireOptions::timeout, this::timeout);
        return isLoose
                ? options.onWaiting(null)
                        .onWanted(null)
                        .onEnding(null)
                        .usedBy(null)
                        .usedUntil(null)
                : options;
    }

    private <T> AcquireOptions sometimes(
            AcquireOptions options, BiFunction<AcquireOptions, T, AcquireOptions> option, Supplier<T> value) {
        if (oneIn(3)) {
            return option.apply(options, value.get());
        }
        return isLoose ? option.apply(options, null) : options;
    }

    Duration seconds() {
        Duration clean = Duration.ofSeconds(random.nextInt(1, 60));
        return draw(
                clean,
                List.of(clean, clean.plusMillis(999)),
                List.of(clean.negated(), FOREVER, Duration.ofMillis(Long.MAX_VALUE)));
    }

    private Duration timeout() {
        return oneIn(2)
                ? draw(Duration.ZERO, List.of(Duration.ofNanos(1), Duration.ofSeconds(Long.MIN_VALUE)), List.of())
                : draw(Duration.ofDays(1), List.of(FOREVER, Duration.ofMillis(Long.MAX_VALUE)), List.of());
    }

    String note() {
        String party = "🎉".repeat(199);
        return draw(party + "\ufffd", List.of(party + "\ud83c"), List.of(party + "!!", "x".repeat(100_000)));
    }

    private Object integer(long clean) {
        return draw(
                clean,
                List.<Object>of((int) clean, (double) clean, BigDecimal.valueOf(clean * 10, 1), new AtomicLong(clean)),
                List.<Object>of(Double.NaN, clean + 0.5, true, List.of(clean)));
    }

    /** The fields of a guarded write, or of a guarded removal of one key. */
    Map<String, Object> write(String channel, String lockName) {
        Map<String, Object> item = new HashMap<>();
        item.put("key", integer(random.nextInt(3)));
        String value = "v" + random.nextInt(100);
        item.put(
                "value", draw(value, List.<Object>of(new StringBuilder(value)), List.<Object>of(7, new byte[1], item)));
        item.put(field("revision", "rev", "revison"), integer(oneIn(5) ? 0 : -1));
        Map<String, Object> fields = new HashMap<>();
        fields.put("channel", name(channel));
        fields.put(field("lockName", "lock", "lock_name", "lockNmae"), name(lockName));
        fields.put(
                field("data", "keys", "Data"),
                draw(
                        List.of(item),
                        List.<Object>of(new ArrayDeque<>(List.of(item)), new Object[] {item}),
                        Arrays.<Object>asList(null, item, "1", List.of(), List.of("1"), new Object[1])));
        if (isLoose) {
            fields.put("channelType", null);
            fields.put("mode", null);
            fields.put("addTimeStamp", true);
        }
        return fields;
    }

    private String field(String clean, String... misspelt) {
        return draw(clean, List.of(clean), List.of(misspelt));
    }
}
