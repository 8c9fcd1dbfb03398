// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.js.NodeRuntime;
import io.rtmlocks.lock.model.Times;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * How long a real client takes, on virtual time, when a scripted node with the default {@link Times} fails.
 *
 * @param trustMillis how long it trusts a new grant with the default ttl
 * @param ownerPatienceMillis how long an owner stays at a silent node before it opens a spare connection
 * @param waiterPatienceMillis the same for a waiter
 * @param moveMillis the slowest move that can succeed: the timeout for opening the spare, the pause, and the timeout for the login
 * @param retryMillis the longest delay before an owner reconnects while its node restarts
 */
public record ClientTimes(
        long trustMillis, long ownerPatienceMillis, long waiterPatienceMillis, long moveMillis, long retryMillis) {

    private static final int STEP_MILLIS = 10;
    private static final int WAIT_MILLIS_MAX = 120_000;

    /** No failover interferes with the reconnects of an owner with this ttl. */
    private static final int LONG_TTL_SECONDS = 300;

    private static final RandomGenerator LONGEST_JITTER = new RandomGenerator() {
        @Override
        public long nextLong() {
            return Long.MAX_VALUE;
        }

        @Override
        public long nextLong(long bound) {
            return bound - 1;
        }
    };

    public static ClientTimes ofSdk() throws IOException, InterruptedException {
        JsonObject service = new JsonObject()
                .put("heartbeatMs", Times.HEARTBEAT_MILLIS)
                .put("offlineAfterMs", Times.OFFLINE_AFTER_MILLIS)
                .put("ttl", Times.TTL_SECONDS)
                .put("restartMs", Times.RESTART_MILLIS);
        NodeRuntime.Outcome outcome =
                NodeRuntime.run(List.of("src/test/js/programs/client-times.mjs", service.encode()));
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        // The SDK's warning about the refused connections comes first.
        JsonObject times =
                new JsonObject(outcome.output().substring(outcome.output().lastIndexOf('{')));
        return new ClientTimes(
                times.getLong("trustMillis"),
                times.getLong("ownerPatienceMillis"),
                times.getLong("waiterPatienceMillis"),
                times.getLong("moveMillis"),
                times.getLong("retryMillis"));
    }

    public static ClientTimes ofJavaClient() {
        ScriptedNode node = new ScriptedNode();
        Grant grant = node.acquire(logIn(node), 7, Times.TTL_SECONDS);
        long trustMillis = grant.validFor().toMillis();
        long patienceMillis = millisUntilSpare(node);
        long openMillis = millisUntilSpare(node);
        node.turnTo(node.spares.get(node.spares.size() - 1));
        node.last().open();
        long pauseMillis = millisUntil(node, () -> node.poll() != null);
        long moveMillis = openMillis + pauseMillis + millisUntilSpare(node);
        return new ClientTimes(trustMillis, patienceMillis, measureWaiter(), moveMillis, measureRetries());
    }

    private static long measureWaiter() {
        ScriptedNode node = new ScriptedNode();
        logIn(node).acquireAsync("c", "l", AcquireOptions.EXISTING);
        node.expect("acquireLock");
        return millisUntilSpare(node);
    }

    private static long measureRetries() {
        ScriptedNode node = new ScriptedNode();
        node.acquire(logIn(node), 7, LONG_TTL_SECONDS);
        long longestMillis = 0;
        long downMillis = 0;
        while (downMillis < Times.RESTART_MILLIS) {
            int count = node.connectionCount();
            node.hangUp(Connection.ABNORMAL_CLOSURE);
            long delayMillis = millisUntil(node, () -> node.connectionCount() > count);
            longestMillis = Math.max(longestMillis, delayMillis);
            downMillis += delayMillis;
        }
        return longestMillis;
    }

    private static LocksClient logIn(ScriptedNode node) {
        LocksClient client = node.settings().open(node.loop, node, LONGEST_JITTER);
        node.loop.run();
        node.reply(
                node.accept(),
                Map.of(
                        "resumeToken", "r1",
                        "heartbeatMs", Times.HEARTBEAT_MILLIS,
                        "offlineAfterMs", Times.OFFLINE_AFTER_MILLIS));
        return client;
    }

    private static long millisUntilSpare(ScriptedNode node) {
        int count = node.spares.size();
        return millisUntil(node, () -> node.spares.size() > count);
    }

    private static long millisUntil(ScriptedNode node, BooleanSupplier condition) {
        long millis = 0;
        for (; !condition.getAsBoolean(); millis += STEP_MILLIS) {
            assertThat(millis).as("the client has given up").isLessThan(WAIT_MILLIS_MAX);
            node.loop.advance(STEP_MILLIS);
        }
        return millis;
    }
}
