// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.DataRestore.Purpose;
import io.rtmlocks.shard.storage.FolderBackup;
import io.rtmlocks.shard.storage.StorageException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random sequences of backups, restores, failures of both, and restarts, on a real node. After each step the node has the value that it
 * should, and gives a revision and an event number that no client has seen. A cluster of one node stands for any cluster.
 */
@Tag(Tags.SLOW)
class BackupSequenceIT {
    private static final Seeds SEEDS = new Seeds(1, 1, 12);
    private static final List<String> NAMES_OF_THE_NODE =
            List.of("backup", "backup/today", "restoring", "converting", "probe.new", "segment-0000000009");

    /** @param history changes with each restore */
    private record Backup(Path folder, int history, int value) {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sequence_harmsNoNode_andRestoresTheLatestBackupOrNone(boolean isCluster, @TempDir Path temporary) {
        SEEDS.forEach(seed -> {
            try (Installation installation = new Installation(temporary.resolve("seed" + seed), isCluster, seed)) {
                installation.run();
            }
        });
    }

    private interface Step {
        void run() throws Exception;
    }

    private static final class Installation implements AutoCloseable {
        private final Path root;
        private final boolean isCluster;
        private final Random random;
        private final List<Backup> backups = new ArrayList<>();
        private Path nodes;
        private AutoCloseable service;
        private TestClient client;
        private int history;
        private int value;
        private int lastWritten;
        private int lastName;
        private long highestRevision;
        private long highestSeq;

        Installation(Path root, boolean isCluster, long seed) {
            this.root = root;
            this.isCluster = isCluster;
            this.random = new Random(seed);
            this.nodes = root.resolve("first");
        }

        void run() throws Exception {
            List<Step> steps =
                    new ArrayList<>(List.of(this::restart, this::backUpUnderANameOfTheNode, this::failToRestore));
            steps.addAll(Collections.nCopies(3, this::backUp));
            steps.addAll(Collections.nCopies(3, this::restore));
            steps.add(this::interruptABackup);
            Collections.shuffle(steps, random);
            steps.add(0, this::backUp);
            steps.add(this::restoreAllBackups);
            start();
            for (Step step : steps) {
                for (int writes = 1 + random.nextInt(9); writes > 0; writes--) {
                    write();
                }
                step.run();
                assertThat(read()).isEqualTo(value);
            }
            write();
        }

        private Path data() {
            return nodes.resolve("n0");
        }

        private void start() {
            if (isCluster) {
                RunningCluster cluster = RunningCluster.of(1, "data.dir", nodes.toString(), "cluster.shards", "1");
                service = cluster;
                client = cluster.login(0, "alice");
            } else {
                RunningNode node = RunningNode.with("data.dir", data().toString(), "cluster.shards", "1");
                service = node;
                client = node.login("alice");
            }
        }

        private void restart() throws Exception {
            service.close();
            start();
        }

        private void write() {
            value = ++lastWritten;
            JsonArray data = JsonArray.of(JsonObject.of("key", "k", "value", String.valueOf(value)));
            long revision = client.callSuccessfully("setChannelMetadata", "channel", "c", "data", data)
                    .getLong("majorRevision");
            client.callSuccessfully("setLock", "channel", "c", "lockName", "l" + value);
            long seq = client.callSuccessfully("getLock", "channel", "c").getLong("seq");
            assertThat(revision).isGreaterThan(highestRevision);
            assertThat(seq).isGreaterThan(highestSeq);
            highestRevision = revision;
            highestSeq = seq;
        }

        private int read() {
            return Integer.parseInt(client.callSuccessfully("getChannelMetadata", "channel", "c")
                    .getJsonObject("metadata")
                    .getJsonObject("k")
                    .getString("value"));
        }

        private Path newPlace() {
            Path parent = random.nextBoolean() ? root : data().resolve("backups");
            return parent.resolve("folder" + ++lastName);
        }

        private void backUp() throws StorageException {
            Path target = newPlace();
            FolderBackup.create(data(), target);
            backups.add(new Backup(target, history, value));
        }

        private void backUpUnderANameOfTheNode() throws Exception {
            Path link = Files.createSymbolicLink(root.resolve("link"), data());
            for (String name : NAMES_OF_THE_NODE) {
                Path target = (random.nextBoolean() ? link : data()).resolve(name);
                assertThatThrownBy(() -> FolderBackup.create(data(), target)).isInstanceOf(StorageException.class);
            }
            restart();
        }

        /** The interrupt fails the first sync, when the unfinished copy already has a folder. */
        private void interruptABackup() throws IOException {
            Path place = Files.createDirectories(newPlace());
            Thread.currentThread().interrupt();
            Throwable failure = catchThrowable(() -> FolderBackup.create(data(), place.resolve("today")));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(failure).isInstanceOf(StorageException.class);
            assertThat(place).isEmptyDirectory();
        }

        private void failToRestore() throws IOException {
            DataRestore restore = new DataRestore(List.of(backups.get(0).folder), false);
            assertThatThrownBy(() -> restore.writeSingleNode(data(), Purpose.COPY))
                    .hasMessageContaining("is not empty");
            assertThatThrownBy(() -> restore.writeCluster(nodes, List.of("other", "n0"), Purpose.COPY))
                    .hasMessageContaining("is not empty");
            assertThat(nodes.resolve("other")).doesNotExist();

            Path damaged = newPlace();
            FolderBackup.create(data(), damaged);
            cutSegments(damaged);
            assertThatThrownBy(() -> new DataRestore(List.of(damaged), false)).isInstanceOf(StorageException.class);
        }

        private static void cutSegments(Path folder) throws IOException {
            try (Stream<Path> files = Files.list(folder)) {
                for (Path segment : files.filter(file -> file.toString().contains("segment-"))
                        .toList()) {
                    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                        file.setLength(1_100);
                    }
                }
            }
        }

        private void restore() throws Exception {
            Collections.shuffle(backups, random);
            restore(backups.subList(0, 1 + random.nextInt(Math.min(2, backups.size()))));
        }

        /** Ends with the second restore of one backup. */
        private void restoreAllBackups() throws Exception {
            restore(backups);
            for (int i = 0; i < 2; i++) {
                restore(backups.subList(0, 1));
                write();
            }
        }

        private void restore(List<Backup> chosen) throws Exception {
            List<Path> folders = chosen.stream().map(Backup::folder).toList();
            if (chosen.size() > 1 && !isCluster) {
                assertThatThrownBy(() -> new DataRestore(folders, false)).hasMessageContaining("name only the backup");
                return;
            }
            if (chosen.stream().map(Backup::history).distinct().count() > 1) {
                assertThatThrownBy(() -> new DataRestore(folders, false)).hasMessageContaining("different histories");
                return;
            }
            service.close();
            DataRestore restore = new DataRestore(folders, false);
            nodes = root.resolve("restored" + ++history);
            if (isCluster) {
                restore.writeCluster(nodes, List.of("n0"), Purpose.COPY);
            } else {
                restore.writeSingleNode(data(), Purpose.COPY);
            }
            Backup latest = Collections.max(chosen, Comparator.comparingInt(Backup::value));
            assertThat(restore.sources())
                    .filteredOn(source -> !source.shards().isEmpty())
                    .extracting(DataRestore.Source::backup)
                    .containsExactly(latest.folder);
            value = latest.value;
            start();
        }

        @Override
        public void close() throws Exception {
            service.close();
        }
    }
}
