// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.node.DataRestore.Purpose;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.shard.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes replace a damaged replica. The group scripts and the simulations have the other cases, in virtual time. */
@Tag(Tags.SLOW)
class DamagedReplicaIT {

    @TempDir
    private Path folder;

    @Test
    void oneOfThree_nodeIsReadyWhenItHasBeenReplaced() throws IOException {
        makeFoldersWithSnapshots();
        Path snapshot = folder.resolve("n2/snapshot-0000000001");
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length - 1]++;
        Files.write(snapshot, bytes);

        try (RunningCluster cluster = RunningCluster.of(3, "data.dir", folder.toString(), "cluster.shards", "1")) {
            assertThat(Scrape.of(cluster.node(2).managementPort()).value("rtm_replica_restarts_total"))
                    .isOne();
            cluster.stop(0);

            cluster.login(2, "bob").callSuccessfully("acquireLock", "channel", "c", "lockName", "lasting");
        }
    }

    private void makeFoldersWithSnapshots() throws StorageException {
        Path single = folder.resolve("single");
        try (RunningNode node = RunningNode.with("data.dir", single.toString(), "cluster.shards", "1")) {
            node.login("alice").callLock("setLock", "lasting");
        }
        new DataRestore(List.of(single), false).writeCluster(folder, List.of("n0", "n1", "n2"), Purpose.COPY);
    }
}
