// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/**
 * The only differences from the previous release that {@link CompatibilitySuite} and {@link PreviousListingsSuite} accept. The first
 * comment of {@code src/test/resources/intended-breaks.yaml} describes the entries.
 */
record IntendedBreaks(List<Entry> entries) {

    private static final Path FILE = Path.of("src/test/resources/intended-breaks.yaml");
    private static final Pattern LATEST_STEPS = Pattern.compile("(?ms)^### Upgrading from .*?(?=^#{1,3} |\\z)");

    private static final Set<String> CHECKS = Set.of(
            "java",
            "sdk",
            "routes",
            "names",
            "django",
            "elements",
            "sdk-listings",
            "backend-listings",
            "page-listings",
            "django-listings");

    /**
     * @param step a passage of the upgrade step in the changelog
     * @param differences what the check reports; {@code *} stands for any text
     */
    record Entry(String check, String step, List<String> differences) {
        Entry {
            if (!CHECKS.contains(check) || step.isBlank() || differences.isEmpty()) {
                throw new IllegalArgumentException(
                        "An intended break needs a step, differences, and one of the checks " + CHECKS + ": " + step);
            }
        }
    }

    static IntendedBreaks ofProject() throws IOException {
        return parse(Files.readString(FILE));
    }

    static IntendedBreaks parse(String yaml) {
        JsonArray list = new JsonArray(new Yaml().<List<?>>load(yaml));
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < list.size(); i++) {
            JsonObject entry = list.getJsonObject(i);
            List<String> differences = entry.getJsonArray("differences", JsonArray.of()).stream()
                    .map(String.class::cast)
                    .toList();
            entries.add(new Entry(entry.getString("check", ""), entry.getString("step", ""), differences));
        }
        return new IntendedBreaks(entries);
    }

    /** The steps that the changelog's first section "Upgrading from" lacks. Line breaks do not matter. */
    List<String> stepsMissingFrom(String changelog) {
        String section = LATEST_STEPS
                .matcher(changelog)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        return entries.stream()
                .map(Entry::step)
                .filter(step -> !inOneLine(section).contains(inOneLine(step)))
                .toList();
    }

    private static String inOneLine(String text) {
        return text.strip().replaceAll("\\s+", " ");
    }

    /** Describes each difference that is not intended, and each intended one that the check has not found. */
    List<String> problemsIn(String check, List<String> found) {
        List<String> intended = entries.stream()
                .filter(entry -> entry.check.equals(check))
                .flatMap(entry -> entry.differences.stream())
                .toList();
        Stream<String> unintended = found.stream()
                .filter(difference -> intended.stream().noneMatch(pattern -> matches(pattern, difference)))
                .map(difference -> "not intended: " + difference);
        Stream<String> outdated = intended.stream()
                .filter(pattern -> found.stream().noneMatch(difference -> matches(pattern, difference)))
                .map(pattern -> "listed, but not found: " + pattern);
        return Stream.concat(unintended, outdated).toList();
    }

    private static boolean matches(String pattern, String difference) {
        String regex = Stream.of(inOneLine(pattern).split("\\*", -1))
                .map(Pattern::quote)
                .collect(joining(".*"));
        return Pattern.compile(regex, Pattern.DOTALL)
                .matcher(inOneLine(difference))
                .matches();
    }

    void assertExactly(String check, List<String> found) {
        List<String> problems = problemsIn(check, found);
        assertThat(problems)
                .withFailMessage("The check %s disagrees with %s:%n%s", check, FILE, String.join("\n", problems))
                .isEmpty();
    }
}
