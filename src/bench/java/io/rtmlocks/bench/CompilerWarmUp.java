// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.Collection;
import java.util.function.Supplier;

/**
 * Repeats a window of load until the JIT compilers of some processes have little left to do.
 *
 * @param quietCores the warm-up ends after a window in which the compilers together used less than this share of a core
 */
record CompilerWarmUp(int windowSeconds, int windowsMax, double quietCores) {

    /** Applies load for {@code windowSeconds}. Windows are numbered from 0. */
    interface Load {
        void run(int window) throws Exception;
    }

    void run(String name, Supplier<Collection<Long>> processes, Load load) throws Exception {
        double cores = Double.MAX_VALUE;
        int windows = 0;
        for (; windows < windowsMax && cores >= quietCores; windows++) {
            Collection<Long> pids = processes.get();
            long compilerMillis = ProcessStatistics.compilerMillis(pids);
            load.run(windows);
            cores = (ProcessStatistics.compilerMillis(pids) - compilerMillis) / 1e3 / windowSeconds;
        }
        System.out.printf(
                "%s: after a warm-up of %d s, the compilers use %.2f cores%n", name, windows * windowSeconds, cores);
    }
}
