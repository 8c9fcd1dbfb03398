// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.node.SimulatedFolder;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.raft.ReplicaTampering;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.InjectedFailure;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Histories that {@link PastSimulation} draws rarely or never. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class RarePastsTest {
    private static final int PAUSE_MILLIS = 15_000;

    private final PastCluster cluster = new PastCluster(new SplittableRandom(Long.getLong("rtm.seed", 1)), Defect.NONE);
    private final PastOracle oracle = new PastOracle(cluster);

    private void startThreeNodes() {
        cluster.begin("first@1", List.of("n0", "n1", "n2"));
        oracle.awaitHealing();
    }

    @Test
    void idleReplicaStopsBeforeTheGroupHasEverChanged_itIsReplaced() {
        startThreeNodes();
        cluster.start(cluster.emptyFolder("n3"));
        oracle.awaitHealing();

        cluster.nodes().get(3).shard().log().halt(new InjectedFailure());

        oracle.awaitHealing();
    }

    /** The reverted node elects itself, with a higher term after each start. Next, it meets nodes that have no replica. */
    @ParameterizedTest
    @CsvSource({"0, 0, 0", "3, 0, 0", "0, 2, 0", "3, 2, 0", "0, 0, 1", "3, 0, 1"})
    void diskGoesBackToWhenItWasTheOnlyVoterAndStartsFirst_servesNobodyAndOtherCopiesPrevail(
            int restarts, int idleNodes, int learners) {
        PastNode survivor = startRecoveredCluster();
        long endMillis = cluster.scheduler.nowMillis() + PAUSE_MILLIS;
        while (survivor.shard().log().group().learners().size() < learners
                && cluster.scheduler.nowMillis() < endMillis) {
            cluster.scheduler.runUntil(cluster.scheduler.nowMillis() + 1);
        }
        assertThat(survivor.shard().log().group().voters()).hasSize(1);
        SimulatedFolder image = survivor.folder.copy();
        cluster.scheduler.runUntil(endMillis);
        oracle.awaitHealing();
        List.of("n3", "n4").subList(0, idleNodes).forEach(name -> cluster.start(cluster.emptyFolder(name)));
        oracle.awaitHealing();

        List<SimulatedFolder> folders =
                cluster.nodes().stream().map(cluster::stop).toList();
        cluster.startFromImage(image);
        for (int i = 0; i < restarts; i++) {
            oracle.runFor(PAUSE_MILLIS);
            cluster.start(cluster.stop(cluster.nodes().get(0)));
        }
        for (int i = folders.size() - 1; i > 0; i--) {
            oracle.runFor(PAUSE_MILLIS);
            cluster.start(folders.get(i));
        }

        oracle.awaitHealing();
    }

    @Test
    void clusterHasShrunkToOneNode_itServesAfterARestart() {
        cluster.start(shrinkToOneNode());

        oracle.await("a leader", () -> cluster.nodes().get(0).status().term() > 0);
    }

    @Test
    void diskGoesBackToAClusterOfOne_stopsServingWhenAnyNodeKnowsBetter() {
        SimulatedFolder image = shrinkToOneNode();
        cluster.start(image.copy());
        for (List<String> added : List.of(List.of("n1", "n2"), List.of("n3", "n4"))) {
            added.forEach(name -> cluster.start(cluster.emptyFolder(name)));
            oracle.awaitHealing();
        }
        List<SimulatedFolder> folders =
                cluster.nodes().stream().map(cluster::stop).toList();
        cluster.startFromImage(image);
        runWithoutWrites();
        assertThat(cluster.nodes().get(0).status().term()).isPositive();

        folders.subList(3, 5).forEach(cluster::start);
        runWithoutWrites();

        assertThat(cluster.nodes().get(0).status().term()).isZero();
        folders.subList(1, 3).forEach(cluster::start);
        oracle.awaitHealing();
    }

    @Test
    void recoveredFolderHasTheGroupFromBeforeTheRecovery_heals() {
        startRecoveredCluster();

        for (SimulatedFolder folder :
                cluster.nodes().stream().map(cluster::stop).toList()) {
            folder.edit(
                    PastCluster.SHARD,
                    storage -> ReplicaTampering.storeGroup(
                            storage, new ReplicaGroup(900, List.of("n0", "n1", "n2"), List.of())));
            cluster.start(folder);
        }

        oracle.awaitHealing();
    }

    /** Starts a node that an earlier release has recovered from its own disk, and two empty ones. Returns the first, as the only voter. */
    private PastNode startRecoveredCluster() {
        cluster.begin("first@1+recovery@2", List.of("n0"));
        List.of("n1", "n2").forEach(name -> cluster.start(cluster.emptyFolder(name)));
        PastNode survivor = cluster.nodes().get(0);
        while (survivor.status().term() == 0) {
            cluster.scheduler.runUntil(cluster.scheduler.nowMillis() + 1);
        }
        return survivor;
    }

    /** Returns the folder of the remaining node, which is stopped. */
    private SimulatedFolder shrinkToOneNode() {
        startThreeNodes();
        for (PastNode node : cluster.nodes().subList(1, 3)) {
            cluster.nodes().forEach(each -> each.cluster().remove(node.name()));
            runWithoutWrites();
            cluster.stop(node);
        }
        return cluster.stop(cluster.nodes().get(0));
    }

    private void runWithoutWrites() {
        cluster.scheduler.runUntil(cluster.scheduler.nowMillis() + PAUSE_MILLIS);
    }
}
