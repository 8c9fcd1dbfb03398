// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.io.IOException;

/** Something that is measured. */
interface Target {
    String name();

    Workload.Work open(BenchmarkEnvironment stage, Workload workload) throws Exception;

    /** The more processes share the work, the longer the warm-up takes. */
    int processes();

    /** Servers that our clients talk to. */
    record ServiceTarget(Program program) implements Target {
        @Override
        public String name() {
            return program.name();
        }

        @Override
        public int processes() {
            return program.processes();
        }

        @Override
        public Workload.Work open(BenchmarkEnvironment stage, Workload workload) throws Exception {
            return workload.open(stage, program);
        }
    }

    /** Three nodes of another lock service, behind their driver. */
    record PeerTarget(String service) implements Target {
        @Override
        public String name() {
            return service + "-" + processes();
        }

        @Override
        public int processes() {
            return 3;
        }

        @Override
        public Workload.Work open(BenchmarkEnvironment stage, Workload workload) throws IOException {
            PeerDriver process = stage.driver(name(), PeerDriver.command(service, processes()));
            return seconds -> process.window(workload.driverCommand(), seconds);
        }
    }
}
