// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The room of the front page, whose host is Alice. */
@Tag(Tags.BROWSER)
class RoomPageTest {

    private static Locator window(Page page, String person) {
        return page.locator(".window[aria-label='" + person + "’s room']");
    }

    private static void assertListed(Page page, String list, String... people) {
        assertThat(window(page, "Carol").getByLabel(list).locator(".name")).hasText(people);
    }

    private static void raiseHand(Page page, String person, String place) {
        window(page, person).getByText("Raise hand").click();
        assertThat(window(page, person)).containsText("Your hand is up, " + place + " in line.");
    }

    @Test
    void host_ordersAdmitsDropsAndMutes_alsoOnAPhone() throws IOException {
        try (DemoPages pages = new DemoPages()) {
            Page page = pages.openDemoAt(pages.newWindow(new NewContextOptions().setViewportSize(1440, 900)), "/")
                    .page();
            Locator host = window(page, "Alice");
            raiseHand(page, "Bob", "1st");
            raiseHand(page, "Carol", "2nd");
            raiseHand(page, "Alice", "3rd");
            assertListed(page, "On stage");

            host.getByLabel("Put Carol first").click();
            assertListed(page, "Raised hands", "Carol", "Bob", "Alice");
            host.getByLabel("Admit Bob").click();
            assertThat(window(page, "Bob")).containsText("You are speaking.");
            PageChecks.takeScreenshot(page, "room");
            assertThat(PageChecks.axeViolations(page)).isEqualTo(List.of());

            page.setViewportSize(360, 740);
            host.getByLabel("Admit Alice").click();
            assertListed(page, "On stage", "Bob", "Alice");
            host.getByLabel("Admit Carol").click();
            assertThat(host).containsText("The stage is full.");
            assertThat(page.locator("html")).hasJSProperty("scrollWidth", 360);
            PageChecks.takeScreenshot(page, "room-phone");

            host.getByLabel("Mute Bob").click();
            assertThat(window(page, "Bob")).containsText("Alice has muted you.");
            host.getByLabel("Drop Carol").click();
            assertThat(window(page, "Carol")).containsText("Alice has lowered your hand.");
            host.getByText("Leave the stage").click();
            assertListed(page, "On stage");
            assertListed(page, "Raised hands");
        }
    }
}
