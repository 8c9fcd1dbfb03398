// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The failing seeds of a test, grouped by cause. */
final class SeedFailures {

    /** Names, numbers and lists, which differ between runs. */
    private static final Pattern DETAILS = Pattern.compile("\\S*[0-9]\\S*|[\\[{].*", Pattern.DOTALL);

    private static final int CAUSE_CHARACTERS_MAX = 120;
    private static final int CAUSE_FRAMES = 2;

    private final Map<String, List<Long>> seedsByCause = new TreeMap<>();
    private @Nullable Throwable firstFailure;

    void add(long seed, Throwable failure) {
        firstFailure = firstFailure == null ? failure : firstFailure;
        seedsByCause
                .computeIfAbsent(causeOf(failure), none -> new ArrayList<>())
                .add(seed);
    }

    /**
     * @param command repeats a seed
     * @throws AssertionError if a seed has failed. It lists the most frequent cause first.
     */
    void check(int runs, LongFunction<String> command) {
        if (firstFailure != null) {
            long failures = seedsByCause.values().stream().mapToLong(List::size).sum();
            String causes = seedsByCause.entrySet().stream()
                    .sorted(Comparator.comparing(each -> -each.getValue().size()))
                    .map(each -> "%n%s%n  seeds %s%n  %s"
                            .formatted(
                                    each.getKey(),
                                    each.getValue(),
                                    command.apply(each.getValue().get(0))))
                    .collect(Collectors.joining());
            throw new AssertionError(failures + " of " + runs + " seeds fail" + causes, firstFailure);
        }
    }

    /** The message without details. An error inside of the program also has the place where it began. */
    private static String causeOf(Throwable failure) {
        Throwable origin = failure;
        while (origin.getCause() != null) {
            origin = origin.getCause();
        }
        String message = origin.getClass().getSimpleName() + " "
                + DETAILS.matcher(String.valueOf(origin.getMessage())).replaceAll("#");
        String place = Stream.of(origin.getStackTrace())
                .filter(each -> each.getClassName().startsWith("io."))
                .limit(origin instanceof AssertionError ? 0 : CAUSE_FRAMES)
                .map(each -> " at " + each)
                .collect(Collectors.joining());
        return message.substring(0, Math.min(CAUSE_CHARACTERS_MAX, message.length())) + place;
    }
}
