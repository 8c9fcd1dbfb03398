// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Tags;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation of replicas on nodes that come and go finds each of these planted faults within a few seeds. */
@Tag(Tags.MUTATION)
class MembershipMutationTest {

    private static final int SEEDS_MAX = 30;

    enum Mutation {
        REMOVED_REPLICA_DOES_NOT_RESTART(
                1, "raft/ReplicaSupervisor.java", "if (removedSightings >= REMOVED_SIGHTINGS_MIN) {", "if (false) {"),

        REPLICA_WITHOUT_STATE_KEEPS_ITS_ENDPOINT(5, "raft/ReplicaSupervisor.java", "        restarts++;\n", ""),

        REPLICAS_ARE_NEVER_REMOVED(
                1,
                "raft/MembershipRepair.java",
                "!planned.contains(each.node()) && isMajorityUpWithout(each)",
                "false"),

        /** The node that dies again and again cannot return: a group has room for two learners. */
        DEAD_LEARNERS_STAY(2, "raft/MembershipRepair.java", "removeUselessLearner() || addMissing()", "addMissing()");

        private final int firstSeed;
        private final Mutant.SourceChange change;

        /** @param firstSeed with it the first run finds the fault, so that a build takes no longer than needed */
        Mutation(int firstSeed, String file, String original, String replacement) {
            this.firstSeed = firstSeed;
            change = new Mutant.SourceChange(file, original, replacement);
        }
    }

    @ParameterizedTest
    @EnumSource
    void mutation_isFound(Mutation mutation, @TempDir Path directory) throws Exception {
        try (Mutant mutant = Mutant.compile(directory, mutation.change)) {
            String violation = mutant.findViolation(
                    GroupSimulation.class, new SplittableRandom(mutation.firstSeed).longs(SEEDS_MAX));
            System.out.printf("%s: %.80s%n", mutation, violation);
            assertThat(violation).as("%s breaks", mutation).isNotNull();
        }
    }
}
