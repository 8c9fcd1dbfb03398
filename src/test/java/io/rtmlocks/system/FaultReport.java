// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import java.util.ArrayList;
import java.util.List;

/** The measurements of a fault run as a table, and its findings. */
final class FaultReport {

    private static final int FINDING_CHARS_MAX = 4_000;

    final List<Long> failoverMillis = new ArrayList<>();
    final List<Long> majorityServesAfterMillis = new ArrayList<>();
    final List<Long> minorityRefusesAfterMillis = new ArrayList<>();
    int rollingLocksLost;
    int rollingDefiniteErrors;

    private final List<String> findings = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    /** Adds violations, and a line with their number. */
    void addFindings(String label, List<String> newFindings) {
        addLine(label, String.valueOf(newFindings.size()), "0");
        findings.addAll(newFindings);
    }

    void addFigures() {
        addLine(
                "fail-over after SIGKILL, max of " + failoverMillis.size(),
                percentileMillis(failoverMillis, 1),
                "4000 ms");
        addLine("fail-over after SIGKILL, median", percentileMillis(failoverMillis, 0.5), "1500 ms");
        addLine(
                "cut: the majority serves, max of " + majorityServesAfterMillis.size(),
                percentileMillis(majorityServesAfterMillis, 1),
                "5000 ms");
        addLine(
                "cut: the minority refuses, max of " + minorityRefusesAfterMillis.size(),
                percentileMillis(minorityRefusesAfterMillis, 1),
                "4000 ms");
        addLine("rolling restart: locks lost", String.valueOf(rollingLocksLost), "0");
        addLine("rolling restart: definite errors", String.valueOf(rollingDefiniteErrors), "0");
    }

    void addLine(String label, String measured, String target) {
        lines.add("%-46s %12s   %s".formatted(label, measured, target));
    }

    private static String percentileMillis(List<Long> values, double percentile) {
        if (values.isEmpty()) {
            return "-";
        }
        List<Long> sorted = values.stream().sorted().toList();
        return sorted.get((int) Math.ceil(percentile * sorted.size()) - 1) + " ms";
    }

    String table() {
        return "%-46s %12s   %s%n%s".formatted("", "measured", "target", String.join(System.lineSeparator(), lines));
    }

    List<String> findings() {
        return List.copyOf(findings);
    }

    List<String> shortenedFindings() {
        return findings.stream()
                .map(each -> each.length() <= FINDING_CHARS_MAX ? each : each.substring(0, FINDING_CHARS_MAX) + "…")
                .toList();
    }
}
