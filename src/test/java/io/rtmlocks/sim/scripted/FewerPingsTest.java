// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.rtmlocks.sim.runtime.SimulatedWebSocket;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The login option {@code fewerPings} saves pings, and changes nothing else (protocol/sessions.md#pings). */
@Tag(Tags.SIMULATION)
class FewerPingsTest {

    private static final int STORIES = 400;
    private static final int MINUTE_MILLIS = 60_000;
    private static final int PINGS_PER_MINUTE = 12;
    private static final int FOREVER_MILLIS = 1_000_000;

    /** Longer than the time for which a dialog keeps a page online, and the ttl after it. */
    private static final int STORY_MILLIS = 380_000;

    /** A browser tab. While its script is blocked, its frames wait, but the socket still answers pings. */
    private static final class Page implements SimulatedConnection.ClientHandler {
        private final SimulatedCluster cluster;
        private final SimulatedWebSocket socket;
        private final boolean isVisible;
        private final List<String> unreadFrames = new ArrayList<>();
        private final List<String> lockEvents = new ArrayList<>();
        private boolean isBlocked;
        private int lastId;

        Page(SimulatedCluster cluster, String userId, boolean isVisible, boolean asks) {
            this.cluster = cluster;
            this.isVisible = isVisible;
            this.socket = cluster.openSocket(0, this, Defect.NONE);
            socket.setArrivalTimes(sentMillis -> sentMillis + 1);
            JsonObject login = JsonObject.of("op", "login", "userId", userId);
            send(asks ? login.put("fewerPings", true) : login);
        }

        private void send(JsonObject request) {
            socket.send(request.put("id", ++lastId).encode());
        }

        void subscribe(String channel) {
            send(JsonObject.of("op", "subscribe", "channel", channel, "withQueue", true));
        }

        void acquire(String channel) {
            send(JsonObject.of(
                    "op", "acquireLock", "channel", channel, "lockName", "seat", "create", true, "retry", true));
        }

        void release(String channel) {
            send(JsonObject.of("op", "releaseLock", "channel", channel, "lockName", "seat"));
        }

        void block() {
            isBlocked = true;
        }

        void unblock() {
            isBlocked = false;
            unreadFrames.forEach(this::onText);
            unreadFrames.clear();
        }

        int pingsIn(long millis) {
            int before = socket.pings();
            cluster.runFor(millis);
            return socket.pings() - before;
        }

        @Override
        public void onText(String text) {
            if (isBlocked) {
                unreadFrames.add(text);
                return;
            }
            JsonObject frame = new JsonObject(text);
            String event = frame.getString("event", "");
            if (event.equals("heartbeat")) {
                socket.send(JsonObject.of("op", "heartbeat", "n", frame.getLong("n"), "visible", isVisible)
                        .encode());
            } else if (event.equals("lock")) {
                lockEvents.add(frame.getString("eventType") + " at "
                        + cluster.scheduler().nowMillis());
            }
        }

        @Override
        public void onFrameSent(String text) {}

        @Override
        public void onClose(int code) {}
    }

    /** What happens to one page that owns a lock or waits for it. A dialog or a frozen tab blocks its script, and its network stalls. */
    private record Story(
            String channel,
            boolean isVisible,
            int delayMillis,
            int acquiresAt,
            int freeAt,
            int blockedAt,
            int blockedMillis,
            int stalledAt,
            int stalledMillis) {

        static Story draw(int number, SplittableRandom random) {
            int blockedAt = random.nextInt(25_000, 35_000);
            return new Story(
                    "room-" + number,
                    random.nextBoolean(),
                    oneOf(random, 1, 20, 300, 1_200, 3_000),
                    random.nextInt(5_000, 18_000),
                    oneOf(random, 1_000, random.nextInt(20_000, 70_000)),
                    blockedAt,
                    oneOf(random, 0, random.nextInt(10_000), random.nextInt(60_000), FOREVER_MILLIS),
                    blockedAt + random.nextInt(-3_000, 8_000),
                    oneOf(random, 0, random.nextInt(40_000), FOREVER_MILLIS));
        }

        private static int oneOf(SplittableRandom random, int... values) {
            return values[random.nextInt(values.length)];
        }

        /** Schedules the story. The rival has the lock first, and sees all that happens to it. */
        Cast begin(SimulatedCluster cluster, boolean asks) {
            Page rival = new Page(cluster, "rival-of-" + channel, true, false);
            rival.subscribe(channel);
            rival.acquire(channel);
            cluster.scheduler().after(freeAt, () -> rival.release(channel));

            Page page = new Page(cluster, "user-of-" + channel, isVisible, asks);
            long stallStart = cluster.scheduler().nowMillis() + stalledAt;
            page.socket.setArrivalTimes(sentMillis -> {
                long dueMillis = sentMillis + delayMillis;
                return dueMillis < stallStart ? dueMillis : Math.max(dueMillis, stallStart + stalledMillis);
            });
            cluster.scheduler().after(acquiresAt, () -> page.acquire(channel));
            cluster.scheduler().after(blockedAt, page::block);
            cluster.scheduler().after(blockedAt + blockedMillis, page::unblock);
            return new Cast(page, rival);
        }
    }

