// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.replica.GroupSimulation;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link GroupSimulation} detects a group that does not follow its nodes as they come and go. */
@Tag(Tags.MUTATION)
@Tag(Tags.SIMULATION)
class MembershipMutationTest {

    @Test
    void replicasAreNeverRemoved_isDetected() {
        assertDetected(() -> new Defect() {
            private final Set<String> everPlanned = new TreeSet<>();

            @Override
            public Set<String> plan(Set<String> nodes) {
                everPlanned.addAll(nodes);
                return new TreeSet<>(everPlanned);
            }
        });
    }

    @Test
    void newNodesGetNoReplica_isDetected() {
        assertDetected(() -> new Defect() {
            @Override
            public Set<String> plan(Set<String> nodes) {
                Set<String> founders = new TreeSet<>(nodes);
                founders.retainAll(Simulation.NODES);
                return founders;
            }
        });
    }

    @Test
    void nodeWithoutItsStateKeepsItsVote_isDetected() {
        assertViolates("OneVotePerTerm", () -> new Defect() {
            @Override
            public int startNumber(int number) {
                return 1;
            }
        });
    }

    @Test
    void replicaDiscardsWhatItCannotLoad_isDetected() {
        DefectSearch.assertViolates("ReplicasAgree", MembershipSimulationTest.REPLICA_SEEDS, seed -> {
            GroupSimulation simulation = GroupSimulation.withCommonFaults(seed);
            simulation.plant(new Defect() {
                @Override
                public boolean discardsWhatItCannotLoad() {
                    return true;
                }
            });
            simulation.run();
        });
    }

    private static void assertDetected(Supplier<Defect> defect) {
        assertViolates("ReplicasAgree", defect);
    }

    private static void assertViolates(String invariant, Supplier<Defect> defect) {
        DefectSearch.assertViolates(invariant, MembershipSimulationTest.REPLICA_SEEDS, seed -> {
            GroupSimulation simulation = new GroupSimulation(seed, false);
            simulation.plant(defect.get());
            simulation.run();
        });
    }
}
