// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All readings, and what follows from them: medians, and medians of the ratios within rounds. */
final class Samples {
    private final List<Sample> samples = new ArrayList<>();

    static Samples load(Path file) throws IOException {
        Samples loaded = new Samples();
        if (Files.exists(file)) {
            Files.readAllLines(file).stream().map(Sample::parse).forEach(loaded::add);
        }
        return loaded;
    }

    void save(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, samples.stream().map(Sample::toLine).toList());
    }

    void add(Sample reading) {
        samples.add(reading);
    }

    /** Forgets what an earlier run measured with this workload. */
    void removeWorkload(String workload) {
        samples.removeIf(reading -> reading.workload().equals(workload));
    }

    Set<String> workloads() {
        Set<String> names = new TreeSet<>();
        samples.forEach(reading -> names.add(reading.workload()));
        return names;
    }

    /** In the order in which they were measured. */
    List<String> targets(String workload) {
        return samples.stream()
                .filter(reading -> reading.workload().equals(workload))
                .map(Sample::target)
                .distinct()
                .toList();
    }

    /** @return why there are no values, or an empty string */
    String missingReason(String workload, String target) {
        return of(workload, target)
                .map(Sample::missing)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
    }

    OptionalDouble median(String workload, String target, Measure measure) {
        return median(List.copyOf(byRound(workload, target, measure).values()));
    }

    /** The median of the ratios within each round. Rounds without a ratio do not count. */
    OptionalDouble medianRatio(String workload, String target, String reference, Measure measure) {
        Map<Integer, Double> references = byRound(workload, reference, measure);
        return median(byRound(workload, target, measure).entrySet().stream()
                .map(round -> round.getValue() / references.getOrDefault(round.getKey(), Double.NaN))
                .filter(Double::isFinite)
                .toList());
    }

    private Map<Integer, Double> byRound(String workload, String target, Measure measure) {
        return of(workload, target)
                .filter(reading -> reading.values().containsKey(measure))
                .collect(Collectors.toMap(
                        Sample::round, reading -> reading.values().get(measure)));
    }

    private Stream<Sample> of(String workload, String target) {
        return samples.stream()
                .filter(reading ->
                        reading.workload().equals(workload) && reading.target().equals(target));
    }

    static OptionalDouble median(List<Double> values) {
        if (values.isEmpty()) {
            return OptionalDouble.empty();
        }
        List<Double> sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return OptionalDouble.of(
                sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2);
    }
}
