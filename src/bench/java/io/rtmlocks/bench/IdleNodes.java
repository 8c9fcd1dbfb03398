// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.Map;

/** What nodes cost that nobody uses. */
record IdleNodes(String name) implements Workload {
    private static final double SECONDS_MIN = 10;

    @Override
    public Work open(BenchmarkEnvironment stage, Program program) throws Exception {
        Servers servers = stage.servers(program);
        return seconds -> Map.of(Measure.CPU_PERCENT_PER_NODE, cpuPercent(stage, servers, seconds));
    }

    /** Of a core, each. */
    static double cpuPercent(BenchmarkEnvironment stage, Servers servers, double seconds) throws Exception {
        long before = ProcessStatistics.cpuMillis(servers.pids());
        long startNanos = System.nanoTime();
        stage.idle(Math.max(seconds, SECONDS_MIN));
        double millis = (System.nanoTime() - startNanos) / 1e6;
        double usedMillis = ProcessStatistics.cpuMillis(servers.pids()) - before;
        return 100 * usedMillis / millis / servers.pids().size();
    }
}
