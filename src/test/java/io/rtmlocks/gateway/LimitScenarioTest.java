// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.telemetry.Label;
import io.rtmlocks.telemetry.Limit;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A client at a limit is served; at 1.5 times the limit the excess is refused; at 10 times the connection ends, where the protocol says
 * so. Another client of the same shard is served all the time.
 */
@Tag(Tags.SLOW)
class LimitScenarioTest {

    private static final int LIMIT = LimitScenario.LIMIT;

    @ParameterizedTest
    @EnumSource(LimitScenario.class)
    void loadAtLimit_isServed(LimitScenario scenario) {
        try (RunningNode node = scenario.startNode()) {
            LoadResult result = runLoad(scenario, node, LIMIT);
            assertThat(result).isEqualTo(new LoadResult(scenario.requestCount(LIMIT), Set.of(), LoadResult.CONNECTED));
            Scrape metrics = Scrape.of(node.node().managementPort());
            for (Limit limit : Limit.values()) {
                assertThat(refusalCount(metrics, limit)).as(limit.name()).isZero();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(LimitScenario.class)
    void loadOverLimit_excessIsRefused(LimitScenario scenario) {
        assertExcessRefused(scenario, LIMIT + LIMIT / 2, Set.of(scenario.expected.endOverLimit()));
    }

    @ParameterizedTest
    @EnumSource(LimitScenario.class)
    void loadFarOverLimit_clientIsDisconnected(LimitScenario scenario) {
        assertExcessRefused(scenario, LIMIT * 10, scenario.expected.endsFarOverLimit());
    }

    private static void assertExcessRefused(LimitScenario scenario, int amount, Set<String> ends) {
        try (RunningNode node = scenario.startNode()) {
            long before = System.nanoTime();
            LoadResult result = runLoad(scenario, node, amount);
            long servedMax = scenario.servedMax(System.nanoTime() - before);
            assertThat(result.end()).isIn(ends);
            assertThat(scenario.expected.refusals()).containsAll(result.refusals());
            if (result.end().equals(LoadResult.CONNECTED)) {
                assertThat((long) result.served()).isBetween((long) scenario.servedMin(), servedMax);
                assertThat(result.refusals().isEmpty()).isEqualTo(result.served() == scenario.requestCount(amount));
            }
            if (scenario.limit != null && result.served() < amount) {
                assertThat(refusalCount(Scrape.of(node.node().managementPort()), scenario.limit))
                        .isNotZero();
            }
        }
    }

    /** Runs the load, and expects that another client is served before, during and after it. */
    private static LoadResult runLoad(LimitScenario scenario, RunningNode node, int amount) {
        Neighbour neighbour = new Neighbour(node.login("neighbour"));
        neighbour.assertServed();
        Supplier<LoadResult> pendingResult = scenario.load.start(node, amount);
        neighbour.assertServed();
        LoadResult result = pendingResult.get();
        neighbour.assertServed();
        return result;
    }

    private static double refusalCount(Scrape metrics, Limit limit) {
        return metrics.valueOrZero("rtm_refusals_total{limit=\"" + Label.lowerCaseName(limit) + "\"}");
    }

    /**
     * {@link OverloadTest}, {@link AdmissionTest} and {@link TransportTest} have the limits that depend on time, {@link
     * AllowanceLimitsTest}, {@link BufferLimitsTest}, {@code UserFootprintTest} and {@code CrowdMemoryIT} the budgets.
     * {@code LocksUnderPressureTest} has the idempotency keys, and {@code GrantPauseTest} the pause.
     */
    @Test
    void everyLimit_hasAScenario() {
        Set<Limit> untested = EnumSet.allOf(Limit.class);
        untested.removeAll(Arrays.stream(LimitScenario.values())
                .map(scenario -> scenario.limit)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet()));
        assertThat(untested)
                .containsExactlyInAnyOrder(
                        Limit.PLACES_PER_USER,
                        Limit.STATE_BYTES,
                        Limit.STATE_PER_USER,
                        Limit.QUEUED_BYTES,
                        Limit.REFUSALS_IN_A_ROW,
                        Limit.LOGIN_TIME,
                        Limit.HANDSHAKE_TIME,
                        Limit.SHARD_BACKLOG,
                        Limit.WORK_PER_USER,
                        Limit.WORK_PER_ADDRESS,
                        Limit.SESSIONS_PER_USER,
                        Limit.BUFFER_BYTES,
                        Limit.LOGIN_QUEUE,
                        Limit.DISK_SPACE,
                        Limit.CLOSED_SESSION_BYTES,
                        Limit.IDEMPOTENCY_KEYS,
                        Limit.GRANT_PAUSE,
                        Limit.CONNECTION_MEMORY);
    }

    /** A client that exceeds no limit, and gets all its replies and events. */
    private static final class Neighbour {
        private static final int ROUNDS = 3;

        private final TestClient client;
        private long seq;
        private long token;

        Neighbour(TestClient client) {
            this.client = client;
            // A temporary lock would give up its room whenever it is free.
            client.callSuccessfully("setLock", "channel", "neighbour", "lockName", "l");
            client.callSuccessfully("subscribe", "channel", "neighbour");
            seq = client.lockEvent("SNAPSHOT").getLong("seq");
        }

        void assertServed() {
            for (int i = 0; i < ROUNDS; i++) {
                JsonObject grant = client.callSuccessfully("acquireLock", "channel", "neighbour", "lockName", "l");
                assertThat(grant.getLong("fencingToken")).isGreaterThan(token);
                token = grant.getLong("fencingToken");
                client.callSuccessfully("releaseLock", "channel", "neighbour", "lockName", "l");
                assertNextEvent("ACQUIRED");
                assertNextEvent("RELEASED");
            }
        }

        private void assertNextEvent(String eventType) {
            seq++;
            assertThat(client.lockEvent(eventType).getLong("seq")).isEqualTo(seq);
        }
    }
}
