// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import io.rtmlocks.browser.Browsers;
import io.rtmlocks.config.Config;
import io.rtmlocks.docs.JavaExamples;
import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.RealTime;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSize;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The shop of the guides sells a hall on three durable nodes with default limits, from the seat map in a browser to the webhook. Meanwhile
 * one node is killed, and the one that the shop talks to is paused. Needs Chromium and python3-django.
 */
@Tag(Tags.BROWSER)
@Tag(Tags.EXTERNAL)
@Tag(Tags.PROCESS)
class OnSaleIT {

    private static final int SEATS = TestSize.of(200, 200, 2_000);
    private static final int BUYERS = 5 * SEATS;
    private static final int PAUSED = 0;
    private static final int KILLED = 1;
    private static final int STEADY = 2;

    /** Longer than the time for which a shard remembers a request without a key. */
    private static final Duration PAUSE = Duration.ofSeconds(12);

    private final List<NodeAddresses> nodes = NodeAddresses.onLoopback(3);
    private final ApiClient support = new ApiClient(nodes.get(STEADY).webPort(), ApiClient.token("support", "*=*"));

    @TempDir
    private Path folder;

    OnSaleIT() throws IOException {}

    @Test
    @Timeout(900)
    void hall_isSoldOnceThroughTheDeathAndThePauseOfANode() throws Exception {
        try (GuideShop shop = new GuideShop(folder, nodes);
                ProcessCluster cluster = new ProcessCluster(nodes, folder, settings(shop));
                BrowserContext window = Browsers.chromium().newContext()) {
            shop.python("""
                    from concurrent.futures import ThreadPoolExecutor
                    from locks import call
                    create = lambda i: call('PUT', f'channels/hall/locks/s{i}', {'maxHoldSeconds': 900, 'renewable': False})[0]
                    assert set(ThreadPoolExecutor(16).map(create, range(%s))) == {200}""".formatted(SEATS));
            patiently().ignoreExceptions().until(() -> shop.orders().isEmpty());
            TestClient editor = cluster.connect(STEADY);
            editor.callSuccessfully("login", "userId", "erin", "token", ApiClient.token("erin", "*=*"));
            long token = edit(editor, "minutes");
            Page page = openHall(window, shop);
            checkOutTwice(page, shop);

            long startNanos = System.nanoTime();
            sellHalf(0, shop, editor, () -> {
                cluster.kill(KILLED);
                cluster.restart(KILLED);
            });
            cluster.awaitReady(KILLED);
            JsonObject answers = sellHalf(1, shop, editor, () -> {
                cluster.signal(PAUSED, "STOP");
                RealTime.sleepMillis(PAUSE.toMillis());
                cluster.signal(PAUSED, "CONT");
            });
            System.out.println("The sale took " + Duration.ofNanos(System.nanoTime() - startNanos));

            shop.post("paid/ines-3", "");
            assertThat(page.locator("#yours")).isEmpty();
            assertThat(page.evaluate("[...ownStates].join()")).isEqualTo("yours,sold");
            assertThat(edit(editor, "minutes")).isEqualTo(token);
            assertAllAgreeWithTheJournal(shop, answers);
        }
    }

    private static Map<String, String> settings(GuideShop shop) {
        Map<String, String> settings = new HashMap<>(shop.nodeSettings());
        settings.put(
                "RTM_CLUSTER_SHARDS",
                String.valueOf(Config.of(Map.of()).cluster().shards()));
        settings.put("RTM_WEBHOOKS_SHOP_BATCH_SIZE", "100");
        settings.put("RTM_HTTP_ALLOWED_ORIGINS", "loopback");
        return settings;
    }

