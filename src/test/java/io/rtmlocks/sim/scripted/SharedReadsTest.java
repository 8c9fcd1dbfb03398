// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent reads of a channel share their work, and still show what a read of their own would. */
@Tag(Tags.SIMULATION)
class SharedReadsTest {

    private static final int SEATS = 200;

    /** The buffers have room for a dozen copies of the channel. */
    private final SimulatedCluster cluster =
            SimulatedCluster.of(3, "cluster.shards", "1", "limits.bufferBytes", "1000000");

    private List<TestClient> pages(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> cluster.login(i % 2, "user-" + i))
                .toList();
    }

    private static long list(TestClient page) {
        return page.send("getLock", "channel", "c");
    }

    private static List<String> namesIn(JsonObject reply) {
        assertThat(reply.getJsonArray("locks")).as(reply::encode).isNotNull();
        return reply.getJsonArray("locks").stream()
                .map(lock -> ((JsonObject) lock).getString("lockName"))
                .toList();
    }

    @Test
    void crowdThatListsOneChannel_isServedOnEachTransport() {
        List<TestClient> pages = new ArrayList<>(pages(20));
        pages.add(cluster.connectOverHttp(0));
        pages.get(20).login("over-http");
        IntStream.range(0, SEATS).forEach(i -> pages.get(0).callLock("setLock", "seat-" + i));

        pages.forEach(page -> page.callLock("acquireLock", "seat-0", "mode", "shared"));

        List<Runnable> checks = new ArrayList<>();
        for (int i = 0; i < 15; i++) {
            for (TestClient page : pages) {
                long id = list(page);
                checks.add(() -> assertThat(namesIn(page.reply(id))).hasSize(SEATS));
            }
            Future<JsonObject> call = cluster.startApiCall(0, "GET", "c", "locks", JsonObject.of());
            checks.add(() -> assertThat(namesIn(cluster.resultOf(call))).hasSize(SEATS));
        }

        checks.forEach(Runnable::run);
    }

    @Test
    void read_showsCompletedWritesAndTheSessionsEarlierOnes_butNotItsLaterOnes() {
        List<TestClient> pages = pages(12);
        new Seeds(2, 10, 300).forEach(seed -> {
            Random random = new Random(seed);
            String channel = "c" + seed;
            List<String> completed = new ArrayList<>();
            Map<TestClient, List<String>> sent = new HashMap<>();
            List<Runnable> checks = new ArrayList<>();
            for (int step = 0; step < 150; step++) {
                TestClient page = pages.get(random.nextInt(pages.size()));
                List<String> own = sent.computeIfAbsent(page, any -> new ArrayList<>());
                if (random.nextInt(5) == 0) {
                    own.add("l" + step);
                    long id = page.send("setLock", "channel", channel, "lockName", "l" + step);
                    if (random.nextInt(3) == 0 && page.reply(id).getInteger("errorCode") == 0) {
                        completed.add("l" + step);
                    }
                } else {
                    long id = page.send("getLock", "channel", channel, "withQueue", random.nextBoolean());
                    List<String> before = List.copyOf(completed);
                    List<String> ownBefore = List.copyOf(own);
                    checks.add(() -> assertThat(namesIn(page.reply(id)))
                            .containsAll(before)
                            .filteredOn(own::contains)
                            .isEqualTo(ownBefore));
                }
                cluster.runFor(random.nextInt(2));
            }
            checks.forEach(Runnable::run);
            cluster.runFor(1_000);
        });
    }

    @Test
    void snapshot_showsTheSessionsEarlierWrites_butNotItsLaterOnes() {
        List<TestClient> pages = pages(4);
        new Seeds(30, 100, 1_000).forEach(seed -> {
            Random random = new Random(seed);
            String channel = "c" + seed;
            List<Runnable> checks = new ArrayList<>();
            for (TestClient page : pages) {
                cluster.runFor(random.nextInt(20));
                List<String> earlier = sendMix(page, channel, random);
                page.send("subscribe", "channel", channel, "withStorage", true, "withQueue", random.nextBoolean());
                List<String> later = sendMix(page, channel, random);
                checks.add(() -> {
                    String snapshots = page.lockEvent("SNAPSHOT") + " " + page.storageEvent("SNAPSHOT");
                    assertThat(earlier).allMatch(snapshots::contains);
                    assertThat(later).noneMatch(snapshots::contains);
                    page.callSuccessfully("unsubscribe", "channel", channel);
                });
            }
            checks.forEach(Runnable::run);
            cluster.runFor(1_000);
        });
    }

    /** Sends reads and writes without waiting for replies, and returns the names of the locks and items that they create. */
    private List<String> sendMix(TestClient page, String channel, Random random) {
        List<String> names = new ArrayList<>();
        for (int left = random.nextInt(6); left > 0; left--) {
            String name = "n" + random.nextLong();
            if (random.nextBoolean()) {
                page.send(random.nextBoolean() ? "getLock" : "getChannelMetadata", "channel", channel);
                continue;
            }
            names.add(name);
            switch (random.nextInt(3)) {
                case 0 -> page.send("setLock", "channel", channel, "lockName", name);
                case 1 -> page.send("acquireLock", "channel", channel, "lockName", name, "create", true);
                default -> page.send("setChannelMetadata", "channel", channel, "data", MetadataItems.of(name, "v"));
            }
        }
        return names;
    }

    @Test
    void ownerOfALockWithManyOwners_findsItselfInTheList() {
        List<TestClient> pages = pages(101);
        pages.subList(0, 100).forEach(page -> page.callLock("acquireLock", "l", "create", true, "mode", "shared"));
        List<TestClient> visitors = pages(30);
        TestClient last = pages.get(100);

        cluster.isolate(0, 200);
        visitors.forEach(SharedReadsTest::list);
        cluster.runFor(50);
        last.sendLock("acquireLock", "l", "mode", "shared");

        assertThat(last.reply(list(last)).encode()).contains("user-100");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestsBehindAWaitingRead_surviveALogoutAndANewStream(boolean logsOut) {
        TestClient page = cluster.login(0, "alice");
        page.callLock("setLock", "first");
        if (!logsOut) {
            cluster.isolate(0, 400);
        }

        List<Long> ids = List.of(list(page), list(page), list(page), page.sendLock("setLock", "second"));
        page.send(logsOut ? "logout" : "ping");

        ids.forEach(id -> assertThat(page.reply(id).getInteger("errorCode")).isZero());
    }
}
