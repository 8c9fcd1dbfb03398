// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.ClientBuilder;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.Latencies;
import io.rtmlocks.telemetry.ServiceState;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole nodes with slow disks, under real clients that own locks while others keep the shards busy. */
@Tag(Tags.SIMULATION)
class SlowDiskSimulationTest {
    private static final Seeds SEEDS = new Seeds(1, 4, 200);
    private static final int NODES = 3;
    private static final int OWNERS = 6;

    private static final class Service {
        private final SimulatedCluster cluster;
        private final List<String> losses = new ArrayList<>();
        private int calls;

        Service(SplittableRandom random) {
            cluster = SimulatedCluster.started(
                    random.nextLong(), Map.of(), NODES, "data.dir", "simulated", "cluster.shards", "3");
            RealClients clients = new RealClients(cluster, random.split(), Defect.NONE);
            for (int i = 0; i < OWNERS; i++) {
                String name = "owner" + i;
                ClientBuilder builder = LocksClient.builder("ws://n" + i % NODES, name)
                        .shuffleUrls(false)
                        .url("ws://n" + (i + 1) % NODES);
                CompletableFuture<Grant> grant = clients.open(
                                name,
                                builder,
                                url -> Integer.parseInt(url.getHost().substring(1)))
                        .acquireAsync(name, "lock", AcquireOptions.CREATE);
                cluster.await("a grant", grant::isDone);
                grant.join().onLost(cause -> losses.add(name + " " + cause));
            }
        }

        Future<JsonObject> lease() {
            calls++;
            return cluster.startApiCall(
                    2,
                    "POST",
                    "owner" + calls % OWNERS,
                    "leases",
                    JsonObject.of("lockName", "l" + calls, "create", true, "seconds", 10));
        }

        void workFor(long millis) {
            for (long passed = 0; passed < millis; passed += 500) {
                lease();
                cluster.runFor(500);
            }
        }

        void slowDown(int millis, int... nodes) {
            IntStream.of(nodes).forEach(node -> cluster.process(node).setDiskLatency(millis));
        }

        List<Integer> nodesWhere(Predicate<ServiceState> condition) {
            return IntStream.range(0, NODES)
                    .filter(node -> condition.test(cluster.node(node).core().state()))
                    .boxed()
                    .toList();
        }

        List<Integer> stoppable() {
            return IntStream.range(0, NODES).filter(this::isStoppable).boxed().toList();
        }

        boolean isStoppable(int node) {
            return cluster.resultOf(cluster.node(node).core().checkStop()).isEmpty();
        }

        Collection<String> leaders() {
            return cluster.node(2).cluster().map().leaders().values();
        }

        /** Changes with each election. */
        List<Integer> terms() {
            return IntStream.range(0, NODES)
                    .boxed()
                    .flatMap(node -> cluster.node(node).core().shards().replicas().values().stream())
                    .map(ReplicaStatus::term)
                    .toList();
        }
    }

    @Test
    void oneDiskOfAnySpeed_andAStoppableNodeStops_noOwnerLosesItsLock() {
        SEEDS.forEach(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Service service = new Service(random);
            int syncMillis = Latencies.anyMillis(random, 10_000);
            service.slowDown(syncMillis, 0);
            service.workFor(Latencies.anyMillis(random, 40_000) - 1);

            int node = service.isStoppable(1) ? 1 : 0;
            service.cluster.drain(node);
            service.cluster.stop(node);
            service.workFor(15_000);

            assertThat(service.losses).as("with syncs of %d ms", syncMillis).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"100, true", "300, false", "3000, false", "3600000, false"})
    void idleDiskHasJustBecomeSlow_anotherNodeMayStopOnlyIfItIsStillFastEnough(int syncMillis, boolean mayStop) {
        Service service = new Service(new SplittableRandom(0));
        service.cluster.await("stoppable nodes", () -> service.stoppable().size() == NODES);

        service.slowDown(syncMillis, 0);

        assertThat(service.isStoppable(1)).isEqualTo(mayStop);
        assertThat(service.isStoppable(0)).isTrue();
    }

