// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.rtmlocks.harness.Tags;
import io.vertx.core.json.JsonObject;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A program makes 100,000 calls at once, while it holds a lock. A cost for each call that grows with their number would take many times
 * the limit on the CPU time.
 */
@Tag(Tags.SLOW)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class BatchTest {
    private static final int CALLS = 100_000;
    private static final int STEP_MILLIS = 10;
    private static final Duration CPU_TIME_MAX = Duration.ofMinutes(2);
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The size of the batches whose work is measured, by the memory that they allocate. A scan of the queue would exceed the limit. */
    private static final int MEASURED_CALLS = 12_000;

    private static final long BYTES_PER_CALL_MAX = 120_000;

    private static final Duration REQUEST_TIMEOUT = Duration.ofDays(1);
    private static final List<?> ITEMS = List.of(Map.of("key", "k", "value", "v"));

    // The default limits of a node
    private static final int BURST = 1_000;
    private static final int REFUSALS_IN_A_ROW = 500;
    private static final int UNANSWERED_MAX = 2_000;

    private final Logger logger = Logger.getLogger(LocksClient.class.getName());
    private final ScriptedNode node = new ScriptedNode();
    private final LocksClient client = node.open(node.settings().requestTimeout(REQUEST_TIMEOUT));
    private final List<JsonObject> queued = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private double allowance = BURST;
    private long fencingToken = 1;
    private long heartbeats;
    private int refusalsInARow;
    private long refusedMillis;
    private int done;
    private long highestId;
    private long startCpuNanos;

    @BeforeEach
    void logIn() {
        startCpuNanos = THREADS.getCurrentThreadCpuTime();
        logger.setLevel(Level.OFF);
        node.abilities.put("guardsRemovals", true);
        node.welcome(false);
    }

    @AfterEach
    void restoreLog() {
        logger.setLevel(null);
    }

    /** The client runs on the test's thread. */
    @AfterEach
    void checkCpuTime() {
        assertThat(Duration.ofNanos(THREADS.getCurrentThreadCpuTime() - startCpuNanos))
                .isLessThan(CPU_TIME_MAX);
    }

    @Test
    void differentLocks_areWorkedOffAtTheAllowedRate() {
        long millis = run(500, i -> withLock("order-" + i));

        assertThat(millis).isLessThan(2 * 1_000L * CALLS / 500);
    }

    @Test
    void oneLock_isTakenInTurns() {
        run(1_000_000, _ -> withLock("order"));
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

    @ParameterizedTest
    @ValueSource(strings = {"same two", "two of ten", "two of a thousand", "one in common", "same two, and each alone"})
    void callsForSeveralLocks_costTheSameForEach(String kind) {
        measure(i -> switch (kind) {
            case "same two" -> withLocks("a", "b");
            case "two of ten" -> withLocks("a" + random.nextInt(10), "a" + random.nextInt(10));
            case "two of a thousand" -> withLocks("a" + random.nextInt(1_000), "a" + random.nextInt(1_000));
            case "one in common" -> withLocks("bank", "a" + i);
            default -> i % 2 == 0 ? withLocks("a", "b") : withLock(random.nextBoolean() ? "a" : "b");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"setLock", "askForLock", "revokeLock", "removeLock"})
    void requestsForOneLock_costTheSameForEach(String operation) {
        measure(_ -> request(operation, "order"));
    }

    @Test
    void commitsToOneStorage_costTheSameForEach() {
        measure(i -> client.request("commitLock", Map.of("channel", "orders", "lockName", "a" + i, "storage", ITEMS)));
    }

    @Test
    void guardedWrites_costTheSameForEach_betweenChangesOfTheirLock() {
        measure(i -> i % 2 == 0 ? writeUnder("order") : request("setLock", "order"));
    }

    @Test
    void guardedWrites_costTheSameForEach_whileTheReleaseWaitsForThem() {
        CompletableFuture<Grant> grant = client.acquireAsync("orders", "order", AcquireOptions.CREATE);
        step(0);

        measure(i -> i < MEASURED_CALLS - 1 ? writeUnder("order") : grant.join().releaseAsync());
    }

    @Test
    void writes_costTheSameForEach_whileAcquiresWaitInTheirChannel() {
        measure(i -> CompletableFuture.allOf(withLock("a" + i), writeUnder("order")));
    }

    @Test
    void writes_costTheSameForEach_whileLocksAreHeldInOtherChannels() {
        for (int i = 0; i < 2 * MEASURED_CALLS; i++) {
            client.acquireAsync("document" + i, "l", AcquireOptions.CREATE);
            node.grant(node.expect("acquireLock"), ++fencingToken, 300);
        }

        measure(_ -> writeUnder("order"));
    }

    @Test
    void readsBetweenRemovals_costTheSameForEach() {
        measure(i ->
                i % 2 == 0 ? request("removeLock", "a" + i) : client.request("getLock", Map.of("channel", "orders")));
    }

    @Test
    void acquiresBetweenRemovalsOfTheirLock_costTheSameForEach() {
        measure(i -> i % 2 == 0 ? withLock("order").exceptionally(_ -> null) : request("removeLock", "order"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"many channels", "one channel", "between new locks", "after a batch"})
    void removalsOfChannels_costTheSameForEach(String kind) {
        measure(i -> switch (kind) {
            case "many channels" -> client.removeChannelAsync("orders-" + i);
            case "one channel" -> client.removeChannelAsync("orders");
            case "between new locks" -> i % 2 == 0 ? request("setLock", "a" + i) : client.removeChannelAsync("orders");
            default ->
                i < MEASURED_CALLS - 1
                        ? withLock("a" + i).exceptionally(_ -> null)
                        : client.removeChannelAsync("orders");
        });
    }

    @Test
    void requestsThatTimeOutInTheQueue_doNotAllLeaveAtTheLastMoment() {
        ScriptedNode slow = new ScriptedNode();
        LocksClient hasty = slow.open(slow.settings().requestTimeout(Duration.ofSeconds(1)));
        slow.welcome(false);
        for (int i = 0; i < 2 * UNANSWERED_MAX; i++) {
            hasty.request("revokeLock", Map.of("channel", "orders", "lockName", "order"));
        }

        slow.loop.advance(1_000);

        assertThat(Stream.generate(slow::poll).takeWhile(Objects::nonNull).count())
                .isLessThan(REFUSALS_IN_A_ROW);
    }

    @Test
    void acquiresThatWaitInQueues_holdNoOtherCallUp() {
        IntStream.range(0, BURST - 1).forEach(i -> withLock("busy-" + i));
        CompletableFuture<?> free = withLock("order");

        IntStream.range(0, 100).forEach(_ -> step(0));

        assertThat(queued).hasSize(BURST - 1);
        assertThat(free).isCompleted();
    }

    @Test
    void frameFromTheService_doesNotWaitUntilTheWholeBatchHasStarted() {
        List<CompletableFuture<?>> calls = IntStream.range(0, 10_000)
                .<CompletableFuture<?>>mapToObj(_ -> client.promoteWaitAsync("orders", "order", Duration.ZERO, ""))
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

    private CompletableFuture<?> withLocks(String... names) {
        return client.acquireAllAsync("orders", List.of(names), AcquireOptions.CREATE)
                .thenCompose(GrantList::releaseAsync);
    }

    private CompletableFuture<?> request(String operation, String name) {
        return client.request(operation, Map.of("channel", "orders", "lockName", name));
    }

    private CompletableFuture<?> writeUnder(String name) {
        return client.request("setChannelMetadata", Map.of("channel", "orders", "lockName", name, "data", ITEMS));
    }

    private void measure(IntFunction<CompletableFuture<?>> call) {
        long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
        run(MEASURED_CALLS, 2_000, call);
        long bytes = THREADS.getCurrentThreadAllocatedBytes() - bytesBefore;
        assertThat(bytes / MEASURED_CALLS).isLessThan(BYTES_PER_CALL_MAX);
    }

    private long run(int perSecond, IntFunction<CompletableFuture<?>> call) {
        return run(CALLS, perSecond, call);
    }

    /** Returns how long the batch has taken. */
    private long run(int calls, int perSecond, IntFunction<CompletableFuture<?>> call) {
        Grant own = node.acquire(client, fencingToken, 10);
        long startMillis = node.loop.nowMillis();
        for (int i = 0; i < calls; i++) {
            call.apply(i).thenRun(() -> done++);
        }
        while (done < calls && node.loop.nowMillis() < startMillis + 7_200_000) {
            step(perSecond);
        }
        assertThat(done).isEqualTo(calls);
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
