// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Tags;
import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.QueuePlace;
import io.rtmlocks.gateway.RunningNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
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
import org.junit.jupiter.api.TestInfo;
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
abstract class ReturningPageTests {

    /** Only a test that fails waits for so long. */
    private static final Duration STEP_MAX = Duration.ofSeconds(60);

    /** Longer than the service waits for a page that left. */
    private static final Duration LEAVE_GRACE = Duration.ofSeconds(3);

    /** For locks that wait longer than {@link #STEP_MAX} for an owner that is offline, and not for one that left. */
    private static final String LONG_TTL = "&ttl=200";

    private static final String CHANNEL = "room";
    private static final String LOCK_OF_FRAME = "seat";

    private final WebBrowser kind;
    private RemoteWebDriver browser;
    private String firstWindow;
    private RunningNode node;
    private int port;
    private AppSite site;
    private LocksClient bob;
    private CompletableFuture<Grant> bobsWait;

    /** Each test has its own: a lock keeps the ttl with which a page has made it. */
    private String lock;

    ReturningPageTests(WebBrowser kind) {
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
        node = RunningNode.with(
                "auth.mode", "jwt",
                "auth.hmacSecret", AppSite.SECRET,
                "http.allowedOrigins", "loopback",
                "session.heartbeatMs", "1000",
                "session.offlineAfterMs", "3000");
        port = portForPages(node);
        site = new AppSite(node.vertx(), port);
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.quit();
        }
        if (node != null) {
            node.close();
        }
    }

    /** A new tab may be in the background, where the user does not see its page. */
    @BeforeEach
    void openWindow(TestInfo test) {
        lock = test.getTestMethod().orElseThrow().getName();
        browser.switchTo().newWindow(WindowType.WINDOW);
        bob = LocksClient.connect("ws://127.0.0.1:" + node.port(), "bob", AppSite.loginToken("bob"));
    }

    @AfterEach
    void closeWindow() {
        site.setLoadMs(0);
        bob.close();
        for (String window : browser.getWindowHandles()) {
            if (!window.equals(firstWindow)) {
                browser.switchTo().window(window).close();
            }
        }
        browser.switchTo().window(firstWindow);
    }

    // What Alice's page shows, and Bob gets

    private String urlOf(int sitePort, String parameters) {
        return "http://localhost:" + sitePort + "/page/one?lock=" + lock + parameters;
    }

    /** Opens Alice's page, and lets Bob wait for its lock. Returns what the page shows. */
    private String openOwner(String url) {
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

    private static ConditionFactory await() {
        return Awaitility.await().atMost(STEP_MAX).ignoreExceptions();
    }

    /** The fencing token and the state of the connection, as the page with this name shows them. */
    private String stateOf(String page) {
        String script = "return document.getElementById(arguments[0]).textContent + ' ' + rtm.linkState";
        return String.valueOf(browser.executeScript(script, page));
    }

    /** The page shows the same fencing token, also when the service has stopped to wait for a page that left. Bob never gets one. */
    private void assertKeepsLock(String page, String state) {
        await().failFast("Bob has the lock of page " + page, () -> bobsWait.isDone())
                .during(LEAVE_GRACE)
                .untilAsserted(() -> assertThat(stateOf(page)).isEqualTo(state));
    }

    private void assertGivesLockUp() throws Exception {
        assertThat(bobsWait.get(STEP_MAX.toMillis(), TimeUnit.MILLISECONDS).lockName())
                .isEqualTo(lock);
    }

    // Pages that come back

    @Test
    void reload_keepsLock() {
        String state = openOwner(urlOf(site.port(), ""));

        browser.navigate().refresh();

        assertKeepsLock("one", state);
    }

    @Test
    void reloadOnSlowLine_keepsLock() {
        NetworkLine lineToNode = NetworkLine.to(port, node.vertx(), 400).open();
        AppSite distantSite = new AppSite(node.vertx(), lineToNode.port());
        NetworkLine lineToSite =
                NetworkLine.to(distantSite.port(), node.vertx(), 400).open();
        String state = openOwner(urlOf(lineToSite.port(), ""));

        browser.navigate().refresh();

        assertKeepsLock("one", state);
    }

    @Test
    void reloadOfSlowPage_keepsLock() {
        site.setLoadMs(5000);
        String state = openOwner(urlOf(site.port(), ""));

        browser.navigate().refresh();

        assertKeepsLock("one", state);
    }

    @Test
    void linkBackAndForward_keepLock() {
        String state = openOwner(urlOf(site.port(), ""));

        browser.findElement(By.id("same")).click();
        assertKeepsLock("two", state);
        browser.navigate().back();
        assertKeepsLock("one", state);
        browser.navigate().forward();
        assertKeepsLock("two", state);
    }

    @Test
    void reloadInFrameOfOtherSite_keepsLock() {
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
        NetworkLine line = NetworkLine.to(node.port(), node.vertx(), 0).open();
        LocksClient carol = LocksClient.connect("ws://127.0.0.1:" + line.port(), "carol", AppSite.loginToken("carol"));
        carol.acquire(CHANNEL, "silent", AcquireOptions.CREATE);
        line.fallSilent();
        bob.acquire(CHANNEL, "silent", AcquireOptions.CREATE);
        carol.closeAsync();
    }

    // Pages that leave

    @Test
    void closedTab_givesLockUp() throws Exception {
        openOwner(urlOf(site.port(), LONG_TTL));

        browser.close();

        assertGivesLockUp();
    }

    @Test
    void linkToOtherSite_givesLockUp() throws Exception {
        openOwner(urlOf(site.port(), LONG_TTL));

        browser.executeScript("location.href = arguments[0]", "http://127.0.0.1:" + site.port() + "/frame");

        assertGivesLockUp();
    }

    @Test
    void pageReplacedByScript_givesLockUp() throws Exception {
        openOwner(urlOf(site.port(), LONG_TTL + "&script=turbo.js"));

        browser.findElement(By.id("other")).click();
        await().untilAsserted(() -> assertThat(stateOf("two")).startsWith("owner"));

        assertGivesLockUp();
    }

    // What fails for a while

    @Test
    void tokenEndpointFailingForSeconds_delaysLock() {
        site.failTokenRequestsFor(5000);

        openOwner(urlOf(site.port(), ""));
    }

    @Test
    void pageOpenedBeforeNode_getsLock() {
        NetworkLine line = NetworkLine.to(port, node.vertx(), 0);
        AppSite earlySite = AppSite.withOwnSdk(node.vertx(), List.of(line.port()));
        line.openAfter(12_000);

        openOwner(urlOf(earlySite.port(), ""));

        await().untilAsserted(() ->
                assertThat(browser.findElement(By.id("owners")).getText()).contains("\"" + lock + "\":\"alice\""));
    }
}
