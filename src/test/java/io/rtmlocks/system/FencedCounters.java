// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.harness.RealTime;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A load that outlives the loss of sessions and data: clients take turns to increment counters under their locks. No increment may be lost
 * or made twice, except for the latest ones in a disaster, and fencing tokens must always grow.
 */
final class FencedCounters implements AutoCloseable {
    private static final int COUNTERS = 6;
    private static final int CLIENTS = 4;
    private static final int PAUSE_MILLIS = 50;

    private final Function<String, TestClient> login;
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final List<Counter> counters = IntStream.range(0, COUNTERS)
            .mapToObj(i -> new Counter("counter" + i))
            .toList();
    private volatile boolean isClosed;
    private volatile String lastFailure = "";

    private static final class Counter {
        private final String channel;
        private final AtomicLong valueMin = new AtomicLong();
        private final AtomicLong lastToken = new AtomicLong();
        private final AtomicLong turns = new AtomicLong();
        private final Set<Long> written = ConcurrentHashMap.newKeySet();
        private volatile boolean mayLoseWrites;

        Counter(String channel) {
            this.channel = channel;
        }
    }

    /** @param login logs a user in at any node */
    FencedCounters(Function<String, TestClient> login) {
        this.login = login;
        IntStream.range(0, CLIENTS).forEach(i -> threads.add(new Thread(() -> work(i))));
        threads.forEach(Thread::start);
    }

    private void work(int number) {
        SplittableRandom random = new SplittableRandom(number);
        TestClient client = null;
        while (!isClosed) {
            try {
                RealTime.sleepMillis(PAUSE_MILLIS);
                client = client == null ? login.apply("user" + number) : client;
                increment(client, counters.get(random.nextInt(COUNTERS)));
            } catch (Exception | AssertionError e) {
                // Expected while nodes are down. If it lasts, awaitTurns fails.
                lastFailure = e.toString();
                if (client != null) {
                    client.disconnect();
                }
                client = null;
            }
        }
    }

    private void increment(TestClient client, Counter counter) {
        String channel = counter.channel;
        long valueMin = counter.valueMin.get();
        long lastToken = counter.lastToken.get();
        JsonObject grant = client.call(
                client.lockRequest("acquireLock", "l").put("channel", channel).put("create", true));
        if (Set.of(-14007, -14009).contains(grant.getInteger("errorCode"))) {
            return;
        }
        assertThat(grant.getInteger("errorCode")).as(grant.encode()).isZero();
        long token = grant.getLong("fencingToken");
        require(token > lastToken, channel + " has the token " + token + " after " + lastToken);
        counter.lastToken.accumulateAndGet(token, Math::max);
        long value = CounterClient.counter(client.callSuccessfully("getChannelMetadata", "channel", channel));
        require(value >= valueMin, channel + " has gone back from " + valueMin + " to " + value);
        JsonArray data = JsonArray.of(JsonObject.of("key", "n", "value", String.valueOf(value + 1)));
        client.callSuccessfully(
                "setChannelMetadata", "channel", channel, "data", data, "lockName", "l", "fencingToken", token);
        if (!counter.mayLoseWrites) {
            require(counter.written.add(value + 1), channel + " was incremented twice from " + value);
            counter.valueMin.accumulateAndGet(value + 1, Math::max);
        }
        client.callSuccessfully("releaseLock", "channel", channel, "lockName", "l");
        counter.turns.incrementAndGet();
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    /** Sets whether a disaster may undo the increments from now on. Earlier ones must survive it. */
    void allowLoss(boolean isAllowed) {
        counters.forEach(each -> each.mayLoseWrites = isAllowed);
    }

    /** Waits until each counter has been incremented several more times, and fails if a client has seen anything wrong so far. */
    void awaitTurns() {
        for (Counter counter : counters) {
            long turnsMin = counter.turns.get() + CLIENTS + 1;
            await().atMost(Duration.ofMinutes(4))
                    .untilAsserted(() ->
                            assertThat(counter.turns.get()).as(lastFailure).isGreaterThan(turnsMin));
        }
        assertThat(violations).isEmpty();
    }

    @Override
    public void close() {
        isClosed = true;
        threads.forEach(thread -> assertDoesNotThrow(() -> thread.join()));
    }
}
