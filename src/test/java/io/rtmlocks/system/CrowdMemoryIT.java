// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.RawClient;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSize;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.wire.LargestLogin;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * An {@link HonestCrowd} asks real nodes for several times the memory that they have, and then the state fills up too. What each node
 * counts has to match its live heap, and the owners of locks have to keep them. The deep run asks for ten times what fits, also of a
 * cluster. The count must also cover the sessions that the {@link LargestLogin} leaves behind.
 */
@Tag(Tags.PROCESS)
class CrowdMemoryIT {

    private static final int HEAP_MIB = 128;
    private static final int SEATS = 500;
    private static final int LARGEST_LOGINS = 4_000;
    private static final int CONCURRENT_LOGINS = 100;
    private static final int FRAME_BYTES_MAX = Config.of(Map.of()).http().frameBytesMax();
    private static final int DEMAND_FACTOR = TestSize.of(3, 3, 10);

    /** By how much the live heap may grow beyond what is counted. It covers loaded classes, the shards' logs and the history. */
    private static final long MARGIN_BYTES = 8L << 20;

    private static final String USED = "rtm_connection_bytes";
    private static final List<String> COUNTED =
            List.of(USED, "rtm_buffer_bytes", "rtm_closed_session_bytes", "rtm_state_bytes");

    /**
     * The nodes use the collector of a release. The serial one of other tests has only two thirds of the heap for old objects, so a full
     * node would do little but collect.
     */
    private static final Map<String, String> SETTINGS = Map.of(
            "_JAVA_OPTIONS",
            "-Xmx" + HEAP_MIB + "m -XX:-UseSerialGC -XX:+UseG1GC",
            "RTM_AUTH_MODE",
            "jwt",
            "RTM_AUTH_HMAC_SECRET",
            ApiClient.SECRET,
            "RTM_SESSION_OFFLINE_AFTER_MS",
            "5m",
            "RTM_LIMITS_BYTES_PER_SECOND",
            "0");

    private record Usage(long liveBytes, long countedBytes) {}

    private final List<TestClient> owners = new ArrayList<>();
    private final List<Usage> idle = new ArrayList<>();
    private ProcessCluster nodes;

    @Test
    void crowd_takesNoMoreHeapThanIsCounted_andCostsNoOwnerItsLock(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        new Seeds(1, 1, 2).forEach(seed -> {
            int size = seed % 2 == 0 ? TestSize.of(1, 1, 3) : 1;
            try (ProcessCluster started =
                    new ProcessCluster(size, Files.createTempDirectory(directory, "nodes"), SETTINGS)) {
                nodes = started;
                run(new Random(seed));
            }
        });
    }

    @Test
    void largestLogins_leaveNoMoreHeapThanIsCounted(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (ProcessCluster started = new ProcessCluster(1, directory, SETTINGS)) {
            nodes = started;
            Random random = new Random(0);
            idle.add(usageOf(0));

            IntStream.range(0, LARGEST_LOGINS / CONCURRENT_LOGINS).forEach(i -> logInAndDisconnect(random));

            check("after the largest logins");
        }
    }

    private void logInAndDisconnect(Random random) {
        List<RawClient> pages = new ArrayList<>();
        for (int i = 0; i < CONCURRENT_LOGINS; i++) {
            RawClient page = RawClient.upgraded(nodes.webPort(0));
            JsonObject login = LargestLogin.draw(random, FRAME_BYTES_MAX, CrowdMemoryIT::largestToken);
            page.write(RawClient.text(login.encode()));
            pages.add(page);
        }
        for (RawClient page : pages) {
            try (page) {
                assertThat(page.nextFrame().text()).contains("\"errorCode\":0,");
            }
        }
    }

    private static String largestToken(String userId, int lengthMax) {
        TokenKey key = TokenKey.ofSecret(ApiClient.SECRET);
        TokenBuilder token = new TokenBuilder(userId, Instant.now().plus(Duration.ofHours(1)));
        int restLength = lengthMax - token.claim("padding", "").sign(key).length();
        // Base64 writes three bytes as four characters.
        return token.claim("padding", "x".repeat(restLength / 4 * 3)).sign(key);
    }

