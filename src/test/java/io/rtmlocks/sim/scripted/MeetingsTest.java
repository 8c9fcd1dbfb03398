// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.node.DataRestore.Purpose;
import io.rtmlocks.node.SimulatedFolder;
import io.rtmlocks.shard.log.Suspension;
import io.rtmlocks.telemetry.ServiceState.Condition;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens when two clusters meet, or a cluster and the data of another. {@link ClusterLifeSimulationTest} draws the order. */
@Tag(Tags.SIMULATION)
class MeetingsTest {
    private static final List<Integer> FIRST = List.of(0, 1, 2);
    private static final List<Integer> SECOND = List.of(3, 4, 5);

    private final Machines machines = new Machines(Long.getLong("rtm.seed", 0), 2);

    /** Gives the second machines the names of the first, as after a restore on new machines. */
    private void reuseNames() {
        SECOND.forEach(machine -> machines.cluster.setName(machine, "n" + (machine - SECOND.get(0))));
    }

    private void assertReplaced(List<Integer> nodes) {
        machines.awaitCondition(nodes, Condition.REPLACED);
        machines.runFor(5_000);
        for (int machine : nodes) {
            assertThat(machines.stateOf(machine).reason()).contains("data restore");
            assertThat(machines.stateOf(machine).isServing()).isFalse();
            assertThat(machines.stateOf(machine).needsOperator()).isTrue();
            assertThat(machines.leads(machine)).isFalse();
        }
    }

    private void assertServes(List<Integer> nodes, String... leases) {
        machines.awaitService(nodes);
        assertThat(machines.locksAt(nodes.get(0))).containsExactlyInAnyOrder(leases);
    }

