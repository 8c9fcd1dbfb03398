// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the archive's launcher script with stand-ins for the Java runtime. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
class LauncherTest {
    private static final long BUILD_MILLIS = 1_800_000_000_000L;

    /** Runs a real Java with the launcher's options, but without the program. */
    private static final String PRINT_FLAGS = """
            for option; do shift; [ "$option" != -jar ] || option=-version; set -- "$@" "$option"; done
            exec '%s' -XX:ActiveProcessorCount=1 -XX:+UnlockDiagnosticVMOptions \\
              -XX:+PrintCommandLineFlags "$@\"""".formatted(PackagedJar.JAVA);

    /** A shell exports a variable that it has inherited, even after a script has assigned another value to it. */
    @Test
    void variablesOfTheCaller_reachTheCommandOfExecUnchanged(@TempDir Path archive) throws Exception {
        Path launcher = launcherIn(archive, "exec env");
        List<String> names = List.of("home", "java", "jar", "cache", "options", "collector", "tuning");
        ProcessBuilder builder = new ProcessBuilder("sh", launcher.toString(), "exec");
        names.forEach(name -> builder.environment().put(name, "mine"));

        Process process = builder.start();

        assertThat(process.inputReader().lines().filter(line -> line.endsWith("=mine")))
                .containsExactlyInAnyOrderElementsOf(
                        names.stream().map(name -> name + "=mine").toList());
        assertThat(process.waitFor()).isZero();
    }

    /** With one processor, Java itself would choose the serial collector. */
    @ParameterizedTest
    @CsvSource({
        "JAVA_OPTS, -Dmail=a@b -XX:+UseStringDeduplication -XX:+DisableExplicitGC, G1",
        "JAVA_OPTS, -XX:+UseG1GC, G1",
        "JAVA_OPTS, -Xmx64m -XX:+UseSerialGC, Serial",
        "JAVA_TOOL_OPTIONS, -XX:+UseParallelGC, Parallel",
        "JDK_JAVA_OPTIONS, -XX:+UseZGC, Z",
        "_JAVA_OPTIONS, -XX:+UseParallelGC, Parallel",
        "JAVA_OPTS, @options, Parallel",
        "JAVA_OPTS, @heap, G1",
        "JAVA_TOOL_OPTIONS, -XX:VMOptionsFile=plain, G1",
        "JAVA_OPTS, @nested, Parallel",
        "JAVA_OPTS, @password, Parallel",
        "JDK_JAVA_OPTIONS, \"@options\", Parallel",
        "JAVA_OPTS, -XX:VMOptionsFile=options, Parallel"
    })
    void collector_isG1UnlessTheUserChoosesAnother(
            String variable, String options, String collector, @TempDir Path archive) throws Exception {
        launcherIn(archive, PRINT_FLAGS);
        Files.writeString(archive.resolve("options"), "-XX:+UseParallelGC");
        Files.writeString(archive.resolve("heap"), "# -XX:+UseSerialGC\r\n-Xmx64m\r\n");
        Files.writeString(archive.resolve("password"), "-Dpassword=\"a#b\" -XX:+UseParallelGC");
        Files.writeString(archive.resolve("plain"), "-Xmx64m");
        Files.writeString(archive.resolve("nested"), "-XX:VMOptionsFile=options");

        assertThat(run(archive, "serve", variable, options)).contains("-XX:+Use" + collector + "GC");
    }

    /** Java would refuse to start with these options and a cache. */
    @ParameterizedTest
    @CsvSource({
        "JAVA_OPTS, -Xshare:off",
        "JAVA_TOOL_OPTIONS, -Xshare:auto",
        "JDK_JAVA_OPTIONS, -XX:SharedArchiveFile=mine.jsa",
        "_JAVA_OPTIONS, -XX:DumpLoadedClassList=classes",
        "JAVA_OPTS, -XX:AOTMode=off",
        "JAVA_OPTS, -XX:+UseSerialGC @options"
    })
    void cache_isLeftOutIfTheUserChoosesHowToShareClasses(String variable, String options, @TempDir Path archive)
            throws Exception {
        launcherIn(archive, PRINT_FLAGS);
        Files.writeString(archive.resolve("options"), "-Xshare:off");

        assertThat(run(archive, "serve", variable, options)).doesNotContain("node.aot");
    }

    @ParameterizedTest
    @CsvSource({"serve, node.aot", "dev, node.aot", "exec, commands.aot", "health, commands.aot"})
    void cache_isUsedOnlyWithTheJarOfItsBuild(String command, String cache, @TempDir Path folder) throws Exception {
        Path archive = folder.resolve("my programs").toAbsolutePath();
        launcherIn(archive, "printf '%s\\n' \"$@\"");
        Files.writeString(archive.resolve("options"), "-Xmx64m");
        assertThat(run(archive, command, "JAVA_OPTS", "-XX:+UseSerialGC @options")
                        .lines())
                .contains("-XX:AOTCache=" + archive.toRealPath().resolve(cache), "-XX:-AOTReplayTraining");

        for (long jarMillis : List.of(BUILD_MILLIS - 2_000, BUILD_MILLIS + 2_000)) {
            Files.setLastModifiedTime(archive.resolve("rtm-locks.jar"), FileTime.fromMillis(jarMillis));
            assertThat(run(archive, command, "JAVA_OPTS", "")).doesNotContain("-XX:AOTCache", "-XX:-AOTReplayTraining");
        }
    }

    private static String run(Path archive, String command, String variable, String options) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "bin/rtm-locks", command).directory(archive.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put(variable, options);
        return Programs.run(builder);
    }

    /** @param command the shell command that runs in place of Java */
    private static Path launcherIn(Path archive, String command) throws IOException {
        Path java = Files.createDirectories(archive.resolve("runtime/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n" + command + "\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        for (String name : List.of("rtm-locks.jar", "node.aot", "commands.aot")) {
            Files.setLastModifiedTime(Files.createFile(archive.resolve(name)), FileTime.fromMillis(BUILD_MILLIS));
        }
        Path launcher = Files.createDirectory(archive.resolve("bin")).resolve("rtm-locks");
        return Files.copy(Path.of("src/main/sh/rtm-locks"), launcher);
    }
}
