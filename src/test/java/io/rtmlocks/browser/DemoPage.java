// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.time.Duration;
import org.awaitility.Awaitility;

/** The demo page in one window. Tests find elements by role, label and text, as users do. */
record DemoPage(Page page) {

    static final String MOVE_BUTTON = "Move to another node";

    private static final String READY_SELECTOR = "html[data-ready=true]";

    /** Opens the demo in this tab, and waits until its users are logged in. */
    static DemoPage of(Page page) {
        page.waitForSelector(READY_SELECTOR);
        return new DemoPage(page);
    }

    void reload() {
        page.reload();
        page.waitForSelector(READY_SELECTOR);
    }

    Locator userPane(String name) {
        return page.getByRole(
                AriaRole.REGION, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    Locator lockCard(String name) {
        return page.getByRole(
                AriaRole.ARTICLE,
                new Page.GetByRoleOptions().setName("Lock " + name).setExact(true));
    }

    void click(String user, String buttonName) {
        button(user, buttonName).click();
    }

    Locator button(String user, String name) {
        return userPane(user)
                .getByRole(
                        AriaRole.BUTTON,
                        new Locator.GetByRoleOptions().setName(name).setExact(true));
    }

    /** Waits until the user's pane shows the text. */
    void expectText(String user, String text) {
        assertThat(userPane(user)).containsText(text);
    }

    /**
     * Waits until the user is online at the node. On a busy machine a node can be too slow for a login, so that the tab gives up or ends
     * up at another node. This then does what a person would do: it opens the tab again, or moves on.
     */
    void reachNode(String user, String node) {
        reachNode(user, node, () -> click(user, MOVE_BUTTON));
    }

    /** @param move presses {@link #MOVE_BUTTON} */
    void reachNode(String user, String node, Runnable move) {
        Awaitility.await(user + " online at " + node)
                .pollInSameThread()
                .atMost(Duration.ofMillis((long) Browsers.TIMEOUT_MS))
                .until(() -> {
                    String link = userPane(user).locator(".link").textContent();
                    if (link.contains("online at " + node)) {
                        return true;
                    }
                    if (link.contains("online at ")) {
                        move.run();
                    } else if (button(user, "Open tab").isVisible()) {
                        click(user, "Open tab");
                    }
                    return false;
                });
    }

    /** The timeline of the user's tab, latest entry first. */
    Locator events(String user) {
        return userPane(user).getByRole(AriaRole.LIST).last().getByRole(AriaRole.LISTITEM);
    }

    /** The fencing token on the lock's card. */
    String fencingTokenOf(String lock) {
        return lockCard(lock).getByRole(AriaRole.DEFINITION).first().textContent();
    }

    /** Waits until the lock's card shows the text. */
    void expectLockText(String lock, String text) {
        assertThat(lockCard(lock)).containsText(text);
    }
}
