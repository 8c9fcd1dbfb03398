// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.sun.management.ThreadMXBean;
import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.Future;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.json.JsonObject;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares what the common operations cost with recorded figures. These are counts, so they do not depend on the speed of the machine. If a
 * change has to raise one, or lowers it, record the new figure here.
 */
class WorkCountsTest {

    private static final int OPERATIONS = 40;
    private static final int ALLOCATION_SAMPLES = 200;
    private static final JsonObject LEASE = JsonObject.of("lockName", "l", "seconds", 60, "create", true);

    /** With its log commands, the syncs of three nodes together, and the bytes that a single node allocates. */
    enum Work {
        /** An acquire and a release. */
        PAIR(2, 6, 14_900),
        /** A page logs in, subscribes, takes a lock, and logs out. */
        PAGE_VIEW(3, 7.4, 67_000),
        /** A backend takes a lease and ends it. */
        LEASE(2, 9.3, 31_500);

        final double commands;
        final double syncs;
        final double bytes;

        Work(double commands, double syncs, double bytes) {
            this.commands = commands;
            this.syncs = syncs;
            this.bytes = bytes;
        }
    }

    @ParameterizedTest
    @EnumSource
    void durableCluster_writesAsMuchAsRecorded(Work work) {
        SimulatedCluster cluster = SimulatedCluster.of(3, "insecure.anonymous", "true", "data.dir", "data");
        Runnable operation = operationOf(work, cluster);
        operation.run();
        double commandsBefore = cluster.metric("rtm_log_commands_total", 0, 1, 2);
        double syncsBefore = cluster.syncs();

        IntStream.range(0, OPERATIONS).forEach(i -> operation.run());

        assertThat((cluster.metric("rtm_log_commands_total", 0, 1, 2) - commandsBefore) / OPERATIONS)
                .as("commands")
                .isCloseTo(work.commands, withinPercentage(5));
        assertThat((cluster.syncs() - syncsBefore) / OPERATIONS)
                .as("syncs")
                .isCloseTo(work.syncs, withinPercentage(10));
    }

    private static Runnable operationOf(Work work, SimulatedCluster cluster) {
        TestClient staying = cluster.login(0, "alice");
        return switch (work) {
            case PAIR ->
                () -> {
                    staying.callLock("acquireLock", "l", "create", true);
                    staying.callLock("releaseLock", "l");
                };
            case PAGE_VIEW ->
                () -> {
                    TestClient page = cluster.login(0, "bob");
                    page.subscribe();
                    page.callLock("acquireLock", "l", "create", true);
                    page.callSuccessfully("logout");
                };
            case LEASE ->
                () -> {
                    String id = call(cluster, "POST", "leases", LEASE).getString("id");
                    call(cluster, "DELETE", "leases/" + id, new JsonObject());
                };
        };
    }

    private static JsonObject call(SimulatedCluster cluster, String method, String path, JsonObject body) {
        Future<JsonObject> response = cluster.startApiCall(0, method, "c", path, body);
        cluster.await("a response", response::isComplete);
        assertThat(response.result().getInteger("httpStatus")).isBetween(200, 299);
        return response.result();
    }

    /**
     * Test JVMs run without the optimizing compiler, so no allocation is optimized away. The node's timers also allocate, and on a slow
     * machine they fire during many of the operations. So each operation is measured alone, and the 10th percentile counts.
     */
    @ParameterizedTest
    @EnumSource
    @Tag(Tags.SLOW)
    void singleNode_allocatesAsMuchAsRecorded(Work work) throws Throwable {
        try (RunningNode node = RunningNode.withoutRateLimits();
                LocksClient staying = connect(node, "alice")) {
            Executable operation = operationOf(work, node, staying);
            long[] threads = eventLoopThreadsOf(node);
            double[] bytes = new double[ALLOCATION_SAMPLES];
            for (int i = 0; i < bytes.length; i++) {
                long before = allocatedBy(threads);
                operation.execute();
                bytes[i] = allocatedBy(threads) - before;
            }
            Arrays.sort(bytes);

            assertThat(bytes[bytes.length / 10]).as("bytes").isCloseTo(work.bytes, withinPercentage(15));
        }
    }

    private static Executable operationOf(Work work, RunningNode node, LocksClient staying) {
        ApiClient api = new ApiClient(node.port(), null);
        return switch (work) {
            case PAIR -> () -> staying.acquire("c", "l", AcquireOptions.CREATE).close();
            case PAGE_VIEW ->
                () -> {
                    try (LocksClient page = connect(node, "bob")) {
                        var _ = page.subscribe("c", event -> {});
                        var _ = page.acquire("c", "l", AcquireOptions.CREATE);
                    }
                };
            case LEASE ->
                () -> {
                    String id = api.post("channels/c/leases", LEASE)
                            .expect(201)
                            .json()
                            .getString("id");
                    api.send("DELETE", "channels/c/leases/" + id, null).expect(204);
                };
        };
    }

    private static LocksClient connect(RunningNode node, String userId) {
        return LocksClient.connect("ws://127.0.0.1:" + node.port() + "/rtm", userId, null);
    }

    private static long[] eventLoopThreadsOf(RunningNode node) {
        List<Long> ids = new ArrayList<>();
        ((VertxInternal) node.vertx())
                .eventLoopGroup()
                .forEach(
                        loop -> ids.add(loop.submit(() -> Thread.currentThread().threadId())
                                .syncUninterruptibly()
                                .getNow()));
        return ids.stream().mapToLong(Long::longValue).toArray();
    }

    private static long allocatedBy(long[] threads) {
        ThreadMXBean jvm = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Arrays.stream(jvm.getThreadAllocatedBytes(threads)).sum();
    }
}
