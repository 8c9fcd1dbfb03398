// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static io.rtmlocks.release.RecordedFolders.CLUSTER;
import static io.rtmlocks.release.RecordedFolders.NODES;
import static io.rtmlocks.release.RecordedFolders.RESTORED;
import static io.rtmlocks.release.RecordedFolders.SINGLE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes the {@link RecordedFolders} of a format with the jar of its release, and never replaces an archive:
 * {@code mvn -q test -Dtest=FolderRecorder -Drtm.format=N -Drtm.jar=FILE}. It needs the program {@code faketime}.
 *
 * <p>The name of this class does not end in {@code Test}, so a build never runs it.
 */
class FolderRecorder {

    /** A journal drops its entries after a year at most. With this date, no test finds them too old. */
    private static final String DATE = "2070-01-01";

    /** From this format on, a restore needs a flag. A copy grants locks without a pause. */
    private static final int FIRST_FORMAT_WITH_COPY = 22;

    private final int format = Integer.getInteger("rtm.format", 0);
    private final Path jar = Path.of(System.getProperty("rtm.jar", PackagedJar.PATH.toString()));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path root;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path logs;

    @Test
    void recordFolders() throws Exception {
        assertThat(format).as("-Drtm.format").isIn(RecordedFolders.formats());
        assertThat(RecordedFolders.archiveOf(format)).doesNotExist();
        Files.createDirectory(root.resolve("backups"));

        record(SINGLE, 1, Map.of(SINGLE, "backups/single"));
        record(CLUSTER, NODES.size(), Map.of());
        restoreCluster();
        // At least one of two nodes has every acknowledged write.
        record(
                RESTORED,
                NODES.size(),
                Map.of("restored/node-1", "backups/node-1", "restored/node-2", "backups/node-2"));

        RecordedFolders.pack(root, format);
    }

    private void restoreCluster() throws IOException, InterruptedException {
        ProcessBuilder restore =
                release("data", "restore", "backups/single", "--to", RESTORED, "--nodes", String.join(",", NODES));
        if (format >= FIRST_FORMAT_WITH_COPY) {
            restore.command().add("--copy");
        }
        Programs.run(restore);
    }

    /** @param backups the folders to back up while the nodes run, and where to */
    private void record(String folder, int nodes, Map<String, String> backups) throws Exception {
        int port = FreePorts.firstForDevNodes(nodes);
        File log = logs.resolve(folder + ".log").toFile();
        Process faketime = dev(folder, nodes, port).redirectError(log).start();
        try (NodeClients clients = new NodeClients(port)) {
            assertThat(faketime.inputReader(UTF_8).readLine())
                    .as(() -> contentOf(log, UTF_8))
                    .startsWith("ready");
            SampleState state = SampleState.write(clients, format, folder);
            Files.writeString(root.resolve(folder + ".json"), state.facts().encodePrettily());
            for (Map.Entry<String, String> backup : backups.entrySet()) {
                Programs.run(release("data", "backup", backup.getKey(), backup.getValue()));
            }
            // The nodes must die before their clients disconnect.
            kill(faketime);
        } finally {
            kill(faketime);
        }
        assertHasSnapshot(nodes == 1 ? folder : folder + "/node-1");
    }

    private static void kill(Process faketime) {
        faketime.descendants().forEach(ProcessHandle::destroyForcibly);
        faketime.onExit().join();
    }

    private void assertHasSnapshot(String folder) throws IOException, InterruptedException {
        assertThat(Programs.run(release("data", "check", folder)).lines())
                .anyMatch(line -> line.contains("snapshot") && !line.contains("no snapshot"));
    }

    private ProcessBuilder dev(String folder, int nodes, int port) {
        ProcessBuilder dev = release("dev", "--nodes", String.valueOf(nodes), "--port", String.valueOf(port));
        Map<String, String> settings = dev.environment();
        settings.put("RTM_DATA_DIR", folder);
        settings.put("RTM_CLUSTER_SHARDS", String.valueOf(RecordedFolders.SHARDS));
        settings.put("RTM_LIMITS_OPS_PER_SECOND", "0");
        settings.put("RTM_LIMITS_BYTES_PER_SECOND", "0");
        if (nodes > 1) {
            settings.put("RTM_CLUSTER_SECRET", RecordedFolders.CLUSTER_SECRET);
        }
        if (SampleState.hasJournal(format)) {
            settings.put("RTM_JOURNAL_CHANNELS", "c");
        }
        return dev;
    }

    private ProcessBuilder release(String... arguments) {
        List<String> command = new ArrayList<>(List.of("faketime", "-m", "--exclude-monotonic", DATE));
        command.addAll(PackagedJar.javaCommand(jar.toAbsolutePath(), List.of()));
        command.addAll(List.of(arguments));
        ProcessBuilder program = new ProcessBuilder(command).directory(root.toFile());
        // With this workaround of faketime, the timed waits of a JVM return at once.
        program.environment().put("FAKETIME_FORCE_MONOTONIC_FIX", "0");
        return program;
    }
}
