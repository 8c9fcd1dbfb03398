// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.Latencies;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard elects a leader and commits entries while its disks, links and processors stay slow. */
@Tag(Tags.SIMULATION)
class SlowGroupSimulationTest {
    private static final Seeds SEEDS = new Seeds(12, 100, 3_000);
    private static final int STEP_MILLIS = 200;

    /** How many of the slowest steps an election and a commit may take. */
    private static final int SLOW_STEPS_MAX = 30;

    /** Just below the limit that consensus.md explains: two turns of an event loop must be shorter than a replica may be busy. */
    private static final int TURN_MILLIS_MAX = Times.BUSY_REPLICA_MILLIS / 2 - 10;

    @Test
    void eachPartHasItsOwnSpeed_shardMakesProgress() {
        SEEDS.forEach(seed -> checkProgressAtAnySpeed(seed, TURN_MILLIS_MAX));
    }

    /**
     * In the first two runs, a new leader's slow processor spaces its requests further apart than its follower usually waits. In the third,
     * the candidate with the lower name has the older log, and cannot win. In the others, slow turns delay the repeat of a request.
     */
    @ParameterizedTest
    @ValueSource(longs = {1254057450, 1254057425, 804439435, 1147971670, 1147971702, 1147972379, 1147972411})
    void rareSpeeds_shardMakesProgress(long seed) {
        checkProgressAtAnySpeed(seed, 2_000);
    }

    private static void checkProgressAtAnySpeed(long seed, int turnMillisMax) {
        SplittableRandom random = new SplittableRandom(seed);
        GroupSimulation group = started(random);
        List<SimulatedProcess> processes =
                group.nodes().stream().map(GroupNode::process).toList();
        checkProgress(group, random, Latencies.drawAny(random, group.network(), processes, turnMillisMax));
    }

    @Test
    void allDisksAreEquallySlow_shardMakesProgress() {
        SEEDS.forEach(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            GroupSimulation group = started(random);
            int syncMillis = 100 * Latencies.anyMillis(random, 50);
            group.nodes().forEach(each -> each.process().setDiskLatency(syncMillis));
            checkProgress(group, random, syncMillis);
        });
    }

    @Test
    void slowTurns_laggingFollowerGetsItsSnapshot() {
        GroupSimulation group = new GroupSimulation(1, false);
        Simulation.NODES.forEach(group::start);
        group.runFor(5_000);
        GroupNode leader = group.node(group.leader());
        GroupNode follower = group.nodes().stream()
                .filter(each -> each != leader)
                .findFirst()
                .orElseThrow();
        group.isolate(follower.process().name(), 3_000);
        for (int i = 0; i < 140; i++) {
            group.append(group.nextCommand());
            group.runFor(20);
        }
        long index = leader.replica().snapshot().header().lastIndex();

        Latencies.set(group.network(), leader.process(), follower.process(), 500, 300);
        group.runFor(30_000);

        assertThat(follower.replica().snapshot().header().lastIndex()).isGreaterThanOrEqualTo(index);
    }

    private static GroupSimulation started(SplittableRandom random) {
        GroupSimulation group = new GroupSimulation(random.nextLong(), true);
        Simulation.NODES.forEach(group::start);
        group.runFor(random.nextInt(4_000, 5_000));
        return group;
    }

    private static void checkProgress(GroupSimulation group, SplittableRandom random, int slowestMillis) {
        String leader = group.leader();
        awaitCommit(group, slowestMillis);
        int faultMillis = 1_500 + slowestMillis;
        switch (random.nextInt(3)) {
            case 0 -> group.kill(leader);
            case 1 -> group.isolate(leader, faultMillis);
            default -> Simulation.NODES.forEach(node -> group.isolate(node, faultMillis));
        }
        group.runFor(faultMillis);
        awaitCommit(group, slowestMillis);
        awaitCommit(group, slowestMillis);
    }

    /** Keeps sending a new command until it is committed. */
    private static void awaitCommit(GroupSimulation group, int slowestMillis) {
        Command command = group.nextCommand();
        long millis = 0;
        do {
            assertThat(millis)
                    .as(() -> "steps of " + slowestMillis + " ms: " + group.describe())
                    .isLessThan(3_000L + SLOW_STEPS_MAX * slowestMillis);
            group.append(command);
            group.runFor(STEP_MILLIS);
            millis += STEP_MILLIS;
        } while (!group.isLastCommandApplied());
    }
}
