// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.HeapShares;
import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSize;
import io.rtmlocks.telemetry.ServiceState.Condition;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** State that nobody uses causes no refusal, and permanent state leaves room for grants. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class StateBudgetTest {

    /** What capacity.md plans for a node. */
    private static final int PLANNED_PAGES = 12_000;

    private static final long PLANNED_STATE_BYTES = new HeapShares(512L << 20).stateBytes();
    private static final int DOCUMENTS_PER_PAGE = 20;
    private static final int SMALL_BUDGET_BYTES = 4_000_000;

    private SimulatedCluster cluster;

    private double stateBytes() {
        return cluster.metric("rtm_state_bytes", 0);
    }

    /** Smaller sizes of the test scale the pages, the documents and the budget alike. All pages arrive within a minute. */
    @Test
    void plannedPagesThatHaveOpenedTwentyDocuments_leaveThreeQuartersOfTheStateFree() {
        int pages = TestSize.of(PLANNED_PAGES / 20, PLANNED_PAGES / 10, PLANNED_PAGES);
        long budgetBytes = PLANNED_STATE_BYTES * pages / PLANNED_PAGES;
        cluster = SimulatedCluster.of(1, "limits.stateBytes", "" + budgetBytes);
        int seconds = 60;

        List<TestClient> all = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            long endMillis = cluster.scheduler().nowMillis() + 1_000;
            int first = all.size();
            all.addAll(logIn(first, pages / seconds));
            openDocuments(all.subList(first, all.size()), first, pages);
            cluster.runFor(Math.max(0, endMillis - cluster.scheduler().nowMillis()));
        }
        cluster.runFor(75_000);

        assertThat(all).hasSize(pages).noneMatch(TestClient::isClosed);
        assertThat(stateBytes()).isLessThan(budgetBytes / 4.0);
    }

    private List<TestClient> logIn(int first, int count) {
        List<TestClient> pages =
                IntStream.range(0, count).mapToObj(i -> cluster.connect(0)).toList();
        callAll(pages, i -> pages.get(i).request("login", "userId", "user-" + (first + i)));
        return pages;
    }

    private static void openDocuments(List<TestClient> pages, int first, int documents) {
        for (int step = 0; step < DOCUMENTS_PER_PAGE; step++) {
            int offset = step;
            IntFunction<String> channel = i -> "document-" + ((first + i) * 37 + offset) % documents;
            callAll(
                    pages,
                    i -> pages.get(i)
                            .request("acquireLock", "channel", channel.apply(i), "lockName", "edit", "create", true));
            callAll(pages, i -> pages.get(i).request("releaseLock", "channel", channel.apply(i), "lockName", "edit"));
        }
    }

    /** Sends one request for each client, and expects all to succeed. */
    private static void callAll(List<TestClient> clients, IntFunction<JsonObject> request) {
        long[] ids = IntStream.range(0, clients.size())
                .mapToLong(i -> clients.get(i).send(request.apply(i)))
                .toArray();
        for (int i = 0; i < ids.length; i++) {
            JsonObject reply = clients.get(i).reply(ids[i]);
            assertThat(reply.getInteger("errorCode")).as(reply::encode).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"250000", "20"})
    void importThatHoldsEightLocksAtATime_isNeverRefused_andSparesTheLocksOfOthers(String channelsPerShard) {
        cluster = SimulatedCluster.of(
                1, "limits.stateBytes", "" + SMALL_BUDGET_BYTES, "limits.channelsPerShard", channelsPerShard);
        TestClient bob = cluster.login(0, "bob");
        bob.callLock("setLock", "permanent");
        bob.callLock("setLock", "rarely-used", "temporary", true);
        List<TestClient> workers =
                IntStream.range(0, 8).mapToObj(i -> cluster.login(0, "import")).toList();

        for (int record = 0; record < 7_200; record += workers.size()) {
            int first = record;
            callAll(
                    workers,
                    i -> workers.get(i)
                            .request(
                                    "acquireLock",
                                    "channel",
                                    "record-" + (first + i),
                                    "lockName",
                                    "l",
                                    "create",
                                    true));
            callAll(
                    workers,
                    i -> workers.get(i).request("releaseLock", "channel", "record-" + (first + i), "lockName", "l"));
        }

        assertThat(stateBytes()).isLessThan(SMALL_BUDGET_BYTES);
        bob.callLock("acquireLock", "rarely-used");
    }

    @Test
    void whenPermanentStateFillsItsPart_locksCanBeAcquired_andHealthHasWarnedLongBefore() {
        cluster = SimulatedCluster.of(
                1, "limits.stateBytes", "" + SMALL_BUDGET_BYTES, "limits.statePercentPerUser", "100");
        TestClient backend = cluster.login(0, "backend");
        int documents = 0;
        int documentsAtWarning = 0;
        JsonObject reply;
        do {
            reply = backend.call("setLock", "channel", "document-" + documents++, "lockName", "edit");
            cluster.runFor(50);
            boolean isWarned = cluster.node(0).core().state().has(Condition.PERMANENT_STATE_HIGH);
            documentsAtWarning = isWarned ? documentsAtWarning : documents;
        } while (reply.getInteger("errorCode") == 0);

        assertThat(reply.encode()).contains("STATE_FULL", "permanent locks and storage");
        assertThat((double) documentsAtWarning / documents).isBetween(0.6, 0.8);
        assertThat(cluster.metric("rtm_state_permanent_bytes", 0) / SMALL_BUDGET_BYTES)
                .isBetween(0.7, 0.77);
        List<TestClient> pages = logIn(0, 50);
        callAll(pages, i -> pages.get(i).request("acquireLock", "channel", "document-" + i, "lockName", "edit"));
        backend.callSuccessfully("acquireLock", "channel", "document-50", "lockName", "edit");
        backend.callSuccessfully("acquireLock", "channel", "new", "lockName", "edit", "create", true);

        for (int i = 100; i < 200; i++) {
            backend.callSuccessfully("removeLock", "channel", "document-" + i, "lockName", "edit");
        }
        cluster.runFor(2_000);
        backend.callSuccessfully("setChannelMetadata", "channel", "new", "data", MetadataItems.of("k", "v"));
    }
}
