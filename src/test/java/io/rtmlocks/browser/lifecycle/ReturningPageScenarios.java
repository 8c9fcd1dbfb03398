// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.QueuePlace;
import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.openqa.selenium.By;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.remote.RemoteWebDriver;

/**
 * Alice's page has a lock, for which Bob waits. A page that comes back keeps it, and one that does not gives it up soon: the same steps in
 * each browser.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tags.BROWSER)
abstract class ReturningPageScenarios {

    /** Only a test that fails waits for so long. */
    private static final Duration STEP_MAX = Duration.ofSeconds(60);

    /** For how long a page that is back is watched: what the previous page sent as it left may still be under way. */
    private static final Duration WATCH_TIME = Duration.ofSeconds(3);

    /** For locks that wait longer than {@link #STEP_MAX} for an owner that is offline, and not for one that left. */
    static final String LONG_TTL = "&ttl=200";

    /** The longest grace period and a longer ttl, for tests in which it does not matter how fast the next page loads. */
    private static final String[] LONG_GRACE = {"session.leaveGraceMs", "30000", "lock.ttlMinSeconds", "200"};

    private static final String CHANNEL = "room";
    private static final String LOCK_OF_FRAME = "seat";

    private final WebBrowser kind;
    RemoteWebDriver browser;
    private String firstWindow;
    RunningNode node;
    int port;
    AppSite site;
    private LocksClient bob;
    private CompletableFuture<Grant> bobsWait;

    String lock;

    ReturningPageScenarios(WebBrowser kind) {
        this.kind = kind;
    }

    /** The port at which pages reach the node. */
    int portForPages(RunningNode node) {
        return node.port();
    }

    @BeforeAll
    void start() throws IOException {
        browser = kind.start();
        firstWindow = browser.getWindowHandle();
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.quit();
        }
    }

    /** Windows are expensive, so one is used until a test closes it. A tab would not do: it may be in the background. */
    @BeforeEach
    void openWindow() {
        lock = "desk";
        if (browser.getWindowHandles().size() == 1) {
            browser.switchTo().window(firstWindow).switchTo().newWindow(WindowType.WINDOW);
        }
    }

    /** Each test has its own node and site, so its pages have a new origin with empty storage. */
    void startService(String... settings) {
        List<String> all = new ArrayList<>(List.of(
                "auth.mode", "jwt",
                "auth.hmacSecret", AppSite.SECRET,
                "http.allowedOrigins", "loopback",
                "session.heartbeatMs", "1000"));
        all.addAll(List.of(settings));
        node = RunningNode.with(all.toArray(String[]::new));
        port = portForPages(node);
        site = new AppSite(node.vertx(), port);
        bob = LocksClient.connect("ws://127.0.0.1:" + node.port(), "bob", AppSite.loginToken("bob"));
    }

    @AfterEach
    void stopService() {
        try {
            if (browser.getWindowHandles().size() > 1) {
                browser.get("about:blank");
            }
        } finally {
            bob.close();
            node.close();
        }
    }

    // What Alice's page shows, and Bob gets

    String urlOf(int sitePort, String parameters) {
        return "http://localhost:" + sitePort + "/page/one?lock=" + lock + parameters;
    }

    /** Opens Alice's page, and lets Bob wait for its lock. Returns what the page shows. */
    String openOwner(String url) {
        browser.get(url);
        return awaitLockAndRival();
    }

    private String awaitLockAndRival() {
        await().untilAsserted(() -> assertThat(stateOf("one")).matches("owner \\d+ CONNECTED"));
        letBobWait();
        return stateOf("one");
    }

    /** Returns when Bob is in the queue, or has the lock. */
    private void letBobWait() {
        CompletableFuture<QueuePlace> place = new CompletableFuture<>();
        bobsWait = bob.acquireAsync(CHANNEL, lock, AcquireOptions.CREATE.onWaiting(place::complete));
        CompletableFuture.anyOf(place, bobsWait).join();
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(STEP_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(WebBrowser.POLL_INTERVAL)
                .ignoreExceptions();
    }

    /** The fencing token and the state of the connection, as the page with this name shows them. */
    String stateOf(String page) {
        String script = "return document.getElementById(arguments[0]).textContent + ' ' + rtm.linkState";
        return String.valueOf(browser.executeScript(script, page));
    }

    /** The page shows the same fencing token, the service no longer waits for it to return, and Bob does not get the lock. */
    private void assertKeepsLock(String page, String state) {
        awaitState(page, state);
        await().during(WATCH_TIME).until(() -> !bobsWait.isDone());
        await().until(this::isOwnerOnline);
        awaitState(page, state);
    }

    private void awaitState(String page, String state) {
        await().failFast("Bob has the lock of page " + page, () -> bobsWait.isDone())
                .untilAsserted(() -> assertThat(stateOf(page)).isEqualTo(state));
    }

    private boolean isOwnerOnline() {
        return bob.request("getLock", Map.of("channel", CHANNEL, "only", lock))
                .join()
                .objects("locks")
                .get(0)
                .flag("ownerOnline");
    }

    void assertGivesLockUp() throws Exception {
        assertThat(bobsWait.get(STEP_MAX.toMillis(), TimeUnit.MILLISECONDS).lockName())
                .isEqualTo(lock);
    }

    // Pages that come back

    @Test
    void reload_keepsLock() {
        startService(LONG_GRACE);
        String state = openOwner(urlOf(site.port(), ""));

        browser.navigate().refresh();

        assertKeepsLock("one", state);
    }

    @Test
    void reloadOnSlowLine_keepsLock() {
        startService();
        NetworkLine lineToNode = NetworkLine.open(node.vertx(), port, 400);
        AppSite distantSite = new AppSite(node.vertx(), lineToNode.port());
        NetworkLine lineToSite = NetworkLine.open(node.vertx(), distantSite.port(), 400);
        String state = openOwner(urlOf(lineToSite.port(), LONG_TTL));

        browser.navigate().refresh();

        assertKeepsLock("one", state);
    }

    @Test
    void reloadOfSlowPage_keepsLock() {
        startService();
        site.setLoadMs(8000);
        String state = openOwner(urlOf(site.port(), LONG_TTL));
        // Longer than the default grace period, and far shorter than the one that the first load earns.
        site.setLoadMs(3000);

        browser.navigate().refresh();

        assertKeepsLock("one", state);
    }

    @Test
    void linkBackAndForward_keepLock() {
        startService(LONG_GRACE);
        String state = openOwner(urlOf(site.port(), ""));

        browser.findElement(By.id("same")).click();
        assertKeepsLock("two", state);
        browser.navigate().back();
        assertKeepsLock("one", state);
        browser.navigate().forward();
        assertKeepsLock("two", state);
    }

    @Test
    void reloadWithoutWebSocket_keepsLock() {
        startService(LONG_GRACE);
        String state = openOwner(urlOf(siteWithoutWebSocket().port(), ""));

        browser.navigate().refresh();

        assertKeepsLock("one", state);
    }

    private AppSite siteWithoutWebSocket() {
        ObstructingProxy proxy = new ObstructingProxy(node.vertx(), ObstructingProxy.Kind.REFUSES, node.port());
        return new AppSite(node.vertx(), proxy.port());
    }

    @Test
    void reloadInFrameOfOtherSite_keepsLock() {
        startService(LONG_GRACE);
        lock = LOCK_OF_FRAME;
        browser.get("http://127.0.0.1:" + site.port() + "/frame");
        browser.switchTo().frame(0);
        String state = awaitLockAndRival();

        browser.navigate().refresh();
        browser.switchTo().frame(0);

        assertKeepsLock("one", state);
    }

    /** Over HTTP, WebKit needs the longer ttl that lock-lifetime.md advises. */
    @Test
    void openDialog_keepsLock() throws Exception {
        startService("session.offlineAfterMs", "3000");
        boolean sendsNoPongs = kind == WebBrowser.WEBKIT && port != node.port();
        String state = openOwner(urlOf(site.port(), sendsNoPongs ? LONG_TTL : ""));
        bobsWait.cancel(true);

        browser.executeScript("setTimeout(() => alert('Saved'))");
        awaitLossOfSilentOwner();
        browser.switchTo().alert().accept();
        browser.executeAsyncScript("rtm.ping().finally(arguments[0])");
        letBobWait();

        assertKeepsLock("one", state);
    }

    /** Takes as long as an owner that is silent from now on keeps a lock. */
    private void awaitLossOfSilentOwner() throws Exception {
        NetworkLine line = NetworkLine.open(node.vertx(), node.port(), 0);
        LocksClient carol = LocksClient.connect("ws://127.0.0.1:" + line.port(), "carol", AppSite.loginToken("carol"));
        carol.acquire(CHANNEL, "silent", AcquireOptions.CREATE);
        line.fallSilent();
        bob.acquire(CHANNEL, "silent", AcquireOptions.CREATE);
        carol.closeAsync();
    }

    // Pages that leave

    @Test
    void closedTab_givesLockUp() throws Exception {
        startService();
        openOwner(urlOf(site.port(), LONG_TTL));

        browser.close();

        assertGivesLockUp();
    }

    @Test
    void closedTabWithoutWebSocket_givesLockUp() throws Exception {
        startService();
        openOwner(urlOf(siteWithoutWebSocket().port(), ""));

        browser.close();

        assertGivesLockUp();
    }

    @Test
    void linkToOtherSite_givesLockUp() throws Exception {
        startService();
        openOwner(urlOf(site.port(), LONG_TTL));

        browser.executeScript("location.href = arguments[0]", "http://127.0.0.1:" + site.port() + "/frame");

        assertGivesLockUp();
    }
}
