// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.Map;

/** One kind of work, the same for every target. */
interface Workload {

    String name();

    /** Makes all ready that is not to be measured. The caller closes what it gets. */
    Work open(BenchmarkEnvironment stage, Program program) throws Exception;

    /** What is warmed up before the first window. */
    enum WarmUp {
        /** Each window starts servers of its own. */
        NOTHING,
        SERVERS,
        /** For targets that have no locks. */
        WORKLOAD,
        SERVERS_AND_WORKLOAD;

        boolean includesServers() {
            return this == SERVERS || this == SERVERS_AND_WORKLOAD;
        }

        boolean includesWorkload() {
            return this == WORKLOAD || this == SERVERS_AND_WORKLOAD;
        }
    }

    default WarmUp warmUp() {
        return WarmUp.SERVERS_AND_WORKLOAD;
    }

    /** The same for the driver of a foreign peer, in the words of its contract; empty when it has none. */
    default String driverCommand() {
        return "";
    }

    /** Work on one target, at rest between its windows. */
    interface Work extends AutoCloseable {

        /** @throws Exception when anything was refused or lost: such a window is void */
        Map<Measure, Double> measureWindow(double seconds) throws Exception;

        @Override
        default void close() throws Exception {}
    }
}
