// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/** Makes disks, links and processors slow. */
public final class Latencies {

    /** In each direction: half of the longest round trip that a cluster allows. */
    private static final int NETWORK_MILLIS_MAX = 50;

    private static final int DISK_MILLIS_MAX = 100;

    private static final int SLOWEST_DISK_MILLIS = 8_000;
    private static final int SLOWEST_LINK_MILLIS = 2_000;

    private Latencies() {}

    /** A time from 1 ms to the maximum, in which each order of magnitude is equally likely. */
    public static int anyMillis(SplittableRandom random, int millisMax) {
        return (int) Math.round(Math.pow(millisMax, random.nextDouble()));
    }

    /**
     * Draws a speed for each disk, each processor, and each direction of each link. A cluster must still make progress, if slowly.
     *
     * @param turnMillisMax the longest time that a turn of an event loop may take
     * @return the longest of the times
     */
    public static int drawAny(
            SplittableRandom random, Network network, List<SimulatedProcess> processes, int turnMillisMax) {
        IntSummaryStatistics drawn = new IntSummaryStatistics();
        IntUnaryOperator draw = millisMax -> {
            int millis = anyMillis(random, millisMax);
            drawn.accept(millis);
            return millis;
        };
        for (SimulatedProcess process : processes) {
            process.setDiskLatency(draw.applyAsInt(SLOWEST_DISK_MILLIS));
            process.slowDown(draw.applyAsInt(turnMillisMax));
            processes.stream()
                    .filter(other -> other != process)
                    .forEach(other ->
                            network.setLatency(process.name(), other.name(), draw.applyAsInt(SLOWEST_LINK_MILLIS)));
        }
        return drawn.getMax();
    }

    /** Gives both processes this time for a turn of their event loops, and their link this latency in each direction. */
    public static void set(Network network, SimulatedProcess a, SimulatedProcess b, int turnMillis, int linkMillis) {
        a.slowDown(turnMillis);
        b.slowDown(turnMillis);
        network.setLatency(a.name(), b.name(), linkMillis);
        network.setLatency(b.name(), a.name(), linkMillis);
    }

    /** Draws links and disks with which a cluster must fail over before any owner loses its lock. */
    public static void draw(SplittableRandom random, Network network, Stream<SimulatedProcess> processes) {
        network.setLatency(random.nextInt(NETWORK_MILLIS_MAX + 1));
        processes.forEachOrdered(process -> process.setDiskLatency(random.nextInt(DISK_MILLIS_MAX + 1)));
    }
}
