// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The rooms change in turn, at a steady rate that does not wait for the server. Each event at each subscriber has a latency, from the
 * request that caused it.
 */
record SteadyPush(String name, int rooms, int roomSize, int changesPerSecond) implements Workload {

    private static final int PUBLISHERS = 10;
    private static final int LATE_MILLIS_MAX = 20_000;

    @Override
    public WarmUp warmUp() {
        return WarmUp.WORKLOAD;
    }

    @Override
    public Work open(BenchmarkEnvironment stage, Program program) throws Exception {
        return new Audience(stage, program);
    }

    private String room(int number) {
        return name + "-" + number;
    }

    private static List<Integer> numbersBelow(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    /** The publishers and subscribers at one target. Each room's subscribers are spread over its nodes. */
    private final class Audience implements Work {

        private final BenchmarkEnvironment stage;
        private final Servers servers;
        private final FirstFailure failure = new FirstFailure();
        private final List<PushClient> publishers;
        private final List<PushClient> subscribers;

        Audience(BenchmarkEnvironment stage, Program program) throws Exception {
            this.stage = stage;
            this.servers = stage.servers(program);
            this.publishers = connect(program, "publisher-", PUBLISHERS);
            this.subscribers = connect(program, "user-", rooms * roomSize);
            for (int room : numbersBelow(rooms)) {
                stage.runOnEventLoop(() -> publishers.get(room % PUBLISHERS).create(room(room)));
            }
            stage.forEach(
                    numbersBelow(subscribers.size()), i -> subscribers.get(i).subscribe(room(i / roomSize)));
            // Snapshots are still arriving, and a cluster of NATS is still spreading the subscriptions.
            stage.idle(2);
        }

        private List<PushClient> connect(Program program, String prefix, int count) throws Exception {
            PushClient[] clients = new PushClient[count];
            List<Endpoint> endpoints = servers.endpoints();
            stage.forEach(
                    numbersBelow(count),
                    i -> program.connect(stage.net, endpoints.get(i % endpoints.size()), prefix + i, failure)
                            .andThen(connected -> clients[i] = connected.result()));
            return List.of(clients);
        }

        @Override
        public Map<Measure, Double> measureWindow(double seconds) throws Exception {
            long serverMillis = ProcessStatistics.cpuMillis(servers.pids());
            long clientMillis = ProcessStatistics.ownCpuMillis();
            WindowResult result =
                    stage.runOnEventLoop(() -> new Window((int) Math.ceil(seconds * changesPerSecond)).run());
            failure.rethrow();
            Map<Measure, Double> values = result.values(
                    ProcessStatistics.cpuMillis(servers.pids()) - serverMillis,
                    ProcessStatistics.ownCpuMillis() - clientMillis);
            values.put(Measure.NODE_RSS_MIB, servers.residentMibPerNode());
            return values;
        }

        @Override
        public void close() throws Exception {
            stage.runOnEventLoop(() -> {
                subscribers.forEach(PushClient::close);
                publishers.forEach(PushClient::close);
                return Future.succeededFuture();
            });
        }

        /** Ends when every subscriber has every event. */
        private final class Window {

            private final int changes;
            private final long startNanos = System.nanoTime();
            private final List<Long> sentNanos = new ArrayList<>();
            private final int[] received = new int[subscribers.size()];
            private final WindowResult result = new WindowResult();
            private final Promise<WindowResult> done = Promise.promise();

            Window(int changes) {
                this.changes = changes;
            }

            Future<WindowResult> run() {
                failure.onFirstFailure(done::tryFail);
                numbersBelow(subscribers.size()).forEach(i -> subscribers.get(i).onEvents(count -> onEvents(i, count)));
                sendDueChanges();
                return done.future();
            }

            private long nanosUntilNextChange() {
                return startNanos + sentNanos.size() * 1_000_000_000L / changesPerSecond - System.nanoTime();
            }

            private void sendDueChanges() {
                while (sentNanos.size() < changes && nanosUntilNextChange() <= 0) {
                    int room = sentNanos.size() % rooms;
                    sentNanos.add(System.nanoTime());
                    publishers.get(room % PUBLISHERS).change(room(room));
                    result.countOperation();
                }
                if (sentNanos.size() < changes) {
                    stage.timer(Math.max(1, nanosUntilNextChange() / 1_000_000), this::sendDueChanges);
                } else {
                    stage.timer(
                            LATE_MILLIS_MAX, () -> done.tryFail("events are missing, or were replaced by snapshots"));
                }
            }

            private void onEvents(int subscriber, int count) {
                long nowNanos = System.nanoTime();
                for (int i = 0; i < count; i++) {
                    int change = received[subscriber]++ * rooms + subscriber / roomSize;
                    result.latencies.recordValue(nowNanos - sentNanos.get(change));
                }
                if (count > 0 && result.latencies.getTotalCount() == (long) changes * roomSize) {
                    result.finish();
                    done.tryComplete(result);
                }
            }
        }
    }
}
