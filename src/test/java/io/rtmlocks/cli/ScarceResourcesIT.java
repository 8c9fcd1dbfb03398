// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.shard.webhook.Receiver;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A single node under plain {@code java -jar} runs out of threads, file descriptors or heap, or nobody reads its log. It either goes on
 * correctly, or exits for its supervisor to restart it, and keeps what it has acknowledged.
 */
@Tag(Tags.PROCESS)
class ScarceResourcesIT {

    private static final int PARALLEL_WRITES = 16;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Map<String, String> settings = new HashMap<>();
    private List<String> prefix = List.of();
    private Path jar = PackagedJar.PATH;
    private Redirect log;
    private Process node;
    private ApiClient shop;
    private int port;
    private int managementPort;

    @BeforeEach
    void configure() throws IOException {
        port = FreePorts.one();
        managementPort = FreePorts.one();
        log = Redirect.appendTo(directory.resolve("log").toFile());
        shop = new ApiClient(port, ApiClient.token("shop", "*=*", "*=signOut"));
        settings.putAll(Map.of(
                "RTM_HTTP_PORT",
                String.valueOf(port),
                "RTM_MANAGEMENT_PORT",
                String.valueOf(managementPort),
                "RTM_HTTP_THREADS",
                NodeShape.THREADS,
                "RTM_AUTH_MODE",
                "jwt",
                "RTM_AUTH_HMAC_SECRET",
                ApiClient.SECRET));
    }

    @AfterEach
    void kill() throws InterruptedException {
        if (node != null) {
            node.destroyForcibly().waitFor();
        }
    }

