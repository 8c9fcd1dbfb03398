// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RealTime;
import io.rtmlocks.harness.Stopwatch;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.ops.Scrape;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Users create and abandon ten times as many rooms as the state's budget holds. With expiry, nobody is refused, and the node stops growing.
 * {@code .ci/deep expiry} runs this.
 */
@Tag(Tags.PROCESS)
class AbandonedRoomsSuite {

    private static final long STATE_BYTES = 32L << 20;
    private static final int ROUNDS = 10;
    private static final int SAMPLES_PER_ROUND = 4;

    /** The storage of one room. The budget counts at least five bytes for each character. */
    private static final String BOARD = "x".repeat(16_000);

    private static final int ROOMS_PER_ROUND = (int) (STATE_BYTES / (5 * BOARD.length())) + 1;

    /** A round lasts three times as long as an abandoned room. */
    private static final long ROOM_INTERVAL_MILLIS = TimeUnit.SECONDS.toMillis(40) / ROOMS_PER_ROUND;

    private record Sample(long heapBytes, long threads, long folderBytes) {}

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void abandonedRooms_expireAsFastAsTheyCome(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        Path data = directory.resolve("data");
        Map<String, String> settings = Map.of(
                "RTM_DATA_DIR", data.toString(),
                "RTM_LIMITS_STATE_BYTES", String.valueOf(STATE_BYTES),
                "RTM_EXPIRY_CHANNELS", "room-*=10s",
                "RTM_LOCK_TTL_MAX_SECONDS", "10s",
                "RTM_SESSION_REMEMBERED_MS", "20s",
                "RTM_LIMITS_ANSWER_KEPT_MS", "10s");
        List<Sample> samples = new ArrayList<>();
        try (ProcessCluster node = new ProcessCluster(1, directory, settings)) {
            for (int room = 1; room <= ROUNDS * ROOMS_PER_ROUND; room++) {
                Stopwatch stopwatch = new Stopwatch();
                useAndAbandon(node.login(0, "teacher-" + room), room);
                RealTime.sleepMillis(Math.max(0, ROOM_INTERVAL_MILLIS - stopwatch.elapsedMillis()));
                if (room % (ROOMS_PER_ROUND / SAMPLES_PER_ROUND) == 0) {
                    long threads = (long) Scrape.of(node.managementPort(0)).value("jvm_threads_live_threads");
                    samples.add(new Sample(node.liveHeapBytes(0), threads, bytesIn(data)));
                    System.out.println(room + " rooms: " + samples.get(samples.size() - 1));
                }
            }
        }

        assertLevelsOff("heap", samples, Sample::heapBytes);
        assertLevelsOff("threads", samples, Sample::threads);
        assertLevelsOff("data folder", samples, Sample::folderBytes);
    }

    /** Every tenth page vanishes while it holds its lock. */
    private static void useAndAbandon(TestClient teacher, int room) {
        String channel = "room-" + room;
        JsonArray items = JsonArray.of(JsonObject.of("key", "board", "value", BOARD));
        List<Long> ids = List.of(
                teacher.send("setLock", "channel", channel, "lockName", "stage", "moderated", true),
                teacher.send("setLock", "channel", channel, "lockName", "board"),
                teacher.send("acquireLock", "channel", channel, "lockName", "board"),
                teacher.send("setChannelMetadata", "channel", channel, "data", items),
                teacher.send("subscribe", "channel", channel));
        assertThat(ids).map(teacher::reply).allMatch(reply -> reply.getInteger("errorCode") == 0);
        if (room % 10 == 0) {
            teacher.disconnect();
        } else {
            teacher.close(1000);
        }
    }

    private static long bytesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    /** What grows with the number of rooms would be twice as high at the end as in the middle. */
    private static void assertLevelsOff(String what, List<Sample> samples, ToLongFunction<Sample> measure) {
        int half = samples.size() / 2;
        long firstPeak = samples.stream().limit(half).mapToLong(measure).max().orElseThrow();
        long secondPeak = samples.stream().skip(half).mapToLong(measure).max().orElseThrow();
        assertThat(secondPeak).as("the peak of the %s in the second half", what).isLessThan(firstPeak * 5 / 4);
    }
}
