// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A program that was written from the protocol pages, and is imperfect in ordinary ways. It runs twice, and numbers its requests from 1
 * each time. Each run asks for the lock {@code job}, which another user owns during the second run, and lists a hall of seats.
 *
 * @param name unique among the scripts of a service; it names the user and the channels
 * @param sessionKey the same for both runs, or null
 * @param attempt the same for both runs, or null
 * @param idleMillis how long a run waits before its first list
 */
public record PlainScript(
        String name,
        Heartbeats heartbeats,
        int roundTripMillis,
        @Nullable String sessionKey,
        @Nullable Integer attempt,
        int idleMillis,
        int seats,
        int lists,
        boolean asksTogether,
        Ending ending) {

    public static final int LATE_MILLIS = 3_000;

    private static final int SEATS_PER_REQUEST = 50;
    private static final int BUSY = -14_007;

    /** Which heartbeats the script answers. */
    public enum Heartbeats {
        ALL,
        LATE,
        EVERY_OTHER,
        NOT_WHILE_WAITING,
        NONE
    }

    public enum Ending {
        LOGOUT,
        CLOSE,
        RELEASE_AND_EXIT
    }

    /** The real or simulated service, and its time. */
    public interface Stage {

        TestClient connect(int roundTripMillis);

        void after(long millis, Runnable task);

        void pause(long millis) throws InterruptedException;

        long nowMillis();
    }

    /**
     * @param acquireCode the error code of the acquire
     * @param listCodes the error code of each list
     * @param listsMillis how long all lists took
     */
    public record Run(int acquireCode, List<Integer> listCodes, long listsMillis) {}

    public record Outcome(Run first, Run second) {

        /** Whether the script got the lock only while it was free, and all its lists. */
        public boolean isRight() {
            return first.acquireCode == 0
                    && second.acquireCode == BUSY
                    && first.listCodes.stream().allMatch(code -> code == 0)
                    && second.listCodes.stream().allMatch(code -> code == 0);
        }
    }

    /** The seeds take the kinds of {@link Heartbeats} in turn. */
    public static PlainScript draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return new PlainScript(
                "script" + seed,
                Heartbeats.values()[Math.floorMod(seed, Heartbeats.values().length)],
                random.nextBoolean() ? 0 : random.nextInt(100, 500),
                random.nextBoolean() ? "the same key" : null,
                random.nextBoolean() ? 1 : null,
                random.nextBoolean() ? 0 : 6_000,
                SEATS_PER_REQUEST * random.nextInt(1, 16),
                random.nextInt(8, 25),
                random.nextBoolean(),
                Ending.values()[random.nextInt(Ending.values().length)]);
    }

    public Outcome play(Stage stage) throws InterruptedException {
        TestClient other = stage.connect(0);
        other.login("other-" + name);
        for (int first = 0; first < seats; first += SEATS_PER_REQUEST) {
            List<String> names = IntStream.range(first, first + SEATS_PER_REQUEST)
                    .mapToObj(i -> i + "x".repeat(200))
                    .toList();
            other.callSuccessfully("acquireLock", "channel", "hall-" + name, "lockNames", names, "create", true);
        }
        Run first = run(stage);
        other.callSuccessfully("acquireLock", "channel", name, "lockName", "job", "create", true, "retry", true);
        Run second = run(stage);
        other.callSuccessfully("logout");
        return new Outcome(first, second);
    }

    private Run run(Stage stage) throws InterruptedException {
        TestClient client = stage.connect(roundTripMillis);
        AtomicBoolean isWaiting = new AtomicBoolean();
        client.answerHeartbeats(habit(stage, isWaiting));
        client.callSuccessfully("login", "userId", name, "sessionKey", sessionKey, "attempt", attempt);
        int acquireCode = codeOf(client.call("acquireLock", "channel", name, "lockName", "job", "create", true));
        stage.pause(idleMillis);

        long startMillis = stage.nowMillis();
        isWaiting.set(true);
        List<Integer> listCodes = list(client);
        isWaiting.set(false);
        long listsMillis = stage.nowMillis() - startMillis;

        switch (ending) {
            case LOGOUT -> client.callSuccessfully("logout");
            case CLOSE -> client.close(1000);
            case RELEASE_AND_EXIT -> {
                client.call("releaseLock", "channel", name, "lockName", "job");
                client.disconnect();
            }
        }
        return new Run(acquireCode, listCodes, listsMillis);
    }

    private List<Integer> list(TestClient client) {
        List<Integer> codes = new ArrayList<>();
        while (codes.size() < lists) {
            List<Long> ids = IntStream.range(0, asksTogether ? lists : 1)
                    .mapToObj(i -> client.send("getLock", "channel", "hall-" + name))
                    .toList();
            ids.forEach(id -> codes.add(codeOf(client.reply(id))));
        }
        return codes;
    }

    private Consumer<Runnable> habit(Stage stage, AtomicBoolean isWaiting) {
        AtomicInteger count = new AtomicInteger();
        return answer -> {
            boolean answersNow = switch (heartbeats) {
                case ALL -> true;
                case EVERY_OTHER -> count.incrementAndGet() % 2 == 1;
                case NOT_WHILE_WAITING -> !isWaiting.get();
                case LATE, NONE -> false;
            };
            if (answersNow) {
                answer.run();
            } else if (heartbeats == Heartbeats.LATE) {
                stage.after(LATE_MILLIS, answer);
            }
        };
    }

    private static int codeOf(JsonObject reply) {
        return reply.getInteger("errorCode");
    }
}
