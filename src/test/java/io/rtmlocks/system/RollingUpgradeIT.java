// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.harness.TestSize;
import io.rtmlocks.node.admin.AdminClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes are upgraded one after another while a client keeps its locks. Nodes of both releases serve every operation and lead
 * shards in turn.
 *
 * <p>The earlier release is built from the Git history, or is the jar that {@code -Drtm.earlier.jar=FILE} names (releasing.md). Without
 * either, {@code mvn verify} skips the test, and with {@code -Pall} it fails. The two releases may have the same format.
 */
@Tag(Tags.PROCESS)
class RollingUpgradeIT {

    private static final int CHANNELS = 12;

    /** Their events take about as much as the previous release leaves the journal when the storage is full. */
    private static final int SEATS = 45;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void nodesUpgradedInTurn_locksAreKept() throws Exception {
        try (ProcessCluster cluster = startPreviousRelease(Map.of())) {
            TestClient alice = cluster.login(1, "alice");
            Map<String, Long> tokens = new TreeMap<>();
            for (int i = 0; i < CHANNELS; i++) {
                tokens.put("held" + i, acquire(alice, "held" + i));
            }
            for (int node = 0; node < cluster.size(); node++) {
                upgrade(cluster, node);

                alice = resume(cluster, node, alice, tokens);
                for (int other = 0; other < cluster.size(); other++) {
                    useEveryOperation(cluster.login(other, "u" + other), "after" + node + "at" + other);
                }
                administer(cluster, node);
                if (node < cluster.size() - 1) {
                    assertThat(askAgainAfterRemoval(cluster, node).getInteger("errorCode"))
                            .isZero();
                }
            }
            await().atMost(1, TimeUnit.MINUTES)
                    .until(() -> askAgainAfterRemoval(cluster, 0).encode().contains("CHANNEL_REMOVED"));
            for (Map.Entry<String, Long> held : tokens.entrySet()) {
                alice.callSuccessfully(
                        "releaseLock", "channel", held.getKey(), "lockName", "l", "fencingToken", held.getValue());
            }
        }
    }

    /** The manual allows this as long as one node still runs the previous release. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void upgradedNode_goesBackToThePreviousRelease() throws Exception {
        try (ProcessCluster cluster = startPreviousRelease(Map.of("RTM_JOURNAL_CHANNELS", "hall*"))) {
            upgrade(cluster, 0);
            TestClient alice = cluster.login(0, "alice");
            Map<String, Long> tokens = new TreeMap<>();
            for (int i = 0; i < CHANNELS; i++) {
                tokens.put("held" + i, acquire(alice, "held" + i));
                holdSeats(alice, "hall" + i);
            }
            administer(cluster, 0);
            alice = resume(cluster, 1, alice, tokens);

            restart(cluster, 0, PackagedJar.previousRelease().toString());

            resume(cluster, 0, alice, tokens);
            assertThat(countEvents(cluster, 0)).isEqualTo(2 * SEATS * CHANNELS);
        }
    }

    /** Storage fills its whole part of the memory for state. After the upgrade, the journal can still double. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void wellFilledCluster_keepsItsLocksAndItsJournal() throws Exception {
        Map<String, String> settings = Map.of("RTM_LIMITS_STATE_BYTES", "8000000", "RTM_JOURNAL_CHANNELS", "hall*");
        try (ProcessCluster cluster = startPreviousRelease(settings)) {
            TestClient alice = cluster.login(1, "alice");
            Map<String, Long> tokens = new TreeMap<>();
            for (int i = 0; i < CHANNELS; i++) {
                tokens.put("held" + i, acquire(alice, "held" + i));
                holdSeats(alice, "hall" + i);
            }
            fillStorage(cluster);

            for (int node = 0; node < cluster.size(); node++) {
                upgrade(cluster, node);

                alice = resume(cluster, node, alice, tokens);
                assertThat(countEvents(cluster, node)).isEqualTo(2 * SEATS * CHANNELS);
            }
            awaitStoppable(cluster, 0);
            for (int i = 0; i < CHANNELS; i++) {
                holdSeats(cluster.login(0, "buyer" + i), "hall" + i);
            }
            assertThat(countEvents(cluster, 0)).isEqualTo(4 * SEATS * CHANNELS);
        }
    }

    private ProcessCluster startPreviousRelease(Map<String, String> ownSettings) throws Exception {
        assumeTrue(
                TestSize.CURRENT != TestSize.QUICK
                        || PackagedJar.findPreviousRelease().isPresent(),
                PackagedJar.NO_PREVIOUS_RELEASE);
        Map<String, String> settings = new TreeMap<>(ownSettings);
        settings.put("RTM_DATA_DIR", directory.resolve("data").toString());
        settings.put("RTM_LIMITS_ACQUIRE_PER_SECOND", "0");
        settings.put(ProcessCluster.JAR, PackagedJar.previousRelease().toString());
        return new ProcessCluster(3, directory, settings);
    }

    private static void upgrade(ProcessCluster cluster, int node) throws Exception {
        restart(cluster, node, "");
    }

    /** @param jar empty for that of this build */
    private static void restart(ProcessCluster cluster, int node, String jar) throws Exception {
        awaitStoppable(cluster, node);
        cluster.drain(node);
        cluster.configure(node, ProcessCluster.JAR, jar);
        cluster.restart(node);
        cluster.awaitReady(node);
    }