    private record Cast(Page page, Page rival) {}

    private static SimulatedCluster node(int offlineAfterMs) {
        return SimulatedCluster.of(1, "cluster.shards", "1", "session.offlineAfterMs", "" + offlineAfterMs);
    }

    private static List<Cast> play(List<Story> stories, int offlineAfterMs, boolean asks) {
        SimulatedCluster cluster = node(offlineAfterMs);
        List<Cast> casts =
                stories.stream().map(story -> story.begin(cluster, asks)).toList();
        cluster.runFor(STORY_MILLIS);
        return casts;
    }

    @ParameterizedTest
    @ValueSource(ints = {10_000, 15_000})
    void dialogsHiddenTabsAndSlowNetworks_locksChangeAtTheSameMillisecond(int offlineAfterMs) {
        SplittableRandom random = new SplittableRandom(Long.getLong("rtm.seed", 0) + offlineAfterMs);
        List<Story> stories =
                IntStream.range(0, STORIES).mapToObj(i -> Story.draw(i, random)).toList();

        List<Cast> pinged = play(stories, offlineAfterMs, false);
        List<Cast> asking = play(stories, offlineAfterMs, true);

        for (int i = 0; i < STORIES; i++) {
            assertThat(asking.get(i).rival.lockEvents)
                    .as("%s", stories.get(i))
                    .isEqualTo(pinged.get(i).rival.lockEvents);
        }
        long expiries = asking.stream()
                .filter(cast -> cast.rival.lockEvents.stream().anyMatch(event -> event.startsWith("EXPIRED")))
                .count();
        assertThat(expiries).isBetween(STORIES / 4L, 3L * STORIES / 4);
        assertThat(pingsOf(asking)).isLessThan(pingsOf(pinged));
    }

    private static int pingsOf(List<Cast> casts) {
        return casts.stream().mapToInt(cast -> cast.page.socket.pings()).sum();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # asks, visible, role, pings in a minute
            false,  false,   viewer, 12
            false,  true,    owner,  12
            true,   false,   viewer, 0
            true,   true,    viewer, 0
            true,   false,   owner,  0
            true,   false,   waiter, 0
            true,   true,    owner,  12
            true,   true,    waiter, 12
            true,   true,    former, 0
            """)
    void pageAnswersHeartbeats_pingsDependOnWhatItCouldLose(boolean asks, boolean isVisible, String role, int pings) {
        SimulatedCluster cluster = node(15_000);
        if (role.equals("waiter")) {
            new Page(cluster, "bob", true, false).acquire("room");
            cluster.runFor(1_000);
        }
        Page page = new Page(cluster, "alice", isVisible, asks);
        Consumer<String> action = role.equals("viewer") ? page::subscribe : page::acquire;
        action.accept("room");
        cluster.runFor(10_000);
        if (role.equals("former")) {
            page.release("room");
        }
        cluster.runFor(10_000);

        assertThat(page.pingsIn(MINUTE_MILLIS)).isEqualTo(pings);
    }

    /** The pongs of a frozen tab keep a proxy from closing its connection. */
    @Test
    void pageStopsAnswering_pingsReturnAfterOneHeartbeat_untilItAnswersAgain() {
        SimulatedCluster cluster = node(15_000);
        Page page = new Page(cluster, "alice", false, true);
        cluster.runFor(20_000);

        page.block();
        assertThat(page.pingsIn(MINUTE_MILLIS)).isEqualTo(PINGS_PER_MINUTE - 1);
        page.unblock();
        cluster.runFor(100);
        assertThat(page.pingsIn(MINUTE_MILLIS)).isZero();
    }

    /** A page that has been offline gets a second snapshot. */
    @ParameterizedTest
    @ValueSource(ints = {10_000, 11_000, 15_000})
    void viewerBehindADialog_onALineThatSlowsDown_staysOnline(int offlineAfterMs) {
        SimulatedCluster cluster = node(offlineAfterMs);
        List<Page> pages = new ArrayList<>();
        for (int blockedAt = 20_000; blockedAt < 25_000; blockedAt += 100) {
            Page page = new Page(cluster, "viewer-" + blockedAt, true, true);
            page.subscribe("room");
            cluster.scheduler().after(blockedAt, () -> {
                page.block();
                page.socket.setArrivalTimes(sentMillis -> sentMillis + 2_000);
            });
            pages.add(page);
        }
        cluster.runFor(2 * MINUTE_MILLIS);
        pages.forEach(Page::unblock);
        cluster.runFor(10_000);

        assertThat(pages).allSatisfy(page -> assertThat(page.lockEvents).hasSize(1));
    }
}
