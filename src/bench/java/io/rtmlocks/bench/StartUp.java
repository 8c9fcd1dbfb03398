// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.Map;

/** From the start of the process until it says that it serves. */
record StartUp(String name) implements FreshServersWorkload {

    @Override
    public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
        return Map.of(Measure.READY_MILLIS, servers.readyMillis());
    }

    /** One node of an idle cluster is stopped, and started again on its data folder. */
    record OfRestartedNode(String name) implements FreshServersWorkload {
        @Override
        public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
            Usage.awaitBalance(stage, servers);
            servers.restart(0);
            return Map.of(Measure.READY_MILLIS, servers.readyMillis());
        }
    }
}
