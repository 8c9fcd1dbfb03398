// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.shard.raft.EffectiveGroup;
import io.rtmlocks.sim.Simulation;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A group of three shrinks to two, and its leader loses its state while the other remaining voter does not know of the commit. */
class StrandedReplicaTest {

    @Test
    void inMemory_theShardStartsOver() {
        GroupSimulation simulation = new GroupSimulation(1, false);
        strandFollower(simulation);

        assertThatThrownBy(() -> simulation.runFor(15_000)).hasMessageContaining("begins a shard anew");
    }

    @Test
    void withDisks_theShardDoesNotRecoverFromTheOlderCopy() {
        GroupSimulation simulation = new GroupSimulation(1, true);
        GroupNode follower = strandFollower(simulation);

        simulation.runFor(60_000);

        assertThat(simulation.leader()).isEmpty();
        assertThat(follower.log().isVoter()).isTrue();
    }

    private static GroupNode strandFollower(GroupSimulation simulation) {
        Simulation.NODES.forEach(simulation::start);
        simulation.runFor(5_000);
        GroupNode leader = simulation.node(simulation.leader());
        List<GroupNode> followers =
                simulation.nodes().stream().filter(each -> each != leader).toList();
        GroupNode remaining = followers.get(0);
        simulation
                .nodes()
                .forEach(each -> each.remove(followers.get(1).process().name()));
        // After each task, because the commit can follow within the same millisecond.
        AtomicBoolean hasRestarted = new AtomicBoolean();
        for (int millis = 0; millis < 5_000 && !hasRestarted.get(); millis++) {
            simulation.runFor(1, () -> {
                if (EffectiveGroup.of(remaining.log()).index() > 0 && !hasRestarted.getAndSet(true)) {
                    leader.restartReplica();
                }
            });
        }

        assertThat(EffectiveGroup.of(remaining.log()).voters()).hasSize(2);
        assertThat(remaining.group().voters()).hasSize(3);
        return remaining;
    }
}
