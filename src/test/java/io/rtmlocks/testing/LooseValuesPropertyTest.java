// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static io.rtmlocks.client.AcquireOptions.CREATE;
import static io.rtmlocks.client.AcquireOptions.EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.Frame;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.SeededClients;
import io.rtmlocks.client.Subscription;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A loose value acts like its clean form, or is refused without any effect. Two services get the same calls, one with {@link LooseValues}
 * and one with their clean forms and without the calls that have none. They and their clients must agree after each call.
 */
@Tag(Tags.SLOW)
class LooseValuesPropertyTest {
    private static final Seeds SEEDS = new Seeds(10, 30, 200);
    private static final int CALLS = 200;
    private static final String CHANNEL = "room";
    private static final List<String> USERS = List.of("alice", "bob");

    @Test
    void looseValue_actsLikeItsCleanFormOrHasNoEffect() {
        SEEDS.forEach(LooseValuesPropertyTest::run);
    }

    private static void run(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        World loose = new World();
        World clean = new World();
        for (int i = 0; i < CALLS; i++) {
            long callSeed = random.nextLong();
            long valueSeed = random.nextLong();
            LooseValues values = new LooseValues(valueSeed, true);
            CompletableFuture<?> call = loose.call(callSeed, values);
            if (values.isInvalid()) {
                assertThat(call).as("call %s", i).isCompletedExceptionally();
            } else {
                loose.calls.add(call);
                clean.calls.add(clean.call(callSeed, new LooseValues(valueSeed, false)));
            }
            long millis = random.nextInt(2_000);

            assertThat(loose.stateAfter(millis)).as("call %s", i).isEqualTo(clean.stateAfter(millis));
        }
    }

    private static final class World {
        private final TestClock clock = new TestClock();
        private final MemoryGateway gateway = new MemoryGateway(clock);
        private final List<LocksClient> clients =
                USERS.stream().map(this::connect).toList();
        private final List<CompletableFuture<?>> calls = new ArrayList<>();
        private final List<Grant> grants = new ArrayList<>();

        private LocksClient connect(String userId) {
            return LocksClient.builder("ws://in-memory/rtm", userId)
                    .connectTimeout(null)
                    .requestTimeout(ChronoUnit.FOREVER.getDuration())
                    .onLinkChange(null)
                    .connect(new SimulatedProgram.InlineLoop(clock.loopOfClient()), gateway);
        }

        CompletableFuture<?> call(long seed, LooseValues values) {
            try {
                return start(new SplittableRandom(seed), values);
            } catch (RuntimeException e) {
                assertThat(values.isInvalid())
                        .as("an invalid value explains %s", e)
                        .isTrue();
                return CompletableFuture.failedFuture(e);
            }
        }

        private CompletableFuture<?> start(SplittableRandom random, LooseValues values) {
            LocksClient client = clients.get(random.nextInt(2));
            String lock = "lock-" + random.nextInt(2);
            Grant grant = grants.isEmpty() ? null : grants.get(random.nextInt(grants.size()));
            return switch (random.nextInt(grant == null ? 7 : 13)) {
                case 0 ->
                    client.acquireAsync(values.name(CHANNEL), values.name(lock), values.options(CREATE))
                            .thenApply(grants::add);
                case 1 ->
                    client.tryAcquireAsync(CHANNEL, values.name(lock), values.options(CREATE))
                            .thenApply(grants::add);
                case 2 ->
                    client.acquireAllAsync(CHANNEL, Arrays.asList("lock-0", values.name(lock)), values.options(CREATE))
                            .thenApply(list -> grants.addAll(list.grants()));
                case 3 -> client.promoteWaitAsync(CHANNEL, lock, values.seconds(), values.note());
                case 4 -> client.request("setChannelMetadata", values.write(CHANNEL, lock));
                case 5 -> client.request("removeChannelMetadata", values.write(CHANNEL, lock));
                case 6 -> SeededClients.subscribe(client, values.name(CHANNEL)).thenAccept(Subscription::close);
                case 7, 8 -> grant.renewAsync(values.options(EXISTING));
                case 9 -> grant.handOverAsync(values.name(USERS.get(random.nextInt(2))));
                default -> grant.releaseAsync();
            };
        }

        /** Leaves out fencing tokens and timestamps, which depend on the wall clock. */
        List<Object> stateAfter(long millis) {
            clock.advance(millis);
            List<Object> state = new ArrayList<>();
            calls.forEach(call -> state.add(call.handle(World::outcomeOf).getNow("pending")));
            calls.removeIf(CompletableFuture::isDone);
            grants.removeIf(grant -> grant.validFor().isZero());
            grants.forEach(
                    grant -> state.add(List.of(grant.lockName(), grant.validFor(), grant.ttl(), grant.endsIn())));
            state.add(clients.get(0).storage(CHANNEL).read());
            for (Frame lock : clients.get(0)
                    .request("getLock", Map.of("channel", CHANNEL))
                    .join()
                    .objects("locks")) {
                state.add(Stream.of("lockName", "owner", "ttl", "note", "waiters", "endsInMs")
                        .map(lock.fields()::get)
                        .toList());
            }
            return state;
        }

        private static String outcomeOf(Object result, Throwable failure) {
            return failure == null ? "ok " + !Boolean.FALSE.equals(result) : failure.toString();
        }
    }
}
