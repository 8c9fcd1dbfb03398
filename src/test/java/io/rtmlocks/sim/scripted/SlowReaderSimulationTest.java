// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.SimulatedHttpConnection;
import io.rtmlocks.sim.runtime.SimulatedLink;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Subscribers follow storages that change up to ten times faster than a slow line can carry. The slow one stays online, and gets its grant
 * and the latest state within seconds. A fast one misses nothing, even if it never answers a heartbeat.
 */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class SlowReaderSimulationTest {

    private static final Seeds SEEDS = new Seeds(2, 4, 100);

    /** Noticing a slow line takes up to 0.8 s, and the line needs ten times as long for what was sent meanwhile. */
    private static final int LAG_MILLIS_MAX = 8_000;

    private static final int BUSY_MILLIS = 25_000;
    private static final int TICK_MILLIS = 40;

    private SimulatedCluster cluster;
    private SplittableRandom random;
    private List<String> channels;

    private final class Reader {
        final TestClient client;
        final Map<String, Long> revisions = new HashMap<>();
        int snapshots;
        int lists;
        long bytes;
        boolean isGranted;
        long lagMillisMax;
        long revisionAtGrant;
        long lastHeartbeatMillis = cluster.scheduler().nowMillis();
        long heartbeatGapMillisMax;

        Reader(String user, int bytesPerMilli, boolean isOverHttp, boolean answersHeartbeats) {
            this(user, bytesPerMilli, isOverHttp, answersHeartbeats, random.nextBoolean());
        }

        Reader(String user, int bytesPerMilli, boolean isOverHttp, boolean answersHeartbeats, boolean promises) {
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
            if (!answersHeartbeats) {
                client.ignoreHeartbeats();
            }
            client.callSuccessfully("login", "userId", user, "withHeld", true, "fewerPings", promises);
            for (String channel : channels) {
                client.callSuccessfully(
                        "subscribe", "channel", channel, "withStorage", true, "compact", random.nextBoolean());
                revisions.put(channel, client.storageEvent("SNAPSHOT").getLong("majorRevision"));
            }
            client.forwardFrames(this::onFrame);
        }

        /** @return collects the answers to the heartbeats that arrive meanwhile */
        List<Runnable> block() {
            List<Runnable> answers = new ArrayList<>();
            client.answerHeartbeats(answers::add);
            return answers;
        }

        void unblock(List<Runnable> answers) {
            client.answerHeartbeats(Runnable::run);
            answers.forEach(Runnable::run);
        }

        private void onFrame(JsonObject frame) {
            bytes += frame.encode().length();
            if (frame.containsKey("id") && frame.containsKey("fencingToken")) {
                isGranted = true;
                revisionAtGrant = revisions.getOrDefault("c", 0L);
            }
            if ("heartbeat".equals(frame.getString("event"))) {
                long nowMillis = cluster.scheduler().nowMillis();
                heartbeatGapMillisMax = Math.max(heartbeatGapMillisMax, nowMillis - lastHeartbeatMillis);
                lastHeartbeatMillis = nowMillis;
            }
            lists += frame.containsKey("locks") ? 1 : 0;
            if (!"storage".equals(frame.getString("event"))) {
                return;
            }
            long revision = frame.getLong("majorRevision");
            Long previous = revisions.put(frame.getString("channel"), revision);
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

    @Test
    void longReplies_doNotDelayTheGrantOfASlowWaiter_andAllReachOtherClients() {
        new Seeds(4, 8, 100).forEach(seed -> {
            random = new SplittableRandom(seed);
            cluster = SimulatedCluster.started(seed, Map.of(), 3);
            channels = List.of();
            TestClient owner = cluster.login(0, "owner");
            owner.callLock("acquireLock", "pen", "create", true);
            int seats = random.nextInt(150, 500);
            IntStream.range(0, seats).forEach(i -> owner.callLock("setLock", i + "x".repeat(230)));
            Reader waiter = new Reader("waiter", random.nextInt(110, 150), random.nextBoolean(), true);
            Reader slow = new Reader("slow", random.nextInt(110, 150), random.nextBoolean(), true);
            Reader fast = new Reader("fast", 10_000, false, random.nextBoolean());
            waiter.client.sendLock("acquireLock", "pen", "retry", true);
            // A new connection has not answered a heartbeat yet.
            cluster.runFor(random.nextBoolean() ? 0 : 6_000);

            int lists = 8_000 / seats;
            for (int i = 0; i < lists; i++) {
                List.of(waiter, slow, fast).forEach(each -> each.client.send("getLock", "channel", "c"));
                cluster.runFor(random.nextInt(5));
            }
            cluster.runFor(random.nextInt(2_000));
            owner.sendLock("releaseLock", "pen");

            cluster.runFor(LAG_MILLIS_MAX);
            assertThat(waiter.isGranted).isTrue();
            assertThat(fast.lists).isEqualTo(lists);
            cluster.runFor(BUSY_MILLIS);
            assertThat(slow.lists).isEqualTo(lists);
        });
    }

    /** A browser reads only so much for a page behind a dialog. After that it answers no pings, and the page would lose its locks. */
    @Test
    void ownerBehindADialog_isSentLessThanItsBrowserBuffers_andCatchesUpAfterwards() {
        new Seeds(2, 6, 100).forEach(seed -> {
            random = new SplittableRandom(seed);
            cluster = SimulatedCluster.started(seed, Map.of(), 3);
            channels = List.of("c", "d", "e").subList(0, random.nextInt(1, 4));
            TestClient writer = cluster.login(0, "writer");
            int shapesBytes = random.nextBoolean() ? 10 : random.nextInt(15_000);
            channels.forEach(channel -> writer.reply(write(writer, channel, "shapes", "x".repeat(shapesBytes))));
            Reader page = new Reader("page", 10_000, false, true);
            page.client.becomeVisible();
            List<String> locks = IntStream.range(0, random.nextInt(1, 100))
                    .mapToObj(i -> "l" + i)
                    .toList();
            page.client.send("acquireLock", "channel", "own", "lockNames", locks, "create", true, "withWaiters", true);
            IntStream.range(0, 400)
                    .forEach(i ->
                            writer.callSuccessfully("setLock", "channel", "hall", "lockName", i + "x".repeat(230)));
            cluster.runFor(6_000);
            keepWriting(writer, random.nextInt(3_000));

            List<Runnable> answers = page.block();
            long bytesBefore = page.bytes;
            page.client.send("getLock", "channel", "hall");
            keepWriting(writer, 25_000);
            for (int i = 0; i < 400; i++) {
                writer.send("acquireLock", "channel", "own", "lockName", "l0", "retry", true, "timeoutMs", 300);
                cluster.runFor(600);
            }

            assertThat(page.bytes - bytesBefore).isLessThan(128 * 1024);
            assertThat(writer.callSuccessfully("getLock", "channel", "own").encode())
                    .contains("\"owner\":\"page\"");
            page.unblock(answers);
            cluster.runFor(1_000);
            for (String channel : channels) {
                JsonObject storage = writer.callSuccessfully("getChannelMetadata", "channel", channel);
                assertThat(page.revisions).containsEntry(channel, storage.getLong("majorRevision"));
            }
        });
    }

    @Test
    void distantPageWithALock_getsABurstOfEventsWhole() {
        cluster = SimulatedCluster.of(1, "limits.opsPerSecond", "0");
        SimulatedLink link =
                new SimulatedLink(cluster::runUntil, handler -> cluster.openSocket(0, handler, Defect.NONE));
        link.delay(cluster.scheduler(), 200);
        TestClient page = new TestClient(link);
        page.becomeVisible();
        page.login("page");
        page.callLock("acquireLock", "pen", "create", true);
        page.subscribe("withStorage", true);
        page.storageEvent("SNAPSHOT");
        page.awaitHeartbeat(2);
        TestClient writer = cluster.login(0, "writer");

        for (int i = 0; i < 30; i++) {
            write(writer, "c", "k", i + "x".repeat(10_000));
            cluster.runFor(5);
        }
        cluster.runFor(3_000);

        assertThat(page.received())
                .filteredOn(frame -> "storage".equals(frame.getString("event")))
                .hasSize(30);
    }

    @Test
    void listsAroundAPause_doNotDelayTheGrantOfASlowWaiter() {
        new Seeds(4, 12, 100).forEach(seed -> {
            random = new SplittableRandom(seed);
            cluster = SimulatedCluster.started(seed, Map.of(), 3);
            channels = List.of();
            TestClient owner = cluster.login(0, "owner");
            owner.callLock("acquireLock", "pen", "create", true);
            IntStream.range(0, 400).forEach(i -> owner.callLock("setLock", i + "x".repeat(230)));
            Reader waiter = new Reader("waiter", random.nextInt(110, 150), false, true, true);
            waiter.client.sendLock("acquireLock", "pen", "retry", true);
            cluster.runFor(6_000);
            Runnable listing = () -> IntStream.range(0, 20).forEach(i -> waiter.client.send("getLock", "channel", "c"));

            List<Runnable> answers = waiter.block();
            if (random.nextBoolean()) {
                listing.run();
            }
            cluster.runFor(random.nextInt(2_000, 9_000));
            listing.run();
            waiter.unblock(answers);
            cluster.runFor(random.nextInt(3_000));
            owner.sendLock("releaseLock", "pen");

            cluster.runFor(LAG_MILLIS_MAX);
            assertThat(waiter.isGranted).isTrue();
        });
    }

    /** @return an owner on a slow line, who has asked for lists that take ten seconds to arrive */
    private Reader ownerBehindItsLists(TestClient clerk) {
        random = new SplittableRandom(0);
        channels = List.of();
        IntStream.range(0, 400).forEach(i -> clerk.callLock("setLock", i + "x".repeat(230)));
        Reader owner = new Reader("owner", 125, false, true);
        owner.client.sendLock("acquireLock", "pen", "create", true);
        cluster.await("the grant", () -> owner.isGranted);
        IntStream.range(0, 10).forEach(i -> owner.client.send("getLock", "channel", "c"));
        return owner;
    }

    @Test
    void longRepliesThatHoldNothingUp_allReachASlowOwner_betweenItsHeartbeats() {
        cluster = SimulatedCluster.of(3);
        Reader owner = ownerBehindItsLists(cluster.login(0, "clerk"));

        cluster.runFor(BUSY_MILLIS);

        assertThat(owner.lists).isEqualTo(10);
        assertThat(owner.heartbeatGapMillisMax).isLessThan(3_000);
    }

    /** A heartbeat that arrived first would make the owner trust its grant for too long. */
    @ParameterizedTest
    @ValueSource(strings = {"LOCK_LOST", "LOCK_KEPT"})
    void endOfAGrantBehindLongReplies_precedesEveryLaterHeartbeat(String type) {
        cluster = SimulatedCluster.of(3);
        TestClient clerk = cluster.login(0, "clerk");
        Reader owner = ownerBehindItsLists(clerk);
        cluster.runFor(100);
        List<JsonObject> frames = new ArrayList<>();
        owner.client.forwardFrames(frames::add);

        if (type.equals("LOCK_LOST")) {
            clerk.callLock("revokeLock", "pen", "owner", "owner");
        } else {
            clerk.callLock("setLock", "pen", "ifExists", "update", "maxHoldSeconds", 600);
        }
        cluster.runFor(BUSY_MILLIS);

        assertThat(frames).anyMatch(frame -> type.equals(frame.getString("type")));
        assertThat(frames.stream().takeWhile(frame -> !type.equals(frame.getString("type"))))
                .as("no heartbeat before the event confirms an answer that was sent after it")
                .noneMatch(frame -> frame.getInteger("acked", 0) > 1);
        assertThat(frames).filteredOn(frame -> frame.containsKey("id")).hasSize(10);
    }

    /** A heartbeat without the grant would make the owner think that it has lost the lock. */
    @Test
    void replyToAHandOverBehindLongReplies_comesSoon_andPrecedesEveryListOfGrants() {
        cluster = SimulatedCluster.of(3);
        TestClient clerk = cluster.login(0, "clerk");
        Reader owner = ownerBehindItsLists(clerk);
        clerk.sendLock("acquireLock", "pen", "retry", true);
        cluster.runFor(100);
        List<JsonObject> frames = new ArrayList<>();
        owner.client.forwardFrames(frames::add);

        long handOver = owner.client.sendLock("releaseLock", "pen", "to", "clerk");
        cluster.runFor(5_000);
        assertThat(frames).anyMatch(frame -> frame.getLong("id", 0L) == handOver);
        cluster.runFor(BUSY_MILLIS);

        assertThat(frames.stream().takeWhile(frame -> !frame.containsKey("lockName")))
                .anyMatch(frame -> frame.containsKey("acked"))
                .noneMatch(frame -> frame.containsKey("held"));
        assertThat(frames).filteredOn(frame -> frame.containsKey("id")).hasSize(11);
        assertThat(frames.get(frames.size() - 1).getJsonArray("held")).isEmpty();
    }

    @Test
    void newConnectionBehindItsSnapshots_isNoticedBeforeItHasReadThem() {
        random = new SplittableRandom(0);
        cluster = SimulatedCluster.of(3);
        TestClient writer = cluster.login(0, "writer");
        List<String> boards = IntStream.range(0, 18).mapToObj(i -> "board" + i).toList();
        boards.forEach(board -> writer.reply(write(writer, board, "shapes", "x".repeat(15_000))));
        channels = List.of();
        Reader slow = new Reader("slow", 125, false, true);

        boards.forEach(board -> slow.client.send("subscribe", "channel", board, "withStorage", true));
        channels = boards.subList(0, 3);
        keepWriting(writer, 3_000);
        cluster.runFor(BUSY_MILLIS);

        assertThat(slow.revisions).hasSize(boards.size());

        assertThat(slow.lagMillisMax).isLessThan(LAG_MILLIS_MAX);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void steadyGrantsAndWrites_doNotPostponeARenewedSnapshot(int node) {
        cluster = SimulatedCluster.of(
                3, "limits.acquirePerSecond", "0", "limits.opsPerSecond", "0", "limits.inFlightPerSession", "1000");
        TestClient worker = cluster.login(node, "worker");
        worker.subscribe("withStorage", true);
        worker.pauseReading();
        for (int i = 0; i < 20; i++) {
            write(worker, "c", "k", i + "x".repeat(1_000));
            cluster.runFor(TICK_MILLIS);
        }

        for (int millis = 0; millis < 500; millis++) {
            write(worker, "c", "k", "" + millis);
            worker.sendLock("acquireLock", "l", "create", true);
            cluster.runFor(1);
            if (millis == 100) {
                worker.resumeReading();
            }
        }

        assertThat(worker.received()).anyMatch(frame -> frame.containsKey("snapshot"));
        assertThat(cluster.metric("rtm_snapshots_renewed_total", node)).isOne();
    }

    private void run(long seed) {
        random = new SplittableRandom(seed);
        cluster = SimulatedCluster.started(seed, Map.of(), 3);
        channels = List.of("c", "d", "e").subList(0, random.nextInt(1, 4));
        TestClient owner = cluster.login(0, "owner");
        owner.callLock("acquireLock", "pen", "create", true);
        channels.forEach(channel ->
                owner.reply(write(owner, channel, "shapes", "x".repeat(random.nextInt(8_000, 15_000)))));
        Reader slow = new Reader("slow", random.nextInt(110, 150), random.nextBoolean(), true);
        Reader fast = new Reader("fast", 10_000, false, random.nextBoolean());
        slow.client.sendLock("acquireLock", "pen", "retry", true);

        keepWriting(owner, random.nextInt(BUSY_MILLIS));
        long lastWrite = write(owner, "c", "pointer", "last");
        owner.sendLock("releaseLock", "pen");
        keepWriting(owner, LAG_MILLIS_MAX);
        assertThat(slow.revisionAtGrant)
                .as("the grant has arrived, after the previous owner's writes")
                .isEqualTo(owner.reply(lastWrite).getLong("majorRevision"));
        // The backlog drains, and then the snapshots follow.
        cluster.runFor(2 * LAG_MILLIS_MAX);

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
