// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.node.DataRestore.Purpose;
import io.rtmlocks.shard.raft.ReplicaTampering;
import io.rtmlocks.shard.raft.StoredReplica;
import io.rtmlocks.shard.storage.Disk;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.FolderDisk;
import io.rtmlocks.shard.storage.LogOwner;
import io.rtmlocks.shard.storage.ShardContents.LogEntry;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.shard.storage.SmallDisk;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageListener;
import io.rtmlocks.shard.storage.StorageSettings;
import io.vertx.core.Promise;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore takes the latest copy of each shard, and a node keeps what an earlier release has left in its folder. */
class ShardCopyTest {
    private static final int SHARDS = 2;
    private static final StorageSettings SMALL_FILES =
            new StorageSettings(64 * 1024, 64 * 1024, 256 * 1024, 64 * 1024, 50);

    @TempDir
    private Path temporary;

    private Path folder;
    private Snapshot stored;

    /** The folder of a member with one lasting lock in each shard. */
    @BeforeEach
    void makeFolder() throws StorageException {
        Path single = temporary.resolve("single");
        try (RunningNode node = RunningNode.with("data.dir", single.toString(), "cluster.shards", "" + SHARDS)) {
            TestClient alice = node.login("alice");
            for (int i = 0; i < 10; i++) {
                alice.callSuccessfully("setLock", "channel", "c" + i, "lockName", "lasting");
            }
        }
        new DataRestore(List.of(single), false).writeCluster(temporary, List.of("n0", "n1", "n2"), Purpose.COPY);
        folder = temporary.resolve("n0");
        stored = tableIn(folder);
    }

    private static Snapshot tableIn(Path data) throws StorageException {
        List<ShardCopy> copies = ShardCopy.allIn(List.of(StoredNode.read(data)), 0);
        return ShardCopy.latest(copies).orElseThrow().replay().snapshot();
    }

    private DataFolder open(Path data, Disk disk) throws StorageException {
        Config config = Config.of(Map.of(
                "node.name",
                "n0",
                "data.dir",
                data.toString(),
                "cluster.shards",
                "" + SHARDS,
                "cluster.members",
                "127.0.0.1:5701",
                "cluster.secret",
                "s".repeat(32)));
        return DataFolder.open(config, disk, SMALL_FILES);
    }

    private static ShardBootstrap bootstrapOf(DataFolder data) {
        StoredBootstrap found = Objects.requireNonNull(data.storedBootstraps().get(0));
        assertThat(found.isVoter()).isTrue();
        return found.bootstrap();
    }

    private static ShardBootstrap recovered(ShardBootstrap former, Member holder) {
        return new ShardBootstrap(former.id() + "+next@1", List.of(holder));
    }

    @Test
    @Tag(Tags.SLOW)
    void stateOfAnotherBootstrap_isNotReplaced() throws Exception {
        DataFolder data = open(folder, new SmallDisk(folder));
        byte[] next = recovered(bootstrapOf(data), new Member("n1", "other")).encode();

        assertThatThrownBy(() -> data.replicas().get(0).writeBootstrap(next, () -> {}))
                .hasMessageContaining("another Raft group");
        data.close();

        assertThat(tableIn(folder)).isEqualTo(stored);
    }

    @Test
    @Tag(Tags.SLOW)
    void restore_prefersARecoveryToTheStateBeforeIt() throws Exception {
        recoverAsAnEarlierRelease(true);
        Path before = temporary.resolve("n1");

        for (List<Path> backups : List.of(List.of(before, folder), List.of(folder, before))) {
            DataRestore restore = new DataRestore(backups, false);

            assertThat(restore.sources().get(backups.indexOf(folder)).shards()).containsExactly(0, 1);
            assertThat(restore.warnings()).isEmpty();
        }
    }

