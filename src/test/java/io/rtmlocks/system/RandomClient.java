// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.RealTime;
import io.rtmlocks.history.ClientOperation.Kind;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Runs random lock operations on its own channel and on that of the next client. */
final class RandomClient {

    static final int CLIENTS = 10;
    static final List<String> LOCKS = List.of("q0", "q1", "q2", "q3");
    private static final int HOLD_MILLIS_MAX = 100;
    private static final int IDLE_MILLIS_MAX = 400;
    private static final Set<Integer> EXPECTED_CODES = Set.of(0, -14004, -14006, -14007, -14008);

    private final LoadRecorder recorder;
    private final LoadClient client;
    private final SplittableRandom random;
    private final int number;

    RandomClient(LoadRecorder recorder, ClientNetwork network, int number) {
        this.recorder = recorder;
        this.number = number;
        client = new LoadClient(network, recorder.history, "player" + number, number % network.size(), event -> {});
        random = new SplittableRandom(number);
    }

    static String channel(int number) {
        return "quiet" + number % CLIENTS;
    }

    void run() throws Exception {
        while (!recorder.isStopping) {
            performRandomOperation(channel(number + random.nextInt(2)), LOCKS.get(random.nextInt(LOCKS.size())));
            RealTime.sleepMillis(random.nextInt(IDLE_MILLIS_MAX));
        }
        client.close();
    }

    private void performRandomOperation(String channel, String lock) throws Exception {
        int percent = random.nextInt(100);
        if (percent < 50) {
            acquireAndRelease(channel, lock);
        } else if (percent < 70) {
            client.requestUntilDecided(recorder.recordRead(client, channel, LOCKS), "getLock", "channel", channel);
        } else if (percent < 78) {
            request(Kind.SET, "setLock", channel, lock, 0);
        } else if (percent < 84) {
            request(Kind.SET_OR_KEEP, "setLock", channel, lock, 0, "ifExists", "keep");
        } else if (percent < 94) {
            request(Kind.REVOKE, "revokeLock", channel, lock, 0);
        } else {
            request(Kind.REMOVE, "removeLock", channel, lock, 0);
        }
    }

    private void acquireAndRelease(String channel, String lock) throws Exception {
        boolean shouldCreate = random.nextBoolean();
        JsonObject grant = request(
                shouldCreate ? Kind.CREATE_AND_ACQUIRE : Kind.ACQUIRE,
                "acquireLock",
                channel,
                lock,
                0,
                "create",
                shouldCreate,
                "retry",
                random.nextBoolean());
        if (grant.getInteger("errorCode") != 0) {
            return;
        }
        RealTime.sleepMillis(random.nextInt(HOLD_MILLIS_MAX));
        if (random.nextInt(10) == 0) {
            grant = request(Kind.ACQUIRE, "acquireLock", channel, lock, 0);
        }
        if (grant.getInteger("errorCode") == 0) {
            long token = grant.getLong("fencingToken");
            request(Kind.RELEASE, "releaseLock", channel, lock, token, "fencingToken", token);
        }
    }

    private JsonObject request(Kind kind, String op, String channel, String lock, long token, Object... extraFields)
            throws Exception {
        List<Object> fields = new ArrayList<>(List.of("channel", channel, "lockName", lock));
        if (kind == Kind.SET || kind == Kind.SET_OR_KEEP || kind == Kind.CREATE_AND_ACQUIRE) {
            fields.addAll(List.of("ttl", LoadClient.TTL_SECONDS));
        }
        fields.addAll(List.of(extraFields));
        JsonObject reply = client.requestUntilDecided(
                recorder.recordOperation(client, kind, channel, lock, token), op, fields.toArray());
        if (!EXPECTED_CODES.contains(reply.getInteger("errorCode"))) {
            recorder.unexplainedFailures.add(client.user + " got an unexpected reply to " + op + ": " + reply);
        }
        return reply;
    }
}
