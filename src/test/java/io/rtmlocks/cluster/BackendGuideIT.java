// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.FreePorts;
import io.rtmlocks.Tags;
import io.rtmlocks.api.ApiClient;
import io.rtmlocks.docs.JavaExamples;
import io.rtmlocks.gateway.TestClient;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The code of use-the-http-api.md runs against three durable nodes. The node that the backends try first is killed while the shop has
 * open orders, the import is running, and a PHP request waits there. Needs curl, jq, php-cli and python3-django.
 */
@Tag(Tags.EXTERNAL)
@Tag(Tags.PROCESS)
class BackendGuideIT {

    private static final String GUIDE = "src/docs/guides/use-the-http-api.md";
    private static final String WEBHOOK_GUIDE = "src/docs/guides/journal-and-webhooks.md";
    private static final String PYTHON = "/usr/bin/python3";
    private static final String WEBHOOK_SECRET = "whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIz";
    private static final int KILLED = 0;
    private static final int SURVIVOR = 1;

    private final int shopPort = FreePorts.some(1).get(0);
    private final List<NodeAddresses> nodes = NodeAddresses.onLoopback(3);
    private final String token = ApiClient.token(
            "backend", "hall=set,acquire,release,remove,delegate", "documents=*", "reports=*", "*=signOut");
    private final ApiClient observer = new ApiClient(nodes.get(SURVIVOR).webPort(), ApiClient.token("support", "*=*"));
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Process> programs = new ArrayList<>();

    @TempDir
    private Path folder;

    BackendGuideIT() throws IOException {}

    @AfterEach
    void endPrograms() {
        programs.forEach(program -> program.destroyForcibly().onExit().join());
    }

    @Test
    @Timeout(900)
    void backends_workThroughTheDeathOfANode() throws Exception {
        copyCode();
        start(PYTHON, "server.py", String.valueOf(shopPort));
        try (ProcessCluster cluster = new ProcessCluster(nodes, folder, settings())) {
            python(
                    "from locks import call\nfor i in range(1, 7): assert call('PUT', f'channels/hall/locks/s{i}')[0] == 200");
            patiently().ignoreExceptions().until(() -> orders().isEmpty());
            assertThat(checkout("o1", "alice", "seat=s1&seat=s2")).isEqualTo(201);
            assertThat(checkout("o2", "bob", "seat=s2&seat=s3")).isEqualTo(409);
            assertThat(checkout("o3", "bob", "seat=s3&seat=s4")).isEqualTo(201);
            assertThat(checkout("o4", "mallory", "seat=s6")).isEqualTo(201);
            assertThat(awaitLock("hall", "s1", lock -> true).getLong("endsInMs"))
                    .isBetween(1L, 900_000L);
            Process importer = start(
                    PYTHON,
                    "-u",
                    "-c",
                    "import sys, importer\nimporter.import_document('7', sys.stdin, lambda row, token: print(token))");
            long importToken = saveBatch(importer);
            Process php = start(
                    "php", "-r", "require 'document.php'; withDocument('7', function ($token) { echo $token; });");
            awaitLock("documents", "7", lock -> lock.getInteger("waiters") == 1);
            assertThat(checkout("o5", "carol", "seat=s5", "seconds", "2")).isEqualTo(201);

            cluster.kill(KILLED);

            assertThat(saveBatch(importer)).isEqualTo(importToken);
            assertEditorSeesTheImport(cluster);
            importer.getOutputStream().close();
            assertThat(output(importer)).isEmpty();
            assertThat(Long.parseLong(output(php))).isGreaterThan(importToken);
            assertThat(awaitLock(
                                    "documents",
                                    "7",
                                    lock -> lock.getString("owner").isEmpty())
                            .getInteger("waiters"))
                    .isZero();
            assertShopSellsOnlyWhatItHolds();
            assertBanTakesEverything(cluster);
            assertThat(output(start("bash", "-euo", "pipefail", "-c", JavaExamples.code(GUIDE, "sh", "curl"))))
                    .contains("\"owner\":\"backend\"", "\"majorRevision\"");
        }
    }

    private Map<String, String> settings() {
        return Map.of(
                "RTM_DATA_DIR",
                folder.resolve("data").toString(),
                "RTM_AUTH_MODE",
                "jwt",
                "RTM_AUTH_HMAC_SECRET",
                ApiClient.SECRET,
                "RTM_WEBHOOKS_SHOP_URL",
                "http://127.0.0.1:" + shopPort + "/hold-ended",
                "RTM_WEBHOOKS_SHOP_SECRET",
                WEBHOOK_SECRET,
                "RTM_WEBHOOKS_SHOP_CHANNELS",
                "hall");
    }

    private void assertEditorSeesTheImport(ProcessCluster cluster) {
        TestClient editor = login(cluster, "erin");
        JsonObject reply = patiently()
                .until(
                        () -> editor.call("getLock", "channel", "documents"),
                        answer -> answer.getInteger("errorCode") == 0);
        assertThat(reply.getJsonArray("locks").getJsonObject(0).getString("note"))
                .isEqualTo("import is running");
    }

