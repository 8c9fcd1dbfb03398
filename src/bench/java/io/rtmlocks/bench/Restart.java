// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.List;
import java.util.Map;

/** From the start of a process whose disk holds locks until it says that it serves. The process before was killed. */
record Restart(String name, int channels, int locksPerChannel) implements Workload {

    @Override
    public WarmUp warmUp() {
        return WarmUp.NOTHING;
    }

    @Override
    public Work open(BenchmarkEnvironment stage, Program program) throws Exception {
        Servers servers = program.launch();
        List<LoadSession> holders = new HeldLocks(name, channels, locksPerChannel).acquireLocks(stage, servers);
        return new Work() {
            @Override
            public Map<Measure, Double> measureWindow(double seconds) throws Exception {
                servers.restart();
                return Map.of(Measure.READY_MILLIS, servers.readyMillis());
            }

            @Override
            public void close() throws Exception {
                servers.close();
                stage.logOut(holders);
            }
        };
    }
}
