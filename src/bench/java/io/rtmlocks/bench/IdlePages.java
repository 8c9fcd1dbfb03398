// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.lock.model.Times;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** What pages cost that follow documents, hold some locks, and do nothing. Memory is that after a full collection. */
record IdlePages(String name, int pages, Page.Owners owners) implements FreshServersWorkload {

    private static final int WARM_UP_PAGES = 500;

    /** Every page gets the same number of heartbeats in this time, and it includes the collections of an idle heap. */
    private static final double IDLE_SECONDS = 24 * Times.HEARTBEAT_MILLIS / 1e3;

    @Override
    public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
        Usage.awaitBalance(stage, servers);
        Map<Measure, Double> values = new EnumMap<>(Measure.class);
        values.put(Measure.NEW_NODE_RSS_MIB, servers.residentMibPerNode());
        Page.Counts counts = new Page.Counts();
        FirstFailure failure = new FirstFailure();
        show(stage, servers, counts, failure, pages, pages + WARM_UP_PAGES);
        long heapBefore = servers.liveHeapKib();
        long residentBefore = ProcessStatistics.residentKib(servers.pids());
        show(stage, servers, counts, failure, 0, pages);
        stage.idle(Times.HEARTBEAT_MILLIS / 1e3);

        Usage before = Usage.of(servers);
        stage.idle(IDLE_SECONDS);
        Usage used = Usage.of(servers).since(before);
        failure.rethrow();

        values.put(Measure.NODE_RSS_MIB, servers.residentMibPerNode());
        // Only now, because a full collection shrinks the heap, which changes how often the JVM collects.
        values.put(Measure.HEAP_KIB_PER_PAGE, (servers.liveHeapKib() - heapBefore) / (double) pages);
        values.put(
                Measure.KIB_PER_CONNECTION,
                (ProcessStatistics.residentKib(servers.pids()) - residentBefore) / (double) pages);
        double nodeSeconds = used.nodes() * used.seconds();
        values.put(Measure.CPU_PERCENT_PER_NODE, used.cpuMillis() / 10 / nodeSeconds);
        if (!servers.managementPorts().isEmpty()) {
            values.put(Measure.COMMANDS_PER_SECOND, used.commands() / used.seconds());
            values.put(Measure.SYNCS_PER_NODE_SECOND, used.syncs() / nodeSeconds);
            values.put(Measure.BUS_BYTES_PER_NODE_SECOND, used.busBytes() / nodeSeconds);
            values.put(Measure.BUS_PACKETS_PER_NODE_SECOND, used.busPackets() / nodeSeconds);
            values.put(Measure.ELECTIONS, used.elections());
        }
        return values;
    }

    private void show(
            BenchmarkEnvironment stage, Servers servers, Page.Counts counts, FirstFailure failure, int from, int to)
            throws Exception {
        List<Endpoint> nodes = servers.endpoints();
        stage.forEach(IntStream.range(from, to).boxed().toList(), number -> {
            Page page = Page.ofDocuments(stage, counts, number, pages, owners);
            page.onDropped(() -> failure.accept(new IllegalStateException("a page lost its connection")));
            return page.logIn(attempt -> nodes.get(number / 3 % nodes.size())).compose(v -> page.show());
        });
    }
}
