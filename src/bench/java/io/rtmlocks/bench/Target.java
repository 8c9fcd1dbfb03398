// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.io.IOException;

/** Something that is measured. */
interface Target {
    String name();

    Workload.Work open(BenchmarkEnvironment stage, Workload workload) throws Exception;

    /** Servers that our clients talk to. */
    record ServiceTarget(Program program) implements Target {
        @Override
        public String name() {
            return program.name();
        }

        @Override
        public Workload.Work open(BenchmarkEnvironment stage, Workload workload) throws Exception {
            return workload.open(stage, program);
        }
    }

    /** Three nodes of another lock service, behind their driver. */
    record PeerTarget(String service, int nodes) implements Target {

        @Override
        public String name() {
            return nodes == 1 ? service : service + "-" + nodes;
        }

        @Override
        public Workload.Work open(BenchmarkEnvironment stage, Workload workload) throws IOException {
            PeerDriver process = stage.driver(name(), PeerDriver.command(service, nodes));
            return seconds -> process.window(workload.driverCommand(), seconds);
        }
    }
}
