// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A program makes 100,000 calls at once, while it holds a lock. A cost for each call that grows with their number would take many times
 * the timeout.
 */
@Tag(Tags.SLOW)
@Timeout(120)
class BatchTest {
    private static final int CALLS = 100_000;
    private static final int STEP_MILLIS = 10;

    // The default limits of a node
    private static final int BURST = 1_000;
    private static final int REFUSALS_IN_A_ROW = 500;
    private static final int UNANSWERED_MAX = 2_000;

    private final Logger logger = Logger.getLogger(LocksClient.class.getName());
    private final ScriptedNode node = new ScriptedNode();
    private final LocksClient client = node.open(node.settings().requestTimeout(Duration.ofDays(1)));
    private final List<JsonObject> queued = new ArrayList<>();
    private double allowance = BURST;
    private long fencingToken = 1;
    private long heartbeats;
    private int refusalsInARow;
    private long refusedMillis;
    private int done;
    private long highestId;

    @BeforeEach
    void logIn() {
        logger.setLevel(Level.OFF);
        node.welcome(false);
    }

    @AfterEach
    void restoreLog() {
        logger.setLevel(null);
    }

    @Test
    void differentLocks_areWorkedOffAtTheAllowedRate() {
        long millis = run(500, i -> withLock("order-" + i));

        assertThat(millis).isLessThan(2 * 1_000L * CALLS / 500);
    }

    @Test
    void oneLock_isTakenInTurns() {
        run(1_000_000, i -> withLock("order"));
    }

    @Test
    void newLocks_areAllSet() {
        run(500, i -> client.request("setLock", Map.of("channel", "orders", "lockName", "order-" + i)));
    }

    @Test
    void writesOfOneChannel_areAllStored() {
        run(
                2_000,
                i -> client.request(
                        "setChannelMetadata",
                        Map.of("channel", "orders", "data", List.of(Map.of("key", "k", "value", "v" + i)))));
    }

    @Test
    void acquiresThatWaitInQueues_holdNoOtherCallUp() {
        IntStream.range(0, BURST - 1).forEach(i -> withLock("busy-" + i));
        CompletableFuture<?> free = withLock("order");

        IntStream.range(0, 100).forEach(step -> step(0));

        assertThat(queued).hasSize(BURST - 1);
        assertThat(free).isCompleted();
    }

    @Test
    void frameFromTheService_doesNotWaitUntilTheWholeBatchHasStarted() {
        List<CompletableFuture<?>> calls = IntStream.range(0, 10_000)
                .<CompletableFuture<?>>mapToObj(i -> client.promoteWaitAsync("orders", "order", Duration.ZERO, ""))
                .toList();
        CompletableFuture<Long> doneBeforeFrame = new CompletableFuture<>();

        node.loop.execute(() -> node.loop.execute(() -> doneBeforeFrame.complete(
                calls.stream().filter(CompletableFuture::isDone).count())));
        node.loop.run();

        assertThat(doneBeforeFrame.join()).isLessThan(1_000);
        assertThat(calls).allMatch(CompletableFuture::isDone);
    }

    private CompletableFuture<?> withLock(String name) {
        return client.withLockAsync("orders", name, AcquireOptions.CREATE, CompletableFuture::completedFuture);
    }

    /** Returns how long the batch has taken. */
    private long run(int perSecond, IntFunction<CompletableFuture<?>> call) {
        Grant own = node.acquire(client, fencingToken, 10);
        long startMillis = node.loop.nowMillis();
        for (int i = 0; i < CALLS; i++) {
            call.apply(i).thenRun(() -> done++);
        }
        while (done < CALLS && node.loop.nowMillis() < startMillis + 7_200_000) {
            step(perSecond);
        }
        assertThat(done).isEqualTo(CALLS);
        assertThat(own.validFor()).isPositive();
        assertThat(node.spares).isEmpty();
        return node.loop.nowMillis() - startMillis;
    }

    private void step(int perSecond) {
        node.loop.advance(STEP_MILLIS);
        allowance = Math.min(BURST, allowance + perSecond * STEP_MILLIS / 1_000.0);
        if (node.loop.nowMillis() % 1_000 == 0) {
            node.say(new JsonObject(
                    Map.of("event", "heartbeat", "n", heartbeats + 1, "acked", heartbeats++, "quorum", true)));
        }
        List<JsonObject> arrived = new ArrayList<>();
        for (JsonObject frame = node.poll(); frame != null; frame = node.poll()) {
            arrived.add(frame);
        }
        assertThat(arrived.size()).as("requests on their way").isLessThan(UNANSWERED_MAX);
        arrived.stream().filter(frame -> frame.containsKey("id")).forEach(this::answer);
    }

    private void answer(JsonObject request) {
        long id = request.getLong("id");
        assertThat(id)
                .as("an id that a shard could take for one with a dropped reply")
                .isGreaterThanOrEqualTo(highestId);
        highestId = id;
        if (List.of("releaseLock", "ping").contains(request.getString("op"))) {
            node.reply(request, Map.of());
        } else if (allowance < 1) {
            refusalsInARow = node.loop.nowMillis() - refusedMillis > 1_000 ? 1 : refusalsInARow + 1;
            refusedMillis = node.loop.nowMillis();
            assertThat(refusalsInARow).as("refusals without a break").isLessThan(REFUSALS_IN_A_ROW);
            node.refuse(request, LocksException.RATE_LIMITED);
        } else {
            allowance--;
            if (request.getString("lockName", "").startsWith("busy")) {
                queued.add(request);
            } else {
                node.grant(request, ++fencingToken, 10);
            }
        }
    }
}
