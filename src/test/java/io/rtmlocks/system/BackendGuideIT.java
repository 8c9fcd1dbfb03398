// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.docs.JavaExamples;
import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The code of leases.md and the examples in Python and PHP run against three durable nodes. The node that the backends try first is killed
 * while the shop has open orders, the import is running, and a PHP request waits there. Needs curl, jq, php-cli and python3-django.
 */
@Tag(Tags.EXTERNAL)
@Tag(Tags.PROCESS)
class BackendGuideIT {

    private static final int KILLED = 0;
    private static final int SURVIVOR = 1;

    private final List<NodeAddresses> nodes = NodeAddresses.onLoopback(3);

    private final ApiClient observer = new ApiClient(nodes.get(SURVIVOR).webPort(), ApiClient.token("support", "*=*"));
    private GuideShop shop;

    @TempDir
    private Path folder;

    BackendGuideIT() throws IOException {}

    @AfterEach
    void endPrograms() {
        shop.close();
    }

    @Test
    @Timeout(900)
    void backends_workThroughTheDeathOfANode() throws Exception {
        shop = new GuideShop(folder, nodes);
        try (ProcessCluster cluster = new ProcessCluster(nodes, folder, shop.nodeSettings())) {
            shop.python(
                    "from locks import call\nfor i in range(1, 9): assert call('PUT', f'channels/hall/locks/s{i}')[0] == 200");
            patiently().ignoreExceptions().until(() -> shop.orders().isEmpty());
            assertThat(shop.checkout("o1", "alice", "seat=s1&seat=s2")).isEqualTo(201);
            assertThat(shop.checkout("o2", "bob", "seat=s2&seat=s3")).isEqualTo(409);
            assertThat(shop.checkout("o3", "bob", "seat=s3&seat=s4")).isEqualTo(201);
            assertThat(shop.checkout("o4", "mallory", "seat=s6")).isEqualTo(201);
            assertThat(awaitLock("hall", "s1", lock -> true).getLong("endsInMs"))
                    .isBetween(1L, 900_000L);
            meddleAsABuyer();
            Process importer = shop.start(
                    GuideShop.PYTHON,
                    "-u",
                    "-c",
                    "import sys, importer\nimporter.import_document('7', sys.stdin, lambda row, token: print(token))");
            long importToken = saveBatch(importer);
            Process php = shop.start(
                    "php", "-r", "require 'document.php'; withDocument('7', function ($token) { echo $token; });");
            awaitLock("documents", "7", lock -> lock.getInteger("waiters") == 1);
            assertThat(shop.checkout("o5", "carol", "seat=s5", "seconds", "2")).isEqualTo(201);

            cluster.kill(KILLED);

            assertThat(saveBatch(importer)).isEqualTo(importToken);
            assertEditorSeesTheImport(cluster);
            importer.getOutputStream().close();
            assertThat(shop.output(importer)).isEmpty();
            assertThat(Long.parseLong(shop.output(php))).isGreaterThan(importToken);
            assertThat(awaitLock(
                                    "documents",
                                    "7",
                                    lock -> lock.getString("owner").isEmpty())
                            .getInteger("waiters"))
                    .isZero();
            assertImportNoticesALossDuringItsLastBatch();
            assertShopSellsOnlyWhatItHolds();
            assertBanTakesEverything(cluster);
            String take = JavaExamples.code(GuideShop.GUIDE, "sh", "curl");
            String commit = JavaExamples.code(GuideShop.GUIDE, "sh", "commit");
            assertThat(shop.output(shop.start("bash", "-euo", "pipefail", "-c", take + commit)))
                    .contains("\"intact\": true", "\"owner\":\"backend\"", "\"majorRevision\"");
        }
    }

    /** Eve tries to cancel Alice's order, and to make a seat pass for sold. */
    private void meddleAsABuyer() {
        ApiClient eve = new ApiClient(nodes.get(SURVIVOR).webPort(), ApiClient.token("eve", "hall=acquire,release"));
        postUntilDone(eve, "s7", "channels/hall/leases", JsonObject.of("lockName", "s7", "seconds", 1, "ref", "o1"));
        String lease = postUntilDone(eve, "s8", "channels/hall/leases", JsonObject.of("lockName", "s8", "seconds", 900))
                .location();
        postUntilDone(eve, "commit", lease + "/commit", JsonObject.of());

        assertThat(shop.post("back/o1", "", "user", "eve").statusCode()).isEqualTo(404);
        patiently()
                .untilAsserted(
                        () -> assertThat(shop.post("restocked", "").body()).contains("s7", "s8"));
    }

    private static ApiClient.Answer postUntilDone(ApiClient client, String key, String path, JsonObject body) {
        return patiently().until(() -> client.withKey(key).post(path, body), answer -> answer.status() < 300);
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
        postUntilDone(observer, "support", "channels/hall/locks/s4/revoke", JsonObject.of());
        for (String order : List.of("o1", "o1", "o3")) {
            assertThat(shop.post("paid/" + order, "").statusCode()).isEqualTo(200);
        }
        assertThat(shop.checkout("o6", "bob", "seat=s1")).isEqualTo(404);
        assertThat(shop.post("hold-ended", "{}").statusCode()).isEqualTo(403);
        patiently()
                .untilAsserted(() -> assertThat(shop.orders())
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

        shop.python("import moderation\nmoderation.ban('mallory')");

        assertThat(awaitLock("documents", "8", lock -> true).getString("owner")).isEmpty();
        assertThat(awaitLock("hall", "s6", lock -> true).getString("owner")).isEmpty();
        patiently().until(mallory::isClosed);
        ApiClient again = new ApiClient(nodes.get(2).webPort(), ApiClient.token("mallory", "*=*"));
        patiently().until(() -> again.get("channels/hall/locks").status() == 401);
        patiently().untilAsserted(() -> assertThat(shop.orders()).containsEntry("o4", "restocked"));
        assertThat(shop.post("restocked", "").body()).isEqualTo("[\"s3\", \"s4\", \"s5\", \"s6\", \"s7\", \"s8\"]");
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

    private void assertImportNoticesALossDuringItsLastBatch() throws IOException, InterruptedException {
        String program = """
                import importer, locks
                try:
                    importer.import_document('8', ['row'], lambda row, token: locks.call('POST', 'channels/documents/locks/8/revoke'))
                except RuntimeError as error:
                    print(error)
                """;
        assertThat(shop.output(shop.start(GuideShop.PYTHON, "-c", program))).contains("during the last batch");
    }

    /** @return the fencing token with which the import has saved one more batch */
    private long saveBatch(Process importer) throws IOException {
        importer.outputWriter(UTF_8).append("a row\n").flush();
        String line = importer.inputReader(UTF_8).readLine();
        assertThat(line).as(shop.log()).isNotNull();
        return Long.parseLong(line);
    }
}
