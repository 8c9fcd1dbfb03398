// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.sim.scripted.Meetings.History;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which cluster goes on in the meetings that the manual names. A text such as "034" stands for the nodes n0, n3 and n4. */
class MeetingsTest {
    private static final int SHARDS = 5;

    private final Meetings meetings = new Meetings(0, SHARDS, true);

    private static List<Integer> nodes(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2"})
    void olderStrayNodeMeetsAClusterOfThree_theClusterGoesOn(String restarting) {
        meetings.begin("stray", nodes("3"));
        History production = meetings.begin("production", nodes("012"));
        nodes(restarting).forEach(meetings::stop);

        meetings.meet();
        meetings.runFor(8_000);

        assertThat(meetings.granting()).containsExactly(production);
        meetings.startInTurn(nodes(restarting));
        meetings.assertGoesOn(production);
    }

    @ParameterizedTest
    @CsvSource({"012, 0", "345, 3", "34567, 3", "3, 3", "013, 3"})
    void oneRestoredFolderStartsBesideProduction_productionGoesOn(String names, int started) {
        History production = meetings.begin("production", nodes("012"));
        meetings.restore(production, 1, nodes(names), List.of(started));

        meetings.meet();
        meetings.start(started);

        meetings.assertGoesOn(production);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "12"})
    void oldNodesReturnToAClusterThatWasRestoredOnOthers_theyJoinIt(String returning) {
        History old = meetings.begin("old", nodes("012"));
        History restored = meetings.restore(old, 0, nodes("034"), nodes("034"));
        nodes("12").forEach(meetings::stop);
        meetings.meet();
        meetings.startInTurn(nodes("034"));

        nodes(returning).forEach(meetings::start);

        meetings.assertGoesOn(restored);
        assertThat(meetings.nodesOf(restored)).containsAll(nodes(returning));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shardHasRecoveredOrRestartedEmpty_itsClusterStillOutranksAnOlderStrayNode(boolean hasFolders) {
        Meetings withLoss = new Meetings(0, SHARDS, hasFolders);
        withLoss.begin("stray", nodes("3"));
        History production = withLoss.begin("production", nodes("012"));
        withLoss.loseMostOfFirstShard(production, nodes("012"));

        withLoss.meet();

        withLoss.assertGoesOn(production);
    }

    @ParameterizedTest
    @ValueSource(strings = {"012", "210", "0142", "03142", "01234"})
    void threeOfFiveNodesAreRestored_theOldOnesJoinThemInAnyOrder(String startOrder) {
        History old = meetings.begin("old", nodes("01234"));
        History restored = meetings.restore(old, 0, nodes("012"), nodes("012"));
        nodes(startOrder).forEach(meetings::stop);
        meetings.meet();

        meetings.startInTurn(nodes(startOrder));

        meetings.assertGoesOn(restored);
        assertThat(meetings.nodesOf(restored)).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"012", "021", "03142", "04132"})
    void oneRestoredNodeStartsWithAnEmptyFolder_itJoinsTheRestoredCluster(String startOrder) {
        History old = meetings.begin("old", nodes("01234"));
        History restored = meetings.restore(old, 0, nodes("012"), nodes("012"));
        meetings.loseDisk(1);
        nodes(startOrder).forEach(meetings::stop);
        meetings.meet();

        meetings.startInTurn(nodes(startOrder));

        meetings.assertGoesOn(restored);
    }

    @ParameterizedTest
    @CsvSource({"012, 345, 2, true", "012, 345, 5, true", "01, 234, 4, false", "012, 3456, 6, false"})
    void unrelatedClustersMeetWhileANodeRestarts_theVerdictIsThatOfAllNodes(
            String olderNodes, String laterNodes, int restarting, boolean olderWins) {
        History older = meetings.begin("older", nodes(olderNodes));
        History later = meetings.begin("later", nodes(laterNodes));
        History winner = olderWins ? older : later;
        meetings.stop(restarting);

        meetings.meet();
        meetings.runFor(10_000);

        assertThat(meetings.granting()).containsExactly(winner);
        meetings.start(restarting);
        meetings.assertGoesOn(winner);
    }

    @Test
    void twoNodesOfALostClusterOfFiveReturn_theyWaitAndProductionGoesOn() {
        meetings.begin("lost", nodes("01234"));
        History production = meetings.begin("production", nodes("567"));
        nodes("234").forEach(meetings::stop);

        meetings.meet();

        meetings.assertGoesOn(production);
        assertThat(meetings.reasonOf(0)).contains("The verdict is not final");
    }

