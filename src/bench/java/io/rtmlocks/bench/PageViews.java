// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Pages that reload, each time at any node, as behind a load balancer. The first reload of each page warms the nodes up. */
record PageViews(String name, int pages) implements FreshServersWorkload {

    private static final int MEASURED_RELOADS = 2;

    @Override
    public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
        Usage.awaitBalance(stage, servers);
        long heapBefore = servers.liveHeapKib();
        Page.Counts counts = new Page.Counts();
        List<Page> all = IntStream.range(0, pages)
                .mapToObj(i -> Page.ofDocuments(stage, counts, i, pages))
                .toList();
        stage.forEach(all, page -> reload(page, servers));
        stage.forEach(all, page -> reload(page, servers));

        Usage before = Usage.of(servers);
        for (int i = 0; i < MEASURED_RELOADS; i++) {
            stage.forEach(all, page -> reload(page, servers));
        }
        Usage used = Usage.of(servers).since(before);

        double views = (double) MEASURED_RELOADS * pages;
        Map<Measure, Double> values = new EnumMap<>(Measure.class);
        values.put(Measure.OPS_PER_SECOND, views / used.seconds());
        values.put(Measure.SERVER_CPU_MICROS, 1e3 * used.cpuMillis() / views);
        values.put(Measure.NODE_CPU_MICROS, 1e3 * used.cpuMillis() / views / used.nodes());
        values.put(Measure.COMMANDS_PER_OP, used.commands() / views);
        values.put(Measure.NODE_COMMANDS_PER_OP, used.commandsOfBusiestNode() / views);
        values.put(Measure.SYNCS_PER_OP, used.syncs() / views);
        values.put(Measure.BUS_BYTES_PER_OP, used.busBytes() / views);
        values.put(Measure.BUS_PACKETS_PER_OP, used.busPackets() / views);
        values.put(Measure.ELECTIONS, used.elections());
        values.put(Measure.FAILED_LOGINS, (double) counts.failedLogins);
        values.put(Measure.LOST_LOCKS, (double) counts.lostLocks);
        values.put(Measure.HEAP_KIB_PER_PAGE, (servers.liveHeapKib() - heapBefore) / (double) pages);
        return values;
    }

    static Future<Void> reload(Page page, Servers servers) {
        List<Endpoint> nodes = servers.endpoints();
        return page.leave()
                .compose(v -> page.logIn(
                        attempt -> nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()))))
                .compose(v -> page.show());
    }
}
