// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.rtmlocks.DevCluster;
import io.rtmlocks.Tags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The demo is accessible in both themes, by keyboard alone, on a narrow screen, with reduced motion, and without
 * internet access.
 */
@Tag(Tags.BROWSER)
class AccessibilityTest {

    @ParameterizedTest
    @EnumSource(names = {"LIGHT", "DARK"})
    void demo_hasNoSeriousAxeViolations(ColorScheme scheme) throws IOException {
        try (DemoPages pages = new DemoPages()) {
            DemoPage demo = pages.openDemo(new NewContextOptions().setColorScheme(scheme), "alice", "bob", "carol");
            showEveryLockState(demo);
            Page page = demo.page();
            assertThat(page.locator("#timeline rect.bar.wait").first()).isVisible();
            PageChecks.takeScreenshot(page, "demo-" + scheme.name().toLowerCase(java.util.Locale.ROOT));

            assertThat(PageChecks.axeViolations(page)).isEqualTo(List.of());
        }
    }

    @Test
    void demoOfSeveralNodes_isAccessible() throws IOException {
        Browsers.chromium();
        try (DevCluster cluster = new DevCluster();
                DemoPages pages = new DemoPages(cluster)) {
            DemoPage demo = pages.openClusterDemo("alice", "bob", "carol");
            assertThat(demo.page().locator("#nodes")).isVisible();
            tabTo(demo.page(), "Move to another node");
            demo.reachNode("alice", "node-2", () -> demo.page().keyboard().press("Enter"));
            assertThat(demo.page().evaluate("document.activeElement.textContent"))
                    .isEqualTo("Move to another node");
            showEveryLockState(demo);
            PageChecks.takeScreenshot(demo.page(), "demo-nodes");
            assertThat(PageChecks.axeViolations(demo.page())).isEqualTo(List.of());

            DemoPage narrow = pages.openDemo(new NewContextOptions().setViewportSize(360, 740), "dave", "erin");
            PageChecks.takeScreenshot(narrow.page(), "demo-nodes-narrow");
            assertThat(narrow.page().evaluate("document.documentElement.scrollWidth"))
                    .isEqualTo(360);
        }
    }

    @Test
    void demoOfSingleNode_hidesNodes() {
        try (DemoPages pages = new DemoPages()) {
            DemoPage demo = pages.openDemo("alice");
            assertThat(demo.page().locator("#nodes")).isHidden();
            assertThat(demo.button("alice", "Move to another node")).hasCount(0);
            assertThat(demo.userPane("alice").locator(".link")).hasText("online");
        }
    }

    @Test
    void keyboard_acquiresAndReleasesLock() {
        try (DemoPages pages = new DemoPages()) {
            DemoPage demo = pages.openDemo("alice", "bob");
            Page page = demo.page();
            tabTo(page, "Acquire");
            page.keyboard().press("Enter");
            demo.expectText("alice", "Holds document");
            assertThat(page.evaluate("document.activeElement.textContent")).isEqualTo("Release");
            page.keyboard().press("Space");
            demo.expectText("bob", "alice released document");
        }
    }

