// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.DevCluster;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.node.DataRestore.Purpose;
import io.rtmlocks.release.NodeClients;
import io.rtmlocks.release.RecordedFolders;
import io.rtmlocks.shard.storage.StorageException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This release restores the backups that each earlier release has made of a single node and of a cluster, which are among the
 * {@link RecordedFolders}. {@code .ci/deep upgrade} runs it.
 */
class EarlierBackupSuite {

    private static final String FORMATS = "io.rtmlocks.release.RecordedFolders#formats";
    private static final String SHARDS = String.valueOf(RecordedFolders.SHARDS);

    @TempDir
    private Path unpacked;

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "format {0}")
    @MethodSource(FORMATS)
    void backupOfASingleNode_isRestored(int format) throws Exception {
        RecordedFolders recorded = new RecordedFolders(format, unpacked);
        Path folder = directory.resolve("single");

        read(recorded.copyOf("backups/single")).writeSingleNode(folder, Purpose.COPY);

        try (RunningNode node = RunningNode.with("data.dir", folder.toString(), "cluster.shards", SHARDS);
                NodeClients clients = new NodeClients(node.port())) {
            recorded.stateOf("single").assertRestoredBy(clients);
        }
    }

    @ParameterizedTest(name = "format {0}")
    @MethodSource(FORMATS)
    void backupsOfACluster_areRestored(int format) throws Exception {
        RecordedFolders recorded = new RecordedFolders(format, unpacked);
        Path folder = directory.resolve("cluster");

        read(recorded.copyOf("backups/node-1"), recorded.copyOf("backups/node-2"))
                .writeCluster(folder, RecordedFolders.NODES, Purpose.COPY);

        try (DevCluster nodes = new DevCluster("RTM_DATA_DIR", folder.toString(), "RTM_CLUSTER_SHARDS", SHARDS);
                NodeClients clients = new NodeClients(nodes.firstPort())) {
            recorded.stateOf("restored").assertRestoredBy(clients);
            recorded.stateOf("single").assertLocksRestoredBy(clients);
        }
    }

    private static DataRestore read(Path... backups) throws StorageException {
        assertThat(StoredNode.read(backups[0]).lastChange()).isPresent();
        DataRestore restore = new DataRestore(List.of(backups), false);
        assertThat(restore.warnings()).isEmpty();
        return restore;
    }
}
