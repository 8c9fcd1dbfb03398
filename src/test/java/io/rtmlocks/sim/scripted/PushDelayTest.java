// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.rtmlocks.wire.PackedFrames;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An event waits only if sending it at once would take too much of the gateway's thread (protocol/channels.md#compact-events). */
class PushDelayTest {

    /** From the editor through the node to a watcher, without a pause. */
    private static final int TRAVEL_MILLIS_MAX = 2 * SimulatedConnection.DELAY_MILLIS_MAX + 10;

    private static final int HALL = 20;
    private static final long MILLI = 1_000_000;

    private final SimulatedCluster cluster =
            SimulatedCluster.of(1, "http.threads", "1", "limits.acquirePerSecond", "0", "limits.opsPerSecond", "0");
    private final TestClient editor = cluster.login(0, "editor");

    /** A channel with many locks, and its watchers. */
    private final class Room {
        final String name;
        final int watchers;
        final List<Long> changedMillis = new ArrayList<>();
        final LongSummaryStatistics delays = new LongSummaryStatistics();
        int frames;

        Room(String name, int watchers, boolean isCompact) {
            this.name = name;
            this.watchers = watchers;
            IntStream.range(0, 100)
                    .forEach(i -> editor.callSuccessfully("setLock", "channel", name, "lockName", "l" + i));
            IntStream.range(0, watchers).forEach(i -> watch(cluster.login(0, name + i), isCompact));
        }

        private void watch(TestClient watcher, boolean isCompact) {
            watcher.callSuccessfully("subscribe", "channel", name, "compact", isCompact);
            long snapshotSeq = watcher.lockEvent("SNAPSHOT").getLong("seq");
            int[] seen = {0};
            watcher.forwardFrames(frame -> {
                if (!frame.getString("event").equals("heartbeat")) {
                    frames++;
                    for (String event : PackedFrames.unpack(frame.encode())) {
                        delays.accept(cluster.scheduler().nowMillis() - changedMillis.get(seen[0]++));
                        assertThat(new JsonObject(event).getLong("seq")).isEqualTo(snapshotSeq + seen[0]);
                    }
                }
            });
        }

        void change() {
            editor.send(
                    changedMillis.size() % 2 == 0 ? "acquireLock" : "releaseLock", "channel", name, "lockName", "l0");
            changedMillis.add(cluster.scheduler().nowMillis());
        }
    }

    private void changeForTwoSeconds(int intervalMillis, long writeNanos, List<Room> rooms) {
        cluster.process(0).setWriteCost(writeNanos);
        for (int millis = 0; millis < 2_000; millis += intervalMillis) {
            rooms.forEach(Room::change);
            cluster.runFor(intervalMillis);
        }
        cluster.runFor(1_000);
        rooms.forEach(
                room -> assertThat(room.delays.getCount()).isEqualTo((long) room.watchers * room.changedMillis.size()));
    }

    @Test
    void roundsThatLeaveTheThreadFree_delayNoEvent() {
        Room hall = new Room("hall", HALL, true);

        changeForTwoSeconds(100, MILLI / 2, List.of(hall));

        assertThat(hall.delays.getMax()).isLessThan(TRAVEL_MILLIS_MAX);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void busyHalls_togetherTakeHalfOfTheThread(int count) {
        List<Room> halls = IntStream.range(0, count)
                .mapToObj(i -> new Room("hall" + i, HALL, true))
                .toList();

        changeForTwoSeconds(10, MILLI / 2, halls);

        int busyMillis = halls.stream().mapToInt(hall -> hall.frames).sum() / 2;
        assertThat(busyMillis).isBetween(950, 1_150);
    }

    @Test
    void replyDuringAPause_comesAfterTheEarlierEvents() {
        Room hall = new Room("c", HALL, true);
        TestClient buyer = cluster.login(0, "buyer");
        buyer.subscribe("compact", true);
        cluster.process(0).setWriteCost(10 * MILLI);
        for (int i = 0; i < 3; i++) {
            hall.change();
            cluster.runFor(TRAVEL_MILLIS_MAX);
        }
        assertThat(buyer.received()).hasSize(1);

        buyer.callRefused(-14007, buyer.lockRequest("acquireLock", "l0"));

        assertThat(buyer.received())
                .flatMap(frame -> PackedFrames.unpack(frame.encode()))
                .hasSize(3);
    }

    @Test
    void overloadedGateway_pausesAQuarterOfASecondAndOnlyForCrowdsOfCompactSubscribers() {
        Room hall = new Room("hall", HALL, true);
        Room small = new Room("small", HALL - 1, true);
        Room plain = new Room("plain", HALL, false);

        changeForTwoSeconds(20, 10 * MILLI, List.of(hall, small, plain));

        assertThat(hall.delays.getMax()).isBetween(200L, 250L + TRAVEL_MILLIS_MAX);
        assertThat(small.delays.getMax()).isLessThan(TRAVEL_MILLIS_MAX);
        assertThat(plain.delays.getMax()).isLessThan(TRAVEL_MILLIS_MAX);
    }
}
