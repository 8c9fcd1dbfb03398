// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** All processes of a command are found, and signals reach a script before the programs that it has started. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class ProcessFamilyTest {

    @Test
    void running_listsTheCommandFirst() throws Exception {
        Process script = new ProcessBuilder("sh", "-c", "sleep 600 & ".repeat(20) + "echo ready; wait").start();
        ProcessFamily family = new ProcessFamily(List.of("NO_SUCH_MARK=1".getBytes(UTF_8)));
        family.onStarted(script.pid());
        try {
            assertThat(script.inputReader().readLine()).isEqualTo("ready");
            assertThat(family.running()).hasSizeGreaterThanOrEqualTo(21).first().isEqualTo(script.toHandle());
        } finally {
            family.terminate(Duration.ZERO);
        }
    }

    /** The search precedes SIGKILL, which has only a fraction of a second before the lock expires. */
    @Test
    void largeFamily_isFoundWithAFewReadsPerProcess() throws Exception {
        Process script = new ProcessBuilder("sh", "-c", "sleep 600 & ".repeat(200) + "echo ready; wait").start();
        ProcessFamily family = new ProcessFamily(List.of("NO_SUCH_MARK=1".getBytes(UTF_8)));
        family.onStarted(script.pid());
        try {
            assertThat(script.inputReader().readLine()).isEqualTo("ready");
            assertThat(family.running()).hasSize(201);
            long before = readsOfThisThread();
            assertThat(family.running()).hasSize(201);

            assertThat(readsOfThisThread() - before)
                    .isLessThan(100 * ProcessHandle.allProcesses().count());
        } finally {
            script.descendants().forEach(ProcessHandle::destroyForcibly);
            script.destroyForcibly();
        }
    }

    private static long readsOfThisThread() throws IOException {
        return Files.readAllLines(Path.of("/proc/thread-self/io")).stream()
                .filter(line -> line.startsWith("syscr: "))
                .mapToLong(line -> Long.parseLong(line.substring("syscr: ".length())))
                .findFirst()
                .orElseThrow();
    }

    /** Once SIGTERM has ended the orphan, nothing would link its child to the command. */
    @Test
    void childOfAnOrphan_isFoundWithIt_evenWithoutTheEnvironment() throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", "env -i /bin/sh -c 'echo ready; exec sleep 600' & wait");
        String mark = UUID.randomUUID().toString();
        builder.environment().put("MARK", mark);
        Process orphan = builder.start();
        try {
            assertThat(orphan.inputReader().readLine()).isEqualTo("ready");

            assertThat(new ProcessFamily(List.of(("MARK=" + mark).getBytes(UTF_8))).running())
                    .containsExactly(
                            orphan.toHandle(), orphan.children().findFirst().orElseThrow());
        } finally {
            orphan.descendants().forEach(ProcessHandle::destroyForcibly);
            orphan.destroyForcibly();
        }
    }

    /** The script must start its child and exit while a search is under way, so the test is repeated. */
    @Test
    @Tag(Tags.SLOW)
    void processThatStartsAnotherAndExits_isNeverTakenForTheEndOfTheCommand() throws Exception {
        for (int round = 0; round < 10; round++) {
            ProcessBuilder builder = new ProcessBuilder("sh", "-c", "sleep 0.05; (sleep 600; :) &");
            String mark = UUID.randomUUID().toString();
            builder.environment().put("MARK", mark);
            ProcessFamily family = new ProcessFamily(List.of(("MARK=" + mark).getBytes(UTF_8)));
            Process script = builder.start();
            family.onStarted(script.pid());
            try {
                while (script.isAlive()) {
                    assertThat(family.running()).isNotEmpty();
                }
            } finally {
                family.terminate(Duration.ZERO);
            }
        }
    }

    /** Linux shows such a process as a zombie without an environment, by which an orphan would be recognized. */
    @Test
    @Tag(Tags.EXTERNAL)
    void processWhoseMainThreadHasExited_isStillTerminated() throws Exception {
        String program = "import ctypes, threading; threading.Thread(target=threading.Event().wait).start();"
                + " ctypes.CDLL(None).pthread_exit(None)";
        ProcessBuilder builder = new ProcessBuilder("/usr/bin/python3", "-c", program);
        String mark = UUID.randomUUID().toString();
        builder.environment().put("MARK", mark);
        Process command = builder.start();
        ProcessFamily byEnvironment = new ProcessFamily(List.of(("MARK=" + mark).getBytes(UTF_8)));
        ProcessFamily family = new ProcessFamily(List.of("NO_SUCH_MARK=1".getBytes(UTF_8)));
        family.onStarted(command.pid());
        try {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> ProcessStatus.of(command.pid()).orElseThrow().isZombie());

            assertThat(byEnvironment.running()).containsExactly(command.toHandle());
            assertThat(family.running()).containsExactly(command.toHandle());
            assertThat(family.terminate(Duration.ofSeconds(60))).isEmpty();
            assertThat(command.waitFor()).isEqualTo(128 + 15);
        } finally {
            command.destroyForcibly();
        }
    }
}
