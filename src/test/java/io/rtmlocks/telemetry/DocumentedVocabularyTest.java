// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The tables in metrics.md and logs.md equal {@link Metric}, {@link Label} and {@link LogEvent}. {@code -Drtm.docs.rewrite=true} rewrites
 * the tables.
 */
class DocumentedVocabularyTest {
    private static final String TABLE_SEPARATOR = "|---|";

    @Test
    void metrics_matchDocumentation() throws IOException {
        compareTables(
                "reference/metrics.md",
                metricRows("gauge"),
                metricRows("counter"),
                metricRows("histogram"),
                ProcessMetric.documented().stream().map(ProcessMetric::line).toList(),
                Stream.of(Label.values()).map(DocumentedVocabularyTest::row).toList());
    }

    @Test
    void logEvents_matchDocumentation() throws IOException {
        compareTables(
                "reference/logs.md", eventRows("ERROR"), eventRows("WARN"), eventRows("INFO"), eventRows("DEBUG"));
    }

    @Test
    void everyMetricAndEvent_hasATable() {
        assertThat(Stream.of(Metric.values()).map(ProcessMetric::prometheusTypeOf))
                .isSubsetOf("gauge", "counter", "histogram");
        assertThat(Stream.of(LogEvent.values()).map(event -> event.level().toString()))
                .isSubsetOf("ERROR", "WARN", "INFO", "DEBUG");
    }

    private static List<String> eventRows(String level) {
        return Stream.of(LogEvent.values())
                .filter(event -> event.level().toString().equals(level))
                .map(event -> row("`" + event.eventName() + "`", event.message()))
                .toList();
    }

    private static List<String> metricRows(String type) {
        return Stream.of(Metric.values())
                .filter(metric -> ProcessMetric.prometheusTypeOf(metric).equals(type))
                .map(DocumentedVocabularyTest::row)
                .toList();
    }

    private static String row(Metric metric) {
        String labels = metric.labels().stream().map(Label::prometheusName).collect(Collectors.joining(","));
        return row("`" + metric.prometheusName() + (labels.isEmpty() ? "" : "{" + labels + "}") + "`", metric.help());
    }

    private static String row(Label label) {
        String metrics = Stream.of(Metric.values())
                .filter(metric -> metric.labels().contains(label))
                .map(metric -> "`" + metric.prometheusName() + "`")
                .collect(Collectors.joining(" "));
        return row("`" + label.prometheusName() + "`", metrics, String.join(" ", label.allowedValues()));
    }

    private static String row(String... cells) {
        return Arrays.stream(cells).collect(Collectors.joining(" | ", "| ", " |"));
    }

    /** @param tables the expected rows of each table of the page, in their order */
    @SafeVarargs
    private static void compareTables(String page, List<String>... tables) throws IOException {
        Path file = Path.of("src/docs", page);
        List<String> actual = Files.readAllLines(file);
        List<String> expected = new ArrayList<>();
        int tableIndex = 0;
        for (String line : actual) {
            boolean isRow = line.startsWith("| `");
            if (!isRow) {
                expected.add(line);
            }
            if (line.startsWith(TABLE_SEPARATOR)) {
                expected.addAll(tables[tableIndex++]);
            }
        }
        assertThat(tableIndex).as("tables in " + file).isEqualTo(tables.length);
        if (Boolean.getBoolean("rtm.docs.rewrite")) {
            Files.write(file, expected);
        } else {
            assertThat(actual)
                    .as(file + " (-Drtm.docs.rewrite=true rewrites it)")
                    .isEqualTo(expected);
        }
    }
}
