// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.RealTime;
import io.rtmlocks.lock.model.TableLimits;
import java.util.EnumMap;
import java.util.Map;

/** What sets of busy clients leave behind when they log out: the heap of a node, and the speed for the clients that stay. */
record LoggedOutClients(String name, int sets) implements Workload {
    private static final Pairs PAIRS = new Pairs("pairs", 64, 16);
    private static final double BUSY_SECONDS = 2;
    private static final long MARGIN_MILLIS = 2_000;
    private static final double KIB_PER_MIB = 1_024;

    /** Each window has the readings from before the clients came, and measures again. */
    @Override
    public Work open(BenchmarkEnvironment stage, Program program) throws Exception {
        Servers servers = stage.servers(program);
        Work staying = PAIRS.open(stage, servers);
        Map<Measure, Double> readings = new EnumMap<>(Measure.class);
        readings.put(
                Measure.OPS_PER_SECOND_BEFORE,
                staying.measureWindow(sets * BUSY_SECONDS).get(Measure.OPS_PER_SECOND));
        readings.put(Measure.HEAP_MIB_BEFORE, heapMibPerNode(servers));
        for (int set = 0; set < sets; set++) {
            try (Work leaving = PAIRS.openWithNewClients(stage, servers)) {
                leaving.measureWindow(BUSY_SECONDS);
            }
        }
        readings.put(Measure.HEAP_MIB_AT_LOGOUT, heapMibPerNode(servers));
        long retentionMillis = TableLimits.STANDARD.replyRetentionMillis();
        RealTime.sleepMillis(retentionMillis + MARGIN_MILLIS);
        readings.put(Measure.HEAP_MIB_AFTER, heapMibPerNode(servers));
        return seconds -> {
            readings.putAll(staying.measureWindow(seconds));
            return readings;
        };
    }

    private static double heapMibPerNode(Servers servers) throws Exception {
        return servers.liveHeapKib() / KIB_PER_MIB / servers.pids().size();
    }
}