    @Test
    @Tag(Tags.SLOW)
    void restore_warnsIfItHasOnlyTheStateBeforeARecovery() throws Exception {
        recoverAsAnEarlierRelease(false);

        assertThat(new DataRestore(List.of(folder, temporary.resolve("n2")), false).warnings())
                .hasSize(SHARDS)
                .allMatch(warning -> warning.contains("may be older"));
    }

    /** @param hasCopy whether the shards go on from the copy of this node, or from that of another, which it has not fetched yet */
    private void recoverAsAnEarlierRelease(boolean hasCopy) throws StorageException {
        DataFolder data = open(folder, new SmallDisk(folder));
        ShardBootstrap next = recovered(bootstrapOf(data), hasCopy ? data.newMember("n0") : new Member("n1", "other"));
        data.replicas().forEach((shard, replica) -> {
            ReplicaTampering.discard(replica);
            Promise<Void> written = Promise.promise();
            if (hasCopy) {
                StoredReplica.write(
                        replica, next.encode(), "n0", next.initialMembersOf(shard), stored, written::complete);
            } else {
                replica.writeBootstrap(next.encode(), written::complete);
            }
            Futures.await(written.future());
        });
        data.close();
    }

    @Test
    void earlierReleaseWasStoppedDuringARecovery_theNodeRefusesTheFolder() throws StorageException {
        try (DurableLog log = openLog("n0")) {
            log.shard(NodeState.STORAGE, Runnable::run).saveState(1, new byte[1]);
        }

        assertThatThrownBy(() -> open(folder, new SmallDisk(folder))).hasMessageContaining("set-aside");
    }

    @Test
    @Tag(Tags.SLOW)
    void shardHasNoIntactCopy_itStartsEmptyOnlyOnRequest() throws Exception {
        Path snapshot = folder.resolve("snapshot-0000000001");
        byte[] damaged = Files.readAllBytes(snapshot);
        damaged[damaged.length - 1]++;
        Files.write(snapshot, damaged);
        assertThatThrownBy(() -> new DataRestore(List.of(folder), false)).hasMessageContaining("--allow-empty-shards");

        DataRestore restore = new DataRestore(List.of(folder), true);
        restore.writeCluster(temporary.resolve("again"), List.of("n0"), Purpose.REPLACE);

        assertThat(restore.warnings()).containsExactly("Shard 0 has no intact copy, so it starts empty.");
        assertThat(restore.sources().get(0).shards()).containsExactly(1);
        try (RunningCluster cluster =
                RunningCluster.of(1, "data.dir", temporary + "/again", "cluster.shards", "" + SHARDS)) {
            TestClient bob = cluster.login(0, "bob");
            assertThat(IntStream.range(0, 10)
                            .map(i -> bob.callSuccessfully("getLock", "channel", "c" + i)
                                    .getJsonArray("locks")
                                    .size())
                            .distinct())
                    .containsExactlyInAnyOrder(0, 1);
        }
    }

    private DurableLog openLog(String node) throws StorageException {
        Disk disk = FolderDisk.create(temporary.resolve(node));
        return DurableLog.open(disk, new LogOwner("rtm-locks", node), SMALL_FILES, new StorageListener() {});
    }

    /** A leader that was cut off can have more entries than those that the others have committed since. */
    @Test
    @Tag(Tags.SLOW)
    void restore_prefersTheHigherTermToTheLongerLog() throws Exception {
        appendEntries("n0", 2, 5);
        appendEntries("n1", 3, 1);

        List<StoredNode> nodes = List.of(StoredNode.read(folder), StoredNode.read(temporary.resolve("n1")));

        assertThat(ShardCopy.latest(ShardCopy.allIn(nodes, 0)).orElseThrow().backup())
                .isSameAs(nodes.get(1));
    }

    private void appendEntries(String node, long term, int count) throws StorageException {
        try (DurableLog log = openLog(node)) {
            ShardStorage shard = log.shard(0, Runnable::run);
            long lastIndex = shard.restore().lastIndex();
            for (int i = 1; i <= count; i++) {
                shard.append(new LogEntry(term, lastIndex + i, new byte[1]));
            }
        }
    }
}
