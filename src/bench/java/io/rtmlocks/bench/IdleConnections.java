// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.List;
import java.util.Map;

/**
 * What clients cost that have logged in and do nothing: resident memory, after a full collection before and after they come, and
 * processor time. Each window has servers of its own, which have already seen clients come and go.
 */
record IdleConnections(String name, int connections) implements Workload {
    private static final int WARM_UP_CONNECTIONS = 500;

    @Override
    public boolean startsOwnServers() {
        return true;
    }

    @Override
    public Work open(BenchmarkEnvironment stage, Program program) {
        return seconds -> {
            try (Servers servers = program.launch()) {
                connectAndDisconnect(stage, servers);
                servers.collectGarbage();
                long before = ProcessStatistics.residentKib(servers.pids());
                FirstFailure failure = new FirstFailure();
                List<LoadSession> sessions =
                        stage.runOnEventLoop(() -> stage.login(servers.endpoints(), connections, failure));
                servers.collectGarbage();
                long after = ProcessStatistics.residentKib(servers.pids());
                double percent = IdleNodes.cpuPercent(stage, servers, seconds);
                failure.rethrow();
                stage.logOut(sessions);
                return Map.of(
                        Measure.KIB_PER_CONNECTION,
                        (after - before) / (double) connections,
                        Measure.CPU_PERCENT_PER_NODE,
                        percent);
            }
        };
    }

    private static void connectAndDisconnect(BenchmarkEnvironment stage, Servers servers) throws Exception {
        stage.logOut(
                stage.runOnEventLoop(() -> stage.login(servers.endpoints(), WARM_UP_CONNECTIONS, new FirstFailure())));
    }
}
