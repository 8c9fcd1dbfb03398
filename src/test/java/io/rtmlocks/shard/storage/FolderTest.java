// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import static io.rtmlocks.shard.storage.TestLog.OWNER;
import static io.rtmlocks.shard.storage.TestLog.SMALL;
import static io.rtmlocks.shard.storage.TestLog.bytes;
import static io.rtmlocks.shard.storage.TestLog.entry;
import static io.rtmlocks.shard.storage.TestLog.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.shard.storage.FileReport.Finding;
import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A log in a real folder, with its real threads. */
class FolderTest {
    private static final StorageListener NOBODY = new StorageListener() {};

    @TempDir
    private Path temporary;

    private Path folder;

    @BeforeEach
    void chooseFolder() {
        folder = temporary.resolve("data/log");
    }

    private DurableLog open() throws StorageException {
        return DurableLog.open(FolderDisk.create(folder), OWNER, SMALL, NOBODY);
    }

    private void write() throws Exception {
        try (DurableLog log = open()) {
            ShardStorage shard = log.shard(0, Runnable::run);
            CountDownLatch durable = new CountDownLatch(1);
            for (int index = 1; index <= 100; index++) {
                shard.append(entry(index, "entry " + index));
            }
            shard.saveSnapshot(1, 200, List.of(bytes("state")));
            shard.append(entry(201, "last"));
            shard.whenDurable(durable::countDown);
            assertThat(durable.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void closedAndOpened_contentsAreBack() throws Exception {
        write();

        try (DurableLog log = open()) {
            ShardContents contents = log.shard(0, Runnable::run).restore();
            assertThat(TestLog.pieces(contents)).containsExactly("state");
            assertThat(texts(contents)).containsExactly("201=last");
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void newFolder_isPrivateToItsOwner() throws Exception {
        write();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)))
                .isEqualTo("rwx------");
    }

    /** As nodes on one machine do when they start together. */
    @Test
    void foldersCreatedAtOnce_shareTheirNewParent() throws Exception {
        int nodes = 3;
        CyclicBarrier together = new CyclicBarrier(nodes);
        ExecutorService threads = Executors.newFixedThreadPool(nodes);
        try {
            for (int round = 0; round < 50; round++) {
                Path parent = temporary.resolve(round + "/var/lib/data");
                List<Callable<Disk>> starts = IntStream.range(0, nodes)
                        .<Callable<Disk>>mapToObj(node -> () -> {
                            together.await();
                            return FolderDisk.create(parent.resolve("n" + node));
                        })
                        .toList();

                for (Future<Disk> disk : threads.invokeAll(starts)) {
                    assertThat(disk.get().list()).isEmpty();
                }
            }
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void folderInUse_isRefused() throws Exception {
        try (DurableLog log = open()) {
            assertThatThrownBy(this::open).isInstanceOf(StorageException.class).hasMessageContaining("in use");
            assertThatThrownBy(() -> FolderCheck.of(folder)).hasMessageContaining("in use");
            assertThat(log.status()).isEqualTo(StorageStatus.OPEN);
        }
    }

    @Test
    void folderOfAnotherNode_isRefused() throws Exception {
        write();

        assertThatThrownBy(
                        () -> DurableLog.open(FolderDisk.create(folder), new LogOwner("test", "node-2"), SMALL, NOBODY))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(
                        "belongs to node node-1 of cluster test, but this is node node-2 of cluster test");
    }

    @Test
    void laterFormat_isRefused() throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        new TestLog(disk).log.close();
        byte[] file = disk.bytes("segment-0000000001");
        byte[] header = TestLog.laterFormat(file);
        System.arraycopy(header, 0, file, 0, header.length);

        assertThatThrownBy(() -> new TestLog(disk)).hasMessageContaining("has format 2; this release reads format 1");
    }

    @Test
    void check_listsFilesAndDamagedShardsAndChangesNothing() throws Exception {
        write();
        assertThat(FolderCheck.of(folder).files()).isNotEmpty().allMatch(file -> file.finding() == Finding.GOOD);
        Path snapshot = folder.resolve("snapshot-0000000001");
        byte[] damaged = Files.readAllBytes(snapshot);
        damaged[damaged.length - 1]++;
        Files.write(snapshot, damaged);

        FolderCheck check = FolderCheck.of(folder);

        assertThat(check.owner()).isEqualTo(OWNER);
        assertThat(check.shards().get(0).damage()).contains("snapshot-0000000001 at byte", "damaged");
        assertThat(Files.readAllBytes(snapshot)).isEqualTo(damaged);
    }

    @Test
    void check_ofAnotherFolder_isRefused() throws Exception {
        Files.createDirectories(folder);

        assertThatThrownBy(() -> FolderCheck.of(folder)).hasMessageContaining("is not a data folder");
        assertThat(Files.list(folder)).isEmpty();
    }
}
