// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.shard.storage.Disk;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.FolderDisk;
import io.rtmlocks.shard.storage.LogOwner;
import io.rtmlocks.shard.storage.LogUnavailableException;
import io.rtmlocks.shard.storage.ShardContents.LogEntry;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.shard.storage.SmallDisk;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageListener;
import io.rtmlocks.shard.storage.StorageSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard that begins anew loses nothing that is on the disk, also if the disk breaks meanwhile. */
class ReplicaRecoveryTest {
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
        new DataRestore(List.of(single)).writeCluster(temporary, List.of("n0", "n1", "n2"));
        folder = temporary.resolve("n0");
        stored = tableIn(folder);
    }

    private static Snapshot tableIn(Path data) throws StorageException {
        List<ShardCopy> copies = ShardCopy.allIn(List.of(StoredNode.read(data)), 0);
        return ShardCopy.latest(copies, 0).replay().snapshot();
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

    private static BitSet allShards() {
        BitSet shards = new BitSet();
        shards.set(0, SHARDS);
        return shards;
    }

    private static ShardBootstrap recovered(ShardBootstrap former, Member holder) {
        return new ShardBootstrap(former.id() + "+next@1", List.of(holder));
    }

    @Test
    @Tag(Tags.SLOW)
    void copyOfThisNode_isRestoredAndKeptAsABackup() throws Exception {
        DataFolder data = open(folder, new SmallDisk(folder));
        ShardBootstrap next = recovered(bootstrapOf(data), data.newMember("n0"));

        data.recovery().prepare(next, allShards(), new BitSet());
        data.recovery().prepare(next, allShards(), new BitSet());
        data.close();

        assertThat(tableIn(folder)).isEqualTo(stored.afterRestore(0, next.recoveredUtcMillis()));
        assertThat(tableIn(onlyBackup())).isEqualTo(stored);
        DataFolder again = open(folder, new SmallDisk(folder));
        again.close();
        assertThat(bootstrapOf(again)).isEqualTo(next);
    }

    @Test
    @Tag(Tags.SLOW)
    void copyOfAnotherNode_keepsTheStateAsABackup() throws Exception {
        DataFolder data = open(folder, new SmallDisk(folder));

        data.recovery().prepare(recovered(bootstrapOf(data), new Member("n1", "other")), allShards(), new BitSet());
        data.close();

        assertThat(tableIn(onlyBackup())).isEqualTo(stored);
    }

    @Test
    void damagedState_isSetAsideAsItIs() throws Exception {
        Path snapshot = folder.resolve("snapshot-0000000001");
        byte[] damaged = Files.readAllBytes(snapshot);
        damaged[damaged.length - 1]++;
        Files.write(snapshot, damaged);
        DataFolder data = open(folder, new SmallDisk(folder));

        data.recovery().prepare(recovered(bootstrapOf(data), new Member("n1", "other")), allShards(), new BitSet());
        data.close();

        assertThat(onlyBackup().resolve(snapshot.getFileName())).hasBinaryContent(damaged);
        assertThat(StoredNode.read(folder).folder().isWhole()).isTrue();
    }

    @Test
    @Tag(Tags.SLOW)
    void stateThatIsNotSetAside_isNotReplaced() throws Exception {
        DataFolder data = open(folder, new SmallDisk(folder));
        byte[] next = recovered(bootstrapOf(data), new Member("n1", "other")).encode();

        assertThatThrownBy(() -> data.replicas().get(0).writeBootstrap(next, () -> {}))
                .hasMessageContaining("has not been set aside");
        data.close();

        assertThat(tableIn(folder)).isEqualTo(stored);
    }

    @Test
    @Tag(Tags.SLOW)
    void diskFailsAfterTheBackup_retriesMakeNoFurtherBackup() throws Exception {
        SmallDisk disk = new SmallDisk(folder);
        DataFolder data = open(folder, disk);
        Futures.await(data.synced());
        ShardBootstrap next = recovered(bootstrapOf(data), data.newMember("n0"));
        disk.breakAfter(0);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> data.recovery().prepare(next, allShards(), new BitSet()))
                    .isInstanceOfAny(StorageException.class, LogUnavailableException.class);
        }
        data.close();

        assertThat(tableIn(onlyBackup())).isEqualTo(stored);
    }

    @Test
    @Tag(Tags.SLOW)
    void restore_prefersARecoveryToTheStateBeforeIt() throws Exception {
        DataFolder data = open(folder, new SmallDisk(folder));
        data.recovery().prepare(recovered(bootstrapOf(data), data.newMember("n0")), allShards(), new BitSet());
        data.close();
        Path before = temporary.resolve("n1");

        for (List<Path> backups : List.of(List.of(before, folder), List.of(folder, before))) {
            DataRestore restore = new DataRestore(backups);

            assertThat(restore.sources().get(backups.indexOf(folder)).shards()).containsExactly(0, 1);
            assertThat(restore.warnings()).isEmpty();
        }
    }

    @Test
    @Tag(Tags.SLOW)
    void restore_warnsIfItHasOnlyTheStateBeforeARecovery() throws Exception {
        DataFolder data = open(folder, new SmallDisk(folder));
        data.recovery().prepare(recovered(bootstrapOf(data), new Member("n1", "other")), allShards(), new BitSet());
        data.replicas()
                .get(0)
                .writeBootstrap(
                        recovered(bootstrapOf(data), new Member("n1", "other")).encode(), () -> {});
        data.close();

        assertThat(new DataRestore(List.of(folder, temporary.resolve("n2"))).warnings())
                .singleElement()
                .asString()
                .contains("Shard 0", "may be older");
    }

    /** A leader that was cut off can have more entries than those that the others have committed since. */
    @Test
    @Tag(Tags.SLOW)
    void restore_prefersTheHigherTermToTheLongerLog() throws Exception {
        appendEntries("n0", 2, 5);
        appendEntries("n1", 3, 1);

        List<StoredNode> nodes = List.of(StoredNode.read(folder), StoredNode.read(temporary.resolve("n1")));

        assertThat(ShardCopy.latest(ShardCopy.allIn(nodes, 0), 0).backup()).isSameAs(nodes.get(1));
    }

    private void appendEntries(String node, long term, int count) throws StorageException {
        Disk disk = FolderDisk.create(temporary.resolve(node));
        try (DurableLog log =
                DurableLog.open(disk, new LogOwner("rtm-locks", node), SMALL_FILES, new StorageListener() {})) {
            ShardStorage shard = log.shard(0, Runnable::run);
            long lastIndex = shard.restore().lastIndex();
            for (int i = 1; i <= count; i++) {
                shard.append(new LogEntry(term, lastIndex + i, new byte[1]));
            }
        }
    }

    private Path onlyBackup() throws IOException {
        try (Stream<Path> backups = Files.list(folder.resolve(SetAsideFolder.NAME))) {
            List<Path> all = backups.toList();
            assertThat(all).hasSize(1);
            return all.get(0);
        }
    }

    /** It takes four syncs at least. A failed one leaves what was written in the memory of the system, where the next process reads it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    @Tag(Tags.SLOW)
    void diskBreaksMeanwhile_nextStartCompletesTheRecovery(int syncsBefore) throws Exception {
        SmallDisk disk = new SmallDisk(folder);
        DataFolder data = open(folder, disk);
        Futures.await(data.synced());
        ShardBootstrap next = recovered(bootstrapOf(data), data.newMember("n0"));
        disk.breakAfter(syncsBefore);
        assertThatThrownBy(() -> data.recovery().prepare(next, allShards(), new BitSet()))
                .isInstanceOfAny(StorageException.class, LogUnavailableException.class);
        data.close();

        DataFolder again = open(folder, new SmallDisk(folder));
        again.close();

        assertThat(bootstrapOf(again)).isEqualTo(next);
        assertThat(tableIn(folder)).isEqualTo(stored.afterRestore(0, next.recoveredUtcMillis()));
    }

    @Test
    void diskIsOlderThanItsOwnRecovery_stateIsSetAsideAndNotRestored() throws Exception {
        DataFolder data = open(folder, new SmallDisk(folder));
        ShardBootstrap next = recovered(bootstrapOf(data), data.newMember("n0"));

        data.recovery().prepare(next, allShards(), allShards());
        data.close();

        assertThat(tableIn(onlyBackup())).isEqualTo(stored);
        assertThat(StoredNode.read(folder).bootstrapOf(0)).isEqualTo(next);
        assertThatThrownBy(() -> tableIn(folder)).hasMessageContaining("missing");
    }
}
