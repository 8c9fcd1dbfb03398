// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.Map;

/** A workload that starts new servers for each window, and decides itself how long the window is. */
interface FreshServersWorkload extends Workload {

    Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception;

    @Override
    default WarmUp warmUp() {
        return WarmUp.NOTHING;
    }

    @Override
    default Work open(BenchmarkEnvironment stage, Program program) {
        return seconds -> {
            try (Servers servers = program.launch()) {
                return measure(stage, servers);
            }
        };
    }
}
