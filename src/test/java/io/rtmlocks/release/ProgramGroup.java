// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/**
 * Tests of one release that run together, as listed in {@code src/test/resources/released-programs}.
 *
 * @param name {@code VERSION/GROUP}
 * @param tests Java classes below {@code io.rtmlocks}, and files in {@code src/test/js}
 * @param excluded the names of test cases that are not run
 */
record ProgramGroup(
        String name,
        String commit,
        List<String> tests,
        Set<String> excluded,
        List<Replacement> replacements,
        List<Difference> differences) {

    /** Adapts a file in {@code src/test} to a change of something that is not a stable interface. */
    record Replacement(String file, String text, String by) {}

    /** A test that has to fail, because it expects the wrong result that {@code corrects} describes. */
    record Difference(String test, String failure, String corrects) {
        Difference {
            if (test.isBlank() || failure.isBlank() || corrects.isBlank()) {
                throw new IllegalArgumentException("A difference needs test, failure and corrects: " + test);
            }
        }

        boolean explains(TestResult result) {
            return result.name().contains(test) && result.failure().contains(failure);
        }
    }

    static List<ProgramGroup> readAll() throws IOException {
        List<ProgramGroup> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/released-programs"))) {
            for (Path file : files.sorted().toList()) {
                String version = file.getFileName().toString().replace(".yaml", "");
                JsonObject release = new JsonObject(new Yaml().<Map<String, Object>>load(Files.readString(file)));
                JsonObject groups = release.getJsonObject("groups");
                for (String name : groups.fieldNames()) {
                    all.add(parse(version + "/" + name, release.getString("commit"), groups.getJsonObject(name)));
                }
            }
        }
        return all;
    }

    private static ProgramGroup parse(String name, String commit, JsonObject group) {
        return new ProgramGroup(
                name,
                commit,
                List.of(group.getString("tests").split("\\s+")),
                group.getJsonObject("excluded", JsonObject.of()).fieldNames(),
                entries(group, "replacements")
                        .map(entry -> new Replacement(
                                entry.getString("file"), entry.getString("text"), entry.getString("by")))
                        .toList(),
                entries(group, "differences")
                        .map(entry -> new Difference(
                                entry.getString("test", ""),
                                entry.getString("failure", ""),
                                entry.getString("corrects", "")))
                        .toList());
    }

    private static Stream<JsonObject> entries(JsonObject group, String key) {
        JsonArray list = group.getJsonArray(key, JsonArray.of());
        return IntStream.range(0, list.size()).mapToObj(list::getJsonObject);
    }

    /** Describes each unexpected failure, each difference that did not occur, and each class or file in which no test ran. */
    List<String> problemsIn(List<TestResult> results) {
        List<String> problems = new ArrayList<>();
        for (TestResult result : results) {
            if (!result.failure().isEmpty() && differences.stream().noneMatch(each -> each.explains(result))) {
                problems.add(result.name() + " failed: " + result.failure());
            }
        }
        for (Difference difference : differences) {
            if (results.stream().noneMatch(difference::explains)) {
                problems.add(difference.test() + " no longer fails with: " + difference.failure());
            }
        }
        for (String test : tests) {
            if (results.stream().noneMatch(result -> result.name().startsWith(test))) {
                problems.add(test + " ran no test");
            }
        }
        return problems;
    }

    @Override
    public String toString() {
        return name;
    }
}
