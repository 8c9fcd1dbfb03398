// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A metric of the process, which Micrometer provides and metrics.md lists. */
public record ProcessMetric(String prometheusName, String prometheusType, String line) {

    /** The type in Prometheus of a metric of the service. */
    public static String prometheusTypeOf(Metric metric) {
        return Label.lowerCaseName(metric.kind()).replace("long_", "");
    }

    public static List<ProcessMetric> documented() {
        try {
            return Files.readAllLines(Path.of("src/docs/reference/metrics.md")).stream()
                    .filter(line -> line.matches("\\| `(jvm|process|system)_.*"))
                    .map(line -> new ProcessMetric(line.split("[ |`]+")[1], line.split("[ |`]+")[2], line))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
