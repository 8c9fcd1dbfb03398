// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.config.Config;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node does not start with a folder in which something that was acknowledged is damaged. It says where, and what to do. */
class DamagedFolderTest {

    private static final String SEGMENT = "segment-0000000001";

    @TempDir
    private Path folder;

    /** Leaves the folder as a killed process does. */
    @BeforeEach
    void writeFolder() throws IOException {
        byte[] segment;
        try (RunningNode node = start()) {
            TestClient client = node.login("alice");
            client.callLock("acquireLock", "first-lock", "create", true);
            client.callLock("acquireLock", "second-lock", "create", true);
            segment = Files.readAllBytes(folder.resolve(SEGMENT));
        }
        Files.write(folder.resolve(SEGMENT), segment);
    }

    private RunningNode start() {
        return RunningNode.with("data.dir", folder.toString(), "cluster.shards", "1");
    }

    private void damage(String pattern) throws IOException {
        byte[] segment = Files.readAllBytes(folder.resolve(SEGMENT));
        int at = Pattern.compile(pattern)
                .matcher(new String(segment, ISO_8859_1))
                .results()
                .mapToInt(MatchResult::start)
                .findFirst()
                .orElseThrow();
        segment[at]++;
        Files.write(folder.resolve(SEGMENT), segment);
    }

    @Test
    void undamaged_starts() {
        start().close();
    }

    /** The release before could read the folder, but not what its shards use. */
    @Test
    void folderUsedByLaterRelease_isRefused() throws Exception {
        Config config = Config.of(Map.of("data.dir", folder.toString(), "cluster.shards", "1"));
        DataFolder data = DataFolder.open(config);
        data.noteUsedVersion(FormatVersion.CURRENT + 1);
        Futures.await(data.synced());
        data.close();

        assertThatThrownBy(this::start)
                .rootCause()
                .isInstanceOf(StorageException.class)
                .hasNoCause()
                .hasMessageContaining("the folder was written by a newer release: run that release");
    }

    @Test
    void damagedEntry_isRefused() throws IOException {
        damage("first-lock");

        assertThatThrownBy(this::start)
                .rootCause()
                .isInstanceOf(StorageException.class)
                .hasMessageMatching("shard 0: .+/" + SEGMENT + " at byte \\d+: damaged.+ from a backup");
    }

    @Test
    void damagedNodeState_isRefused() throws IOException {
        damage("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

        assertThatThrownBy(this::start)
                .rootCause()
                .hasMessageMatching(
                        ".+/" + SEGMENT + " at byte \\d+: damaged. Restore the folder from a backup with data restore");
        Config member = Config.of(Map.of(
                "data.dir", folder.toString(), "cluster.members", "127.0.0.1:5701", "cluster.secret", "s".repeat(32)));
        assertThatThrownBy(() -> DataFolder.open(member))
                .hasMessageContaining("damaged. Start the node with an empty folder");
        assertThat(folder.resolve(SEGMENT)).exists();
    }
}
