// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.rtmlocks.harness.DevCluster;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.shard.storage.StorageException;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This release restores the backups that each earlier release has made of a single node and of a cluster. The cluster begins with a restore
 * by the earlier release, so its backups have snapshots as well as log entries. {@code .ci/deep upgrade} runs it.
 */
@Tag(Tags.PROCESS)
class EarlierBackupSuite {
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3");
    private static final int TTL_SECONDS = 77;

    private final Vertx vertx = Vertx.vertx();
    private final WebSocketClient webSockets = vertx.createWebSocketClient();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private Path jar;
    private Process earlierNodes;

    /** The commits in the manual's table of releases, or only that of {@code -Drtm.earlier.commit}. Older builds stored nothing. */
    static Stream<String> releases() throws IOException {
        String only = System.getProperty("rtm.earlier.commit");
        return Pattern.compile("\\| ([0-9a-f]{7,}) \\|")
                .matcher(Files.readString(Path.of("src/docs/operating/upgrade.md")))
                .results()
                .map(row -> row.group(1))
                .filter(commit -> only == null || commit.equals(only));
    }

    @AfterEach
    void stop() {
        stopEarlierNodes();
        Futures.await(vertx.close());
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void backupsOfAnEarlierRelease_areRestored(String commit) throws Exception {
        jar = PackagedJar.release(commit);
        long oldToken = backUpSingleNode();
        backUpCluster();

        Path single = directory.resolve("restored-single");
        read("of-single").writeSingleNode(single);
        try (RunningNode node = RunningNode.with("data.dir", single.toString())) {
            assertRestored(node.port(), oldToken, "single");
        }

        Path cluster = directory.resolve("restored-cluster");
        read("of-node-1", "of-node-2").writeCluster(cluster, NODES);
        try (DevCluster nodes = new DevCluster("RTM_DATA_DIR", cluster.toString())) {
            assertRestored(nodes.firstPort(), oldToken, "single", "cluster");
        }
    }

    /** Returns the fencing token of a lock that is held in the backup. */
    private long backUpSingleNode() throws Exception {
        TestClient alice = login(startEarlierNodes("single", 1), "alice");
        write(alice, "single");
        alice.callLock("setLock", "lasting", "ttl", TTL_SECONDS);
        long token = alice.callLock("acquireLock", "lasting").getLong("fencingToken");
        Programs.run(earlier("data", "backup", "single", "of-single"));
        stopEarlierNodes();
        return token;
    }

    /** At least one of two nodes has every acknowledged write. */
    private void backUpCluster() throws Exception {
        Programs.run(earlier("data", "restore", "of-single", "--to", "cluster", "--nodes", String.join(",", NODES)));
        write(login(startEarlierNodes("cluster", NODES.size()), "alice"), "cluster");
        Programs.run(earlier("data", "backup", "cluster/node-1", "of-node-1"));
        Programs.run(earlier("data", "backup", "cluster/node-2", "of-node-2"));
        stopEarlierNodes();
    }

    private static void write(TestClient client, String key) {
        JsonArray data = JsonArray.of(JsonObject.of("key", key, "value", "saved"));
        client.callSuccessfully("setChannelMetadata", "channel", "c", "data", data);
    }

    private DataRestore read(String... backups) throws StorageException {
        List<Path> paths = Stream.of(backups).map(directory::resolve).toList();
        assertThat(StoredNode.read(paths.get(0)).lastChange()).isPresent();
        DataRestore restore = new DataRestore(paths);
        assertThat(restore.warnings()).isEmpty();
        return restore;
    }

    private void assertRestored(int port, long oldToken, String... keys) {
        TestClient bob = login(port, "bob");
        JsonObject items =
                bob.callSuccessfully("getChannelMetadata", "channel", "c").getJsonObject("metadata");
        assertThat(items.fieldNames()).containsExactlyInAnyOrder(keys);
        for (String key : keys) {
            assertThat(items.getJsonObject(key).getString("value")).isEqualTo("saved");
        }
        assertThat(bob.lockView("lasting").getInteger("ttl")).isEqualTo(TTL_SECONDS);
        assertThat(bob.callLock("acquireLock", "lasting").getLong("fencingToken"))
                .isGreaterThan(oldToken);
    }

    /** Over a WebSocket, because the first releases have no HTTP API. */
    private TestClient login(int port, String userId) {
        WebSocketConnectOptions options = new WebSocketConnectOptions()
                .setAllowOriginHeader(false)
                .setHost("127.0.0.1")
                .setPort(port)
                .setURI("/rtm");
        TestClient client = TestClient.connect(vertx, webSockets, options).allowingElections();
        client.login(userId);
        return client;
    }

    /** Returns the port of the first node. */
    private int startEarlierNodes(String folder, int count) throws IOException {
        int port = FreePorts.firstForDevNodes(count);
        File log = directory.resolve(folder + ".log").toFile();
        ProcessBuilder dev = earlier("dev", "--nodes", String.valueOf(count), "--port", String.valueOf(port));
        dev.environment().put("RTM_DATA_DIR", folder);
        earlierNodes = dev.redirectError(log).start();
        assertThat(earlierNodes.inputReader(UTF_8).readLine())
                .as(() -> contentOf(log, UTF_8))
                .startsWith("ready");
        return port;
    }

    private void stopEarlierNodes() {
        if (earlierNodes != null) {
            earlierNodes.destroyForcibly().onExit().join();
        }
    }

    private ProcessBuilder earlier(String... arguments) {
        List<String> command = PackagedJar.javaCommand(jar, List.of());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).directory(directory.toFile());
    }
}
