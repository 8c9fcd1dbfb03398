// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The slow links and disks with which a cluster must still fail over in time. */
public final class Latencies {

    /** In each direction: half of the longest round trip that a cluster allows. */
    private static final int NETWORK_MILLIS_MAX = 50;

    private static final int DISK_MILLIS_MAX = 100;

    private Latencies() {}

    public static void draw(SplittableRandom random, Network network, Stream<SimulatedProcess> processes) {
        network.setLatency(random.nextInt(NETWORK_MILLIS_MAX + 1));
        processes.forEachOrdered(process -> process.setDiskLatency(random.nextInt(DISK_MILLIS_MAX + 1)));
    }
}
