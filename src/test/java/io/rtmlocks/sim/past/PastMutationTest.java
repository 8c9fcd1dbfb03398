// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.raft.ReplicaTampering;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.DefectSearch;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link PastSimulation} detects faults that only a cluster with a past shows. */
@Tag(Tags.MUTATION)
@Tag(Tags.SIMULATION)
class PastMutationTest {
    @Test
    void groupOutlivesItsBootstrap_isDetected() {
        assertViolates("ClusterHeals", () -> new Defect() {
            private ReplicaGroup latest = ReplicaGroup.NONE;

            @Override
            public ReplicaGroup group(ReplicaGroup ofReplica) {
                latest = latest.latest(ofReplica);
                return latest;
            }
        });
    }

    @Test
    void revertedDiskGoesUnnoticed_isDetected() {
        assertViolates("ClusterHeals", () -> new Defect() {
            @Override
            public ReplicaMessage toRevertedReplica(ReplicaMessage message) {
                return ReplicaTampering.asStaleProbe(message);
            }
        });
    }

    @Test
    void stoppedReplicasDeleteTheirCopies_isDetected() {
        assertViolates("CopiesAreKept", () -> new Defect() {
            @Override
            public boolean discardsWhatItCannotLoad() {
                return true;
            }
        });
    }

    private static void assertViolates(String invariant, Supplier<Defect> defect) {
        DefectSearch.assertViolates(
                invariant, PastSimulationTest.SEEDS, seed -> new PastSimulation(seed, defect.get()).run());
    }
}
