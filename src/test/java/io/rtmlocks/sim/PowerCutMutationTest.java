// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Tags;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link PowerCutSimulationTest} would find these faults: a node promises something that a power cut takes from its disk. */
@Tag(Tags.MUTATION)
class PowerCutMutationTest {

    enum Mutation {
        SYNC_LEFT_OUT("storage/Segment.java", "            file.sync();\n", ""),

        READ_TAIL_NOT_WRITTEN_AGAIN(
                "storage/LogOpening.java",
                "file.write(content.position(synced), synced);",
                "file.write(content.position(position), position);"),

        SINGLE_NODE_ANSWERS_BEFORE_SYNC(
                "log/DurableShardLog.java",
                "storage.whenDurable(() -> onDurable(index, entry, payload.length));",
                "executor.execute(() -> onDurable(index, entry, payload.length));"),

        REPLICA_ANSWERS_BEFORE_SYNC("raft/ReplicaStorage.java", "if (writes == durableWrites) {", "if (writes >= 0) {"),

        LEADER_COUNTS_ITS_COPY_BEFORE_SYNC(
                "raft/ReplicatedLog.java",
                "        whenDurable(() -> {\n            if (node.state()",
                "        executor.execute(() -> {\n            if (node.state()"),

        VOTE_NOT_STORED(
                "raft/RaftStateStore.java", "        saveState(TERM_KEY, new BinaryWriter().value(term, TERM));\n", ""),

        VOTE_BEFORE_SYNC("raft/DurableTransport.java", "            VoteResponse.class,\n", ""),

        SNAPSHOT_WITHOUT_RENAME("storage/SnapshotSaver.java", "log.disk.rename(snapshot.unfinishedName(), name);", "");

        private final Mutant.SourceChange change;

        Mutation(String file, String original, String replacement) {
            this.change = new Mutant.SourceChange(file, original, replacement);
        }
    }

    @ParameterizedTest
    @EnumSource
    void mutation_isFound(Mutation mutation, @TempDir Path directory) throws Exception {
        try (Mutant mutant = Mutant.compile(directory, mutation.change)) {
            String violation = mutant.findViolation(
                    ReplicaSimulation.class,
                    LongStream.range(0, PowerCutSimulationTest.SHARD_SEEDS)
                            .map(i -> PowerCutSimulationTest.FIRST_SEED + i));
            assertThat(violation).as("%s breaks", mutation).isNotNull();
        }
    }
}