    private void assertShopSellsOnlyWhatItHolds() throws Exception {
        patiently()
                .until(() -> observer.withKey("support")
                                .post("channels/hall/locks/s4/revoke", null)
                                .status()
                        == 200);
        for (String order : List.of("o1", "o1", "o3")) {
            assertThat(post("paid/" + order, "").statusCode()).isEqualTo(200);
        }
        assertThat(checkout("o6", "bob", "seat=s1")).isEqualTo(404);
        assertThat(post("hold-ended", "{}").statusCode()).isEqualTo(403);
        patiently()
                .untilAsserted(() -> assertThat(orders())
                        .isEqualTo(Map.of("o1", "sold", "o3", "to refund", "o4", "held", "o5", "restocked")));
        awaitLock("hall", "s3", lock -> lock.getString("owner").isEmpty());
    }

    private void assertBanTakesEverything(ProcessCluster cluster) throws Exception {
        TestClient mallory = login(cluster, "mallory");
        patiently()
                .until(() -> mallory.call(
                                        "acquireLock",
                                        "channel",
                                        "documents",
                                        "lockName",
                                        "8",
                                        "create",
                                        true,
                                        "keepSeconds",
                                        900)
                                .getInteger("errorCode")
                        == 0);

        python("import moderation\nmoderation.ban('mallory')");

        assertThat(awaitLock("documents", "8", lock -> true).getString("owner")).isEmpty();
        assertThat(awaitLock("hall", "s6", lock -> true).getString("owner")).isEmpty();
        patiently().until(mallory::isClosed);
        ApiClient again = new ApiClient(nodes.get(2).webPort(), ApiClient.token("mallory", "*=*"));
        patiently().until(() -> again.get("channels/hall/locks").status() == 401);
        patiently().untilAsserted(() -> assertThat(orders()).containsEntry("o4", "restocked"));
        assertThat(post("restocked", "").body()).isEqualTo("[\"s3\", \"s4\", \"s5\", \"s6\"]");
    }

    private static TestClient login(ProcessCluster cluster, String user) {
        return patiently()
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(
                        () -> {
                            TestClient client = cluster.connect(SURVIVOR);
                            client.callSuccessfully(
                                    "login", "userId", user, "token", ApiClient.token(user, "documents=*"));
                            return client;
                        },
                        client -> true);
    }

    private static ConditionFactory patiently() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200));
    }

    private JsonObject awaitLock(String channel, String name, Predicate<JsonObject> condition) {
        return patiently()
                .until(
                        () -> observer.get("channels/" + channel + "/locks/" + name),
                        answer -> answer.status() == 200 && condition.test(answer.json()))
                .json();
    }

    // The shop

    private int checkout(String order, String user, String form, String... headers) throws Exception {
        List<String> all = new ArrayList<>(List.of(headers));
        all.addAll(List.of("user", user));
        return post("checkout/" + order, form, all.toArray(String[]::new)).statusCode();
    }

    private Map<String, Object> orders() throws Exception {
        return new JsonObject(post("orders", "").body()).getMap();
    }

    private HttpResponse<String> post(String path, String body, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + shopPort + "/" + path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    // Programs

    private void copyCode() throws IOException {
        for (String file : List.of(
                "locks.py", "shop.py", "webhooks.py", "importer.py", "moderation.py", "locks.php", "document.php")) {
            Files.writeString(
                    folder.resolve(file),
                    JavaExamples.code(GUIDE, file.endsWith(".py") ? "python" : "php", " " + file + "\n"));
        }
        Files.writeString(folder.resolve("hooks.py"), JavaExamples.code(WEBHOOK_GUIDE, "python", " hooks.py\n"));
        Files.copy(Path.of("src/test/resources/shop/stock.py"), folder.resolve("stock.py"));
        Files.copy(Path.of("src/test/resources/shop/server.py"), folder.resolve("server.py"));
        Files.copy(
                Path.of("src/test/resources/shop/models.py"),
                Files.createDirectory(folder.resolve("orders")).resolve("models.py"));
    }

    private Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("programs.log").toFile()));
        List<String> urls =
                nodes.stream().map(node -> "http://127.0.0.1:" + node.webPort()).toList();
        builder.environment().keySet().removeIf(name -> name.matches("(?i).*_proxy"));
        builder.environment()
                .putAll(Map.of(
                        "LOCK_NODES",
                        String.join(" ", urls),
                        "LOCK_NODE",
                        urls.get(SURVIVOR),
                        "LOCK_TOKEN",
                        token,
                        "WEBHOOK_SECRET",
                        WEBHOOK_SECRET));
        programs.add(builder.start());
        return programs.get(programs.size() - 1);
    }

    private void python(String code) throws Exception {
        assertThat(output(start(PYTHON, "-c", code))).isEmpty();
    }

    /** @return the fencing token with which the import has saved one more batch */
    private long saveBatch(Process importer) throws IOException {
        importer.outputWriter(UTF_8).append("a row\n").flush();
        String line = importer.inputReader(UTF_8).readLine();
        assertThat(line).as(Files.readString(folder.resolve("programs.log"))).isNotNull();
        return Long.parseLong(line);
    }

    private String output(Process program) throws Exception {
        String text = program.inputReader(UTF_8).lines().collect(Collectors.joining("\n"));
        assertThat(program.waitFor())
                .as(text + Files.readString(folder.resolve("programs.log")))
                .isZero();
        return text;
    }
}
