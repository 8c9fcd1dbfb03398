// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestSettings;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged program logs few lines, in the configured format and level. */
@Tag(Tags.PROCESS)
class LogIT {
    @TempDir
    private Path directory;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void killAll() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void pipedOutput_isLoggedAsJson() throws Exception {
        List<JsonObject> log = logOfRun(Map.of(), "dev", "--port", "0").stream()
                .map(JsonObject::new)
                .toList();

        assertThat(log)
                .extracting(line -> line.getString("event"))
                .containsExactly(
                        "node-starting", "cluster-began", "data-in-memory", "node-serves", "draining", "drained");
        assertThat(log.get(0).getString("java")).startsWith(Runtime.version().toString());
        assertThat(log).allMatch(line -> line.fieldNames().containsAll(List.of("time", "level", "message", "logger")));
    }

    @Test
    void appenderOfALoggerThatDoesNotExist_isReported() throws Exception {
        String loggers = """
                <logger name="io.rtmlocks.admin"><appender-ref ref="CONSOLE"/></logger>
                <logger name="io.rtmlocks.node.admin"><appender-ref ref="CONSOLE"/></logger>
                <root""";
        Path file = Files.writeString(
                directory.resolve("logback.xml"),
                Files.readString(Path.of("conf/logback.xml")).replace("<root", loggers));

        assertThat(logOfRun(Map.of("JAVA_TOOL_OPTIONS", "-Dlogback.configurationFile=" + file), "dev", "--port", "0"))
                .filteredOn(line -> line.contains("unknown-logger"))
                .singleElement()
                .satisfies(line ->
                        assertThat(new JsonObject(line).getString("name")).isEqualTo("io.rtmlocks.admin"));
    }

    @Test
    void onMacOs_nothingWarnsAboutDns() throws Exception {
        assertThat(logOfRun(Map.of("JAVA_TOOL_OPTIONS", "-Dos.name=Darwin"), "dev", "--port", "0"))
                .noneMatch(line -> line.contains("io.netty"));
    }

    /** Newer versions of Java print warnings about native code and {@code sun.misc.Unsafe}, which Netty and Hazelcast use. */
    @Test
    void cluster_logsNothingButJson() throws Exception {
        String port = String.valueOf(FreePorts.firstForDevNodes(2));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> withoutLauncher =
                new ArrayList<>(List.of("env", "-u", "JDK_JAVA_OPTIONS", java, "-Xmx1g", "-jar"));
        withoutLauncher.add(Path.of("target/rtm-locks.jar").toAbsolutePath().toString());

        assertThat(logOfRun(withoutLauncher, Map.of(), "dev", "--nodes", "2", "--port", port))
                .isNotEmpty()
                .noneMatch(line -> line.contains("init --new"))
                .allMatch(line -> new JsonObject(line).containsKey("level"));
    }

    @Test
    void textFormat_isOneReadableLinePerEvent() throws Exception {
        assertThat(logOfRun(Map.of("RTM_LOG_FORMAT", "text"), "serve"))
                .hasSize(6)
                .allMatch(line ->
                        line.matches("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d{3} INFO  [a-z].* event=.*"));
    }

    @Test
    void levelInFile_isApplied() throws Exception {
        Path file = Files.writeString(directory.resolve("my.yaml"), "log:\n  level: warn\n");

        assertThat(logOfRun(Map.of(), "serve", "-c", file.toString())).isEmpty();
    }

    private List<String> logOfRun(Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        return logOfRun(PackagedJar.command(), environment, arguments);
    }

    /** Starts the program, waits until it is ready, stops it, and returns its log. */
    private List<String> logOfRun(List<String> command, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        Path log = directory.resolve("standard-error.log");
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectError(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("RTM_"));
        if (List.of(arguments).contains("serve")) {
            builder.environment()
                    .putAll(TestSettings.variables(
                            directory.resolve("data"), Map.of("RTM_HTTP_PORT", "0", "RTM_MANAGEMENT_PORT", "0")));
        }
        builder.environment().put("RTM_HTTP_THREADS", NodeShape.THREADS);
        builder.environment().putAll(environment);
        Process process = builder.start();
        processes.add(process);
        String ready = process.inputReader(StandardCharsets.UTF_8).readLine();
        assertThat(ready)
                .as(Files.readString(log))
                .matches("ready http://\\S+ \\(management http://\\S+/health/ready\\)");
        process.destroy();
        assertThat(process.waitFor()).isEqualTo(ExitStatus.OK);
        return Files.readAllLines(log).stream()
                .filter(line -> !isAboutASlowMachine(line))
                .toList();
    }

    /** Vert.x warns when loading classes keeps an event loop busy for 2 s. From 5 s on, the text format adds a stack trace. */
    static boolean isAboutASlowMachine(String line) {
        return line.contains("BlockedThreadChecker") || line.startsWith("  | ");
    }
}
