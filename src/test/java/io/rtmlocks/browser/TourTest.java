// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ReducedMotion;
import io.rtmlocks.harness.Tags;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guided tour runs to its end on a real node, and ends when the user closes it. */
@Tag(Tags.BROWSER)
class TourTest {

    @Test
    void tour_playsToItsEnd() {
        try (DemoPages pages = new DemoPages()) {
            NewContextOptions animated = new NewContextOptions().setReducedMotion(ReducedMotion.NO_PREFERENCE);
            Page page = pages.openDemoAt(pages.newWindow(animated), "/developers.html?tour=1&pace=0&ttl=10")
                    .page();

            Locator tour = page.locator("#tour");
            assertThat(tour).hasAttribute("data-done", "true");

            assertThat(page.locator("#paper")).containsText("saved by alice");
            assertThat(page.locator("#code")).containsText("carol setChannelMetadata refused (-12008)");
            PageChecks.takeScreenshot(page, "tour-end");
            tour.getByRole(AriaRole.BUTTON).click();
            assertThat(tour).isHidden();
        }
    }

    @Test
    void tour_stopsAndSaysSo_whenTheVisitorActsForAPerson() {
        try (DemoPages pages = new DemoPages()) {
            DemoPage demo =
                    pages.openDemoAt(pages.newWindow(new NewContextOptions()), "/developers.html?tour=1&pace=100");
            Locator tour = demo.page().locator("#tour");
            demo.click("bob", "Code of bob's calls");
            assertThat(tour).containsText("1 of 6");

            demo.click("bob", "Acquire");

            assertThat(tour).containsText("You have taken over");
            demo.expectText("bob", "Holds document");
            tour.getByText("Start again").click();
            assertThat(tour).containsText("1 of 6");
        }
    }

    @Test
    void tour_givesUp_ifAnotherWindowHasItsLock() {
        try (DemoPages pages = new DemoPages("lock.ttlMinSeconds", "2")) {
            DemoPage other = pages.openDemo("dave");
            other.click("dave", "Acquire");
            other.expectText("dave", "Holds document");

            Page page = pages.openPage(
                    pages.newWindow(new NewContextOptions()),
                    "/developers.html?tour=1&pace=0&channel=" + pages.channel());

            assertThat(page.locator("#tour")).containsText("The tour cannot go on");
        }
    }

    @Test
    void tour_coversNothing_andEndsOnRequest() {
        try (DemoPages pages = new DemoPages()) {
            DemoPage demo =
                    pages.openDemoAt(pages.newWindow(new NewContextOptions()), "/developers.html?tour=1&pace=100");
            Locator tour = demo.page().locator("#tour");
            assertThat(tour).containsText("1 of 6");
            for (int width : new int[] {360, 1440}) {
                demo.page().setViewportSize(width, 740);
                Object overlap = demo.page().evaluate("""
                        () => document.querySelector("#timeline").closest(".page").getBoundingClientRect().bottom
                          > document.querySelector("#tour").getBoundingClientRect().top + 1""");
                Assertions.assertThat(overlap).isEqualTo(false);
                assertThat(tour).isInViewport();
            }

            tour.getByRole(AriaRole.BUTTON, new Locator.GetByRoleOptions().setName("End the tour"))
                    .click();

            assertThat(tour).isHidden();
            assertThat(demo.page().locator("#take-tour")).isFocused();
            demo.click("bob", "Acquire");
            demo.expectText("bob", "Holds document");
        }
    }
}