    private void run(Random random) throws Exception {
        owners.clear();
        idle.clear();
        IntStream.range(0, HonestCrowd.HALLS).forEach(this::addOwner);
        for (int node = 0; node < nodes.size(); node++) {
            idle.add(usageOf(node));
        }
        long idleBytes = metric(0, USED);
        try (HonestCrowd crowd = new HonestCrowd(random)) {
            long fittingBytes = metric(0, "rtm_connection_budget_bytes");
            for (int wave = 0; wave < DEMAND_FACTOR; wave++) {
                // The first node is full before the others get their pages, whose rights and subscriptions it has to
                // keep too.
                for (long asked = 0; asked < fittingBytes; ) {
                    asked += crowd.openPage(nodes.webPort(wave < 3 ? 0 : random.nextInt(nodes.size())));
                }
                check("after wave " + wave);
            }
            assertThat(metric(0, "rtm_refusals_total{limit=\"connection_memory\"}"))
                    .isPositive();
            crowd.listAtOnce();
            fillState();
            check("with a full state");
        }
        owners.forEach(TestClient::disconnect);
        Awaitility.await("the memory of the crowd is free")
                .untilAsserted(() -> assertThat(IntStream.range(0, nodes.size()))
                        .map(node -> metric(node, USED))
                        .allMatch(bytes -> bytes <= idleBytes));
    }

    private void addOwner(int hall) {
        TestClient owner = nodes.connect(hall % nodes.size());
        owner.loginReply = owner.callSuccessfully(loginOf(owner, hall));
        for (int first = 0; first < SEATS; first += 100) {
            List<String> seats = IntStream.range(first, first + 100)
                    .mapToObj(i -> "seat-" + i)
                    .toList();
            owner.callSuccessfully(
                    "acquireLock", "channel", "hall-" + hall, "lockNames", seats, "create", true, "ttl", 300);
        }
        owners.add(owner);
    }

    private static JsonObject loginOf(TestClient client, int hall) {
        return client.request("login", "userId", "owner-" + hall, "token", ApiClient.token("owner-" + hall, "*=*"));
    }

    private void fillState() {
        JsonArray data = JsonArray.of(JsonObject.of("key", "k", "value", "x".repeat(16_000)));
        for (TestClient owner : owners) {
            JsonObject reply;
            do {
                JsonObject write = owner.request("setChannelMetadata", "data", data);
                reply = owner.callUntilDecided(write.put("channel", owners.indexOf(owner) + "-" + write.getLong("id")));
            } while (!reply.encode().contains("_FULL"));
        }
    }

    private void check(String when) throws Exception {
        for (int hall = 0; hall < owners.size(); hall++) {
            resumeOwner(hall);
        }
        for (int node = 0; node < nodes.size(); node++) {
            Usage usage = usageOf(node);
            long counted = usage.countedBytes - idle.get(node).countedBytes;
            assertThat(usage.liveBytes - idle.get(node).liveBytes)
                    .as("the growth of node %d %s", node, when)
                    .isBetween(counted / 2 - MARGIN_BYTES, counted + MARGIN_BYTES);
            assertThat(nodes.logText(node)).doesNotContain("OutOfMemoryError");
        }
    }

    /** A login can time out on a busy machine, and is then repeated. */
    private void resumeOwner(int hall) {
        TestClient former = owners.get(hall);
        former.disconnect();
        Awaitility.await().untilAsserted(() -> {
            TestClient owner = nodes.connect(hall % nodes.size());
            owner.continueRequestIdsOf(former);
            owner.loginReply = owner.call(loginOf(owner, hall)
                    .put("resumeToken", former.loginReply.getString("resumeToken"))
                    .put("urgent", true));
            assertThat(owner.loginReply.getJsonArray("held"))
                    .as(owner.loginReply::encode)
                    .hasSize(SEATS);
            owners.set(hall, owner);
        });
        owners.get(hall).callSuccessfully("subscribe", "channel", "hall-" + hall, "withLock", false);
    }

    private Usage usageOf(int node) throws Exception {
        Scrape metrics = Scrape.of(nodes.managementPort(node));
        return new Usage(nodes.liveHeapBytes(node), (long)
                COUNTED.stream().mapToDouble(metrics::value).sum());
    }

    private long metric(int node, String name) {
        return (long) Scrape.of(nodes.managementPort(node)).value(name);
    }
}
