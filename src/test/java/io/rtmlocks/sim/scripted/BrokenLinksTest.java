// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.gateway.upstream.ShardHealth;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One broken link stops nothing, and the health checks count a link only if it works in both directions. */
@Tag(Tags.SIMULATION)
class BrokenLinksTest {

    private static final int SHARDS = 3;
    private static final int MTU_BYTES = 1_400;
    private static final long FAULT_MILLIS = 30_000;

    private final SimulatedCluster cluster = SimulatedCluster.of(3, "cluster.shards", "" + SHARDS, "data.dir", "disk");

    private NodeBus bus(int node) {
        return cluster.node(node).core().bus();
    }

    private ShardHealth shardsOf(int node) {
        return cluster.resultOf(cluster.node(node).core().shardHealth());
    }

    private boolean mayStop(int node) {
        return cluster.node(node).health().stopProblem().isEmpty();
    }

    private List<Integer> terms() {
        return IntStream.range(0, 3)
                .boxed()
                .flatMap(node -> cluster.node(node).core().shards().replicas().values().stream())
                .map(ReplicaStatus::term)
                .toList();
    }

    private void readEveryShardAt(int... nodes) {
        for (int node : nodes) {
            IntStream.range(0, 4 * SHARDS).forEach(i -> cluster.api(node, "channels/c" + i + "/locks", ""));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1, true", "1, 2, true", "0, 2, false", "2, 1, false"})
    @Tag(Tags.SLOW)
    void oneLinkBreaks_allNodesServeAllShardsWithoutAnElection(int from, int to, boolean isBothWays) {
        List<Integer> terms = terms();
        cluster.breakLink(from, to, FAULT_MILLIS);
        cluster.breakLink(to, from, isBothWays ? FAULT_MILLIS : 0);

        for (int second = 0; second < 2 * FAULT_MILLIS / 1_000; second++) {
            readEveryShardAt(from, to);
            assertThat(bus(to).liveNodes().isComplete()).isTrue();
            if (second == 10) {
                assertThat(bus(from).failureDetector().needsRelay(bus(to).address()))
                        .isTrue();
            }
            cluster.runFor(1_000);
        }

        assertThat(terms()).isEqualTo(terms);
        assertThat(bus(from).failureDetector().needsRelay(bus(to).address())).isFalse();
    }

    private void limitPackets(int from, int to) {
        cluster.network().limitPackets("n" + from, "n" + to, MTU_BYTES, FAULT_MILLIS);
    }

    /** Stores more than a packet holds in channels of every shard. */
    private List<Future<JsonObject>> startLargeWritesAt(int... nodes) {
        JsonObject item = JsonObject.of("key", "text", "value", "x".repeat(2 * MTU_BYTES));
        JsonObject body = JsonObject.of("data", JsonArray.of(item));
        return IntStream.of(nodes)
                .boxed()
                .flatMap(node -> IntStream.range(0, 4 * SHARDS)
                        .mapToObj(i -> cluster.startApiCall(node, "PATCH", "c" + i, "storage", body)))
                .toList();
    }

    private void writeForSeconds(int seconds, int... nodes) {
        for (int second = 0; second < seconds; second++) {
            List<Future<JsonObject>> writes = startLargeWritesAt(nodes);
            cluster.runFor(1_000);
            assertThat(writes)
                    .allMatch(each -> each.succeeded() && each.result().getInteger("httpStatus") == 200);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1, true", "1, 2, true", "0, 2, false", "2, 1, false"})
    @Tag(Tags.SLOW)
    void linkDropsLargePackets_itIsBypassedUntilItIsRepaired(int from, int to, boolean isBothWays) {
        cluster.runFor(10_000);
        List<Integer> terms = terms();
        limitPackets(from, to);
        if (isBothWays) {
            limitPackets(to, from);
        }
        startLargeWritesAt(from, to);
        cluster.runFor(3_000);

        for (int second = 3; second < FAULT_MILLIS / 1_000; second++) {
            assertThat(bus(from).failureDetector().needsRelay(bus(to).address()))
                    .isTrue();
            assertThat(bus(to).failureDetector().needsRelay(bus(from).address()))
                    .isTrue();
            writeForSeconds(1, from, to);
        }
        writeForSeconds(8, from, to);

        assertThat(terms()).isEqualTo(terms);
        assertThat(bus(from).failureDetector().needsRelay(bus(to).address())).isFalse();
    }

    @Test
    @Tag(Tags.SLOW)
    void allLinksOfANodeDropLargePackets_itStaysOutAndTheOthersServe() {
        cluster.runFor(10_000);
        for (int other : List.of(1, 2)) {
            limitPackets(0, other);
            limitPackets(other, 0);
        }
        startLargeWritesAt(0, 1, 2);
        cluster.runFor(8_000);

        for (int second = 8; second < FAULT_MILLIS / 1_000; second++) {
            assertThat(shardsOf(0).served()).isZero();
            assertThat(bus(0).failureDetector().hasOnlyHeartbeats(bus(1).address()))
                    .isTrue();
            assertThat(List.of(1, 2)).noneMatch(this::mayStop);
            writeForSeconds(1, 1, 2);
        }

        cluster.await("the return of n0", () -> shardsOf(0).served() == SHARDS && mayStop(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeIsCutOffOneWay_itServesNothingAndTheOthersMustNotStop(boolean isMute) {
        cluster.await("confirmation", () -> mayStop(1) && mayStop(2));
        List.of(1, 2).forEach(other -> cluster.breakLink(isMute ? 0 : other, isMute ? other : 0, FAULT_MILLIS));

        cluster.runFor(1_500);
        assertThat(shardsOf(0).served()).isZero();
        cluster.runFor(3_000);
        assertThat(shardsOf(0).withoutLeader()).isGreaterThan(SHARDS / 2);
        assertThat(List.of(1, 2))
                .noneMatch(this::mayStop)
                .allMatch(node -> shardsOf(node).served() == SHARDS);
    }

    @Test
    void restartedNodeIsUnheard_itIsNotConfirmed() {
        cluster.kill(0);
        cluster.runFor(2_000);
        List.of(1, 2).forEach(other -> cluster.breakLink(0, other, FAULT_MILLIS));
        cluster.launch(0);

        assertThat(cluster.runUntil(() -> cluster.node(0).health().isConfirmed() || mayStop(1), 100, FAULT_MILLIS))
                .isFalse();
        cluster.await("confirmation", () -> cluster.node(0).health().isConfirmed() && mayStop(1));
    }

    /** Without disks, a shard would lose its state if a node stopped before its predecessor had caught up. */
    @Test
    void nodesWithoutDisksAreKilledAsSoonAsTheyMayStop_theLockSurvives() {
        SimulatedCluster inMemory = SimulatedCluster.of(3, "cluster.shards", "" + SHARDS);
        inMemory.login(0, "alice").callLock("setLock", "kept");

        for (int node : List.of(0, 1, 2, 1, 0)) {
            inMemory.await(
                    "permission",
                    () -> inMemory.node(node).health().stopProblem().isEmpty());
            inMemory.kill(node);
            inMemory.runFor(1_000);
            inMemory.launch(node);
            inMemory.runFor(1_000);
        }

        inMemory.settle();
        assertThat(inMemory.login(0, "bob").lockView("kept")).isNotEmpty();
    }

    @Test
    void nodeIsNoLongerHeard_itLosesItsConfirmation() {
        cluster.await("confirmation", () -> cluster.node(0).health().isConfirmed() && mayStop(0));
        List.of(1, 2).forEach(other -> cluster.breakLink(0, other, FAULT_MILLIS));

        cluster.runFor(3_000);

        assertThat(cluster.node(0).health().isConfirmed()).isFalse();
        assertThat(cluster.node(0).health().stopProblem()).contains("only 0 of 3 nodes");
    }
}
