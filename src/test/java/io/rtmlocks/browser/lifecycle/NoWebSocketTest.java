// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.QueuePlace;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.model.Times;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.remote.RemoteWebDriver;

/**
 * Pages behind proxies that let no WebSocket through get their locks, keep them over a reload and over a restart of the node, and hand them
 * over. There is one page behind each {@link ObstructingProxy}. {@code http-socket.test.js} checks how soon a page falls back to HTTP.
 */
@Tag(Tags.BROWSER)
class NoWebSocketTest {

    /** Only a test that fails waits for so long. */
    private static final Duration STEP_MAX = Duration.ofSeconds(60);

    private static final String OWNER = "owner \\d+ CONNECTED";

    @TempDir
    private Path data;

    private final Vertx vertx = Vertx.vertx();
    private final int nodePort = FreePorts.one();
    private final Map<ObstructingProxy.Kind, String> windows = new EnumMap<>(ObstructingProxy.Kind.class);
    private final Map<ObstructingProxy.Kind, String> states = new EnumMap<>(ObstructingProxy.Kind.class);
    private RunningNode node;
    private RemoteWebDriver browser;

    @BeforeEach
    void start() {
        node = startNode(Times.RELOAD_MILLIS_MAX);
    }

    private RunningNode startNode(int leaveGraceMs) {
        return RunningNode.with(
                "http.port",
                "" + nodePort,
                "data.dir",
                data.toString(),
                "auth.mode",
                "jwt",
                "auth.hmacSecret",
                AppSite.SECRET,
                "http.allowedOrigins",
                "loopback",
                "session.leaveGraceMs",
                "" + leaveGraceMs,
                "session.heartbeatMs",
                "1000",
                "session.offlineAfterMs",
                "3000");
    }

    @AfterEach
    void stop() {
        if (browser != null) {
            browser.quit();
        }
        node.close();
        Futures.await(vertx.close());
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(STEP_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(WebBrowser.POLL_INTERVAL)
                .ignoreExceptions();
    }

    private String state() {
        return String.valueOf(
                browser.executeScript("return document.querySelector('p').textContent + ' ' + rtm.linkState"));
    }

    private static String lockOf(ObstructingProxy.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private void open(ObstructingProxy.Kind kind) {
        AppSite site = new AppSite(vertx, new ObstructingProxy(vertx, kind, nodePort).port());
        browser.switchTo().newWindow(WindowType.WINDOW);
        windows.put(kind, browser.getWindowHandle());
        browser.get("http://localhost:" + site.port() + "/page/one?ttl=30&lock=" + lockOf(kind));
        await().until(() -> state().matches(OWNER));
        states.put(kind, state());
    }

    private void assertKeepsLock(ObstructingProxy.Kind kind) {
        await().untilAsserted(() -> assertThat(state()).as(lockOf(kind)).isEqualTo(states.get(kind)));
    }

    @Test
    void pagesBehindProxies_haveLocksLikeOthers() throws IOException {
        browser = WebBrowser.CHROMIUM.start();
        for (ObstructingProxy.Kind obstruction : ObstructingProxy.Kind.values()) {
            open(obstruction);
        }

        windows.forEach((obstruction, window) -> {
            browser.switchTo().window(window);
            browser.navigate().refresh();
            assertKeepsLock(obstruction);
        });

        node.close();
        node = startNode(Times.LEAVE_GRACE_MILLIS);
        windows.forEach((obstruction, window) -> {
            browser.switchTo().window(window);
            assertKeepsLock(obstruction);
        });

        try (LocksClient bob = LocksClient.connect("ws://127.0.0.1:" + nodePort, "bob", AppSite.loginToken("bob"))) {
            windows.forEach((obstruction, window) -> {
                CompletableFuture<QueuePlace> place = new CompletableFuture<>();
                CompletableFuture<Grant> grant =
                        bob.acquireAsync("room", lockOf(obstruction), AcquireOptions.CREATE.onWaiting(place::complete));
                place.join();
                browser.switchTo().window(window).close();
                assertThat(grant.orTimeout(STEP_MAX.toSeconds(), TimeUnit.SECONDS)
                                .join()
                                .lockName())
                        .isEqualTo(lockOf(obstruction));
            });
        }
    }
}
