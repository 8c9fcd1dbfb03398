// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What locks cost that are held and not touched: memory, and processor time of the work on others. Two servers of each target do the
 * same pairs in turn, and then one of them holds the locks.
 *
 * <p>Two servers differ by themselves, since each compiles its code in its own way: how the one compares with the other is measured
 * before it holds anything, and taken into account.
 */
record HeldLocks(String name, int channels, int locksPerChannel) implements Workload {
    private static final int HOLDERS = 100;
    private static final int REQUESTS_IN_FLIGHT_MAX = 50;
    private static final double WARM_UP_SECONDS = 8;
    private static final int CALIBRATION_ROUNDS = 5;
    private static final double CALIBRATION_SECONDS = 3;
    private static final Pairs PAIRS = new Pairs("pairs", 64, 16);

    @Override
    public WarmUp warmUp() {
        return WarmUp.NOTHING;
    }

    @Override
    public Work open(BenchmarkEnvironment stage, Program program) throws Exception {
        Servers emptyServers = program.launch();
        Servers fullServers = program.launch();
        Work emptyWork = PAIRS.open(stage, emptyServers);
        Work fullWork = PAIRS.open(stage, fullServers);
        emptyWork.measureWindow(WARM_UP_SECONDS);
        fullWork.measureWindow(WARM_UP_SECONDS);
        List<Double> cpuRatios = new ArrayList<>();
        for (int i = 0; i < CALIBRATION_ROUNDS; i++) {
            double cpu = cpuMicros(emptyWork, CALIBRATION_SECONDS);
            cpuRatios.add(cpuMicros(fullWork, CALIBRATION_SECONDS) / cpu);
        }
        double cpuRatio = Samples.median(cpuRatios).orElseThrow();
        long heapBefore = fullServers.liveHeapKib();
        long residentBefore = ProcessStatistics.residentKib(fullServers.pids());
        List<LoadSession> holders = acquireLocks(stage, fullServers);
        double locks = channels * (double) locksPerChannel;
        double heap = (fullServers.liveHeapKib() - heapBefore) / locks;
        double resident = (ProcessStatistics.residentKib(fullServers.pids()) - residentBefore) / locks;
        return new Work() {
            @Override
            public Map<Measure, Double> measureWindow(double seconds) throws Exception {
                double without = cpuRatio * cpuMicros(emptyWork, seconds);
                double with = cpuMicros(fullWork, seconds);
                return Map.of(
                        Measure.HEAP_KIB_PER_LOCK, heap,
                        Measure.RSS_KIB_PER_LOCK, resident,
                        Measure.CPU_MICROS_HOLDING, with,
                        Measure.SERVER_CPU_MICROS, without);
            }

            @Override
            public void close() throws Exception {
                emptyWork.close();
                fullWork.close();
                emptyServers.close();
                fullServers.close();
                stage.logOut(holders);
            }
        };
    }

    private static double cpuMicros(Work work, double seconds) throws Exception {
        return work.measureWindow(seconds).get(Measure.SERVER_CPU_MICROS);
    }

    /** @return who holds the locks */
    List<LoadSession> acquireLocks(BenchmarkEnvironment stage, Servers servers) throws Exception {
        FirstFailure failure = new FirstFailure();
        List<LoadSession> holders = stage.runOnEventLoop(() -> stage.login(servers.endpoints(), HOLDERS, failure));
        stage.runOnEventLoop(() -> {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < HOLDERS; i++) {
                all.add(acquireShareOf(holders.get(i), i));
            }
            Promise<Object> done = Promise.promise();
            failure.onFirstFailure(done::tryFail);
            Future.all(all).onSuccess(done::tryComplete);
            return done.future();
        });
        failure.rethrow();
        return holders;
    }

    private Future<?> acquireShareOf(LoadSession holder, int number) {
        List<String> requests = new ArrayList<>();
        for (int channel = number; channel < channels; channel += HOLDERS) {
            for (int lock = 0; lock < locksPerChannel; lock++) {
                requests.add("\"op\":\"acquireLock\",\"create\":true,\"ttl\":300,\"channel\":\"held-" + channel
                        + "\",\"lockName\":\"l" + lock + '"');
            }
        }
        return sendInBatches(holder, requests, 0);
    }

    private static Future<?> sendInBatches(LoadSession holder, List<String> requests, int from) {
        if (from >= requests.size()) {
            return Future.succeededFuture();
        }
        int to = Math.min(requests.size(), from + REQUESTS_IN_FLIGHT_MAX);
        return holder.sendAll(requests.subList(from, to)).compose(v -> sendInBatches(holder, requests, to));
    }
}
