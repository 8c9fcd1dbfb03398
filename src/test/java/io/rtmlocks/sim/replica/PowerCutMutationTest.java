// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.shard.raft.Vote;
import io.rtmlocks.shard.storage.Disk;
import io.rtmlocks.shard.storage.LyingDisk;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.DefectSearch;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link ReplicaSimulation} detects a node that promises something which a power cut takes from its disk, or that votes twice. */
@Tag(Tags.MUTATION)
class PowerCutMutationTest {

    @ParameterizedTest
    @CsvSource({
        "SYNC_IS_IGNORED, 1, DiskIsReadable",
        "SYNC_RETURNS_EARLY, 1, ReplicasAgree",
        "SYNC_RETURNS_EARLY, 3, ReplicasAgree",
        "FAILED_SYNC_IS_HIDDEN, 1, DiskIsReadable",
        "FOLDER_SYNC_IS_IGNORED, 1, DiskIsReadable",
        "RENAME_IS_IGNORED, 1, DiskIsReadable"
    })
    void lyingDisk_violatesItsInvariant(LyingDisk.Lie lie, int nodes, String invariant) {
        assertViolates(invariant, nodes, new Defect() {
            @Override
            public Disk disk(Disk disk) {
                return new LyingDisk(disk, lie);
            }
        });
    }

    @Test
    void voteForASecondCandidate_violatesOneVotePerTerm() {
        assertViolates("OneVotePerTerm", 3, new Defect() {
            @Override
            public List<byte[]> fromReplica(byte[] bytes) {
                ReplicaMessage message =
                        (ReplicaMessage) NodeMessages.decode(bytes).get(0);
                return List.of(bytes, NodeMessages.encode(Vote.readdressedToSender(message)));
            }
        });
    }

    private static void assertViolates(String invariant, int nodes, Defect defect) {
        DefectSearch.assertViolates(invariant, PowerCutSimulationTest.SHARD_SEEDS, seed -> {
            ReplicaSimulation simulation = new ReplicaSimulation(seed);
            if (simulation.nodeNames().size() == nodes) {
                simulation.plant(defect);
                simulation.run();
            }
        });
    }
}
