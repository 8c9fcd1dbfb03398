// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import com.sun.management.UnixOperatingSystemMXBean;
import io.rtmlocks.config.Config;
import io.rtmlocks.config.Config.GatewayLimits;
import io.rtmlocks.config.HeapShares;
import io.rtmlocks.telemetry.LogEvent;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resources that are available to this process, and the numbers of threads and connections that a node derives from them.
 *
 * @param fileDescriptors {@code Long.MAX_VALUE} if the system does not say
 */
public record ProcessLimits(long fileDescriptors, long heapBytes, int cores) {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessLimits.class);

    /**
     * File descriptors that client connections may not use. They are reserved for health checks, operators, other nodes, the data folder
     * and the jar.
     */
    private static final int RESERVED_DESCRIPTORS = 150;

    /** An event loop needs descriptors for its selector, its wake-ups and its timer. The reserve above covers the first two loops. */
    private static final int DESCRIPTORS_PER_EVENT_LOOP = 3;

    /** On a machine with fewer cores, passing messages between threads costs more than a second gateway gains. */
    private static final int SEVERAL_GATEWAYS_FROM_CORES = 4;

    private static final long HEAP_BYTES_PER_GATEWAY = 256L << 20;
    private static final int CORES_PER_SHARD_LOOP = 2;

    /** The most event loops for gateways, and likewise for shards. Each further loop means more and smaller messages between them. */
    private static final int EVENT_LOOPS_MAX = 8;

    /** If the operator has not set a connection limit, the node warns when it lacks the file descriptors for this many connections. */
    private static final int EXPECTED_CONNECTIONS = 4_000;

    public static ProcessLimits current() {
        long fileDescriptors = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
        Runtime runtime = Runtime.getRuntime();
        return new ProcessLimits(fileDescriptors, runtime.maxMemory(), runtime.availableProcessors());
    }

    /** The number of gateways, each of which has an event loop of its own. */
    int gateways(Config config) {
        if (config.http().threads() > 0) {
            return config.http().threads();
        }
        // Rounded, because some collectors report a little less than -Xmx.
        long fitting = Math.round((double) heapBytes / HEAP_BYTES_PER_GATEWAY);
        return cores < SEVERAL_GATEWAYS_FROM_CORES ? 1 : withinCap(Math.min(cores, fitting));
    }

    /** The number of event loops that run shards. The gateways of a single node run on them too, see {@link NodeThreads}. */
    public int shardLoops(Config config) {
        int loops = withinCap(cores / CORES_PER_SHARD_LOOP);
        return config.cluster().isSingleNode() ? Math.max(loops, gateways(config)) : loops;
    }

    private static int withinCap(long loops) {
        return Math.clamp(loops, 1, EVENT_LOOPS_MAX);
    }

    /** The limit for connections of clients: the configured one, or a lower one if descriptors are short. */
    int connectionsMax(Config config) {
        return (int) Math.min(config.limits().connections(), connectionsForDescriptors(config));
    }

    private long connectionsForDescriptors(Config config) {
        long loops = shardLoops(config) + (config.cluster().isSingleNode() ? 0L : gateways(config));
        long free = fileDescriptors - RESERVED_DESCRIPTORS - DESCRIPTORS_PER_EVENT_LOOP * Math.max(0, loops - 2);
        // A gateway accepts an eighth more connections, to tell them why it refuses.
        return Math.max(1, free - free / 9);
    }

    /**
     * Warns if the process cannot have as many connections as the configuration allows.
     *
     * @param isDefault whether the operator has not chosen the number
     */
    public void check(Config config, boolean isDefault) {
        GatewayLimits limits = config.limits();
        int expected = isDefault ? EXPECTED_CONNECTIONS : limits.connections();
        if (connectionsForDescriptors(config) < expected) {
            LogEvent.FEW_DESCRIPTORS.log(LOG, "descriptors", fileDescriptors, "connections", limits.connections());
        }
        HeapShares shares = HeapShares.current().withHeapBytes(heapBytes);
        if (!isDefault && limits.connections() > shares.connections()) {
            LogEvent.SMALL_HEAP.log(LOG, "heapMiB", heapBytes >> 20, "connections", limits.connections());
        }
    }
}
