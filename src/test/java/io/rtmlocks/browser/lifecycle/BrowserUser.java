// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.ClientBuilder;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.RealTime;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.openqa.selenium.By;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.remote.RemoteWebDriver;

/**
 * A user who has a lock in one browser, and reloads, follows links, returns and leaves on lines of changing speed. Another user waits for
 * the lock all the time.
 */
public final class BrowserUser {

    private static final String CHANNEL = "room";
    private static final int FAST_MS = 20;
    private static final int ROUND_TRIP_MS_MAX = 800;
    private static final int LOAD_MS_MAX = 10_000;
    private static final int TRIPS_MAX = 6;

    /** So long a lock must stay with a page that is back. */
    private static final long STAYS_MS = 4_000;

    private static final long STEP_MS_MAX = 120_000;
    private static final long POLL_MS = 100;

    /** The next owner has the lock of a page that left after this time, or after what the page needs to load, with a margin. */
    private static final long LEAVE_MS = 3_000;

    private static final double SLOWER_LOAD = 1.5;

    private final String lock;
    private final Random random;
    private final TripReport report;
    private final Supplier<String> situation;
    private final AppSite site;
    private final NetworkLine lineToSite;
    private final List<NetworkLine> linesToNodes;
    private final LocksClient rival;
    private final RemoteWebDriver browser;
    private final String firstWindow;

    /** How long the page took until it had its lock. */
    private long openMs;

    /** Whether the window has been at the second page of the site. */
    private boolean hasSecond;

    private CompletableFuture<Grant> rivalsWait = new CompletableFuture<>();

    /** @param situation what is wrong with the service now; empty if nothing is */
    public BrowserUser(
            WebBrowser kind,
            Vertx vertx,
            List<SocketAddress> nodes,
            Random random,
            TripReport report,
            Supplier<String> situation)
            throws IOException {
        lock = kind.name().toLowerCase(Locale.ROOT);
        this.random = random;
        this.report = report;
        this.situation = situation;
        linesToNodes = nodes.stream()
                .map(node -> new NetworkLine(vertx, node, FAST_MS).open())
                .toList();
        site = AppSite.withOwnSdk(
                vertx, linesToNodes.stream().map(NetworkLine::port).toList());
        lineToSite = NetworkLine.to(site.port(), vertx, FAST_MS).open();
        ClientBuilder builder =
                LocksClient.builder(urlOf(nodes.get(0)), "rival").token(AppSite.loginToken("rival"));
        nodes.stream().skip(1).forEach(node -> builder.url(urlOf(node)));
        rival = builder.open();
        browser = kind.start();
        firstWindow = browser.getWindowHandle();
    }

    private static String urlOf(SocketAddress node) {
        return "ws://" + node.host() + ":" + node.port();
    }

    /** Goes on until this moment of {@link System#nanoTime}. */
    public void run(long endNanos) throws Exception {
        try {
            while (System.nanoTime() < endNanos) {
                try {
                    travelAndLeave(endNanos);
                } catch (TimeoutException e) {
                    System.out.printf("%s: %s%n", lock, e.getMessage());
                    report.onReturn("page without the lock for %d s".formatted(STEP_MS_MAX / 1_000), 1, 1);
                }
            }
        } finally {
            rival.closeAsync();
            browser.quit();
        }
    }

    private void travelAndLeave(long endNanos) throws Exception {
        openPage(FAST_MS + random.nextInt(ROUND_TRIP_MS_MAX - FAST_MS), random.nextInt(LOAD_MS_MAX));
        for (int trips = random.nextInt(TRIPS_MAX); trips >= 0 && System.nanoTime() < endNanos; trips--) {
            returnToPage();
        }
        openPage(FAST_MS, 0);
        leave();
    }

