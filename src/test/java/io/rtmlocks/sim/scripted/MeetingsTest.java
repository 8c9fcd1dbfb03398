// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.sim.scripted.Meetings.History;
import java.util.List;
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
}
