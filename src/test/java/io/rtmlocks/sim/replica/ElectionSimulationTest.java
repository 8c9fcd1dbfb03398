// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.FailureDetector;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.Latencies;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A shard gets a leader in time although its nodes are far apart and their disks are slow. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class ElectionSimulationTest {

    private static final Seeds SEEDS = new Seeds(30, 150, 5_000);

    /** An owner has about 6 s left when its node fails, and also needs time to log in again. */
    private static final int ELECTION_MILLIS_MAX = 3_500;

    private static final int STEP_MILLIS = 10;
    private static final int LONG_MILLIS = 30_000;

    /** Three nodes with a leader, whose timers are out of step. One follower may lack the last entry. */
    private static final class Group {
        private final GroupSimulation simulation;
        private final GroupNode leader;
        private final List<GroupNode> followers;

        Group(long seed) {
            SplittableRandom random = new SplittableRandom(seed);
            simulation = new GroupSimulation(random.nextLong(), true);
            for (String node : Simulation.NODES) {
                simulation.start(node);
                simulation.runFor(random.nextLong(FailureDetector.PERIOD_MILLIS));
            }
            simulation.runFor(random.nextInt(4_000, 5_000));
            leader = simulation.node(simulation.leader());
            followers =
                    simulation.nodes().stream().filter(each -> each != leader).toList();
            if (random.nextInt(3) == 0) {
                simulation.isolate(followers.get(random.nextInt(2)).process().name(), STEP_MILLIS);
                simulation.append(new Command.Tick());
                simulation.runFor(STEP_MILLIS);
            }
            Latencies.draw(
                    random, simulation.network(), simulation.nodes().stream().map(GroupNode::process));
        }

        void separateUntilLeaderless() {
            Simulation.NODES.forEach(node -> simulation.isolate(node, 1_500));
            simulation.runFor(1_500);
            assertThat(simulation.leader()).isEmpty();
        }

        long millisUntilServedBy(Collection<GroupNode> nodes) {
            return simulation.millisUntil(
                    () -> nodes.stream().anyMatch(each -> each.replica().isServing()));
        }
    }

    @Test
    void leaderFallsSilent_isReplacedInTime() {
        SEEDS.forEach(seed -> {
            Group group = new Group(seed);
            group.leader.process().pause();
            assertThat(group.millisUntilServedBy(group.followers)).isLessThan(ELECTION_MILLIS_MAX);
        });
    }

    @Test
    void leaderIsKilled_isReplacedInTime() {
        SEEDS.forEach(seed -> {
            Group group = new Group(seed);
            group.leader.process().kill();
            assertThat(group.millisUntilServedBy(group.followers)).isLessThan(ELECTION_MILLIS_MAX);
        });
    }

    @Test
    void allThreeCompete_oneLeadsInTime() {
        SEEDS.forEach(seed -> {
            Group group = new Group(seed);
            group.separateUntilLeaderless();
            assertThat(group.millisUntilServedBy(group.simulation.nodes())).isLessThan(ELECTION_MILLIS_MAX);
        });
    }

    /** A second failure. In some runs the node is a candidate by then, and the others vote for it in vain until it backs off. */
    @Test
    void nodeStopsHearingDuringTheElection_theOthersElectALeader() {
        SEEDS.forEach(seed -> {
            Group group = new Group(seed);
            group.separateUntilLeaderless();
            group.simulation.runFor(seed % 30 * STEP_MILLIS);
            group.simulation
                    .network()
                    .partition(group.leader.process().name(), Simulation.NODES, false, true, LONG_MILLIS);
            assertThat(group.millisUntilServedBy(group.followers)).isLessThan(3 * ELECTION_MILLIS_MAX);
        });
    }
}
