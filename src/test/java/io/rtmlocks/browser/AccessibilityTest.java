// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ReducedMotion;
import io.rtmlocks.harness.Tags;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The demo is accessible in both themes, by keyboard alone, on a narrow screen, with reduced motion, and without
 * internet access.
 */
@Tag(Tags.BROWSER)
class AccessibilityTest {

    @Test
    void demo_hasNoSeriousAxeViolations_andVisibleFieldBorders_andFitsANarrowScreen() {
        try (DemoPages pages = new DemoPages("lock.ttlMinSeconds", "200")) {
            DemoPage demo = pages.openDemo("alice", "bob", "carol");
            demo.showEveryLockState();
            Page page = demo.page();
            assertThat(page.locator("#timeline rect.bar.wait").first()).isVisible();

            PageChecks.inBothThemes(page, "demo", () -> {
                assertThat(PageChecks.axeViolations(page)).isEqualTo(List.of());
                assertFieldBordersHaveContrast(demo);
            });

            page.setViewportSize(360, 740);
            page.emulateMedia(new Page.EmulateMediaOptions().setReducedMotion(ReducedMotion.REDUCE));
            assertThat(page.locator("html")).hasJSProperty("scrollWidth", 360);
            PageChecks.takeScreenshot(page, "demo-narrow");
        }
    }

    @Test
    void longestNames_keepButtonsVisible() {
        try (DemoPages pages = new DemoPages()) {
            String name = "W".repeat(64);
            DemoPage demo = pages.openDemo(name, "bob");
            demo.page().getByLabel("Buttons act on").fill("L".repeat(64));
            demo.click(name, "Set");
            demo.click(name, "Acquire");
            demo.expectText(name, "Holds LLL");
            demo.click("bob", "Wait in line");
            demo.expectText("bob", "1st of 1 in line");
            assertThat(demo.userPane(name).locator(".name")).hasAttribute("title", name);

            for (int width : new int[] {1280, 360}) {
                demo.page().setViewportSize(width, 900);
                assertThat(demo.page().locator("html")).hasJSProperty("scrollWidth", width);
                PageChecks.takeScreenshot(demo.page(), "demo-long-" + width);
                assertThat(demo.page().evaluate("""
                        () => [...document.querySelectorAll("button:not([hidden]), select, summary, .name")].filter((each) => {
                          const { left, right } = each.getBoundingClientRect();
                          return !each.closest("[hidden]") && !each.closest("svg") && (left < 0 || right > innerWidth);
                        }).map((each) => each.outerHTML)
                        """)).isEqualTo(List.of());
            }
        }
    }

    @Test
    void keyboard_acquiresAndReleasesLock_andItsOwnerIsAnnouncedToScreenReaders() {
        try (DemoPages pages = new DemoPages()) {
            DemoPage demo = pages.openDemo("alice", "bob");
            Page page = demo.page();
            Locator announcement = page.locator("#announcement");
            assertThat(announcement).hasText("");

            demo.tabTo("Acquire");
            page.keyboard().press("Enter");
            demo.expectText("alice", "Holds document");
            assertThat(announcement).hasText("alice holds document");
            assertThat(page.evaluate("document.activeElement.textContent")).isEqualTo("Release");
            // A real click would take the focus away from Alice's button.
            demo.button("bob", "Wait in line").dispatchEvent("click");
            demo.expectText("bob", "1st of 1 in line");

            page.keyboard().press("Space");
            demo.expectText("bob", "alice released document");
            assertThat(announcement).hasText("bob: you hold document");
            demo.click("bob", "Release");
            assertThat(announcement).hasText("document is free");
        }
    }

    @Test
    void demoOfSingleNode_hidesNodes_andRequestsNoOtherHost() {
        try (DemoPages pages = new DemoPages()) {
            List<String> requestedUrls = new ArrayList<>();
            var window = pages.newWindow(new NewContextOptions());
            window.onRequest(request -> requestedUrls.add(request.url()));
            DemoPage demo = pages.openDemoAt(window, pages.demoPath("alice", "bob"));

            assertThat(demo.page().locator("#nodes")).isHidden();
            assertThat(demo.button("alice", DemoPage.MOVE_BUTTON)).hasCount(0);
            assertThat(demo.userPane("alice").locator(".link")).hasText("online");
            assertThat(requestedUrls)
                    .hasSizeGreaterThan(10)
                    .allSatisfy(url -> assertThat(url).startsWith(pages.url("/")));
        }
    }

    /** WCAG 1.4.11: borders of form fields have a contrast ratio of 3 or more. */
    private static void assertFieldBordersHaveContrast(DemoPage demo) {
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
