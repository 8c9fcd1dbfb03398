// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.HeapShares;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node whose state is filled until it refuses stays within the heap that capacity.md promises, and starts again on its data. */
@Tag(Tags.PROCESS)
class MemoryBudgetIT {

    private static final HeapShares SHARES = new HeapShares(256L << 20);
    private static final int CONNECTIONS = 300;
    private static final int PAGES = 1_000;
    private static final int WRITES_MAX = 5_000;

    /** Long values have the most copies in snapshots and logs. */
    private static final JsonArray DATA = JsonArray.of(JsonObject.of("key", "k", "value", "x".repeat(16_000)));

    private int channels;

    @Test
    void fullNode_staysWithinItsSharesAndStartsAgain(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of(
                "RTM_DATA_DIR", directory.resolve("data").toString(),
                "RTM_LIMITS_BYTES_PER_SECOND", "0",
                "RTM_LIMITS_WORK_PER_SECOND", "0");
        try (ProcessCluster cluster = new ProcessCluster(1, directory, settings)) {
            assertThat(fill(cluster.login(0, "alice"))).isEqualTo("SHARE_FULL");
            assertThat(channels * 16_000L * 5).isBetween(SHARES.stateBytes() / 4, SHARES.stateBytes() / 2);
            fill(cluster.login(0, "bob"));
            fill(cluster.login(0, "carol"));
            for (int i = 0; i < CONNECTIONS; i++) {
                TestClient page = cluster.login(0, "page-" + i);
                assertThat(causeOf(page, page.request("subscribe", "channel", "room-" + i)))
                        .isEmpty();
                assertThat(causeOf(
                                page,
                                page.request("acquireLock", "channel", "room-" + i, "lockName", "l", "create", true)))
                        .isEmpty();
            }
            long promisedBytes = HeapShares.PROCESS_BYTES
                    + SHARES.stateBytes()
                    + SHARES.logBytes()
                    + (long) CONNECTIONS * HeapShares.CONNECTION_BYTES;
            assertThat(cluster.liveHeapBytes(0)).isLessThan(promisedBytes);

            cluster.kill(0);
            cluster.configure(0, "RTM_LIMITS_STATE_BYTES", String.valueOf(SHARES.stateBytes() / 2));
            cluster.restart(0);
            cluster.awaitReady(0);

            TestClient alice = cluster.login(0, "alice");
            for (int i = 0; i < channels; i += channels / 20) {
                JsonObject stored = alice.callUntilDecided(alice.request("getChannelMetadata", "channel", "doc-" + i));
                assertThat(stored.getInteger("totalCount")).isOne();
            }
            assertThat(fill(alice)).isEqualTo("STATE_FULL");
            for (int i = 0; i < channels; i++) {
                assertThat(causeOf(alice, alice.request("removeChannelMetadata", "channel", "doc-" + i)))
                        .isEmpty();
            }
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> write(alice).isEmpty());
        }
    }

    @Test
    void pageThatWatchesTwoChannels_staysWithinTheBytesOfAConnection(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(1, directory, Map.of())) {
            openPages(cluster, 0, PAGES / 10);
            long bytesBefore = cluster.liveHeapBytes(0);

            openPages(cluster, PAGES / 10, PAGES);

            assertThat((cluster.liveHeapBytes(0) - bytesBefore) / PAGES)
                    .isBetween(HeapShares.CONNECTION_BYTES / 2L, (long) HeapShares.CONNECTION_BYTES);
        }
    }

    /** Each has a user of its own, and shares its channels with two others and with nineteen. */
    private static void openPages(ProcessCluster cluster, int first, int count) {
        for (int i = first; i < first + count; i++) {
            TestClient page = cluster.login(0, "page-" + i);
            page.callSuccessfully("subscribe", "channel", "team-" + i / 20);
            page.callSuccessfully("subscribe", "channel", "document-" + i / 3);
        }
    }

    /** @return the cause of the refusal that ends it */
    private String fill(TestClient client) {
        String cause = write(client);
        while (cause.isEmpty() && channels < WRITES_MAX) {
            channels++;
            cause = write(client);
        }
        return cause;
    }

    private String write(TestClient client) {
        return causeOf(client, client.request("setChannelMetadata", "channel", "doc-" + channels, "data", DATA));
    }

    /** @return an empty text for success */
    private static String causeOf(TestClient client, JsonObject request) {
        JsonObject reply = client.callUntilDecided(request);
        return reply.getInteger("errorCode") == 0
                ? ""
                : reply.getJsonObject("detail", reply).getString("cause", reply.encode());
    }
}
