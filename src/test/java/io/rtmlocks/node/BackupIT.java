// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.DataRestore.Purpose;
import io.rtmlocks.shard.storage.FolderBackup;
import io.rtmlocks.shard.storage.StorageException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A backup is made while the node runs. After it is restored, channels and storage are as they were, and all numbers are above those that
 * clients have seen since.
 */
@Tag(Tags.SLOW)
class BackupIT {

    @TempDir
    private Path temporary;

    private Path path(String name) {
        return temporary.resolve(name);
    }

    /** The highest numbers of a channel that a client has seen. */
    private record Numbers(long token, long seq, long revision) {
        static Numbers next(TestClient client, String channel) {
            client.callSuccessfully("subscribe", "channel", channel, "withLock", true);
            JsonObject reply = client.callSuccessfully(
                    "acquireLock", "channel", channel, "lockName", "l", "create", true, "ttl", 60);
            JsonObject acquired = client.lockEvent("ACQUIRED");
            client.callSuccessfully("releaseLock", "channel", channel, "lockName", "l");
            client.callSuccessfully("unsubscribe", "channel", channel);
            return new Numbers(reply.getLong("fencingToken"), acquired.getLong("seq"), write(client, channel, "later"));
        }

        void assertAbove(Numbers lost) {
            assertThat(token).isGreaterThan(lost.token);
            assertThat(seq).isGreaterThan(lost.seq);
            assertThat(revision).isGreaterThan(lost.revision);
        }
    }

    private static long write(TestClient client, String channel, String value) {
        JsonArray data = new JsonArray().add(new JsonObject().put("key", "k").put("value", value));
        return client.callSuccessfully("setChannelMetadata", "channel", channel, "data", data)
                .getLong("majorRevision");
    }

    private static String read(TestClient client) {
        return client.callSuccessfully("getChannelMetadata", "channel", "c")
                .getJsonObject("metadata")
                .getJsonObject("k")
                .getString("value");
    }

    private RunningNode startNode(String folder) {
        return RunningNode.withoutRateLimits("data.dir", path(folder).toString(), "cluster.shards", "4");
    }

    @Test
    void singleNode_isRestoredWithHigherNumbers() throws StorageException {
        Numbers lost;
        Numbers lostInNewChannel;
        try (RunningNode node = startNode("data")) {
            TestClient alice = node.login("alice");
            write(alice, "c", "saved");
            alice.callLock("setLock", "lasting");
            alice.callLock("acquireLock", "lasting", "ttl", 60);
            FolderBackup.create(path("data"), path("backup"));
            lost = Numbers.next(alice, "c");
            lostInNewChannel = Numbers.next(alice, "new");
        }

        new DataRestore(List.of(path("backup")), false).writeSingleNode(path("restored"), Purpose.COPY);

        try (RunningNode node = startNode("restored")) {
            TestClient bob = node.login("bob");
            assertThat(read(bob)).isEqualTo("saved");
            assertThat(bob.callLock("acquireLock", "lasting").getString("owner"))
                    .isEqualTo("bob");
            Numbers.next(bob, "c").assertAbove(lost);
            Numbers.next(bob, "new").assertAbove(lostInNewChannel);
        }
    }

    @Test
    void leaseAndKeptLock_stayTakenAfterARestore() throws StorageException {
        JsonObject lease;
        try (RunningNode node = startNode("data")) {
            JsonObject request = JsonObject.of("lockName", "seat", "create", true, "seconds", 900, "for", "alice");
            lease = api(node).post("channels/c/leases", request).expect(201).json();
            node.login("carol").callLock("acquireLock", "form", "create", true, "keepSeconds", 900);
            FolderBackup.create(path("data"), path("backup"));
        }

        DataRestore restore = new DataRestore(List.of(path("backup")), false);
        restore.writeSingleNode(path("restored"), Purpose.COPY);

        assertThat(restore.takenLocks()).isEqualTo(2);
        try (RunningNode node = startNode("restored")) {
            TestClient bob = node.login("bob");
            bob.callRefused(-14007, bob.lockRequest("acquireLock", "seat"));
            bob.callRefused(-14007, bob.lockRequest("acquireLock", "form"));
            node.login("carol").callLock("acquireLock", "form");
            JsonObject restored = api(node)
                    .get("channels/c/leases/" + lease.getString("id"))
                    .expect(200)
                    .json();
            assertThat(restored.getJsonArray("locks")).isEqualTo(lease.getJsonArray("locks"));
        }
    }

