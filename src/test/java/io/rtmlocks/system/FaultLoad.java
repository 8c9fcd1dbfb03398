// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.RealTime;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The clients of a fault test: twenty increment counters that locks guard, ten run random operations on other locks, and one subscriber at
 * each node records all events.
 */
final class FaultLoad {

    private static final int ADDERS = 20;
    private static final long STOP_SECONDS_MAX = 300;
    private static final long EVENTS_SECONDS_MAX = 60;
    private static final long POLL_MILLIS = 100;

    final LoadRecorder recorder = new LoadRecorder();
    private final ClientNetwork network;
    private final List<Thread> clientThreads = new ArrayList<>();
    private final List<Thread> subscriberThreads = new ArrayList<>();
    private final List<Subscriber> subscribers;

    private interface ClientTask {
        void run() throws Exception;
    }

    FaultLoad(ClientNetwork network) {
        this.network = network;
        subscribers = IntStream.range(0, network.size())
                .mapToObj(node -> new Subscriber(network, recorder.history, node, channels()))
                .toList();
        subscribers.forEach(each -> subscriberThreads.add(thread("watcher", each::run)));
        IntStream.range(0, ADDERS)
                .mapToObj(number -> new CounterClient(recorder, network, number))
                .forEach(each -> clientThreads.add(thread("adder", each::run)));
        IntStream.range(0, RandomClient.CLIENTS)
                .mapToObj(number -> new RandomClient(recorder, network, number))
                .forEach(each -> clientThreads.add(thread("player", each::run)));
    }

    private static List<String> counterChannels() {
        return IntStream.range(0, CounterClient.COUNTERS)
                .mapToObj(CounterClient::channel)
                .toList();
    }

    private static List<String> randomClientChannels() {
        return IntStream.range(0, RandomClient.CLIENTS)
                .mapToObj(RandomClient::channel)
                .toList();
    }

    private static List<String> channels() {
        return Stream.concat(counterChannels().stream(), randomClientChannels().stream())
                .toList();
    }

    private Thread thread(String name, ClientTask task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (Exception | Error e) {
                        recorder.unexplainedFailures.add(
                                name + ": " + e + (e.getCause() == null ? "" : ", caused by " + e.getCause()));
                    }
                },
                name);
        thread.setDaemon(true);
        return thread;
    }

    /** Starts the subscribers first, so that they record every event. */
    void start() throws InterruptedException {
        subscriberThreads.forEach(Thread::start);
        for (Subscriber each : subscribers) {
            awaitSeq(each, channels(), 0);
        }
        clientThreads.forEach(Thread::start);
    }

    /** Does not wait for a subscriber that may have failed. */
    private void awaitSeq(Subscriber subscriber, List<String> channels, long seq) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(EVENTS_SECONDS_MAX);
        for (String channel : channels) {
            while (recorder.unexplainedFailures.isEmpty() && subscriber.lastSeqByChannel(channel) < seq) {
                if (System.nanoTime() > deadline) {
                    recorder.unexplainedFailures.add("a subscriber received the events of %s up to %d instead of %d"
                            .formatted(channel, subscriber.lastSeqByChannel(channel), seq));
                    return;
                }
                RealTime.sleepMillis(POLL_MILLIS);
            }
        }
    }

    /** Stops the clients and records the final state of all locks and counters. */
    void stop() throws Exception {
        recorder.isStopping = true;
        for (Thread thread : clientThreads) {
            thread.join(TimeUnit.SECONDS.toMillis(STOP_SECONDS_MAX));
            if (thread.isAlive()) {
                recorder.unexplainedFailures.add(thread.getName() + " did not end");
            }
        }
        LoadClient reader = new LoadClient(network, recorder.history, "reader", 0, event -> {});
        for (String channel : counterChannels()) {
            JsonObject metadata =
                    reader.requestUntilDecided(recorder.countOnly(), "getChannelMetadata", "channel", channel);
            int added = recorder.addedByChannel.containsKey(channel)
                    ? recorder.addedByChannel.get(channel).get()
                    : 0;
            if (CounterClient.counter(metadata) != added) {
                recorder.unexplainedFailures.add(
                        channel + " is " + CounterClient.counter(metadata) + " after " + added + " increments");
            }
            readFinalState(reader, channel, List.of(CounterClient.LOCK));
        }
        for (String channel : randomClientChannels()) {
            readFinalState(reader, channel, RandomClient.LOCKS);
        }
        reader.close();
        subscribers.forEach(Subscriber::stop);
    }

    private void readFinalState(LoadClient reader, String channel, List<String> locks) throws Exception {
        JsonObject reply =
                reader.requestUntilDecided(recorder.recordRead(reader, channel, locks), "getLock", "channel", channel);
        for (Subscriber each : subscribers) {
            awaitSeq(each, List.of(channel), reply.getLong("seq"));
        }
    }
}
