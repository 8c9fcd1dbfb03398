// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.docs.AsyncApi;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.wire.PackedFrames;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Large channels, and many subscribers of one channel, on a real node. */
class CrowdTest {

    private static final int SEATS = 600;

    private final RunningNode node = RunningNode.withoutRateLimits();
    private final TestClient backend = node.login("backend");

    @AfterEach
    void stop() {
        node.close();
    }

    private void sendAll(String op, int count) {
        IntStream.range(0, count)
                .mapToLong(i -> backend.sendLock(op, "seat-" + i))
                .boxed()
                .toList()
                .forEach(backend::reply);
    }

    /** @return the lock events up to this number, unpacked */
    private static List<JsonObject> eventsUpTo(long seq, TestClient client, List<JsonObject> frames) {
        List<JsonObject> events = new ArrayList<>();
        while (events.isEmpty() || events.get(events.size() - 1).getLong("seq") < seq) {
            JsonObject frame = client.nextFrame();
            frames.add(frame);
            PackedFrames.unpack(frame.encode()).forEach(text -> events.add(new JsonObject(text)));
        }
        return events;
    }

    private static int lengthOf(List<JsonObject> frames) {
        return frames.stream().mapToInt(frame -> frame.encode().length()).sum();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void compactSubscriberOfALargeChannel_getsTheSameInAFractionOfTheBytes(boolean isOverHttp) {
        sendAll("setLock", SEATS);
        TestClient plain = node.login("plain");
        TestClient compact = (isOverHttp ? node.overHttp() : node).login("compact");
        plain.callSuccessfully("subscribe", "channel", "c");
        compact.callSuccessfully("subscribe", "channel", "c", "compact", true);

        for (int first = 0; first < SEATS; first += 100) {
            List<String> row = IntStream.range(first, first + 100)
                    .mapToObj(i -> "seat-" + i)
                    .toList();
            backend.callSuccessfully("acquireLock", "channel", "c", "lockNames", row);
        }

        List<JsonObject> plainFrames = new ArrayList<>();
        List<JsonObject> compactFrames = new ArrayList<>();
        List<JsonObject> expected = eventsUpTo(2 * SEATS, plain, plainFrames);
        List<JsonObject> unpacked = eventsUpTo(2 * SEATS, compact, compactFrames);
        List.of(expected, unpacked).forEach(events -> events.get(0).remove("timestamp"));
        assertThat(unpacked).isEqualTo(expected);
        assertThat(plainFrames).hasSize(1 + SEATS).noneMatch(frame -> frame.containsKey("packed"));
        assertThat(lengthOf(compactFrames)).isLessThan(lengthOf(plainFrames) / 4);
        AsyncApi api = AsyncApi.read();
        assertThat(compactFrames)
                .filteredOn(frame -> frame.containsKey("packed"))
                .hasSizeGreaterThan(1)
                .allMatch(frame -> api.isValid(frame.containsKey("seq") ? "PackedSnapshot" : "Batch", frame));
    }

    @Test
    void compactSubscriberOfASmallChannel_getsOrdinaryFrames() {
        TestClient compact = node.login("compact");
        compact.callSuccessfully("subscribe", "channel", "c", "compact", true);

        sendAll("setLock", 20);

        List<JsonObject> frames = new ArrayList<>();
        assertThat(eventsUpTo(20, compact, frames)).isEqualTo(frames);
    }

    /** No event tells the gateway of these changes. */
    @Test
    void laterSubscriberOfALargeChannel_seesWaitersAndAbsentOwners() {
        sendAll("setLock", SEATS);
        TestClient owner = node.login("owner");
        owner.callLock("acquireLock", "seat-7");
        List.of("first", "second", "third").forEach(user -> node.login(user).subscribe());
        backend.queueFor("seat-7");
        owner.disconnect();
        long expiresInMs = backend.awaitLock("seat-7", lock -> !lock.getBoolean("ownerOnline"))
                .getLong("expiresInMs");

        JsonObject snapshot = node.login("late").subscribe();

        JsonObject seat = snapshot.getJsonArray("snapshot").getJsonObject(7);
        assertThat(seat.getInteger("waiters")).isEqualTo(1);
        assertThat(seat.getLong("expiresInMs")).isBetween(1L, expiresInMs);
    }

    @Test
    void ownerBeyondTheListedOnes_findsItselfInItsSnapshot() {
        List<TestClient> readers =
                IntStream.range(0, 101).mapToObj(i -> node.login("reader-" + i)).toList();
        readers.forEach(reader -> reader.callLock("acquireLock", "l", "create", true, "mode", "shared"));

        assertThat(readers.get(100).subscribe().encode()).contains("reader-100");
        assertThat(backend.subscribe().encode()).doesNotContain("reader-100");
    }
}
