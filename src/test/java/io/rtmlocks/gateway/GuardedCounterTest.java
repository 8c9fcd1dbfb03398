// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Clients increment a number in the channel's storage, guarded by a lock. Connections break at any time, and clients repeat requests that
 * have no reply. Every increment counts once.
 */
class GuardedCounterTest {

    private static final int CLIENTS = 8;
    private static final int STEPS = 25;

    private final RunningNode node = RunningNode.with("limits.acquirePerSecond", "0", "limits.opsPerSecond", "0");
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);

    @AfterEach
    void stop() {
        threads.shutdownNow();
        node.close();
    }

    @Test
    void connectionsBreak_everyStepIsCountedOnce() throws Exception {
        long seed = Seeds.ONE.chooseFirst();
        TestClient watcher = node.login("watcher");
        watcher.call("subscribe", "channel", "c");
        watcher.call("setLock", "channel", "c", "lockName", "l", "ttl", 60);
        List<Callable<Void>> counters = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            counters.add(new Counter(i, new SplittableRandom(seed + i)));
        }
        for (Future<Void> counter : threads.invokeAll(counters)) {
            counter.get();
        }
        assertThat(storedNumber(watcher.call("getChannelMetadata", "channel", "c")))
                .isEqualTo(CLIENTS * STEPS);
        watcher.awaitReplies();
        assertNoGap(watcher, CLIENTS * STEPS);
    }

    /** Expects the events of one SET, then ACQUIRED and RELEASED for each step: in order, once, with growing tokens. */
    private static void assertNoGap(TestClient watcher, int grants) {
        long seq = 0;
        long token = 0;
        for (JsonObject frame : watcher.received()) {
            if (!"lock".equals(frame.getString("event")) || "SNAPSHOT".equals(frame.getString("eventType"))) {
                continue;
            }
            assertThat(frame.getLong("seq")).as(frame.encode()).isEqualTo(++seq);
            if ("ACQUIRED".equals(frame.getString("eventType"))) {
                assertThat(frame.getLong("fencingToken")).as(frame.encode()).isGreaterThan(token);
                token = frame.getLong("fencingToken");
            }
        }
        assertThat(seq).isEqualTo(1 + 2L * grants);
    }

    private static int storedNumber(JsonObject stored) {
        JsonObject item = stored.getJsonObject("metadata").getJsonObject("n");
        return item == null ? 0 : Integer.parseInt(item.getString("value"));
    }

    /** A client whose connections break. */
    private final class Counter implements Callable<Void> {
        private final String name;
        private final SplittableRandom random;
        private TestClient client;
        private long lastId = 100;

        Counter(int number, SplittableRandom random) {
            this.name = "counter" + number;
            this.random = random;
            this.client = node.login(name);
        }

        @Override
        public Void call() {
            for (int i = 0; i < STEPS; i++) {
                JsonObject grant = callUntilAnswered("acquireLock", "lockName", "l", "retry", true);
                int next = storedNumber(callUntilAnswered("getChannelMetadata")) + 1;
                JsonArray data =
                        new JsonArray().add(new JsonObject().put("key", "n").put("value", "" + next));
                long token = grant.getLong("fencingToken");
                callUntilAnswered("setChannelMetadata", "lockName", "l", "fencingToken", token, "data", data);
                callUntilAnswered("releaseLock", "lockName", "l", "fencingToken", token);
            }
            return null;
        }

        /** Repeats a request with its id until it has a reply. Sometimes breaks the connection before it reads the reply. */
        private JsonObject callUntilAnswered(String op, Object... fields) {
            JsonObject request = client.request(op, fields).put("id", ++lastId).put("channel", "c");
            client.send(request);
            while (random.nextInt(6) == 0) {
                String resumeToken = client.resumeToken;
                client.disconnect();
                client = node.connect();
                JsonObject loginReply = client.login(name, resumeToken);
                assertThat(loginReply.getBoolean("resumed")).isTrue();
                client.send(request);
            }
            JsonObject reply = client.reply(lastId);
            assertThat(reply.getInteger("errorCode")).as(request + " " + reply).isZero();
            return reply;
        }
    }
}