    private void start(String... jvmArguments) throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(PackagedJar.javaCommand(jar, List.of(jvmArguments)));
        command.add("serve");
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectError(log);
        builder.environment().keySet().removeIf(name -> name.startsWith("RTM_"));
        builder.environment().putAll(TestSettings.variables(directory.resolve("data"), settings));
        node = builder.start();
        assertThat(node.inputReader(StandardCharsets.UTF_8).readLine()).startsWith("ready");
    }

    /** Changes a soft limit of the running node, as the same user. */
    private void limit(String resource, long value) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of("prlimit", "--pid", String.valueOf(node.pid()), "--" + resource + "=" + value + ":"));
        Programs.run(new ProcessBuilder(command));
    }

    private String takeLease(String lock) {
        JsonObject lease = JsonObject.of("lockName", lock, "seconds", 300, "create", true);
        return shop.post("channels/hall/leases", lease).expect(201).location();
    }

    private String logText() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    private int exitStatus() throws InterruptedException {
        assertThat(node.waitFor(1, TimeUnit.MINUTES)).as("the node has exited").isTrue();
        return node.exitValue();
    }

    private void assertExitsAndKeeps(String lease, String cause) throws IOException, InterruptedException {
        assertThat(exitStatus()).isEqualTo(ExitStatus.OUT_OF_MEMORY);
        assertThat(logText().lines()).anyMatch(line -> line.contains("node-failed") && line.contains(cause));
        start("-Xmx512m");
        shop.get(lease).expect(200);
    }

    /** The limit does not apply to root. */
    @Test
    @Tag(Tags.ROOT)
    void noThreadCanStart_nodeExitsAndKeepsItsLeases() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        jar = Files.copy(jar, directory.resolve("rtm-locks.jar"));
        prefix = List.of("setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups");
        start();
        String lease = takeLease("a");

        limit("nproc", 1);

        // The first scrapes each start a worker thread.
        try (Socket scrape = new Socket("127.0.0.1", managementPort)) {
            scrape.getOutputStream()
                    .write("GET /metrics HTTP/1.1\r\nHost: node\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            assertExitsAndKeeps(lease, "unable to create native thread");
        }
    }

    @Test
    void heapIsExhausted_nodeExitsAndKeepsItsLeases() throws Exception {
        settings.putAll(Map.of("RTM_LIMITS_STATE_BYTES", "10000000000", "RTM_LIMITS_WORK_PER_SECOND", "0"));
        start("-Xmx48m");
        String lease = takeLease("a");
        String items = JsonObject.of("data", JsonArray.of(JsonObject.of("key", "k", "value", "v".repeat(15_000))))
                .encode();

        for (int first = 0; node.isAlive(); first += PARALLEL_WRITES) {
            CompletableFuture<?>[] writes = IntStream.range(first, first + PARALLEL_WRITES)
                    .mapToObj(channel -> shop.start("PATCH", "channels/c" + channel + "/storage", items)
                            .handle((answer, failure) ->
                                    answer == null || answer.status() >= 500 ? null : answer.expect(200)))
                    .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(writes).join();
        }

        assertExitsAndKeeps(lease, "OutOfMemoryError");
    }

    @Test
    void noFileDescriptorIsLeft_nodeServesItsConnectionsAndRecovers() throws Exception {
        try (Receiver receiver = new Receiver()) {
            receiver.respondWith(
                    response -> response.putHeader("connection", "close").end());
            settings.putAll(Map.of(
                    "RTM_WEBHOOKS_SHOP_URL", receiver.url(),
                    "RTM_WEBHOOKS_SHOP_SECRET", Receiver.secret('a'),
                    "RTM_WEBHOOKS_SHOP_CHANNELS", "hall"));
            start();
            takeLease("a");
            awaitEventOf(receiver, "a");

            limit("nofile", 3);
            String lease;
            try (Socket unaccepted = new Socket("127.0.0.1", port)) {
                lease = takeLease("b");
                await().until(() -> logText().contains("webhook-failed"));
                limit("nofile", 1_000);

                unaccepted
                        .getOutputStream()
                        .write("GET /health/serving HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                assertThat(new String(unaccepted.getInputStream().readNBytes(12), StandardCharsets.UTF_8))
                        .endsWith("200");
            }

            awaitEventOf(receiver, "b");
            kill();
            start();
            shop.get(lease).expect(200);
        }
    }

    private static void awaitEventOf(Receiver receiver, String lock) {
        await().until(() ->
                receiver.requests().stream().anyMatch(each -> each.body().contains("\"lockName\":\"" + lock + "\"")));
    }

    /** A user's own configuration, which writes each line so often that a few hundred fill the pipe and the queue. */
    private void stallLog() throws IOException {
        StringBuilder appenders = new StringBuilder();
        StringBuilder references = new StringBuilder();
        for (int i = 0; i < 40; i++) {
            appenders.append("""
                    <appender name="A%d" class="ch.qos.logback.core.ConsoleAppender">
                      <target>System.err</target><encoder class="io.rtmlocks.telemetry.LogLines"/>
                    </appender>""".replace("%d", String.valueOf(i)));
            references.append("<appender-ref ref=\"A").append(i).append("\"/>");
        }
        Path file = Files.writeString(
                directory.resolve("logback.xml"),
                "<configuration>" + appenders + "<root level=\"WARN\">" + references + "</root></configuration>");
        log = Redirect.PIPE;
        start("-Dlogback.configurationFile=" + file);
        for (int i = 0; i < 150; i++) {
            assertThat(shop.post("users/u" + i + "/sign-out", JsonObject.of()).status())
                    .isLessThan(300);
        }
    }

    @Test
    void nobodyReadsTheLog_nodeServesAndCountsDroppedLines() throws Exception {
        stallLog();

        takeLease("a");
        assertThat(Scrape.of(managementPort).value("rtm_log_lines_dropped_total"))
                .isPositive();

        Programs.run("kill", String.valueOf(node.pid()));
        List<String> lines = node.errorReader(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines)
                .anyMatch(line -> line.contains("log-lines-dropped"))
                .last()
                .asString()
                .contains("\"drained\"");
    }

    @Test
    void nobodyReadsTheLog_nodeStillExits() throws Exception {
        stallLog();

        Programs.run("kill", String.valueOf(node.pid()));

        assertThat(exitStatus()).isEqualTo(ExitStatus.OK);
    }
}