    /** Opens the page in a new window, and lets the rival wait for its lock. */
    private void openPage(int roundTripMs, int loadMs) throws Exception {
        lineToSite.setRoundTripMs(roundTripMs);
        linesToNodes.forEach(line -> line.setRoundTripMs(roundTripMs));
        site.setLoadMs(loadMs);
        letRivalRelease();
        for (String window : browser.getWindowHandles()) {
            if (!window.equals(firstWindow)) {
                browser.switchTo().window(window).close();
            }
        }
        browser.switchTo().window(firstWindow);
        browser.switchTo().newWindow(WindowType.WINDOW);
        hasSecond = false;
        long startNanos = System.nanoTime();
        browser.get("http://localhost:" + lineToSite.port() + "/page/one?lock=" + lock);
        awaitOwner();
        openMs = millisSince(startNanos);
        letRivalWait();
    }

    private void letRivalWait() {
        rivalsWait = rival.acquireAsync(CHANNEL, lock, AcquireOptions.CREATE);
    }

    /** Or stop to wait. */
    private void letRivalRelease() {
        if (!rivalsWait.cancel(true)) {
            rivalsWait.thenAccept(Grant::close);
        }
    }

    private String awaitOwner() throws Exception {
        long startNanos = System.nanoTime();
        while (!state().matches("owner \\d+ CONNECTED")) {
            if (millisSince(startNanos) > STEP_MS_MAX) {
                throw new TimeoutException("the page shows: " + state() + describe(situation.get(), ""));
            }
            RealTime.sleepMillis(POLL_MS);
        }
        return state();
    }

    private String state() {
        try {
            return String.valueOf(
                    browser.executeScript("return document.querySelector('p').textContent + ' ' + rtm.linkState"));
        } catch (WebDriverException e) {
            return "no page";
        }
    }

    private void returnToPage() throws Exception {
        String before = awaitOwner();
        String situationBefore = situation.get();
        String kind = travel();
        boolean isKept = staysOwner(before);
        report.onReturn(kind + describe(situationBefore, situation.get()), 1, isKept ? 0 : 1);
        if (!isKept) {
            letRivalRelease();
            awaitOwner();
            letRivalWait();
        }
    }

    /** Whether the page shows this state again, and for a while. */
    private boolean staysOwner(String state) throws InterruptedException {
        long startNanos = System.nanoTime();
        long sameSinceNanos = startNanos;
        while (millisSince(sameSinceNanos) < STAYS_MS) {
            if (rivalsWait.isDone() || millisSince(startNanos) > STEP_MS_MAX) {
                return false;
            }
            if (!state().equals(state)) {
                sameSinceNanos = System.nanoTime();
            }
            RealTime.sleepMillis(POLL_MS);
        }
        return true;
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    private static String describe(String before, String after) {
        String most = before.isEmpty() ? after : before;
        return most.isEmpty() ? "" : ", " + most;
    }

    /** Pages one and two of the site are the history of the window. */
    private String travel() {
        boolean isSecond = String.valueOf(browser.getCurrentUrl()).contains("/page/two");
        if (random.nextBoolean()) {
            browser.navigate().refresh();
            return "reload";
        }
        if (isSecond) {
            browser.navigate().back();
            return "Back";
        }
        if (hasSecond) {
            browser.navigate().forward();
            return "Forward";
        }
        hasSecond = true;
        browser.findElement(By.id("same")).click();
        return "link to a page of the site";
    }

    private void leave() throws Exception {
        String situationBefore = situation.get();
        boolean isClosed = random.nextBoolean();
        if (isClosed) {
            browser.close();
        } else {
            browser.get("http://127.0.0.1:" + site.port() + "/frame");
        }
        long leftNanos = System.nanoTime();
        rivalsWait.get(STEP_MS_MAX, TimeUnit.MILLISECONDS);
        long waitMs = millisSince(leftNanos);
        String kind = isClosed ? "closed tab" : "link to another site";
        String trouble = describe(situationBefore, situation.get());
        report.onWait(
                kind + trouble, waitMs, trouble.isEmpty() ? Math.max(LEAVE_MS, (long) (SLOWER_LOAD * openMs)) : 0);
    }
}
