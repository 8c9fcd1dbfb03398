// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A watchdog runs whenever a command does, or else {@code exec} learns that there is none. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell and signals")
class WatchdogTest {
    private static final String REPORT = "echo " + WatchdogProcess.READY + ";";
    private static final int TERMINATED = 128 + 15;

    private final String mark = UUID.randomUUID().toString();
    private final List<byte[]> marks = List.of(("MARK=" + mark).getBytes(US_ASCII));
    private final Duration grace = Duration.ofSeconds(60);
    private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    private final List<Runnable> cleanups = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        cleanups.forEach(Runnable::run);
    }

    @Test
    void processThatEndsWithoutReport_failsWithWhatItPrinted() {
        Watchdog watchdog = watchdogOf("echo Could not reserve; echo enough space; exit 1");

        assertThatThrownBy(watchdog::awaitReady).hasMessageContaining("status 1: Could not reserve enough space");
    }

    @Test
    void processThatDies_isReplacedByOneWithTheSameOrders() throws Exception {
        Watchdog watchdog = watchdogOf("echo a warning;" + REPORT
                + "read -r a; read -r b; if mkdir first; then exit 9; fi; echo \"$a, $b\" > orders; read -r end");
        watchdog.awaitReady();

        watchdog.expect(marks, grace);
        watchdog.watch(42);

        Awaitility.await()
                .untilAsserted(() -> assertThat(directory.resolve("orders"))
                        .hasContent(WatchdogProcess.announcement(marks, grace) + ", process 42"));
        watchdog.dismiss();
        assertThat(messages).containsExactly("The watchdog has ended with status 9. Starting another one.");
        assertThat(watchdog.failure()).isNotDone();
    }

    @Test
    void replacementThatCannotStart_isAFailure() throws Exception {
        Watchdog watchdog = watchdogOf("mkdir first || exit 3;" + REPORT + "read -r a");
        watchdog.awaitReady();

        watchdog.expect(marks, grace);

        assertThat(watchdog.failure().get(60, TimeUnit.SECONDS)).contains("status 3");
        assertThatThrownBy(watchdog::awaitReady).hasMessageContaining("could not start");
    }

    @Test
    void signals_doNotEndTheProcess() throws Exception {
        Process watchdog = announcedTo(quietProgram());
        Process command = start(new ProcessBuilder("sleep", "600"));
        watchdog.outputWriter()
                .append(WatchdogProcess.PROCESS + command.pid() + "\n")
                .flush();

        for (ProcessSignals.Kind signal : ProcessSignals.Kind.values()) {
            ProcessSignals.send(signal, List.of(watchdog.pid()));
        }
        watchdog.outputWriter().close();

        assertThat(watchdog.waitFor()).isZero();
        assertThat(command.waitFor()).isEqualTo(TERMINATED);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
    @Tag(Tags.SLOW)
    void execThatDiesBeforeItKnowsTheProcessId_stillTakesTheCommandWithIt() throws Exception {
        ProcessBuilder marked = new ProcessBuilder("sleep", "600");
        marked.environment().put("MARK", mark);
        Process watchdog = announcedTo(quietProgram());
        assertThat(Path.of("/proc/" + watchdog.pid() + "/comm")).hasContent("rtm-watchdog");
        Process command = start(marked);

        watchdog.outputWriter().close();

        assertThat(command.onExit().get(60, TimeUnit.SECONDS).exitValue()).isEqualTo(TERMINATED);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
    void execThatIsStoppedBeforeItKnowsTheProcessId_hasItsCommandEndedByTheDeadline() throws Exception {
        ProcessBuilder marked = new ProcessBuilder("sleep", "600");
        marked.environment().put("MARK", mark);
        Process command = start(marked);
        Watchdog watchdog = new Watchdog(quietProgram(), messages::add);
        cleanups.add(watchdog::dismiss);
        watchdog.start();
        watchdog.awaitReady();

        watchdog.limitTo(100);
        watchdog.expect(marks, grace);

        assertThat(command.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void deadlineOfTheLock_cutsTheGracePeriodShort() throws Exception {
        Process watchdog = announcedTo(quietProgram());
        Process command = start(new ProcessBuilder("sh", "-c", "trap '' TERM; echo; exec sleep 600"));
        command.inputReader().readLine();

        watchdog.outputWriter()
                .append(WatchdogProcess.PROCESS + command.pid() + "\n" + (System.currentTimeMillis() + 500) + "\n")
                .close();

        assertThat(command.waitFor(grace.toSeconds() / 2, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    @Tag(Tags.SLOW)
    void fullPipeForStandardError_doesNotKeepTheCommandAlive() throws Exception {
        ProcessBuilder program = WatchdogProcess.program().redirectError(ProcessBuilder.Redirect.PIPE);
        // Nobody reads the pipe, and head ends when this test closes it.
        program.command().addAll(0, List.of("sh", "-c", "head -c 9999999 /dev/zero >&2 & exec \"$@\"", "sh"));
        Process watchdog = announcedTo(program);
        Process command = start(new ProcessBuilder("sleep", "600"));

        watchdog.outputWriter()
                .append(WatchdogProcess.PROCESS + command.pid() + "\n")
                .close();

        assertThat(command.waitFor(30, TimeUnit.SECONDS)).isTrue();
    }

    private Watchdog watchdogOf(String script) {
        Watchdog watchdog =
                new Watchdog(new ProcessBuilder("sh", "-c", script).directory(directory.toFile()), messages::add);
        cleanups.add(watchdog::dismiss);
        watchdog.start();
        return watchdog;
    }

    private static ProcessBuilder quietProgram() {
        return WatchdogProcess.program().redirectError(ProcessBuilder.Redirect.DISCARD);
    }

    private Process announcedTo(ProcessBuilder program) throws IOException {
        Process watchdog = start(program);
        assertThat(watchdog.inputReader().lines().anyMatch(WatchdogProcess.READY::equals))
                .isTrue();
        watchdog.outputWriter()
                .append(WatchdogProcess.announcement(marks, grace) + "\n")
                .flush();
        return watchdog;
    }

    private Process start(ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        cleanups.add(process::destroyForcibly);
        return process;
    }
}