    private static void holdSeats(TestClient client, String channel) {
        List<String> seats =
                IntStream.range(0, SEATS).mapToObj(seat -> "s" + seat).toList();
        client.callSuccessfully("acquireLock", "channel", channel, "lockNames", seats, "create", true);
        client.callSuccessfully("releaseLock", "channel", channel, "lockNames", seats);
    }

    /** Each user writes only a little, so that the whole part fills up before any user's share does. */
    private static void fillStorage(ProcessCluster cluster) {
        List<JsonObject> items = List.of(JsonObject.of("key", "k", "value", "x".repeat(3_000)));
        TestClient writer = cluster.login(0, "writer");
        for (int i = 0, refusalsInARow = 0; refusalsInARow < 20; i++) {
            assertThat(i).as("writes until the storage is full").isLessThan(10_000);
            writer = i % 20 == 0 ? cluster.login(0, "writer" + i) : writer;
            JsonObject reply = writer.call("setChannelMetadata", "channel", "board" + i, "data", items);
            refusalsInARow = reply.encode().contains("STATE_FULL") ? refusalsInARow + 1 : 0;
        }
    }

    private static int countEvents(ProcessCluster cluster, int node) {
        ApiClient reader = new ApiClient(cluster.webPort(node), null);
        return IntStream.range(0, CHANNELS)
                .mapToObj(i -> await().atMost(30, TimeUnit.SECONDS)
                        .until(
                                () -> reader.get("channels/hall" + i + "/journal?limit=1000"),
                                page -> page.status() < 500))
                .mapToInt(page -> page.expect(200).json().getJsonArray("events").size())
                .sum();
    }

    /** Only format 23 has {@code reacquire}. Until all nodes are upgraded, the request counts as a plain acquire. */
    private static JsonObject askAgainAfterRemoval(ProcessCluster cluster, int node) {
        TestClient client = cluster.login(node, "leader");
        client.callSuccessfully("removeChannel", "channel", "removed");
        JsonObject reply =
                client.call("acquireLock", "channel", "removed", "lockName", "l", "create", true, "reacquire", true);
        client.callSuccessfully("logout");
        return reply;
    }

    /** The manual's first step. It makes the other nodes write to their folders. */
    private static void awaitStoppable(ProcessCluster cluster, int node) {
        URI check = URI.create("http://127.0.0.1:" + cluster.managementPort(node) + "/health/stoppable");
        HttpRequest request = HttpRequest.newBuilder(check).build();
        HttpClient http = HttpClient.newHttpClient();
        await().atMost(2, TimeUnit.MINUTES)
                .until(() -> http.send(request, BodyHandlers.discarding()).statusCode() == 200);
    }

