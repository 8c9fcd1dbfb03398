// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.FailureDetector;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Busy event loops cause no election, and do not delay the one that a real failure causes. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class BusyNodeTest {

    private static final int SEEDS = 10;
    private static final int BUSY_MILLIS = 2_400;
    private static final int LONG_MILLIS = 60_000;

    /** The heartbeat timeout, a period until it is noticed, and one split vote. */
    private static final int FAILOVER_MILLIS = 1_350;

    /** Three nodes with an established leader. */
    private static final class Group {
        private final GroupSimulation simulation;
        private final GroupNode leader;
        private final List<GroupNode> followers;
        private final long leadersBefore;

        Group(long seed) {
            simulation = new GroupSimulation(seed, false);
            for (String node : Simulation.NODES) {
                simulation.start(node);
                simulation.runFor(37 * seed);
            }
            simulation.runFor(5_000 + 29 * seed);
            leader = simulation.node(simulation.leader());
            followers =
                    simulation.nodes().stream().filter(each -> each != leader).toList();
            leadersBefore = simulation.counts().getOrDefault("leaders", 0L);
        }

        /** Again and again, with only a moment in between. */
        void keepBusy(List<GroupNode> nodes) {
            for (int i = 0; i < 5; i++) {
                simulation.append(new Command.Tick());
                nodes.forEach(each -> each.process().block());
                simulation.runFor(BUSY_MILLIS);
                nodes.forEach(each -> each.process().resume());
                simulation.runFor(20);
            }
        }

        void assertNoElection() {
            simulation.runFor(2_000);
            assertThat(simulation.counts()).containsEntry("leaders", leadersBefore);
            assertThat(leader.replica().isServing()).isTrue();
        }

        void cutOffLeader(boolean isMute, boolean isDeaf) {
            simulation.network().partition(leader.process().name(), Simulation.NODES, isMute, isDeaf, LONG_MILLIS);
        }

        long millisUntilReplaced() {
            return simulation.millisUntil(
                    () -> followers.stream().anyMatch(each -> each.replica().isServing()));
        }
    }

    private static void forEachGroup(Consumer<Group> test) {
        LongStream.range(0, SEEDS).mapToObj(Group::new).forEach(test);
    }

    @Test
    void leaderIsBusy_noElection() {
        forEachGroup(group -> {
            group.keepBusy(List.of(group.leader));
            group.assertNoElection();
        });
    }

    @Test
    void bothFollowersAreBusy_noElection() {
        forEachGroup(group -> {
            group.keepBusy(group.followers);
            group.assertNoElection();
        });
    }

    @Test
    void allNodesAreBusy_noElection() {
        forEachGroup(group -> {
            group.keepBusy(List.copyOf(group.simulation.nodes()));
            group.assertNoElection();
        });
    }

    @Test
    void leaderDies_isReplacedAsSoonAsItsPortRefuses() {
        forEachGroup(group -> {
            group.leader.process().kill();
            assertThat(group.millisUntilReplaced()).isLessThan(FailureDetector.PERIOD_MILLIS + 150);
        });
    }

    @Test
    void oneFollowerIsRefused_noElection() {
        forEachGroup(group -> {
            String follower = group.followers.get(0).process().name();
            String leader = group.leader.process().name();
            group.simulation.network().partition(follower, leader, LONG_MILLIS);
            group.simulation.network().refuse(leader, List.of(follower), LONG_MILLIS);
            group.simulation.runFor(LONG_MILLIS);
            group.assertNoElection();
        });
    }

    /** Each node is given up once for every 30 seconds in which its heartbeats disprove the refusals. */
    @Test
    void allAreRefusedFalsely_noStormOfElections() {
        forEachGroup(group -> {
            Simulation.NODES.forEach(node -> group.simulation.network().refuse(node, Simulation.NODES, LONG_MILLIS));
            group.simulation.runFor(LONG_MILLIS - 1_000);
            assertThat(group.simulation.counts().get("leaders")).isLessThanOrEqualTo(group.leadersBefore + 2);
            assertThat(group.simulation.nodes()).anyMatch(each -> each.replica().isServing());
        });
    }

    @Test
    void busyLeaderIsPaused_isReplacedAfterTheHeartbeatTimeout() {
        forEachGroup(group -> {
            group.leader.process().block();
            group.simulation.runFor(1_000);
            group.leader.process().pause();
            assertThat(group.millisUntilReplaced()).isLessThan(FAILOVER_MILLIS);
        });
    }

    @Test
    void leaderIsCutOff_isReplacedAndStepsDownAfterTheHeartbeatTimeout() {
        forEachGroup(group -> {
            group.cutOffLeader(true, true);
            long replacedMillis = group.millisUntilReplaced();
            assertThat(replacedMillis
                            + group.simulation.millisUntil(
                                    () -> !group.leader.log().isLeader()))
                    .isLessThan(FAILOVER_MILLIS);
        });
    }

    /** The leader gives up first, and then the followers, although its heartbeats still arrive. */
    @Test
    void leaderHearsNobody_isReplacedAfterTwoHeartbeatTimeouts() {
        forEachGroup(group -> {
            group.cutOffLeader(false, true);
            assertThat(group.millisUntilReplaced()).isLessThan(FAILOVER_MILLIS + 1_000);
        });
    }

    @Test
    void leaderIsStuckForGood_isReplacedAlthoughItsHeartbeatsArrive() {
        forEachGroup(group -> {
            group.leader.process().block();
            assertThat(group.millisUntilReplaced()).isBetween((long) BUSY_MILLIS, Times.BUSY_REPLICA_MILLIS + 600L);
        });
    }

    @Test
    void followersAreStuckForGood_leaderStepsDown() {
        forEachGroup(group -> {
            group.followers.forEach(each -> each.process().block());
            assertThat(group.simulation.millisUntil(() -> !group.leader.log().isLeader()))
                    .isLessThan(Times.BUSY_REPLICA_MILLIS + 300);
        });
    }

    /** Others may have led meanwhile, so it must not go on acknowledging the messages of its gateways. */
    @Test
    void leaderIsCutOffDuringALongPause_stepsDownAsSoonAsItResumes() {
        forEachGroup(group -> {
            group.cutOffLeader(true, true);
            group.leader.process().pause();
            group.simulation.runFor(Times.BUSY_REPLICA_MILLIS + 1);
            group.leader.process().resume();
            group.simulation.runFor(1);
            assertThat(group.leader.log().isLeader()).isFalse();
        });
    }

    @Test
    void targetDiesWhileATransferWaitsForACommit_theLeaderGoesOn() {
        Group group = new Group(1);
        group.followers.forEach(each -> each.process().block());
        group.simulation.append(new Command.Tick());
        group.simulation.runFor(20);
        SimulatedProcess target = group.followers.get(0).process();
        assertThat(group.leader.log().transferLeadershipTo(List.of(target.name())))
                .isTrue();

        target.kill();
        // Longer than the heartbeat timeout, but the transfer has not lapsed yet.
        group.simulation.runFor(900);
        group.followers.get(1).process().resume();
        group.simulation.runFor(40);
        group.simulation.append(group.simulation.nextCommand());
        group.simulation.runFor(100);

        assertThat(group.simulation.isLastCommandApplied()).isTrue();
    }

    /** A leader takes no commands while it tries. */
    @Test
    void transferToADeadNode_isNotTried() {
        Group group = new Group(1);
        SimulatedProcess dead = group.followers.get(0).process();
        dead.kill();
        group.simulation.runFor(1_000);

        assertThat(group.leader.log().transferLeadershipTo(List.of(dead.name())))
                .isFalse();
        assertThat(group.leader
                        .log()
                        .transferLeadershipTo(
                                List.of(group.followers.get(1).process().name())))
                .isTrue();
    }
}
