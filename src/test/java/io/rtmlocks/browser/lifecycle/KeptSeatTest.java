// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.QueuePlace;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.remote.RemoteWebDriver;

/** Alice chooses a seat and leaves for a page of another site, to pay. Bob wants the same seat, and has a desk that Alice takes over. */
@Tag(Tags.BROWSER)
class KeptSeatTest {

    /** Only a test that fails waits for so long. */
    private static final Duration STEP_MAX = Duration.ofSeconds(60);

    /** Longer than the service waits for a page that left. */
    private static final Duration LEAVE_GRACE = Duration.ofSeconds(3);

    @TempDir
    private Path folder;

    private final Vertx vertx = Vertx.vertx();
    private RemoteWebDriver browser;
    private RunningNode node;

    @BeforeEach
    void start() {
        node = startNode(0);
    }

    @AfterEach
    void stop() {
        if (browser != null) {
            browser.quit();
        }
        node.close();
        Futures.await(vertx.close());
    }

    private RunningNode startNode(int port) {
        return RunningNode.with(
                "http.port",
                String.valueOf(port),
                "data.dir",
                folder.toString(),
                "cluster.shards",
                "1",
                "auth.mode",
                "jwt",
                "auth.hmacSecret",
                AppSite.SECRET,
                "http.allowedOrigins",
                "loopback");
    }

    @Test
    void seat_isKeptOverAVisitToAnotherSite_andARestartOfTheNode() throws Exception {
        browser = WebBrowser.CHROMIUM.start();
        int port = node.port();
        AppSite site = new AppSite(vertx, port);
        String seatPage = "http://localhost:" + site.port() + "/page/one?lock=seat&keep=600";
        browser.get(seatPage);
        long firstToken = awaitToken();

        browser.get("http://127.0.0.1:" + site.port() + "/slow.js");
        try (LocksClient bob = connectBob()) {
            assertWaits(waitOf(bob));
        }
        node.close();
        node = startNode(port);

        try (LocksClient bob = connectBob()) {
            CompletableFuture<Grant> bobsWait = waitOf(bob);
            assertWaits(bobsWait);
            browser.get(seatPage);
            assertThat(awaitToken()).isGreaterThanOrEqualTo(firstToken);
            assertThat(bobsWait).isNotDone();

            browser.executeScript("rtm.lock.releaseLock({ channel: 'room', lockName: 'seat' })");
            assertThat(bobsWait.get(STEP_MAX.toMillis(), TimeUnit.MILLISECONDS).lockName())
                    .isEqualTo("seat");
            assertSeesAndTakesOverDeskOf(bob);
        }
    }

    private void assertSeesAndTakesOverDeskOf(LocksClient bob) throws Exception {
        browser.executeScript("""
                window.seen = [];
                rtm.addEventListener("lock", ({ eventType, lockName, holders }) => {
                  if (eventType === "QUEUE" && lockName === "desk") seen.push(...holders.map(({ userId, note }) => `${userId} ${note}`));
                });
                rtm.subscribe("room", { withQueue: true });""");
        Grant desk = bob.acquire("room", "desk", AcquireOptions.CREATE.note("writes"));
        assertThat(desk.renew(AcquireOptions.EXISTING.note("reads"))).isTrue();
        awaitScript("return seen.includes('bob reads')");

        browser.executeScript("""
                const takeOver = { noticeSeconds: 1, reason: "We close." };
                rtm.lock.acquireLock({ channel: "room", lockName: "desk", retry: true, takeOver }).then(() => seen.push("taken over"));""");

        awaitScript("return seen.includes('taken over')");
        Awaitility.await().atMost(STEP_MAX).until(() -> desk.revocation().isPresent());
        assertThat(desk.revocation().orElseThrow().reason()).isEqualTo("We close.");
    }

    private void awaitScript(String condition) {
        Awaitility.await(condition).atMost(STEP_MAX).until(() -> Boolean.TRUE.equals(browser.executeScript(condition)));
    }

    private LocksClient connectBob() {
        return LocksClient.connect("ws://127.0.0.1:" + node.port(), "bob", AppSite.loginToken("bob"));
    }

    /** Returns when Bob is in the queue, or has the lock. */
    private static CompletableFuture<Grant> waitOf(LocksClient bob) {
        CompletableFuture<QueuePlace> place = new CompletableFuture<>();
        CompletableFuture<Grant> wait =
                bob.acquireAsync("room", "seat", AcquireOptions.EXISTING.onWaiting(place::complete));
        CompletableFuture.anyOf(place, wait).join();
        return wait;
    }

    private static void assertWaits(CompletableFuture<Grant> wait) {
        Awaitility.await().during(LEAVE_GRACE).atMost(STEP_MAX).until(() -> !wait.isDone());
    }

    private long awaitToken() {
        Awaitility.await()
                .atMost(STEP_MAX)
                .ignoreExceptions()
                .until(() -> stateOfPage().startsWith("owner "));
        return Long.parseLong(stateOfPage().substring("owner ".length()));
    }

    private String stateOfPage() {
        return browser.findElement(By.id("one")).getText();
    }
}
