// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.RealTime;
import io.rtmlocks.history.ClientOperation.Kind;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Repeatedly acquires a lock, increments the counter that it guards, and releases the lock. Every request takes effect once, so the final
 * counters must equal the number of increments.
 */
final class CounterClient {

    static final int COUNTERS = 8;
    static final String LOCK = "l";
    private static final int HOLD_MILLIS_MAX = 60;
    private static final int IDLE_MILLIS_MAX = 300;
    private static final int LOST_THE_LOCK = -12008;
    private static final int NOT_THE_OWNER = -14006;

    private final LoadRecorder recorder;
    private final LoadClient client;
    private final SplittableRandom random;

    CounterClient(LoadRecorder recorder, ClientNetwork network, int number) {
        this.recorder = recorder;
        client = new LoadClient(network, recorder.history, "adder" + number, number % network.size(), event -> {});
        random = new SplittableRandom(number);
    }

    static String channel(int counter) {
        return "counter" + counter;
    }

    void run() throws Exception {
        while (!recorder.isStopping) {
            incrementCounter(channel(random.nextInt(COUNTERS)));
            recorder.additions.incrementAndGet();
            RealTime.sleepMillis(random.nextInt(IDLE_MILLIS_MAX));
        }
        client.close();
    }

    static int counter(JsonObject metadata) {
        JsonObject item = metadata.getJsonObject("metadata").getJsonObject("n");
        return item == null ? 0 : Integer.parseInt(item.getString("value"));
    }

    private void incrementCounter(String channel) throws Exception {
        JsonObject grant = client.requestUntilDecided(
                recorder.recordOperation(client, Kind.CREATE_AND_ACQUIRE, channel, LOCK, 0),
                "acquireLock",
                "channel",
                channel,
                "lockName",
                LOCK,
                "retry",
                true,
                "create",
                true,
                "ttl",
                LoadClient.TTL_SECONDS);
        expect(grant, 0);
        long token = grant.getLong("fencingToken");
        JsonObject metadata =
                client.requestUntilDecided(recorder.countOnly(), "getChannelMetadata", "channel", channel);
        expect(metadata, 0);
        RealTime.sleepMillis(random.nextInt(HOLD_MILLIS_MAX));
        JsonArray data = new JsonArray()
                .add(new JsonObject().put("key", "n").put("value", String.valueOf(counter(metadata) + 1)));
        JsonObject write = client.requestUntilDecided(
                recorder.recordOperation(client, Kind.GUARDED_WRITE, channel, LOCK, token),
                "setChannelMetadata",
                "channel",
                channel,
                "data",
                data,
                "lockName",
                LOCK,
                "fencingToken",
                token);
        expect(write, LOST_THE_LOCK);
        if (write.getInteger("errorCode") == 0) {
            recorder.addedByChannel
                    .computeIfAbsent(channel, any -> new AtomicInteger())
                    .incrementAndGet();
        } else {
            recorder.locksLost.incrementAndGet();
        }
        JsonObject release = client.requestUntilDecided(
                recorder.recordOperation(client, Kind.RELEASE, channel, LOCK, token),
                "releaseLock",
                "channel",
                channel,
                "lockName",
                LOCK,
                "fencingToken",
                token);
        expect(release, NOT_THE_OWNER);
    }

    private void expect(JsonObject reply, int allowed) {
        int code = reply.getInteger("errorCode");
        if (code != 0 && code != allowed) {
            throw new IllegalStateException(client.user + " got an unexpected reply: " + reply);
        }
    }
}