    /** The lost node n0 would make it a tie, which the older cluster wins. */
    @Test
    void mostOldNodesReturnToAClusterRestoredUnderNewNames_theyPauseEvenWhileItIsDown() {
        History restored = restoreUnderNewNames();
        meetings.startInTurn(nodes("12"));
        meetings.assertGoesOn(restored);

        nodes("45").forEach(meetings::stop);
        meetings.runFor(10_000);
        assertThat(meetings.granting()).isEmpty();

        nodes("312").forEach(meetings::stop);
        meetings.startInTurn(nodes("12"));
        assertThat(meetings.granting()).isEmpty();

        meetings.startInTurn(nodes("345"));
        meetings.assertGoesOn(restored);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "34"})
    void twoFoldersOfADrillStartWhileANodeRestarts_productionResumesWithThatNode(String stoppedMeanwhile) {
        History production = meetings.begin("production", nodes("012"));
        meetings.restore(production, 0, nodes("345"), nodes("34"));
        meetings.stop(2);
        meetings.meet();
        meetings.startInTurn(nodes("34"));
        assertThat(meetings.hasStopped(0)).isTrue();
        nodes(stoppedMeanwhile).forEach(meetings::stop);

        meetings.start(2);

        meetings.runFor(10_000);
        assertThat(meetings.granting()).containsExactly(production);
        assertThat(meetings.hasStopped(0)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0123", "01234"})
    void productionNodeRestartsBesideTwoNodesOfALostCluster_productionGoesOn(String lostNodes) {
        meetings.begin("lost", nodes(lostNodes));
        History production = meetings.begin("production", nodes("567"));
        nodes(lostNodes.substring(2)).forEach(meetings::stop);
        meetings.runFor(6_000);
        meetings.meet();
        meetings.assertGoesOn(production);

        meetings.stop(7);
        meetings.runFor(10_000);

        assertThat(meetings.granting()).containsExactly(production);
        meetings.start(7);
        meetings.assertGoesOn(production);
    }

    @ParameterizedTest
    @CsvSource({"134, 3", "012, 0", "034, 0"})
    void productionNodeReturnsEmptyDuringADrill_itJoinsProduction(String names, int started) {
        History production = meetings.begin("production", nodes("012"));
        meetings.restore(production, 1, nodes(names), List.of(started));
        meetings.loseDisk(1);
        meetings.runFor(6_000);
        meetings.meet();

        meetings.startInTurn(List.of(started, 1));

        meetings.assertGoesOn(production);
        assertThat(meetings.nodesOf(production)).contains(1);
    }

    private History restoreUnderNewNames() {
        History old = meetings.begin("old", nodes("012"));
        History restored = meetings.restore(old, 0, nodes("345"), nodes("345"));
        nodes("012").forEach(meetings::stop);
        meetings.meet();
        meetings.startInTurn(nodes("345"));
        return restored;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "12"})
    void restoredClusterRecoversFromOneDisk_itStillOutranksTwoOldNodes(String returningFirst) {
        History restored = restoreUnderNewNames();
        meetings.startInTurn(nodes(returningFirst));
        nodes("45").forEach(meetings::loseDisk);
        meetings.runFor(6_000);
        meetings.startInTurn(nodes("45"));
        meetings.runFor(60_000);

        meetings.startInTurn(nodes("12"));

        meetings.assertGoesOn(restored);
    }

    @ParameterizedTest
    @CsvSource({"0, 345", "0, 45", "3, 345"})
    void emptyNodesStartBesidePausedOldNodes_theRestoredClusterStillGoesOn(String empty, String down) {
        History restored = restoreUnderNewNames();
        meetings.startInTurn(nodes("12"));
        nodes(down).forEach(meetings::stop);
        nodes(empty).forEach(meetings::loseDisk);
        meetings.runFor(6_000);

        meetings.startInTurn(nodes(empty));
        meetings.runFor(45_000);

        assertThat(meetings.granting()).isEmpty();
        meetings.startInTurn(nodes(down));
        meetings.assertGoesOn(restored);
    }

    /** After its restart, the paused node has forgotten the restored ones, so all nodes that it knows are up. */
    @Test
    void onlyOnePausedOldNodeHasItsDisk_itDoesNotRecover() {
        History restored = restoreUnderNewNames();
        meetings.startInTurn(nodes("1"));
        nodes("1345").forEach(meetings::stop);
        nodes("02").forEach(meetings::loseDisk);
        meetings.runFor(6_000);

        meetings.startInTurn(nodes("102"));
        meetings.runFor(45_000);

        assertThat(meetings.granting()).isEmpty();
        meetings.startInTurn(nodes("345"));
        meetings.assertGoesOn(restored);
    }

    /** To the nodes, this looks the same as two old nodes that return to a restored cluster. */
    @Test
    void twoFoldersOfADrillStartWhileANodeIsLost_productionPausesUntilItIsRestoredFromItsFolders() {
        History production = meetings.begin("production", nodes("012"));
        meetings.restore(production, 0, nodes("345"), nodes("34"));
        meetings.loseDisk(2);
        meetings.meet();
        meetings.startInTurn(nodes("34"));
        nodes("34").forEach(meetings::stop);
        meetings.runFor(10_000);
        assertThat(meetings.reasonOf(0)).contains("'data restore' on this one's folders");

        History restored = meetings.restoreFromFolders(production, 0, nodes("012"));
        meetings.startInTurn(nodes("012"));

        meetings.assertGoesOn(restored);
    }
}
