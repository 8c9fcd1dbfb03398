// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs one workload on all its targets in interleaved rounds: A B C A B C …, so that what disturbs the machine for a while
 * disturbs all alike. Windows that warm up are thrown away; beside each other one stands how many cores foreign processes took.
 */
final class RoundRunner {
    private static final Workload WARM_UP_WORKLOAD = new Pairs("warm-up", 64, 1);
    private static final int WARM_UP_ATTEMPTS_MAX = 4;
    private static final int WARM_UP_WINDOW_SECONDS = 5;

    /** A target is warm when the compilers of its servers and clients together use less than this share of a core. */
    private static final double QUIET_COMPILERS_CORES = 0.1;

    private final BenchmarkEnvironment stage;
    private final Bench.RunSettings runSettings;
    private final Samples samples;
    private final Set<String> warmedUpTargets = new HashSet<>();

    RoundRunner(BenchmarkEnvironment stage, Bench.RunSettings runSettings, Samples samples) {
        this.stage = stage;
        this.runSettings = runSettings;
        this.samples = samples;
    }

    void run(Workload workload, List<Target> targets) throws Exception {
        samples.removeWorkload(workload.name());
        Map<Target, Workload.Work> open = new LinkedHashMap<>();
        try {
            for (Target target : targets) {
                open(workload, target, open);
            }
            for (int round = 1; round <= runSettings.rounds(); round++) {
                for (Map.Entry<Target, Workload.Work> each : new ArrayList<>(open.entrySet())) {
                    measure(workload, each.getKey(), each.getValue(), round, open);
                }
            }
        } finally {
            for (Workload.Work work : open.values()) {
                work.close();
            }
        }
    }

    private void open(Workload workload, Target target, Map<Target, Workload.Work> open) {
        try {
            if (workload.warmUp().includesServers() && warmedUpTargets.add(target.name())) {
                warmUpTarget(target);
            }
            Workload.Work work = target.open(stage, workload);
            open.put(target, work);
            if (workload.warmUp().includesWorkload()) {
                warmUp(target, work);
            }
        } catch (Exception e) {
            recordFailure(workload, target, e, open);
        }
    }

    /**
     * Compiles the way through the server and through our clients, which a single client does not do in a short time. A server that is
     * still cold may refuse what is too much for it.
     */
    private void warmUpTarget(Target target) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try (Workload.Work work = target.open(stage, WARM_UP_WORKLOAD)) {
                warmUp(target, work);
                return;
            } catch (IllegalStateException e) {
                if (attempt == WARM_UP_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private void warmUp(Target target, Workload.Work work) throws Exception {
        new CompilerWarmUp(WARM_UP_WINDOW_SECONDS, runSettings.warmUpWindowsMax(), QUIET_COMPILERS_CORES)
                .run(target.name(), RoundRunner::ourProcesses, window -> work.measureWindow(WARM_UP_WINDOW_SECONDS));
    }

    private void measure(
            Workload workload, Target target, Workload.Work work, int round, Map<Target, Workload.Work> open) {
        try {
            Map<Measure, Double> values = measureWithForeignLoad(work);
            System.out.printf("%-16s %-14s round %d: %s%n", workload.name(), target.name(), round, format(values));
            samples.add(Sample.of(workload.name(), target.name(), round, values));
        } catch (Exception e) {
            recordFailure(workload, target, e, open);
        }
    }

    private Map<Measure, Double> measureWithForeignLoad(Workload.Work work) throws Exception {
        long startNanos = System.nanoTime();
        Set<Long> ownProcesses = ourProcesses();
        long foreignMillis = ProcessStatistics.machineBusyMillis() - ProcessStatistics.cpuMillisWithEnded(ownProcesses);
        Map<Measure, Double> values = new EnumMap<>(work.measureWindow(runSettings.seconds()));
        ownProcesses.addAll(ourProcesses());
        foreignMillis = ProcessStatistics.machineBusyMillis()
                - ProcessStatistics.cpuMillisWithEnded(ownProcesses)
                - foreignMillis;
        values.put(Measure.FOREIGN_CORES, Math.max(0, foreignMillis * 1e6 / (System.nanoTime() - startNanos)));
        return values;
    }

    private static Set<Long> ourProcesses() {
        Set<Long> pids =
                ProcessHandle.current().descendants().map(ProcessHandle::pid).collect(Collectors.toSet());
        pids.add(ProcessHandle.current().pid());
        return pids;
    }

    private void recordFailure(Workload workload, Target target, Exception cause, Map<Target, Workload.Work> open) {
        String kind = cause instanceof PeerDriver.NotPresentException ? "not present" : "void";
        String reason = kind + ": "
                + String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
        System.out.printf("%-16s %-14s %s: %s%n", workload.name(), target.name(), kind, cause.getMessage());
        samples.add(Sample.missing(workload.name(), target.name(), reason));
        Workload.Work work = open.remove(target);
        if (work != null) {
            try {
                work.close();
            } catch (Exception e) {
                System.out.println("and could not be closed: " + e.getMessage());
            }
        }
    }

    static String format(Map<Measure, Double> values) {
        return values.entrySet().stream()
                .map(entry -> entry.getKey().format(entry.getValue()))
                .collect(Collectors.joining(", "));
    }
}
