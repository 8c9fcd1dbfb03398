// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.raft.ReplicaTampering;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.InjectedFailure;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Histories that {@link PastSimulation} draws rarely or never. */
@Tag(Tags.SLOW)
class RarePastsTest {
    private static final int PAUSE_MILLIS = 15_000;

    private final PastCluster cluster = new PastCluster(new SplittableRandom(Long.getLong("rtm.seed", 1)), Defect.NONE);
    private final PastOracle oracle = new PastOracle(cluster);

    @BeforeEach
    void startThreeNodes() {
        List.of("n0", "n1", "n2").forEach(name -> cluster.start(cluster.emptyFolder(name)));
        oracle.awaitHealing();
    }

    @Test
    void idleReplicaStopsBeforeTheGroupHasEverChanged_itIsReplaced() {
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
        PastNode survivor = cluster.nodes().get(0);
        oracle.onMostDisksLost();
        loseAllDisksButTheFirst();
        oracle.await("the recovery", () -> survivor.status().group().voters().size() == 1);
        long endMillis = cluster.scheduler.nowMillis() + PAUSE_MILLIS;
        while (survivor.shard().log().group().learners().size() < learners
                && cluster.scheduler.nowMillis() < endMillis) {
            cluster.scheduler.runUntil(cluster.scheduler.nowMillis() + 1);
        }
        assertThat(survivor.shard().log().group().voters()).hasSize(1);
        Folder image = survivor.folder.copy();
        cluster.scheduler.runUntil(endMillis);
        oracle.awaitHealing();
        List.of("n3", "n4").subList(0, idleNodes).forEach(name -> cluster.start(cluster.emptyFolder(name)));
        oracle.awaitHealing();

        List<Folder> folders = cluster.nodes().stream().map(cluster::stop).toList();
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
        Folder image = shrinkToOneNode();
        cluster.start(image.copy());
        for (List<String> added : List.of(List.of("n1", "n2"), List.of("n3", "n4"))) {
            added.forEach(name -> cluster.start(cluster.emptyFolder(name)));
            oracle.awaitHealing();
        }
        List<Folder> folders = cluster.nodes().stream().map(cluster::stop).toList();
        cluster.startFromImage(image);
        runWithoutWrites();
        assertThat(cluster.nodes().get(0).status().term()).isPositive();

        folders.subList(3, 5).forEach(cluster::start);
        runWithoutWrites();

        assertThat(cluster.nodes().get(0).status().term()).isZero();
        folders.subList(1, 3).forEach(cluster::start);
        oracle.awaitHealing();
    }

    /** The group might be true, and its absent voters alive behind a partition. Once they report that they have no copy, it is refuted. */
    @Test
    void staleGroupNamesAbsentNodesAndTwoDisksAreLost_recoversOnceThoseNodesStartEmpty() {
        Folder survivor = cluster.stop(cluster.nodes().get(0));
        survivor.edit(storage ->
                ReplicaTampering.storeGroup(storage, new ReplicaGroup(900, List.of("n0", "n3", "n4"), List.of())));
        cluster.start(survivor);
        loseAllDisksButTheFirst();
        oracle.runFor(6 * PAUSE_MILLIS);
        assertThat(cluster.nodes()).allMatch(each -> each.status().term() == 0);

        oracle.onMostDisksLost();
        List.of("n3", "n4").forEach(name -> cluster.start(cluster.emptyFolder(name)));

        oracle.awaitHealing();
    }

    @Test
    void recoveredFolderHasTheGroupFromBeforeTheRecovery_heals() {
        PastNode survivor = cluster.nodes().get(0);
        oracle.onMostDisksLost();
        loseAllDisksButTheFirst();
        oracle.await("the recovery", () -> survivor.status().group().voters().size() == 1);

        for (Folder folder : cluster.nodes().stream().map(cluster::stop).toList()) {
            folder.edit(storage ->
                    ReplicaTampering.storeGroup(storage, new ReplicaGroup(900, List.of("n0", "n1", "n2"), List.of())));
            cluster.start(folder);
        }

        oracle.awaitHealing();
    }

    /** Its disk says that it votes, but its replica never does: no leader tells it that its promotion is committed. */
    @Test
    void replacedNodeReturnsAndDeletesItsCopy_itDoesNotDelayARecovery() {
        cluster.start(cluster.emptyFolder(cluster.stop(cluster.nodes().get(2)).node()));
        oracle.await("its promotion", () -> cluster.nodes().get(2).status().isVoter());
        Folder replaced = cluster.stop(cluster.nodes().get(2));
        cluster.start(cluster.emptyFolder("n3"));
        oracle.awaitHealing();
        replaced.edit(storage ->
                ReplicaTampering.storeGroup(storage, cluster.nodes().get(0).group()));

        cluster.start(replaced);
        oracle.await("the removal of its copy", () -> !cluster.nodes().get(2).hasCopy());
        oracle.onMostDisksLost();
        oracle.voters().stream()
                .skip(1)
                .map(cluster::stop)
                .forEach(lost -> cluster.start(cluster.emptyFolder(lost.node())));

        oracle.awaitHealing();
    }

    private void loseAllDisksButTheFirst() {
        cluster.nodes().stream()
                .skip(1)
                .map(cluster::stop)
                .forEach(lost -> cluster.start(cluster.emptyFolder(lost.node())));
    }

    /** Returns the folder of the remaining node, which is stopped. */
    private Folder shrinkToOneNode() {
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
