// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A command starts a process as another user and exits at once, as {@code sh -c 'sudo daemon &'} does.
 *
 * <p>Such an orphan is recognized by its process group, which all test JVMs share. The scenarios therefore run in a group of their own.
 * Otherwise a test of {@code exec} in another JVM would take the orphan for its own, and end it.
 */
@Tag(Tags.ROOT)
class ForeignOrphanTest {

    @Test
    void orphan_isFound_andTheWatchdogEndsItByTheDeadline(@TempDir Path directory) {
        String classPath = System.getProperty("java.class.path");
        String scenarios = Scenarios.class.getName();

        assertDoesNotThrow(() ->
                Programs.run("setsid", "--wait", PackagedJar.JAVA, "-cp", classPath, scenarios, directory.toString()));
    }

    /** Exits with status 1 if an assertion fails. */
    static final class Scenarios {
        private static final Duration GRACE = Duration.ofSeconds(60);
        private static final ConditionFactory PATIENTLY = Awaitility.await().atMost(Duration.ofSeconds(60));

        private Scenarios() {}

        public static void main(String[] arguments) throws Exception {
            Path pidFile = Path.of(arguments[0], "pid");
            // The shell often, but not always, exits before its start time can be read.
            for (int round = 0; round < 10; round++) {
                assertIsFound(pidFile);
            }
            assertIsEndedByTheWatchdog(pidFile);
        }

        private static void assertIsFound(Path pidFile) throws Exception {
            Watchdog unstarted = new Watchdog(new ProcessBuilder("false"), message -> {});
            try (ChildProcess command = start(pidFile, unstarted)) {
                ProcessHandle orphan = orphanOf(command, pidFile);
                try {
                    assertThat(command.running()).contains(orphan);
                } finally {
                    orphan.destroyForcibly();
                }
            }
        }

        private static void assertIsEndedByTheWatchdog(Path pidFile) throws Exception {
            ProcessBuilder program = WatchdogProcess.program().redirectError(ProcessBuilder.Redirect.DISCARD);
            Watchdog watchdog = new Watchdog(program, message -> {});
            watchdog.start();
            watchdog.awaitReady();
            ProcessHandle orphan;
            try (ChildProcess command = start(pidFile, watchdog)) {
                orphan = orphanOf(command, pidFile);
            }
            try {
                watchdog.limitTo(0);

                PATIENTLY.until(() -> ProcessStatus.of(orphan.pid())
                        .map(ProcessStatus::hasEnded)
                        .orElse(true));
            } finally {
                orphan.destroyForcibly();
                watchdog.dismiss();
            }
        }

        private static ChildProcess start(Path pidFile, Watchdog watchdog) throws Exception {
            String script = "env -i setpriv --reuid=65534 --clear-groups sleep 600 & echo $! > " + pidFile;
            Map<String, String> mark = Map.of("MARK", UUID.randomUUID().toString());
            return ChildProcess.start(List.of("sh", "-c", script), mark, InheritedDescriptors.NONE, watchdog, GRACE);
        }

        /** Waits until the command has exited, and its child has changed its user. */
        private static ProcessHandle orphanOf(ChildProcess command, Path pidFile) throws Exception {
            assertThat(command.exitStatus()).isZero();
            long orphanId = Long.parseLong(Files.readString(pidFile).strip());
            Path name = Path.of("/proc/" + orphanId + "/comm");
            PATIENTLY.until(() -> Files.readString(name).startsWith("sleep"));
            return ProcessHandle.of(orphanId).orElseThrow();
        }
    }
}