    @Test
    void oneSlowDisk_itsNodeSaysSo_leadsNothing_andOnlyItMayStop_untilItRecovers() {
        Service service = new Service(new SplittableRandom(0));
        service.slowDown(800, 0);
        service.workFor(15_000);
        List<Integer> terms = service.terms();
        service.workFor(15_000);

        assertThat(service.nodesWhere(state -> state.has(ServiceState.Condition.DISK_SLOW)))
                .containsExactly(0);
        assertThat(service.leaders()).hasSize(3).doesNotContain("n0");
        assertThat(service.terms()).isEqualTo(terms);
        assertThat(service.stoppable()).containsExactly(0);

        service.slowDown(0, 0);
        service.cluster.await(
                "its return",
                () -> service.leaders().contains("n0") && service.stoppable().size() == NODES);
        assertThat(service.losses).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 400, 0", "0, 400, 400", "400, 400, 400"})
    void diskHangs_andOthersAreSlow_itsNodeSaysSo_andHandsOver(int ownMillis, int secondMillis, int thirdMillis) {
        Service service = new Service(new SplittableRandom(0));
        service.slowDown(ownMillis, 0);
        service.slowDown(secondMillis, 1);
        service.slowDown(thirdMillis, 2);
        service.workFor(15_000);
        assertThat(service.leaders()).contains("n0");

        service.slowDown(3_600_000, 0);
        service.workFor(30_000);

        assertThat(service.leaders()).hasSize(3).doesNotContain("n0");
        assertThat(service.nodesWhere(state -> state.has(ServiceState.Condition.DISK_STALLED)))
                .containsExactly(0);
    }

    @Test
    void diskHangs_andEachCommitWaitsForASlowDisk_itsNodeHandsOver() {
        SEEDS.forEach(seed -> {
            Service service = new Service(new SplittableRandom(seed));
            service.slowDown(400, 1);
            service.workFor(15_000);

            service.slowDown(3_600_000, 0);
            service.workFor(30_000);

            assertThat(service.leaders()).hasSize(3).doesNotContain("n0");
        });
    }

    @Test
    void nodeDrains_andBothOtherDisksAreSlow_itHandsOver() {
        Service service = new Service(new SplittableRandom(0));
        service.slowDown(400, 1, 2);
        service.workFor(15_000);
        assertThat(service.cluster.shardsLedBy(0)).isNotEmpty();

        service.cluster.drain(0);

        assertThat(service.cluster.shardsLedBy(0)).isEmpty();
        service.workFor(15_000);
        assertThat(service.losses).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 1000, 0", "3, 1000, 0", "3, 4000, 0", "3, 4000, 2"})
    void mostDisksBecomeSlow_leadersStay_andAllNodesStayInTheLoadBalancer(int disks, int syncMillis, long seed) {
        Service service = new Service(new SplittableRandom(seed));
        List<Integer> terms = service.terms();
        for (int node = 0; node < disks; node++) {
            service.slowDown(syncMillis, node);
            service.workFor(1_500);
        }
        service.workFor(25_000);

        assertThat(service.terms()).isEqualTo(terms);
        assertThat(service.nodesWhere(state -> state.isReady() && state.isServing()))
                .hasSize(NODES);
        assertThat(service.losses).isEmpty();
    }

    @Test
    void allDisksTakeASecond_andANodePauses_everyShardGrantsAgain() {
        SEEDS.forEach(seed -> {
            Service service = new Service(new SplittableRandom(seed));
            service.slowDown(1_000, 0, 1, 2);
            service.workFor(4_000);
            service.cluster.process(1).pause();
            service.workFor(1_500);
            service.cluster.process(1).resume();
            service.workFor(20_000);

            assertThat(service.nodesWhere(ServiceState::isReady)).hasSize(NODES);
            for (int i = 0; i < OWNERS; i++) {
                assertThat(service.cluster.resultOf(service.lease()).getInteger("httpStatus"))
                        .isEqualTo(201);
            }
        });
    }

    @Test
    void allDisksAreALittleSlow_aRollingRestartProceeds() {
        Service service = new Service(new SplittableRandom(0));
        service.slowDown(260, 0, 1, 2);
        service.workFor(60_000);
        List<Integer> stoppable = service.stoppable();

        service.cluster.drain(1);
        service.cluster.stop(1);
        service.workFor(20_000);

        assertThat(service.losses).isEmpty();
        assertThat(stoppable).as("the nodes that may stop").contains(1);
    }

    @ParameterizedTest
    @CsvSource({"800", "3000", "3600000"})
    void slowNodeRestarts_itIsOfferedNoShard(int syncMillis) {
        Service service = new Service(new SplittableRandom(0));
        service.slowDown(syncMillis, 0);
        service.workFor(40_000);
        service.cluster.drain(0);
        service.cluster.stop(0);
        service.cluster.launch(0);
        service.slowDown(syncMillis, 0);
        List<String> leaders = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            service.workFor(500);
            leaders.addAll(service.leaders());
        }

        assertThat(leaders).doesNotContain("n0");
        assertThat(service.losses).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3600000, 0", "5000, 30000"})
    void oneDiskIsALittleSlow_andAnotherMuchSlower_aStoppableNodeCostsNoLock(int syncMillis, int afterMillis) {
        Service service = new Service(new SplittableRandom(0));
        service.slowDown(300, 0);
        service.workFor(20_000);
        service.slowDown(syncMillis, 1);
        service.workFor(afterMillis);
        assertThat(service.losses).as("before the stop").isEmpty();

        if (service.isStoppable(0)) {
            service.cluster.drain(0);
            service.cluster.stop(0);
        }
        service.workFor(40_000);

        assertThat(service.losses).isEmpty();
    }
}
