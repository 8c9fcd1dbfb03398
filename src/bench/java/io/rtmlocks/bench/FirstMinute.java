// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.EnumMap;
import java.util.Map;

/** The workload {@code pairs-64} for one minute, from the moment at which the nodes are ready. The JVM compiles for most of that time. */
final class FirstMinute {
    private static final Pairs PAIRS = new Pairs("first minute", 64, 1);
    private static final int SECONDS = 60;

    private FirstMinute() {}

    /** All nodes are new. */
    record OfNewCluster(String name) implements FreshServersWorkload {
        @Override
        public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
            return measureMinute(stage, servers);
        }
    }

    /** One node of a warm cluster has just been restarted, and has its share of the clients. */
    record OfRestartedNode(String name) implements Workload {
        @Override
        public Work open(BenchmarkEnvironment stage, Program program) throws Exception {
            Servers servers = stage.servers(program);
            return seconds -> {
                servers.restart(0);
                return measureMinute(stage, servers);
            };
        }

        @Override
        public WarmUp warmUp() {
            return WarmUp.SERVERS;
        }
    }

    private static Map<Measure, Double> measureMinute(BenchmarkEnvironment stage, Servers servers) throws Exception {
        long compilerMillis = ProcessStatistics.compilerMillis(servers.pids());
        try (Workload.Work work = SocketWork.open(stage, servers, PAIRS.clients(), PAIRS.script())) {
            Map<Measure, Double> values = new EnumMap<>(work.measureWindow(SECONDS));
            values.put(
                    Measure.COMPILER_SECONDS,
                    (ProcessStatistics.compilerMillis(servers.pids()) - compilerMillis) / 1e3);
            values.put(Measure.READY_MILLIS, servers.readyMillis());
            values.put(Measure.NODE_RSS_MIB, servers.residentMibPerNode());
            return values;
        }
    }
}