    private List<SimulatedFolder> beginAndBackUp(boolean hasId) {
        if (hasId) {
            machines.begin(FIRST, "first");
        } else {
            machines.beginWithoutId(FIRST, "first");
        }
        return machines.backUp(FIRST);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void allOldNodesReturnToOneRestoredNode_theyStopForGood_andKeepTheirData(boolean hasId, boolean isNameReused) {
        List<SimulatedFolder> backups = beginAndBackUp(hasId);
        machines.start(FIRST);
        machines.awaitService(FIRST);
        machines.grant(0, "after-the-backup");
        machines.stop(FIRST);
        if (isNameReused) {
            reuseNames();
        }
        machines.restore(backups, List.of(3), Purpose.REPLACE);
        machines.start(List.of(3));
        machines.awaitService(List.of(3));
        machines.grant(3, "restored");

        machines.start(FIRST);
        assertReplaced(FIRST);
        assertServes(List.of(3), "first", "restored");

        machines.stop(List.of(3));
        machines.restart(FIRST);
        assertReplaced(FIRST);
        assertThat(machines.haveLock(machines.backUp(FIRST), "after-the-backup"))
                .isTrue();
    }

    @Test
    void replacedNode_tellsTheOthersOfItsCluster() {
        List<SimulatedFolder> backups = beginAndBackUp(true);
        machines.stop(FIRST);
        machines.restore(backups, SECOND, Purpose.REPLACE);
        machines.start(SECOND);
        machines.awaitService(SECOND);
        machines.start(List.of(0));
        assertReplaced(List.of(0));
        machines.stop(SECOND);

        machines.start(FIRST);

        assertReplaced(FIRST);
    }

    @Test
    void oneBackupIsRestoredTwice_theLaterRestoreGoesOn() {
        List<SimulatedFolder> backups = beginAndBackUp(true);
        machines.stop(FIRST);
        machines.restore(backups, FIRST, Purpose.REPLACE);
        machines.restore(backups, List.of(3), Purpose.REPLACE);

        machines.start(List.of(0, 1, 2, 3));

        assertReplaced(FIRST);
        assertServes(List.of(3), "first");
    }

    @Test
    void replacedNodesAreRestoredFromTheirFolders_theyTakeOverAgain() {
        machines.restore(beginAndBackUp(true), SECOND, Purpose.REPLACE);
        machines.grant(0, "after-the-backup");
        machines.start(SECOND);
        assertReplaced(FIRST);

        machines.restore(machines.backUp(FIRST), FIRST, Purpose.REPLACE);
        machines.start(FIRST);

        assertReplaced(SECOND);
        assertServes(FIRST, "first", "after-the-backup");
    }

    @ParameterizedTest
    @CsvSource({"true, COPY, 3", "false, COPY, 3", "true, REPLACE, 1", "false, REPLACE, 1"})
    void copyOrRestoreWithoutQuorumStartsBesideProduction_productionGoesOn(
            boolean hasId, Purpose purpose, int started) {
        List<SimulatedFolder> backups = beginAndBackUp(hasId);
        List<Integer> production = FIRST.subList(0, hasId ? 3 : 2);
        reuseNames();
        machines.restore(backups, SECOND, purpose);
        machines.start(SECOND.subList(0, started));
        machines.runFor(10_000);

        machines.restart(production);

        assertServes(production, "first");
        machines.grant(0, "production");
        assertThat(machines.stateOf(0).has(Condition.OTHER_CLUSTER)).isTrue();
        assertThat(machines.mapOf(0).nodes()).hasSize(3);
    }

    @Test
    void clustersOfDifferentLineagesMeet_bothGoOn_andReportIt() {
        machines.cutOff(FIRST);
        machines.begin(FIRST, "first");
        machines.begin(List.of(3), "second");

        machines.meet();
        machines.awaitCondition(List.of(0, 1, 2, 3), Condition.OTHER_CLUSTER);
        machines.runFor(30_000);

        assertServes(FIRST, "first");
        assertServes(List.of(3), "second");
        assertThat(machines.stateOf(3).reason()).contains("[n0, n1, n2]");
        assertThat(machines.mapOf(3).nodes()).hasSize(1);
    }

    @Test
    void foldersWithoutAnId_agreeOnOneOnceAllNodesAreUp() {
        machines.beginWithoutId(FIRST, "first");
        List<Integer> majority = List.of(0, 1);
        machines.start(majority);
        machines.awaitService(majority);
        machines.runFor(2_000);
        assertThat(machines.backUp(majority))
                .allMatch(folder -> folder.identity().id() == null);

        machines.start(List.of(2));

        assertServes(FIRST, "first");
        assertThat(machines.grants(0)).isTrue();
        machines.runFor(2_000);
        assertThat(machines.backUp(FIRST).stream()
                        .map(folder -> folder.identity().id())
                        .distinct())
                .singleElement()
                .isNotNull();
    }

    @Test
    void foldersWithoutAnIdMeetAnUnrelatedClusterWithOne_theyDoNotServe() {
        machines.beginWithoutId(FIRST, "first");
        machines.begin(SECOND, "second");

        machines.start(FIRST);

        assertReplaced(FIRST);
        assertServes(SECOND, "second");
    }

    @Test
    void twoClustersWithoutAnIdMeet_neitherServesWhileBothHaveAQuorum() {
        machines.beginWithoutId(FIRST, "first");
        machines.beginWithoutId(SECOND, "second");
        List<Integer> all = List.of(0, 1, 3, 4);

        machines.start(all);
        machines.awaitCondition(all, Condition.SECOND_CLUSTER);
        machines.runFor(20_000);
        assertThat(all)
                .noneMatch(machines::leads)
                .allMatch(each -> machines.stateOf(each).needsOperator());

        machines.stop(List.of(4));
        assertServes(List.of(0, 1), "first");
    }

    @Test
    void disksFromBeforeARecoveryByAnEarlierReleaseReturn_theyDoNotServe() {
        machines.beginWithoutId(FIRST, "first");
        machines.install(SECOND);
        SimulatedFolder.beginWithoutId(
                SECOND.stream().map(machines.cluster::folder).toList(), machines.shards, "earlier1@1+recovery@2");

        machines.start(List.of(0, 1, 3));

        assertReplaced(List.of(0, 1));
    }

    @ParameterizedTest
    @EnumSource(value = Suspension.State.class, names = "ACTIVE", mode = EnumSource.Mode.EXCLUDE)
    void folderThatAnEarlierReleaseHasSuspended_doesNotServe_untilItIsEmptied(Suspension.State state) {
        machines.beginWithoutId(FIRST, "first");
        machines.cluster.folder(2).suspend(1, state);

        machines.start(FIRST);
        assertReplaced(List.of(2));
        assertServes(List.of(0, 1), "first");

        machines.empty(2);
        assertServes(FIRST, "first");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void mostDisksAreLost_theClusterGoesOnFromARestoreOfTheRest(int size) {
        List<Integer> nodes = FIRST.subList(0, size);
        machines.begin(nodes, "first");
        machines.stop(nodes.subList(1, size));
        machines.runFor(5_000);
        nodes.stream().skip(1).forEach(machines::empty);
        machines.awaitCondition(List.of(0), Condition.DATA_LOST);
        assertThat(machines.stateOf(0).problems()).hasSize(1);

        machines.restore(machines.backUp(List.of(0)), nodes, Purpose.REPLACE);
        machines.start(nodes);

        assertServes(nodes, "first");
    }
}
