// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Seeds;
import io.rtmlocks.Tags;
import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.SimulatedHttpConnection;
import io.rtmlocks.sim.runtime.SimulatedLink;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Subscribers follow storages that change up to ten times faster than a slow line can carry. The slow one stays online, and gets its grant
 * and the latest state within seconds. A fast one misses nothing, even if it never answers a heartbeat.
 */
@Tag(Tags.SLOW)
class SlowReaderSimulationTest {

    private static final Seeds SEEDS = new Seeds(2, 4, 100);
    private static final int LAG_MILLIS_MAX = 6_000;
    private static final int BUSY_MILLIS = 25_000;
    private static final int TICK_MILLIS = 40;

    private SimulatedCluster cluster;
    private SplittableRandom random;
    private List<String> channels;

    private final class Reader {
        final TestClient client;
        final Map<String, Long> revisions = new HashMap<>();
        int snapshots;
        long lagMillisMax;
        boolean isGranted;

        Reader(String user, int bytesPerMilli, boolean isOverHttp) {
            int node = random.nextInt(3);
            SimulatedLink link = new SimulatedLink(
                    cluster::runUntil,
                    handler -> isOverHttp
                            ? new SimulatedHttpConnection(
                                    cluster.scheduler(),
                                    List.of(cluster.node(node).platform()),
                                    random.split(),
                                    handler)
                            : cluster.openSocket(node, handler, Defect.NONE));
            link.limitRate(cluster.scheduler(), bytesPerMilli);
            client = new TestClient(link);
            client.login(user);
            for (String channel : channels) {
                client.callSuccessfully(
                        "subscribe", "channel", channel, "withStorage", true, "compact", random.nextBoolean());
                revisions.put(channel, client.storageEvent("SNAPSHOT").getLong("majorRevision"));
            }
            client.forwardFrames(this::onFrame);
        }

        private void onFrame(JsonObject frame) {
            isGranted |= frame.containsKey("id") && frame.containsKey("fencingToken");
            if (!"storage".equals(frame.getString("event"))) {
                return;
            }
            long revision = frame.getLong("majorRevision");
            long previous = revisions.put(frame.getString("channel"), revision);
            if (frame.getString("eventType").equals("SNAPSHOT")) {
                snapshots++;
            } else {
                assertThat(revision).isEqualTo(previous + 1);
            }
            lagMillisMax = Math.max(lagMillisMax, cluster.process(0).utcMillis() - frame.getLong("timestamp"));
        }
    }

    @Test
    void busyStorages_doNotDelayTheGrantOfASlowWaiter() {
        SEEDS.forEach(this::run);
    }

    private void run(long seed) {
        random = new SplittableRandom(seed);
        cluster = SimulatedCluster.started(seed, Map.of(), 3);
        channels = List.of("c", "d", "e").subList(0, random.nextInt(1, 4));
        TestClient owner = cluster.login(0, "owner");
        owner.callLock("acquireLock", "pen", "create", true);
        channels.forEach(channel ->
                owner.reply(write(owner, channel, "shapes", "x".repeat(random.nextInt(8_000, 15_000)))));
        Reader slow = new Reader("slow", random.nextInt(110, 150), random.nextBoolean());
        Reader fast = new Reader("fast", 10_000, false);
        if (random.nextBoolean()) {
            fast.client.ignoreHeartbeats();
        }
        slow.client.sendLock("acquireLock", "pen", "retry", true);

        keepWriting(owner, random.nextInt(BUSY_MILLIS));
        owner.sendLock("releaseLock", "pen");
        keepWriting(owner, LAG_MILLIS_MAX);
        assertThat(slow.isGranted).as("the grant has arrived").isTrue();
        cluster.runFor(LAG_MILLIS_MAX);

        assertThat(slow.lagMillisMax).isLessThan(LAG_MILLIS_MAX);
        assertThat(slow.snapshots).isPositive();
        assertThat(slow.revisions).isEqualTo(fast.revisions);
        assertThat(fast.snapshots).isZero();
    }

    private void keepWriting(TestClient writer, int durationMillis) {
        for (int millis = 0; millis < durationMillis; millis += TICK_MILLIS) {
            channels.forEach(channel ->
                    write(writer, channel, "pointer", "" + cluster.scheduler().nowMillis()));
            cluster.runFor(TICK_MILLIS);
        }
    }

    private static long write(TestClient writer, String channel, String key, String value) {
        return writer.send("setChannelMetadata", "channel", channel, "data", MetadataItems.of(key, value));
    }
}
