// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import static io.rtmlocks.shard.storage.TestLog.bytes;
import static io.rtmlocks.shard.storage.TestLog.entry;
import static io.rtmlocks.shard.storage.TestLog.texts;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Folders that earlier releases wrote still open. The test resources have one for each released version of the file format. */
public class FormatTest {
    public static final Path FOLDERS = Path.of("src/test/resources/storage");
    private static final StorageSettings TINY = new StorageSettings(2_048, 1_000, 64 * 1024, 0, 1_000);

    static List<Path> releasedFolders() throws IOException {
        try (Stream<Path> folders = Files.list(FOLDERS)) {
            return folders.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("releasedFolders")
    void releasedFolder_opens(Path folder, @TempDir Path temporary) throws Exception {
        copy(folder, temporary);

        try (DurableLog log =
                DurableLog.open(FolderDisk.create(temporary), TestLog.OWNER, TINY, new StorageListener() {})) {
            assertHasFrozenContents(log);
        }
    }

    static void assertHasFrozenContents(DurableLog log) throws StorageException {
        ShardContents first = log.shard(0, Runnable::run).restore();
        assertThat(first.snapshot().term()).isEqualTo(3);
        assertThat(TestLog.pieces(first)).containsExactly("piece 1", "piece 2");
        assertThat(texts(first)).containsExactly("3=c", "4=e");
        assertThat(first.state().get(2)).isEqualTo(bytes("vote"));
        assertThat(texts(log.shard(7, Runnable::run).restore())).containsExactly("1=" + "x".repeat(900), "2=y");
    }

    /** The folder of the current file format. */
    public static Path currentIn(Path folders) {
        return folders.resolve("format-" + LogFile.FORMAT_VERSION);
    }

    /** Writes the folder of the current file format, unless an earlier release has done so. */
    public static void freeze(Path folders) throws Exception {
        Path folder = currentIn(folders);
        if (Files.exists(folder)) {
            return;
        }
        SimulatedDisk disk = new SimulatedDisk();
        TestLog test = new TestLog(disk, TINY);
        ShardStorage first = test.shard(0);
        first.append(entry(1, "a"));
        first.append(entry(2, "b"));
        first.append(entry(3, "c"));
        first.append(entry(4, "d"));
        first.saveSnapshot(3, 2, List.of(bytes("piece 1"), bytes("piece 2")));
        first.truncateFrom(4);
        first.append(entry(4, "e"));
        first.saveState(2, bytes("vote"));
        ShardStorage second = test.shard(7);
        second.append(entry(1, "lost"));
        second.clear();
        second.append(entry(1, "x".repeat(900)));
        second.append(entry(2, "y"));
        test.threads.runAll();
        test.log.close();
        Files.createDirectories(folder);
        for (String name : disk.list()) {
            Files.write(folder.resolve(name), disk.bytes(name));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
