// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.InjectedFailure;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Histories that {@link PastSimulation} draws rarely or never. */
@Tag(Tags.SLOW)
class RarePastsTest {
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

    /** The reverted node elects itself, with a higher term after each start. No client writes while it is alone. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void diskGoesBackToWhenItWasTheOnlyVoterAndStartsFirst_otherCopiesPrevail(int restarts) {
        PastNode survivor = cluster.nodes().get(0);
        oracle.onMostDisksLost();
        cluster.nodes().stream()
                .skip(1)
                .map(cluster::stop)
                .forEach(lost -> cluster.start(cluster.emptyFolder(lost.node())));
        oracle.await("the recovery", () -> survivor.status().group().voters().size() == 1);
        Folder image = survivor.folder.copy();
        oracle.awaitHealing();
        List<Folder> folders = cluster.nodes().stream().map(cluster::stop).toList();

        cluster.startFromImage(image);
        for (int i = 0; i < restarts; i++) {
            runWithoutWrites();
            cluster.start(cluster.stop(cluster.nodes().get(0)));
        }
        for (Folder intact : folders.subList(1, 3)) {
            runWithoutWrites();
            cluster.start(intact);
        }
        runWithoutWrites();

        oracle.awaitHealing();
    }

    private void runWithoutWrites() {
        cluster.scheduler.runUntil(cluster.scheduler.nowMillis() + 15_000);
    }
}
