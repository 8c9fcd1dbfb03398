// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to a lock when its owner's page is reloaded, closed or duplicated, or loses the network. */
@Tag(Tags.BROWSER)
class PageLifecycleTest {

    private static final Duration TTL = Duration.ofSeconds(10);

    @Test
    void reloadedPage_keepsLockAndQueuePlace() {
        try (DemoPages pages = new DemoPages("session.leaveGraceMs", "30000", "lock.ttlMinSeconds", "200")) {
            DemoPage left = pages.openDemo("alice", "bob");
            DemoPage right = pages.openDemo("carol");
            left.queueBehindAlice("bob");
            String token = left.fencingTokenOf("document");
            right.click("carol", "Wait in line");
            right.expectText("carol", "2nd of 2 in line");

            left.reload();

            left.expectText("alice", "Holds document");
            assertThat(left.fencingTokenOf("document")).isEqualTo(token);
            left.expectText("bob", "1st of 2 in line");
            left.click("alice", "Release");
            left.expectText("bob", "Holds document");
        }
    }

    @Test
    void restartedNodeWithDataOnDisk_keepsLockAndQueuePlace(@TempDir Path data) {
        String[] settings = {"data.dir", data.toString(), "lock.ttlMinSeconds", "200"};
        try (DemoPages pages = new DemoPages(settings)) {
            DemoPage page = pages.openDemo("alice", "bob");
            page.queueBehindAlice("bob");
            String token = page.fencingTokenOf("document");

            pages.stopNodeNow();
            page.expectLockText("document", "Last known state");
            pages.startNewNode(settings);

            page.expectLockText("document", "Online: no time limit.");
            page.expectText("alice", "Holds document");
            page.expectText("bob", "1st of 1 in line");
            assertThat(page.fencingTokenOf("document")).isEqualTo(token);
            page.click("alice", "Release");
            page.expectText("bob", "Holds document");
        }
    }

    @Test
    void reloadedFrame_andReconnectWithinTtl_keepLockAndQueuePlace() {
        try (DemoPages pages = new DemoPages("session.leaveGraceMs", "30000", "lock.ttlMinSeconds", "200")) {
            DemoPage page = pages.openDemo("alice", "bob");
            page.queueBehindAlice("bob");
            String token = page.fencingTokenOf("document");

            page.click("alice", "Reload");
            page.click("bob", "Reload");

            page.expectText("alice", "Holds document");
            page.expectText("bob", "1st of 1 in line");

            page.click("alice", "Pull the plug");
            page.expectLockText("document", "Offline: kept");
            page.click("alice", "Plug in");

            page.expectLockText("document", "Online: no time limit.");
            page.expectText("alice", "Holds document");
            assertThat(page.fencingTokenOf("document")).isEqualTo(token);
        }
    }

    @Test
    void disconnectedOwner_losesLockAfterTtl() {
        try (DemoPages pages = new DemoPages()) {
            DemoPage page = pages.openDemo("alice", "bob");
            page.queueBehindAlice("bob");
            assertThat(page.lockCard("document")).hasAttribute("data-state", "held");

            Instant before = Instant.now();
            page.click("alice", "Pull the plug");

            assertThat(page.lockCard("document")).hasAttribute("data-state", "offline");
            page.expectLockText("document", "Held by alice");
            page.expectText("alice", "No longer trusts document");
            page.expectText("bob", "Holds document");
            assertThat(Duration.between(before, Instant.now())).isGreaterThanOrEqualTo(TTL);
            page.expectText("bob", "document expired: alice stayed offline");
        }
    }

    @Test
    void closedTab_freesLockBeforeTtl() {
        try (DemoPages pages = new DemoPages("lock.ttlMinSeconds", "200")) {
            DemoPage alice = pages.openDemo("alice");
            DemoPage bob = pages.openDemo("bob");
            alice.click("alice", "Acquire");
            alice.expectText("alice", "Holds document");
            bob.click("bob", "Wait in line");
            bob.expectText("bob", "1st of 1 in line");

            alice.page().close();

            bob.expectText("bob", "Holds document");
        }
    }

    @Test
    void duplicatedTab_isItsOwnSession() {
        try (DemoPages pages = new DemoPages()) {
            BrowserContext window = pages.newWindow(new NewContextOptions());
            DemoPage original = pages.openDemoAt(window, pages.demoPath("alice"));
            original.click("alice", "Acquire");
            original.expectText("alice", "Holds document");

            Page opened = window.waitForPage(() -> original.page().evaluate("() => void window.open(location.href)"));
            DemoPage copy = DemoPage.of(opened);

            copy.expectText("alice", "Does not want document");
            copy.click("alice", "Acquire");
            copy.expectText("alice", "(-14007)");
            original.expectText("alice", "Holds document");
            original.click("alice", "Release");
            original.expectText("alice", "alice released document");
            copy.click("alice", "Acquire");
            copy.expectText("alice", "Holds document");
        }
    }
}
