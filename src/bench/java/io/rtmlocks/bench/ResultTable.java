// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/** The median of each measure, and its ratio to that of the workload's first target. */
final class ResultTable {
    private ResultTable() {}

    static String write(Samples readings, Path file) throws IOException {
        List<String> lines = new ArrayList<>(List.of("| workload | target | median | ratio |", "|---|---|---|---|"));
        for (String workload : readings.workloads()) {
            List<String> targets = readings.targets(workload);
            for (String target : targets) {
                lines.addAll(rows(readings, workload, target, targets.get(0)));
            }
        }
        String text = String.join("\n", lines) + "\n";
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.writeString(file, text);
        return text;
    }

    private static List<String> rows(Samples readings, String workload, String target, String reference) {
        List<String> rows = new ArrayList<>();
        for (Measure measure : Measure.values()) {
            OptionalDouble ratio = readings.medianRatio(workload, target, reference, measure);
            String ratioText = ratio.isEmpty() || target.equals(reference)
                    ? ""
                    : String.format(Locale.ROOT, "%.2f", ratio.getAsDouble());
            readings.median(workload, target, measure)
                    .ifPresent(value -> rows.add(row(workload, target, measure.format(value), ratioText)));
        }
        String missing = readings.missingReason(workload, target);
        if (!missing.isEmpty()) {
            rows.add(row(workload, target, missing.replace("|", "/"), ""));
        }
        return rows;
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |";
    }
}
