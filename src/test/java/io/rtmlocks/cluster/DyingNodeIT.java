// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.FirstSeed;
import io.rtmlocks.Tags;
import io.rtmlocks.gateway.TestClient;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node of a cluster that keeps everything in memory is killed within a second after it joined, again and again. It returns each time,
 * and a client keeps its lock. {@code -Drtm.deaths.rounds=20} gives a longer run.
 */
@Tag(Tags.PROCESS)
class DyingNodeIT {

    private static final int ROUNDS = Integer.getInteger("rtm.deaths.rounds", 2);
    private static final int DYING = 2;
    private static final Pattern JOINED = Pattern.compile("\"node-joined\",\"node\":\"n" + DYING + "\"");
    private static final int LIFE_MILLIS_MAX = 1_000;

    @TempDir
    private Path directory;

    private final Random random = new Random(FirstSeed.of("rtm.deaths.rounds"));

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void nodeDiesWhileItLearns_returnsEachTime() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(3, directory, Map.of())) {
            TestClient alice = cluster.login(0, "alice");
            JsonObject granted =
                    alice.callSuccessfully("acquireLock", "channel", "c", "lockName", "l", "create", true, "ttl", 60);

            for (int round = 1; round <= ROUNDS; round++) {
                cluster.kill(DYING);
                long joins = joins(cluster);
                cluster.restart(DYING);
                Awaitility.await()
                        .atMost(Duration.ofMinutes(4))
                        .pollInterval(Duration.ofMillis(20))
                        .untilAsserted(() -> assertThat(joins(cluster))
                                .as(cluster.logText(0))
                                .isGreaterThan(joins));
                int lifeMillis = random.nextInt(LIFE_MILLIS_MAX);
                Executor later = CompletableFuture.delayedExecutor(lifeMillis, TimeUnit.MILLISECONDS);
                CompletableFuture.runAsync(() -> cluster.kill(DYING), later).join();

                cluster.restart(DYING);
                cluster.awaitReady(DYING);
                JsonObject lock = alice.callSuccessfully("getLock", "channel", "c")
                        .getJsonArray("locks")
                        .getJsonObject(0);
                assertThat(lock.getLong("fencingToken"))
                        .as("%s after %d ms in round %d", lock.encode(), lifeMillis, round)
                        .isEqualTo(granted.getLong("fencingToken"));
                assertThat(lock.getString("owner")).isEqualTo("alice");
                System.out.printf("round %d: returned after a death %d ms after it joined%n", round, lifeMillis);
            }
        }
    }

    /** How often the node has joined, as another one says in its log. */
    private static long joins(ProcessCluster cluster) {
        return JOINED.matcher(cluster.logText(0)).results().count();
    }
}
