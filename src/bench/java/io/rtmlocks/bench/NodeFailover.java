// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.lock.model.Times;
import io.rtmlocks.node.ops.Scrape;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A node that has all the pages fails, and they resume their sessions at the others. An owner is back with its login, any page when it has
 * its subscriptions again. An owner counts as late if its grant runs out at any time, also while the watchers return.
 *
 * @param isFrozen whether the node falls silent like a dead machine; otherwise it is killed, which closes its connections
 */
record NodeFailover(String name, int pages, Page.Owners owners, boolean isFrozen) implements FreshServersWorkload {

    private static final long WAIT_SECONDS_MAX = 60;

    /** Real survivors have served clients before. */
    private static final int WARM_UP_VIEWS = 3_000;

    @Override
    public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
        Usage.awaitBalance(stage, servers);
        int victim = servers.endpoints().size() - 1;
        Endpoint full = servers.endpoints().get(victim);
        Page.Counts counts = new Page.Counts();
        List<Page> all = IntStream.range(0, pages)
                .mapToObj(i -> Page.ofDocuments(stage, counts, i, pages, owners))
                .toList();
        List<Page> early = all.subList(0, Math.min(pages, WARM_UP_VIEWS / 3));
        for (int views = 0; views < WARM_UP_VIEWS; views += early.size()) {
            stage.forEach(early, page -> PageViews.reload(page, servers));
        }
        stage.forEach(
                all,
                page -> page.leave().compose(v -> page.logIn(attempt -> full)).compose(v -> page.show()));
        stage.idle(2 * Times.HEARTBEAT_MILLIS / 1e3);

        Map<Measure, Double> values = new EnumMap<>(Measure.class);
        values.put(
                Measure.LOST_LEADERS,
                Scrape.of(servers.managementPorts().get(victim)).value("rtm_shards_led"));
        Usage before = Usage.of(servers, victim);
        long cpuMillisBefore = ProcessStatistics.cpuMillis(servers.pids().subList(0, victim));
        Return result = new Return(
                List.copyOf(servers.endpoints().subList(0, victim)),
                servers.pids().subList(0, victim),
                isFrozen);
        values.putAll(stage.runOnEventLoop(() -> {
            counts.failedLogins = 0;
            all.forEach(result::expect);
            if (isFrozen) {
                servers.freeze(victim);
            } else {
                servers.kill(victim);
            }
            return Future.any(result.allBack.future(), stage.after(TimeUnit.SECONDS.toMillis(WAIT_SECONDS_MAX)))
                    .map(any -> result.end(all));
        }));
        Usage used = Usage.of(servers, victim).since(before);

        values.put(Measure.SERVER_CPU_MICROS, 1e3 * used.cpuMillis() / pages);
        if (result.ownersBack == result.expectedOwners) {
            values.put(
                    Measure.OWNER_CPU_MICROS, 1e3 * (result.ownersBackCpuMillis - cpuMillisBefore) / result.ownersBack);
        }
        values.put(Measure.COMMANDS_PER_OP, used.commands() / pages);
        values.put(Measure.ELECTIONS, used.elections());
        values.put(Measure.FAILED_LOGINS, (double) counts.failedLogins);
        values.put(Measure.LOST_LOCKS, (double) counts.lostLocks);
        return values;
    }

    /** The return of the pages. Confined to the event loop. */
    private static final class Return {
        private final List<Endpoint> survivors;
        private final List<Long> pids;
        private final boolean isFrozen;
        private final Promise<Void> allBack = Promise.promise();
        private int expected;
        private int back;
        private int expectedOwners;
        private int ownersBack;
        private long ownersBackCpuMillis;
        private long killedNanos;
        private long ownersBackNanos;
        private long allBackNanos;
        private boolean isOver;

        Return(List<Endpoint> survivors, List<Long> pids, boolean isFrozen) {
            this.pids = pids;
            this.isFrozen = isFrozen;
            this.survivors = survivors;
        }

        void expect(Page page) {
            int number = expected++;
            expectedOwners += page.isOwner() ? 1 : 0;
            killedNanos = System.nanoTime();
            if (isFrozen) {
                page.awaitOverdue().onSuccess(v -> resume(page, number, true));
                return;
            }
            page.onDropped(() -> {
                page.onDropped(() -> {});
                resume(page, number, true);
            });
        }

        private void resume(Page page, int number, boolean isFirstTime) {
            IntFunction<Endpoint> endpoints = attempt -> survivors.get((number + attempt) % survivors.size());
            (isFirstTime ? page.pauseAfterDrop() : page.pause(0))
                    .compose(v ->
                            isFrozen && isFirstTime && page.isOwner() ? page.move(endpoints, 0) : page.logIn(endpoints))
                    .compose(v -> {
                        if (page.isOwner() && isFirstTime) {
                            onOwnerBack();
                        }
                        return page.show();
                    })
                    .onSuccess(v -> onBack())
                    .onFailure(failure -> {
                        if (!isOver) {
                            resume(page, number, false);
                        }
                    });
        }

        private void onOwnerBack() {
            ownersBackNanos = System.nanoTime();
            if (++ownersBack == expectedOwners) {
                try {
                    ownersBackCpuMillis = ProcessStatistics.cpuMillis(pids);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }

        private void onBack() {
            allBackNanos = System.nanoTime();
            if (++back == expected) {
                allBack.complete();
            }
        }

        Map<Measure, Double> end(List<Page> all) {
            isOver = true;
            return Map.of(
                    Measure.OWNERS_BACK_MILLIS,
                    Math.max(0, ownersBackNanos - killedNanos) / 1e6,
                    Measure.ALL_BACK_MILLIS,
                    Math.max(0, allBackNanos - killedNanos) / 1e6,
                    Measure.LATE_OWNERS,
                    (double) all.stream()
                            .filter(page -> page.hasExpiredSince(killedNanos))
                            .count(),
                    Measure.UNSERVED_PAGES,
                    (double) expected - back);
        }
    }
}