    private static ApiClient api(RunningNode node) {
        return new ApiClient(node.node().httpPort(), null);
    }

    @Test
    void cluster_isRestoredFromTheBackupOfOneNode() throws StorageException {
        Numbers lost;
        try (RunningCluster cluster = startCluster(3, "data")) {
            TestClient alice = cluster.login(0, "alice");
            write(alice, "c", "saved");
            FolderBackup.create(path("data/n1"), path("backup"));
            lost = Numbers.next(alice, "c");
        }

        new DataRestore(List.of(path("backup")), false)
                .writeCluster(path("restored"), List.of("n0", "n1", "n2"), Purpose.COPY);

        try (RunningCluster cluster = startCluster(3, "restored")) {
            TestClient bob = cluster.login(2, "bob");
            assertThat(read(bob)).isEqualTo("saved");
            Numbers.next(bob, "c").assertAbove(lost);
        }
    }

    /** Each of the five has a part of the shards, so a backup of all five is needed. */
    @Test
    void singleNode_becomesClusterOfFive() throws StorageException {
        try (RunningNode node = startNode("data")) {
            write(node.login("alice"), "c", "saved");
        }
        FolderBackup.create(path("data"), path("backup"));

        new DataRestore(List.of(path("backup")), false)
                .writeCluster(path("restored"), List.of("n0", "n1", "n2", "n3", "n4"), Purpose.COPY);

        try (RunningCluster cluster = startCluster(5, "restored")) {
            for (int node = 0; node < 5; node++) {
                assertThat(read(cluster.login(node, "bob"))).isEqualTo("saved");
                FolderBackup.create(path("restored/n" + node), path("backup" + node));
            }
        }
        List<Path> backups =
                IntStream.range(0, 5).mapToObj(node -> path("backup" + node)).toList();
        new DataRestore(backups, false).writeCluster(path("again"), List.of("n0"), Purpose.COPY);
        assertThatThrownBy(() -> new DataRestore(backups.subList(0, 1), false))
                .hasMessageContaining("add a backup from another node");
    }

    /** A node that starts first, and has no replica of a shard, must not begin it anew. */
    @Test
    void nodeOfRestoredCluster_knowsTheBootstrapOfEveryShard() throws StorageException {
        startNode("data").close();
        FolderBackup.create(path("data"), path("backup"));

        new DataRestore(List.of(path("backup")), false)
                .writeCluster(path("restored"), List.of("n0", "n1", "n2", "n3", "n4"), Purpose.COPY);

        DataFolder data = DataFolder.open(Config.of(Map.of(
                "node.name", "n0",
                "data.dir", path("restored/n0").toString(),
                "cluster.shards", "4",
                "cluster.members", "127.0.0.1:5701",
                "cluster.secret", "s".repeat(32))));
        data.close();
        assertThat(data.storedBootstraps()).containsOnlyKeys(0, 1, 2, 3);
        assertThat(data.storedBootstraps().values())
                .extracting(StoredBootstrap::isVoter)
                .containsExactly(true, false, false, true);
    }

    private RunningCluster startCluster(int size, String folder) {
        return RunningCluster.of(size, "data.dir", path(folder).toString(), "cluster.shards", "4");
    }

    @Test
    void nodeWritesMeanwhile_everythingAcknowledgedBeforeIsInTheBackup() throws StorageException {
        try (RunningNode node = startNode("data")) {
            TestClient alice = node.login("alice");
            write(alice, "c", "saved");
            TestClient bob = node.login("bob");
            for (int i = 0; i < 2_000; i++) {
                bob.send(bob.lockRequest("setLock", "l" + i));
            }
            FolderBackup.create(path("data"), path("backup"));
            bob.awaitReplies();
        }

        new DataRestore(List.of(path("backup")), false).writeSingleNode(path("restored"), Purpose.COPY);

        try (RunningNode node = startNode("restored")) {
            assertThat(read(node.login("bob"))).isEqualTo("saved");
        }
    }

    @Test
    void backup_isNoDataFolder() throws StorageException {
        startNode("data").close();
        FolderBackup.create(path("data"), path("backup"));

        assertThatThrownBy(() -> startNode("backup")).hasMessageContaining("is a backup");
        assertThatThrownBy(() -> FolderBackup.create(path("data"), path("backup")))
                .hasMessageContaining("already exists");
    }
}
