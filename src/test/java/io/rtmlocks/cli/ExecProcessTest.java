// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cli.process.NativeText;
import io.rtmlocks.cli.process.ProcessSignals;
import io.rtmlocks.cli.process.ProcessStatus;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.RealTime;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Seen from the system, {@code exec} changes nothing for a command: it gets the same arguments, signals and keys as without it. */
@Tag(Tags.EXTERNAL)
class ExecProcessTest {
    private static final int CTRL_C = 3;

    private final RunningNode node = RunningNode.withoutRateLimits("lock.ttlDefaultSeconds", "300");
    private final List<Process> processes = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        processes.forEach(Process::destroyForcibly);
        node.close();
    }

    /** Cron sets no locale. */
    @ParameterizedTest
    @ValueSource(strings = {"C", "C.UTF-8"})
    void argumentsAndNames_areTheSameBytesInEachLocale(String locale) throws Exception {
        byte[] allBytes = new byte[255];
        for (int i = 0; i < allBytes.length; i++) {
            allBytes[i] = (byte) (i + 1);
        }
        Path existing = Files.writeString(directory.resolve("body.json"), "first second");
        Path out = directory.resolve("out");
        List<String> arguments = List.of(
                NativeText.decode(allBytes), "@" + existing, "", " ", "--", "-h", "\"q\"", "$HOME", "Grüße 🔒", "\n");
        List<String> command = new ArrayList<>(exec("c/Übergabe"));
        command.addAll(List.of("sh", "-c", "printf '%s\\0' \"$RTM_LOCK_NAME\" \"$@\" > '" + out + "'", "sh"));
        command.addAll(arguments);

        // Java cannot pass every byte as an argument, so a shell reads them from a file.
        Path line = Files.write(directory.resolve("line"), NativeText.encode(String.join("\0", command) + '\0'));
        String script = "mapfile -d '' line < \"$0\"; LC_ALL=$1 exec \"${line[@]}\"";
        environment.put("LC_ALL", "C");

        Process process = start(new ProcessBuilder("bash", "-c", script, line.toString(), locale));

        assertThat(process.waitFor()).isZero();
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        Stream.concat(Stream.of("Übergabe"), arguments.stream())
                .forEach(each -> expected.writeBytes(NativeText.encode(each + '\0')));
        assertThat(Files.readAllBytes(out)).isEqualTo(expected.toByteArray());
        assertThat(node.login("bob").lockView("Übergabe").getString("owner")).isEmpty();
    }

    @Test
    void commandThatHandlesCtrlC_goesOnWithTheLock() throws Exception {
        Path end = directory.resolve("end");
        Process terminal = inTerminal(
                exec("c/l"),
                "trap 'echo caught' INT; echo ready; while [ ! -e '" + end + "' ]; do sleep 0.1; done; exit 0");
        awaitOutput("ready");

        press(terminal, CTRL_C);

        awaitOutput("caught");
        TestClient bob = node.login("bob");
        assertThat(bob.lockView("l").getString("owner")).isEqualTo("alice");
        Files.createFile(end);
        assertThat(terminal.waitFor()).isZero();
    }

    /** A script ends with Ctrl-C only if its command was ended by the signal itself. */
    @Test
    void ctrlC_endsTheCommandAndTheScriptAroundIt() throws Exception {
        List<String> script = List.of("bash", "-c", "\"$@\"; echo went on", "bash");
        Process terminal =
                inTerminal(Stream.concat(script.stream(), exec("c/l").stream()).toList(), "echo ready; exec sleep 600");
        awaitOutput("ready");

        press(terminal, CTRL_C);

        assertThat(terminal.waitFor()).isEqualTo(128 + 2);
        assertThat(output()).doesNotContain("went on");
        node.login("bob").awaitLock("l", view -> view.getString("owner").isEmpty());
    }

    @Test
    void interruptFromAnotherProcess_reachesTheCommand() throws Exception {
        List<String> command = new ArrayList<>(exec("c/l"));
        command.addAll(List.of("sh", "-c", "trap 'echo caught; exit 5' INT; echo ready; while :; do sleep 0.1; done"));
        Process process = start(new ProcessBuilder(command));
        awaitOutput("ready");

        ProcessSignals.send(ProcessSignals.Kind.INT, List.of(process.pid()));

        assertThat(process.waitFor()).isEqualTo(5);
        assertThat(output()).contains("caught");
    }

    @Test
    void interruptFromAnotherProcess_reachesTheCommand_alsoInTheForegroundOfATerminal() throws Exception {
        inTerminal(exec("c/l"), "trap 'echo caught; exit' INT; kill -INT $PPID; while :; do sleep 0.1; done");

        awaitOutput("caught");
    }

    /** The terminal signals only its foreground process group, which {@code timeout}, for example, leaves. */
    @Test
    void ctrlC_reachesACommandThatHasLeftTheProcessGroup() throws Exception {
        Process terminal = inTerminal(
                exec("c/l"),
                "exec timeout 100 sh -c \"trap 'echo caught; exit' INT; echo ready; while :; do sleep 0.1; done\"");
        awaitOutput("ready");

        press(terminal, CTRL_C);

        awaitOutput("caught");
    }

    @ParameterizedTest
    @CsvSource({"INT, 130", "TERM, 143", "USR2, 140"})
    void signalDuringTheWait_endsItWithoutAMessage(ProcessSignals.Kind signal, int status) throws Exception {
        TestClient bob = ownerOfBusyLock();
        List<String> command = new ArrayList<>(exec("c/busy"));
        command.add("true");
        Process process = start(new ProcessBuilder(command));
        bob.awaitLock("busy", view -> view.getInteger("waiters") == 1);

        ProcessSignals.send(signal, List.of(process.pid()));

        assertThat(process.waitFor()).isEqualTo(status);
        assertThat(output()).isEmpty();
        bob.awaitLock("busy", view -> view.getInteger("waiters") == 0);
    }

    /** The recorder's own signals come at random, so the command sends one. */
    @Test
    void signalOfFlightRecorder_endsNeitherExecNorTheCommand() throws Exception {
        List<String> command = new ArrayList<>(exec("c/l"));
        command.add(1, "-XX:StartFlightRecording=settings=profile,filename=" + directory.resolve("exec.jfr"));
        command.addAll(List.of("sh", "-c", "kill -USR2 $PPID; sleep 1; exit 5"));

        assertThat(start(new ProcessBuilder(command)).waitFor()).isEqualTo(5);
    }

    @Test
    void ctrlCDuringTheWait_endsItAndTheScriptAroundIt() throws Exception {
        TestClient bob = ownerOfBusyLock();
        List<String> script = List.of("bash", "-c", "\"$@\"; echo went on", "bash");
        Process terminal = inTerminal(
                Stream.concat(script.stream(), exec("c/busy").stream()).toList(), "true");
        bob.awaitLock("busy", view -> view.getInteger("waiters") == 1);

        press(terminal, CTRL_C);

        assertThat(terminal.waitFor()).isEqualTo(128 + 2);
        assertThat(output()).doesNotContain("Could not acquire", "went on");
    }

    /** The child of the command does not expect these signals, and so must not get them. */
    @Test
    void otherSignals_reachTheCommandAlone_whichKeepsItsLock() throws Exception {
        List<ProcessSignals.Kind> signals = Stream.of(ProcessSignals.Kind.values())
                .filter(kind -> kind.meaning() != ProcessSignals.Meaning.END)
                .toList();
        String traps = signals.stream()
                .map(kind -> "trap 'echo got " + kind + ".' " + kind + ";")
                .collect(Collectors.joining());
        Process process = run(traps + "sleep 600 & echo ready; while kill -0 $!; do wait; done");

        for (ProcessSignals.Kind signal : signals) {
            ProcessSignals.send(signal, List.of(process.pid()));
            awaitOutput("got " + signal + ".");
        }

        assertThat(node.login("bob").lockView("l").getBoolean("ownerOnline")).isTrue();
        process.destroy();
        assertThat(process.waitFor()).isEqualTo(128 + 15);
    }

    @Test
    void suspendedExec_suspendsAllProcessesOfTheCommand_untilItContinues() throws Exception {
        Process process = run("sleep 600 & echo ready; wait");
        List<ProcessHandle> family = familyOf(process);

        ProcessSignals.send(ProcessSignals.Kind.TSTP, List.of(process.pid()));
        Awaitility.await()
                .until(() -> isSuspended(process.toHandle()) && family.stream().allMatch(ExecProcessTest::isSuspended));

        ProcessSignals.send(ProcessSignals.Kind.CONT, List.of(process.pid()));
        Awaitility.await().until(() -> family.stream().noneMatch(ExecProcessTest::isSuspended));
    }

    /** The command cleans up for a while, in which a second signal would arrive. */
    @ParameterizedTest
    @ValueSource(strings = {"TERM", "HUP", "USR1"})
    void signalToTheWholeGroup_reachesTheCommandOnce(String signal) throws Exception {
        String script = "trap 'echo got.' " + signal + "; trap exit ALRM; echo ready; while :; do sleep 0.1; done";
        Process process = run(script, "--grace", "1h");
        ProcessHandle witness = Awaitility.await()
                .until(
                        () -> process.children()
                                .filter(ExecProcessTest::isWitness)
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
        Awaitility.await()
                .until(() ->
                        ProcessStatus.of(witness.pid()).orElseThrow().state().equals("S"));

        assertThat(new ProcessBuilder("sh", "-c", "kill -s " + signal + " -- -" + process.pid())
                        .start()
                        .waitFor())
                .isZero();
        awaitOutput("got.");
        RealTime.sleepMillis(500);
        ProcessSignals.send(ProcessSignals.Kind.ALRM, List.of(process.pid()));

        process.waitFor();
        assertThat(output()).containsOnlyOnce("got.");
    }

    private static boolean isWitness(ProcessHandle child) {
        return child.info().commandLine().orElse("").contains("read -r line");
    }

    @Test
    void stoppedExec_losesItsCommandWithItsLock_andSaysSoWhenItContinues() throws Exception {
        TestClient bob = node.login("bob");
        bob.callLock("setLock", "l", "maxHoldSeconds", 8);
        Process process = run("trap '' TERM; trap 'echo watched' URG; sleep 600 & echo ready; while :; do wait; done");
        List<ProcessHandle> family = familyOf(process);
        ProcessSignals.send(ProcessSignals.Kind.URG, List.of(process.pid()));
        awaitOutput("watched");

        assertThat(new ProcessBuilder("sh", "-c", "kill -s STOP " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
        awaitEnd(family);
        ProcessSignals.send(ProcessSignals.Kind.CONT, List.of(process.pid()));

        assertThat(process.waitFor()).isEqualTo(ExitStatus.LOCK_LOST);
        assertThat(output()).contains("it expired while exec was suspended");
    }

    private static boolean isSuspended(ProcessHandle process) {
        return ProcessStatus.of(process.pid()).orElseThrow().isSuspended();
    }

    @Test
    void killedExec_takesTheCommandWithIt_beforeTheLockExpires() throws Exception {
        Process process = run("trap '' TERM; sleep 600 & echo ready; wait", "--ttl", "300s", "--grace", "100ms");
        List<ProcessHandle> family = familyOf(process);

        process.destroyForcibly();

        awaitEnd(family);
        awaitOutput("exec has died");
        assertThat(node.login("bob").lockView("l").getString("owner")).isEqualTo("alice");
    }

    /** In the watchdog, each of these variables would keep Java from starting. */
    @Test
    void javaOptionsInTheEnvironment_reachTheCommand_butNotTheWatchdog() throws Exception {
        environment.put("JAVA_TOOL_OPTIONS", "-Xms128m -Xlog:gc");
        environment.put(
                "JDK_JAVA_OPTIONS",
                "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:" + FreePorts.one());
        environment.put("_JAVA_OPTIONS", "-XX:+UseParallelGC");
        Process process = run("env | grep JAVA_; sleep 600 & echo ready; wait", "--ttl", "300s");
        List<ProcessHandle> family = familyOf(process);

        process.destroyForcibly();

        try {
            awaitEnd(family);
        } finally {
            family.forEach(ProcessHandle::destroyForcibly);
        }
        assertThat(output())
                .contains(environment.entrySet().stream().map(Object::toString).toList());
    }

    /**
     * As with sudo, only its process group tells where the orphan comes from. The test needs a group of its own, or an {@code exec} in
     * another test would claim the orphan too.
     */
    @Test
    @Tag(Tags.ROOT)
    void processOfAnotherUser_endsBeforeTheRelease() throws Exception {
        Path pidFile = directory.resolve("pid");
        Process exec = run("""
                env -i setpriv --reuid=65534 --clear-groups sleep 600 & echo $! > '%s'
                while grep -qvx sleep /proc/$!/comm; do sleep 0.1; done; echo ready""".formatted(pidFile));

        assertThat(exec.waitFor()).isZero();

        assertThat(output()).contains("Terminating 1 background process of the command");
        long orphanId = Long.parseLong(Files.readString(pidFile).strip());
        assertThat(ProcessStatus.of(orphanId).filter(status -> !status.hasEnded()))
                .isEmpty();
    }

    private static void awaitEnd(List<ProcessHandle> family) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> family.stream()
                        .allMatch(each -> ProcessStatus.of(each.pid())
                                .map(ProcessStatus::hasEnded)
                                .orElse(true)));
    }

    /** The shell of the command and its only child. */
    private static List<ProcessHandle> familyOf(Process exec) {
        ProcessHandle shell = exec.children()
                .filter(each -> each.children().count() == 1)
                .findFirst()
                .orElseThrow();
        return Stream.concat(Stream.of(shell), shell.children()).toList();
    }

    /** Runs the script under the lock until it is ready. The system ignores SIGTSTP in a process group that no shell controls. */
    private Process run(String script, String... options) throws IOException {
        List<String> command = new ArrayList<>(exec("c/l"));
        command.addAll(command.indexOf("c/l"), List.of(options));
        command.addAll(
                0,
                List.of("/usr/bin/python3", "-c", "import os, sys; os.setpgrp(); os.execv(sys.argv[1], sys.argv[1:])"));
        command.addAll(List.of("sh", "-c", script));
        Process process = start(new ProcessBuilder(command));
        awaitOutput("ready");
        return process;
    }

    private TestClient ownerOfBusyLock() {
        TestClient bob = node.login("bob");
        bob.callLock("setLock", "busy");
        bob.callLock("acquireLock", "busy");
        return bob;
    }

    private List<String> exec(String lock) {
        return List.of(
                PackagedJar.JAVA,
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                "io.rtmlocks.Main",
                "exec",
                "--url",
                "ws://127.0.0.1:" + node.port(),
                "--user",
                "alice",
                "--create",
                lock,
                "--");
    }

    /** Runs a shell script by the command in a terminal of its own, without a shell in between, which Ctrl-C would end. */
    private Process inTerminal(List<String> command, String script) throws IOException {
        String line = Stream.concat(command.stream(), Stream.of("sh", "-c", script))
                .map(each -> "'" + each.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        return start(new ProcessBuilder(
                "script", "--quiet", "--return", "--flush", "--command", "exec " + line, "/dev/null"));
    }

    /** A build in the background ignores Ctrl-C, and so would all that it starts. */
    private Process start(ProcessBuilder builder) throws IOException {
        builder.command(Stream.concat(Stream.of("env", "--default-signal"), builder.command().stream())
                .toList());
        builder.environment().putAll(environment);
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        processes.add(process);
        return process;
    }

    private static void press(Process terminal, int key) throws IOException {
        OutputStream keyboard = terminal.getOutputStream();
        keyboard.write(key);
        keyboard.flush();
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"), StandardCharsets.ISO_8859_1);
    }

    private void awaitOutput(String text) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> output().contains(text));
    }
}