    @Test
    void narrowScreen_needsNoHorizontalScrolling() {
        try (DemoPages pages = new DemoPages()) {
            NewContextOptions narrow =
                    new NewContextOptions().setViewportSize(360, 740).setReducedMotion(ReducedMotion.REDUCE);
            DemoPage demo = pages.openDemo(narrow, "alice", "bob", "carol");
            showEveryLockState(demo);
            PageChecks.takeScreenshot(demo.page(), "demo-narrow");
            assertThat(demo.page().evaluate("document.documentElement.scrollWidth"))
                    .isEqualTo(360);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {360, 1280})
    void longestNames_keepButtonsVisible(int width) {
        try (DemoPages pages = new DemoPages()) {
            String name = "W".repeat(64);
            DemoPage demo = pages.openDemo(new NewContextOptions().setViewportSize(width, 900), name, "bob");
            demo.page().getByLabel("Buttons act on").fill("L".repeat(64));
            demo.click(name, "Set");
            demo.click(name, "Acquire");
            demo.expectText(name, "Holds LLL");
            demo.click("bob", "Wait in line");
            demo.expectText("bob", "1st of 1 in line");
            PageChecks.takeScreenshot(demo.page(), "demo-long-" + width);

            assertThat(demo.page().evaluate("document.documentElement.scrollWidth"))
                    .isEqualTo(width);
            assertThat(demo.page().evaluate("""
                    () => [...document.querySelectorAll("button:not([hidden]), select, summary, .name")].filter((each) => {
                      const { left, right } = each.getBoundingClientRect();
                      return !each.closest("[hidden]") && !each.closest("svg") && (left < 0 || right > innerWidth);
                    }).map((each) => each.outerHTML)
                    """)).isEqualTo(List.of());
            assertThat(demo.userPane(name).locator(".name")).hasAttribute("title", name);
        }
    }

    /** WCAG 1.4.11: borders of form fields have a contrast ratio of 3 or more. */
    @ParameterizedTest
    @EnumSource(names = {"LIGHT", "DARK"})
    void fieldBorders_haveSufficientContrast(ColorScheme scheme) {
        try (DemoPages pages = new DemoPages()) {
            DemoPage demo = pages.openDemo(new NewContextOptions().setColorScheme(scheme), "alice");
            assertThat(demo.page().evaluate("""
                    () => {
                      const light = (colour) => {
                        const [r, g, b] = colour.match(/[\\d.]+/g).map((each) => each / 255)
                          .map((each) => (each <= 0.03928 ? each / 12.92 : ((each + 0.055) / 1.055) ** 2.4));
                        return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
                      };
                      return [...document.querySelectorAll("input:not([type=radio]), select, textarea")].filter((each) => {
                        const edge = light(getComputedStyle(each).borderTopColor);
                        const ground = light(getComputedStyle(each.closest(".card")).backgroundColor);
                        return Math.max(edge, ground) / Math.min(edge, ground) < 3;
                      }).length;
                    }
                    """)).isEqualTo(0);
        }
    }

    @Test
    void lockOwner_isAnnouncedToScreenReaders() {
        try (DemoPages pages = new DemoPages()) {
            DemoPage demo = pages.openDemo("alice", "bob");
            var announcement = demo.page().locator("#announcement");
            assertThat(announcement).hasText("");
            demo.click("alice", "Acquire");
            assertThat(announcement).hasText("alice holds document");
            demo.click("bob", "Wait in line");
            demo.expectText("bob", "1st of 1 in line");
            demo.click("alice", "Release");
            assertThat(announcement).hasText("bob: you hold document");
            demo.click("bob", "Release");
            assertThat(announcement).hasText("document is free");
        }
    }

    @Test
    void demo_requestsNoOtherHost() {
        try (DemoPages pages = new DemoPages()) {
            List<String> requestedUrls = new ArrayList<>();
            var window = pages.newWindow(new NewContextOptions());
            window.onRequest(request -> requestedUrls.add(request.url()));
            pages.openDemoAt(window, pages.demoPath("alice", "bob"));
            assertThat(requestedUrls)
                    .hasSizeGreaterThan(10)
                    .allSatisfy(url -> assertThat(url).startsWith(pages.url("/")));
        }
    }

    /** A lock with a queue, one kept for an offline owner, a free one, a refusal, and open code. */
    private static void showEveryLockState(DemoPage demo) {
        demo.click("alice", "Acquire");
        demo.expectText("alice", "Holds document");
        demo.click("bob", "Wait in line");
        demo.expectText("bob", "1st of 1 in line");
        demo.page().getByLabel("Buttons act on").fill("printer");
        demo.click("carol", "Set");
        demo.click("carol", "Acquire");
        demo.expectText("carol", "Holds printer");
        demo.click("alice", "Acquire");
        demo.expectText("alice", "(-14007)");
        demo.click("carol", "Pull the plug");
        demo.expectLockText("printer", "Offline: kept");
    }

    private static void tabTo(Page page, String text) {
        for (int i = 0; i < 60; i++) {
            page.keyboard().press("Tab");
            if (text.equals(page.evaluate("document.activeElement.textContent"))) {
                return;
            }
        }
        throw new AssertionError(text + " is not reached by Tab");
    }
}
