// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.Map;

/** From the start of the process until it says that it serves. */
record StartUp(String name) implements FreshServersWorkload {

    @Override
    public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
        return Map.of(Measure.READY_MILLIS, servers.readyMillis());
    }
}
