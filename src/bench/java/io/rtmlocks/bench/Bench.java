// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The yardstick: runs the workloads, keeps the readings in {@code target/bench/readings.tsv}, and prints the table that follows
 * from all of them. See src/bench/README.md.
 *
 * <pre>Bench [fast|full|table] [only=WORKLOAD,…] [targets=TARGET,…] [rounds=N] [seconds=S] [out=DIRECTORY] [NAME=BUILD …]</pre>
 *
 * {@code own=BUILD} selects the build to measure, by default target/rtm-locks.jar. Any other NAME adds a build to compare with, as the
 * targets NAME (one node), NAME-disk, NAME-3-disk and so on. A build is a jar, a class path, or the folder of an unpacked archive.
 */
public final class Bench {

    /** How long and how often. A warm-up ends when the JVMs' compilers are quiet, or after {@code warmUpWindowsMax} windows. */
    record RunSettings(int rounds, double seconds, int warmUpWindowsMax) {
        static final RunSettings FAST = new RunSettings(3, 2, 6);
        static final RunSettings FULL = new RunSettings(5, 4, 60);
    }

    private final Map<String, String> options = new LinkedHashMap<>();
    private final Map<String, String> builds = new LinkedHashMap<>(Map.of("own", "target/rtm-locks.jar"));
    private RunSettings runSettings = RunSettings.FAST;
    private boolean tableOnly;

    private Bench(String[] arguments) {
        for (String argument : arguments) {
            int equals = argument.indexOf('=');
            if (equals < 0) {
                selectMode(argument);
            } else if (List.of("only", "targets", "rounds", "seconds", "out").contains(argument.substring(0, equals))) {
                options.put(argument.substring(0, equals), argument.substring(equals + 1));
            } else {
                builds.put(argument.substring(0, equals), argument.substring(equals + 1));
            }
        }
        runSettings = new RunSettings(
                Integer.parseInt(options.getOrDefault("rounds", String.valueOf(runSettings.rounds()))),
                Double.parseDouble(options.getOrDefault("seconds", String.valueOf(runSettings.seconds()))),
                runSettings.warmUpWindowsMax());
    }

    private void selectMode(String argument) {
        switch (argument) {
            case "fast" -> runSettings = RunSettings.FAST;
            case "full" -> runSettings = RunSettings.FULL;
            case "table" -> tableOnly = true;
            default -> throw new IllegalArgumentException(argument + ": neither fast, full, table nor NAME=VALUE");
        }
    }

    public static void main(String[] arguments) throws Exception {
        new Bench(arguments).run();
        System.exit(0);
    }

    private void run() throws Exception {
        Path directory = Path.of(options.getOrDefault("out", "target/bench"));
        Samples readings = Samples.load(directory.resolve("readings.tsv"));
        if (!tableOnly) {
            measure(readings, directory);
        }
        System.out.println(ResultTable.write(readings, directory.resolve("table.md")));
    }

    private void measure(Samples readings, Path directory) throws Exception {
        List<String> only = selectedNames("only");
        WorkloadPlan catalogue = new WorkloadPlan(builds, only);
        catalogue.checkNames(only, selectedNames("targets"));
        try (BenchmarkEnvironment stage = new BenchmarkEnvironment()) {
            RoundRunner rounds = new RoundRunner(stage, runSettings, readings);
            for (Workload workload : catalogue.workloads()) {
                if (only.isEmpty() || only.contains(workload.name())) {
                    rounds.run(workload, catalogue.targets(workload, selectedNames("targets")));
                    readings.save(directory.resolve("readings.tsv"));
                }
            }
        }
    }

    private List<String> selectedNames(String option) {
        return options.containsKey(option) ? Arrays.asList(options.get(option).split(",")) : List.of();
    }
}
