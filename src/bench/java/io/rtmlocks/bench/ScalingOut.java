// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The processor time of the busiest node when clusters of different sizes get the same load: first pairs, then page views. The rates are
 * fixed, and low enough that nine nodes on two cores keep up. The times include what the node spends when it is idle.
 */
record ScalingOut(String name) implements FreshServersWorkload {

    private static final int PAGES = 1_000;
    private static final int PAIRS_PER_SECOND = 100;
    private static final int VIEWS_PER_SECOND = 100;
    private static final int WINDOW_SECONDS = 15;

    @Override
    public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
        Usage.awaitBalance(stage, servers);
        Page.Counts counts = new Page.Counts();
        List<Page> pages = IntStream.range(0, PAGES)
                .mapToObj(i -> Page.ofDocuments(stage, counts, i, PAGES))
                .toList();
        IntFunction<Future<?>> view = i -> PageViews.reload(pages.get(i % PAGES), servers);
        IntFunction<Future<?>> pair = i -> pair(pages.get(i % PAGES), "pair-" + i % PAGES);
        List<Integer> numbers = IntStream.range(0, PAGES).boxed().toList();
        // Each node gets the same warm-up, whatever the size of the cluster.
        for (int i = 0; i < servers.pids().size(); i += 3) {
            stage.forEach(numbers, view::apply);
            stage.forEach(numbers, pair::apply);
        }
        double pairMicros = busiestMicros(stage, servers, PAIRS_PER_SECOND, pair);
        // A session leaves the shard of its pairs with its next view.
        stage.forEach(numbers, view::apply);
        double viewMicros = busiestMicros(stage, servers, VIEWS_PER_SECOND, view);
        double idleMicrosPerSecond = busiestMicros(stage, servers, 1, i -> Future.succeededFuture());
        return Map.of(
                Measure.PAIR_CPU_MICROS,
                pairMicros,
                Measure.VIEW_CPU_MICROS,
                viewMicros,
                Measure.CPU_PERCENT_PER_NODE,
                idleMicrosPerSecond / 1e4,
                Measure.FAILED_LOGINS,
                (double) counts.failedLogins);
    }

    private static Future<?> pair(Page page, String channel) {
        return page.require(JsonObject.of("op", "acquireLock", "channel", channel, "lockName", "l", "create", true))
                .compose(
                        grant -> page.require(JsonObject.of("op", "releaseLock", "channel", channel, "lockName", "l")));
    }

    /** @return for one operation */
    private static double busiestMicros(
            BenchmarkEnvironment stage, Servers servers, int perSecond, IntFunction<Future<?>> operation)
            throws Exception {
        int count = perSecond * WINDOW_SECONDS;
        List<Long> before = cpuMillisByNode(servers);
        stage.runOnEventLoop(() -> Future.all(IntStream.rangeClosed(1, count)
                .mapToObj(i -> stage.after(1_000L * i / perSecond).compose(v -> operation.apply(i)))
                .toList()));
        List<Long> after = cpuMillisByNode(servers);
        long millis = IntStream.range(0, after.size())
                .mapToLong(i -> after.get(i) - before.get(i))
                .max()
                .orElseThrow();
        return 1e3 * millis / count;
    }

    private static List<Long> cpuMillisByNode(Servers servers) throws Exception {
        List<Long> millis = new ArrayList<>();
        for (long pid : servers.pids()) {
            millis.add(ProcessStatistics.cpuMillis(List.of(pid)));
        }
        return millis;
    }
}