    /** The client goes on at the node that has just been upgraded, and still owns all its locks. */
    private static TestClient resume(ProcessCluster cluster, int node, TestClient former, Map<String, Long> tokens) {
        TestClient client = cluster.resume(node, former);
        JsonArray held = client.loginReply.getJsonArray("held");

        assertThat(held).hasSize(tokens.size());
        held.stream()
                .map(JsonObject.class::cast)
                .forEach(lock ->
                        assertThat(lock.getLong("fencingToken")).isEqualTo(tokens.get(lock.getString("channel"))));
        return client;
    }

    private static void useEveryOperation(TestClient client, String channel) {
        client.callSuccessfully("subscribe", "channel", channel, "withStorage", true, "withQueue", true);
        client.callSuccessfully("setLock", "channel", channel, "lockName", "l", "ttl", 30);
        long token = acquire(client, channel);
        JsonArray item = new JsonArray().add(new JsonObject().put("key", "k").put("value", channel));
        client.callSuccessfully(
                "setChannelMetadata", "channel", channel, "data", item, "lockName", "l", "fencingToken", token);
        client.callSuccessfully("updateChannelMetadata", "channel", channel, "data", item);
        assertThat(client.callSuccessfully("getChannelMetadata", "channel", channel)
                        .encode())
                .contains(channel);
        client.callSuccessfully("removeChannelMetadata", "channel", channel);
        client.callSuccessfully("cancelAcquire", "channel", channel, "lockName", "l");
        assertThat(client.callSuccessfully("getLock", "channel", channel)
                        .getJsonArray("locks")
                        .getJsonObject(0)
                        .getString("owner"))
                .isNotEmpty();
        client.callSuccessfully("releaseLock", "channel", channel, "lockName", "l");
        acquire(client, channel);
        client.callSuccessfully("revokeLock", "channel", channel, "lockName", "l");
        client.callSuccessfully("removeLock", "channel", channel, "lockName", "l");
        client.callSuccessfully("unsubscribe", "channel", channel);
    }

    /**
     * The requests of the admin page at an upgraded node. The channels are in shards that nodes of either release may lead, and whose
     * leadership may be moving back to that node.
     */
    private static void administer(ProcessCluster cluster, int node) {
        AdminClient operator = new AdminClient(
                cluster.managementPort(node), "Authorization", "Bearer " + TestSettings.MANAGEMENT_TOKEN);
        TestClient owner = cluster.login(node, "owner" + node);
        await().atMost(2, TimeUnit.MINUTES)
                .until(() -> operator.get("attention").getBoolean("complete"));
        for (int i = 0; i < CHANNELS; i++) {
            String channel = "administered" + node + "-" + i;
            String lock = "locks/MESSAGE/" + channel + "/l";
            long token = acquire(owner, channel);
            assertThat(findLocks(operator, channel)).isNotEmpty();

            operator.postUntilDecided(lock + "/revoke", JsonObject.of("fencingToken", token));
            long nextToken = acquire(owner, channel);
            assertThat(nextToken).isGreaterThan(token);

            operator.postUntilDecided(lock + "/remove", JsonObject.of("maxFencingToken", nextToken));
            assertThat(owner.callSuccessfully("getLock", "channel", channel).getJsonArray("locks"))
                    .isEmpty();
        }
        operator.postUntilDecided("users/owner" + node + "/sign-out", new JsonObject());
        await().atMost(1, TimeUnit.MINUTES).until(owner::isClosed);
    }

    private static JsonArray findLocks(AdminClient operator, String channel) {
        return await().atMost(30, TimeUnit.SECONDS)
                .until(
                        () -> operator.get("locks?find=" + channel),
                        reply -> reply.getInteger("shardsWithoutLeader") == 0)
                .getJsonArray("locks");
    }

    private static long acquire(TestClient client, String channel) {
        return client.callSuccessfully("acquireLock", "channel", channel, "lockName", "l", "create", true, "ttl", 30)
                .getLong("fencingToken");
    }
}
