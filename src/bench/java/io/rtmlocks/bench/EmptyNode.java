// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.List;
import java.util.Map;

/** What nodes use that have no clients. The window lasts a minute, so that it includes the collection of an idle heap. */
record EmptyNode(String name) implements FreshServersWorkload {

    private static final int SETTLE_SECONDS = 30;
    private static final int SECONDS = 60;

    @Override
    public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
        List<Long> pids = servers.pids();
        stage.idle(SETTLE_SECONDS);
        long cpuBefore = ProcessStatistics.cpuMillis(pids);
        long compilerBefore = ProcessStatistics.compilerMillis(pids);
        stage.idle(SECONDS);
        return Map.of(
                Measure.CPU_PERCENT_PER_NODE,
                (ProcessStatistics.cpuMillis(pids) - cpuBefore) / 10.0 / SECONDS / pids.size(),
                Measure.COMPILER_SECONDS,
                (ProcessStatistics.compilerMillis(pids) - compilerBefore) / 1e3,
                Measure.THREADS_PER_NODE,
                ProcessStatistics.threads(pids) / (double) pids.size(),
                Measure.NODE_RSS_MIB,
                servers.residentMibPerNode());
    }
}
