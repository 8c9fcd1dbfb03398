// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.FailureDetector;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.harness.Tags;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A link that is slow, but carries its messages, does not count as broken. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class SlowLinkTest {

    /** 10 Mbit/s. */
    private static final int BYTES_PER_MILLI = 1_250;

    private static final int WRITES = 320;
    private static final int WRITE_BYTES = 15_000;

    private final SimulatedCluster cluster = SimulatedCluster.of(3);

    private NodeBus bus(int node) {
        return cluster.node(node).core().bus();
    }

    private boolean linksToN2Work() {
        FailureDetector failureDetector = bus(2).failureDetector();
        return IntStream.of(0, 1)
                .mapToObj(node -> bus(node).address())
                .allMatch(other -> failureDetector.isReachable(other) && !failureDetector.needsRelay(other));
    }

    /** The leaders send the entries of all shards at once, which keeps each link busy for seconds. */
    @Test
    void replicasCatchUpOverSlowLinks_linksWorkThroughout() {
        cluster.isolate(2, 6_000);
        cluster.runFor(4_000);
        JsonObject item = JsonObject.of("key", "text", "value", "x".repeat(WRITE_BYTES));
        JsonObject body = JsonObject.of("data", JsonArray.of(item));
        List<Future<JsonObject>> writes = IntStream.range(0, WRITES)
                .mapToObj(i -> cluster.startApiCall(i % 2, "PATCH", "c" + i, "storage", body))
                .toList();
        assertThat(writes).allMatch(write -> cluster.resultOf(write).getInteger("httpStatus") == 200);
        List.of("n0", "n1").forEach(other -> cluster.network().limitRate(other, "n2", BYTES_PER_MILLI));

        cluster.await("the end of the partition", this::linksToN2Work);

        assertThat(cluster.runUntil(() -> !linksToN2Work(), 10, 10_000))
                .as("a link counts as broken")
                .isFalse();
        cluster.settle();
    }
}
