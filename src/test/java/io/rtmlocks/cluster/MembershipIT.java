// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Main;
import io.rtmlocks.Tags;
import io.rtmlocks.gateway.TestClient;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes become five, then three others, one at a time, while clients work: no lock is lost, and no change. */
@Tag(Tags.PROCESS)
class MembershipIT {

    private static final int LOCKS = 12;
    private static final int ATTEMPTS_MAX = 60;
    private static final int RETRY_MILLIS = 100;

    /** On a machine with nothing else to do it is below 3 s. */
    private static final long WAIT_SECONDS_MAX = 60;

    private volatile boolean isStopping;
    private volatile long longestNanos;

    @Test
    void allNodesReplacedUnderLoad_locksAndChangesAreKept(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("RTM_LIMITS_ACQUIRE_PER_SECOND", "0", "RTM_LIMITS_OPS_PER_SECOND", "0");
        try (ProcessCluster cluster = new ProcessCluster(3, directory, settings)) {
            TestClient alice = cluster.login(2, "alice");
            List<Long> tokens = new ArrayList<>();
            for (int i = 0; i < LOCKS; i++) {
                tokens.add(call(alice, "acquireLock", "channel", "k" + i, "lockName", "l", "create", true, "ttl", 60)
                        .getLong("fencingToken"));
            }
            cluster.join(0);
            CompletableFuture<Integer> writes = CompletableFuture.supplyAsync(() -> write(cluster.login(3, "bob")));
            cluster.join(1);
            replace(cluster, 0);
            replace(cluster, 1);
            cluster.join(3);
            replace(cluster, 2);

            TestClient resumed = cluster.connect(5);
            resumed.continueRequestIdsOf(alice);
            assertThat(resumed.login("alice", alice.resumeToken).getJsonArray("held").stream()
                            .map(held -> ((JsonObject) held).getLong("fencingToken")))
                    .containsExactlyInAnyOrderElementsOf(tokens);
            isStopping = true;
            int count = writes.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            assertThat(value(resumed)).isEqualTo(count).isPositive();
            System.out.printf("%d changes, the longest took %.2f s%n", count, longestNanos / 1e9);
            assertThat(longestNanos).isLessThan(TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX));
        }
    }

    /** Removes a node as an operator does, and stops it. */
    private static void replace(ProcessCluster cluster, int node) throws Exception {
        StringWriter printed = new StringWriter();
        int status = Main.commandLine(Map.of())
                .setOut(new PrintWriter(printed, true))
                .setErr(new PrintWriter(printed, true))
                .execute("nodes", "remove", "n" + node, "--url", "http://127.0.0.1:" + cluster.managementPort(3));
        assertThat(status).as(printed.toString()).isZero();
        cluster.drain(node);
    }

    /** Counts in the storage of a channel until the test ends. */
    private int write(TestClient client) {
        int count = 0;
        while (!isStopping) {
            long start = System.nanoTime();
            List<JsonObject> data = List.of(new JsonObject().put("key", "n").put("value", String.valueOf(count + 1)));
            call(client, "setChannelMetadata", "channel", "count", "data", data);
            count++;
            longestNanos = Math.max(longestNanos, System.nanoTime() - start);
        }
        return count;
    }

    private static int value(TestClient client) {
        return Integer.parseInt(call(client, "getChannelMetadata", "channel", "count")
                .getJsonObject("metadata")
                .getJsonObject("n")
                .getString("value"));
    }

    /** Repeats a request while it may be repeated, as during a change of the leader. */
    private static JsonObject call(TestClient client, String op, Object... fields) {
        JsonObject request = client.request(op, fields);
        JsonObject reply = client.call(request);
        for (int i = 0; i < ATTEMPTS_MAX && reply.getBoolean("retryable", false); i++) {
            pause();
            reply = client.call(request);
        }
        assertThat(reply.getInteger("errorCode")).as(reply.encode()).isZero();
        return reply;
    }

    private static void pause() {
        try {
            boolean unused = new CountDownLatch(1).await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