    private static ConditionFactory patiently() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(6))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250));
    }

    /** @return the fencing token, which stays the same while the editor has the lock */
    private static long edit(TestClient editor, String document) {
        return editor.callSuccessfully("acquireLock", "channel", "documents", "lockName", document, "create", true)
                .getLong("fencingToken");
    }

    private interface Fault {
        void inject() throws IOException, InterruptedException;
    }

    /**
     * Sells one half of the hall, with a fault after the first checkouts.
     *
     * @return the status of each checkout so far, by order
     */
    private static JsonObject sellHalf(int half, GuideShop shop, TestClient editor, Fault fault)
            throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<String>> sale =
                shop.send("sale", "half=%s&seats=%s&buyers=%s".formatted(half, SEATS, BUYERS / 2));
        awaitCheckouts(half * BUYERS / 2 + BUYERS / 100, shop, sale, editor);
        fault.inject();
        awaitCheckouts((half + 1) * BUYERS / 2, shop, sale, editor);
        assertThat(sale.join().statusCode()).as(shop.log()).isEqualTo(200);
        return new JsonObject(sale.join().body());
    }

    /** The editor takes and releases another lock all the while. */
    private static void awaitCheckouts(int count, GuideShop shop, CompletableFuture<?> sale, TestClient editor) {
        patiently().until(() -> {
            edit(editor, "agenda");
            editor.callSuccessfully("releaseLock", "channel", "documents", "lockName", "agenda");
            return sale.isDone() || new JsonObject(shop.post("progress", "").body()).getInteger("checkouts") >= count;
        });
    }

    private Page openHall(BrowserContext window, GuideShop shop) throws IOException {
        String node = "127.0.0.1:" + nodes.get(STEADY).webPort();
        Files.writeString(folder.resolve("hall.js"), Files.readString(Path.of("src/examples/browser/hall.js")));
        String payment = JavaExamples.code("src/docs/guides/leases.md", "js", "// payment.js");
        Files.writeString(folder.resolve("payment.js"), payment);
        Files.writeString(folder.resolve("locks.js"), """
                import RTM from "rtm-locks";
                export const rtm = new RTM({ url: "ws://%s/rtm", userId: "ines", token: "%s" });
                """.formatted(
                        node, ApiClient.token("ines", "hall=subscribe,get,acquire,release")));
        Files.writeString(
                folder.resolve("hall.html"),
                Files.readString(Path.of("src/test/resources/shop/hall.html")).replace("NODE", "http://" + node));
        Page page = window.newPage();
        page.navigate(shop.url("page/hall.html"));
        return page;
    }

    /** Ines checks out from the open page, goes back, and checks out twice more. */
    private static void checkOutTwice(Page page, GuideShop shop) {
        assertThat(page.locator("#yours")).hasText("s0,s1");
        assertThat(page.locator("#minutes")).hasText("some");
        assertThat(shop.checkout("ines-1", "ines", "seat=s0&seat=s1")).isEqualTo(201);
        assertThat(page.locator("#minutes")).hasText("none");

        shop.post("back/ines-1", "", "user", "ines");
        assertThat(page.locator("#minutes")).hasText("some");
        assertThat(shop.checkout("ines-2", "ines", "seat=s0&seat=s1")).isEqualTo(201);
        assertThat(shop.checkout("ines-3", "ines", "seat=s0&seat=s1")).isEqualTo(201);
        assertThat(shop.checkout("omar-1", "omar", "seat=s0&seat=s1")).isEqualTo(409);
    }

    /** @param answers the status of each order's checkout */
    private void assertAllAgreeWithTheJournal(GuideShop shop, JsonObject answers) {
        List<JsonObject> holds = readJournal("/holds", "holds");
        Set<String> leased = refsOf(holds, hold -> hold.getString("owner").startsWith("buyer"));
        Map<Object, Set<String>> ordersByStatus = answers.stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getValue, Collectors.mapping(Map.Entry::getKey, Collectors.toSet())));
        assertThat(answers).hasSize(BUYERS);
        assertThat(ordersByStatus).containsOnlyKeys(201, 404, 409);
        assertThat(ordersByStatus.get(201)).hasSizeGreaterThan(SEATS * 49 / 100).isEqualTo(leased);
        assertThat(holds).extracting(hold -> hold.getString("lockName")).doesNotHaveDuplicates();

        Set<String> sold = shop.orders().entrySet().stream()
                .filter(order -> order.getValue().equals("sold"))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        assertThat(sold)
                .contains("ines-3")
                .isEqualTo(refsOf(holds, hold -> "COMMITTED".equals(hold.getString("cause"))));
        assertThat(shop.orders()).doesNotContainValue("to refund");

        List<JsonObject> events = readJournal("", "events");
        patiently()
                .untilAsserted(() -> assertThat(
                                new JsonArray(shop.post("events", "").body())
                                        .stream()
                                                .map(JsonObject.class::cast)
                                                .filter(event ->
                                                        !event.getString("type").equals("journal.started"))
                                                .toList())
                        .isEqualTo(events));
    }

    private static Set<String> refsOf(List<JsonObject> holds, Predicate<JsonObject> isMeant) {
        return holds.stream().filter(isMeant).map(hold -> hold.getString("ref")).collect(Collectors.toSet());
    }

    private List<JsonObject> readJournal(String path, String list) {
        List<JsonObject> all = new ArrayList<>();
        JsonObject page = JsonObject.of("cursor", "", "hasMore", true);
        while (page.getBoolean("hasMore")) {
            String next = "channels/hall/journal" + path + "?limit=1000&after=" + page.getString("cursor");
            page = patiently()
                    .until(() -> support.get(next), answer -> answer.status() == 200)
                    .json();
            page.getJsonArray(list).forEach(each -> all.add((JsonObject) each));
        }
        return all;
    }
}
