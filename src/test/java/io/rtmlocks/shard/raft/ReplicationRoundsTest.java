// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationRoundsTest {

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final RaftPorts ports = VirtualPorts.of(scheduler, 1, (_, _) -> {});
    private final ReplicationRounds rounds = ports.rounds();
    private final Map<String, Integer> turns = new HashMap<>();

    private void join(String... shards) {
        for (String shard : shards) {
            rounds.join(ports.executor(), round -> turns.put(shard, round));
        }
        runFor(0);
    }

    private void joinPatiently(String shard) {
        rounds.joinPatiently(ports.executor(), round -> turns.put(shard, round));
        runFor(0);
    }

    private void finish(String shard) {
        rounds.onFinished(ports.executor(), turns.getOrDefault(shard, -1));
        runFor(0);
    }

    private void request(String shard, int count) {
        for (int i = 0; i < count; i++) {
            rounds.onRequest();
        }
        join(shard);
    }

    private void runRound(int requests, long millis) {
        request("first", requests);
        runFor(millis);
        finish("first");
    }

    private void runFor(long millis) {
        scheduler.runUntil(scheduler.nowMillis() + millis);
    }

    @Test
    void noRoundUnderWay_shardsOfOneTurnStartTogetherAtOnce() {
        join("a", "b");

        assertThat(turns).isEqualTo(Map.of("a", 1, "b", 1));
    }

    @Test
    void roundUnderWay_laterShardsStartTogetherWhenAllOfItHaveFinished() {
        join("a", "b");
        join("c");
        join("d");
        finish("a");
        assertThat(turns).containsOnlyKeys("a", "b");

        finish("b");

        assertThat(turns).containsEntry("c", 2).containsEntry("d", 2);
    }

    @Test
    void fewRequests_areNotFollowedByAPause() {
        runRound(ReplicationRounds.BUSY_REQUESTS - 1, 3);
        request("a", 1);

        assertThat(turns).containsEntry("a", 2);
    }

    @Test
    void underLoad_theNextRoundWaitsForAsManyRequestsAsWereAnswered() {
        request("a", 5);
        request("b", 4);
        runFor(3);
        finish("a");
        request("c", 4);
        assertThat(turns).containsOnlyKeys("a");

        request("d", 1);

        assertThat(turns).isEqualTo(Map.of("a", 1, "b", 2, "c", 2, "d", 2));
    }

    @Test
    void enoughRequestsForAnEfficientRound_endThePause() {
        runRound(10 * ReplicationRounds.ENOUGH_REQUESTS, 3);
        request("a", ReplicationRounds.ENOUGH_REQUESTS);
        assertThat(turns).containsEntry("a", 2);

        request("b", ReplicationRounds.ENOUGH_REQUESTS);
        runFor(3);
        finish("a");
        assertThat(turns).containsEntry("b", 3);
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "500, " + ReplicationRounds.WAIT_MILLIS_MAX})
    void requestsDoNotArrive_thePauseIsAsLongAsTheRoundUpToALimit(long roundMillis, long pauseMillis) {
        runRound(ReplicationRounds.BUSY_REQUESTS, roundMillis);
        request("a", 1);
        runFor(pauseMillis - 1);
        assertThat(turns).doesNotContainKey("a");

        runFor(1);
        assertThat(turns).containsEntry("a", 2);

        runFor(3);
        finish("a");
        request("b", 1);
        assertThat(turns).as("the load has gone").containsEntry("b", 3);
    }

    @Test
    void shardWithoutQuorum_delaysTheOthersOnceAndBriefly() {
        join("stuck");
        join("a");
        runFor(ReplicationRounds.WAIT_MILLIS_MAX);
        finish("a");
        join("b");
        assertThat(turns).containsKeys("a", "b");

        join("c");
        finish("stuck");

        assertThat(turns).as("the end of an abandoned round ends no other").doesNotContainKey("c");
    }

    @Test
    void patientShards_shareOneRoundAfterAFixedTime() {
        joinPatiently("a");
        runFor(ReplicationRounds.PATIENCE_MILLIS - 1);
        joinPatiently("b");
        assertThat(turns).isEmpty();

        runFor(1);

        assertThat(turns).isEqualTo(Map.of("a", 1, "b", 1));
    }

    @Test
    void patientShard_waitsBeyondTheCurrentRoundAndTakesPartInTheNext() {
        join("a");
        joinPatiently("patient");
        finish("a");
        assertThat(turns).containsOnlyKeys("a");

        join("b");

        assertThat(turns).containsEntry("patient", 2).containsEntry("b", 2);
    }

    @Test
    void replicaStopsInItsTurn_theOthersGoOn() {
        join("a");
        join("b");

        rounds.onReplicaStopped();
        runFor(0);

        assertThat(turns).containsKey("b");
    }
}
