// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.storage;

import static io.rtmlocks.storage.TestLog.bytes;
import static io.rtmlocks.storage.TestLog.entry;
import static io.rtmlocks.storage.TestLog.texts;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Folders that earlier releases wrote open unchanged. Each format has one in the test resources; {@link #main} writes that
 * of the current format.
 */
class FormatTest {
    private static final Path FOLDERS = Path.of("src/test/resources/storage");
    private static final StorageSettings TINY = new StorageSettings(2_048, 1_000, 64 * 1024, 0, 1_000);

    @Test
    void folderOfFormat1_opens(@TempDir Path temporary) throws Exception {
        copy(FOLDERS.resolve("format-1"), temporary);

        try (DurableLog log =
                DurableLog.open(Disk.ofFolder(temporary), TestLog.OWNER, TINY, new StorageListener() {})) {
            ShardContents first = log.shard(0, Runnable::run).restore();
            assertThat(first.snapshot().term()).isEqualTo(3);
            assertThat(TestLog.pieces(first)).containsExactly("piece 1", "piece 2");
            assertThat(texts(first)).containsExactly("3=c", "4=e");
            assertThat(first.state().get(2)).isEqualTo(bytes("vote"));
            assertThat(texts(log.shard(7, Runnable::run).restore())).containsExactly("1=" + "x".repeat(900), "2=y");
        }
    }

    public static void main(String[] arguments) throws Exception {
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
        Path folder = FOLDERS.resolve("format-" + LogFile.FORMAT_VERSION);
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
