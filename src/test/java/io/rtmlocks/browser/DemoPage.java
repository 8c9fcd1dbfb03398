// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.util.List;

/** The demo page in one window. Tests find elements by role, label and text, as users do. */
record DemoPage(Page page) {

    static final String MOVE_BUTTON = "Move to another node";

    private static final List<String> ORDINALS = List.of("1st", "2nd");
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

    /** Moves the user to another node, which must be the given one. */
    void move(String user, String expectedNode) {
        click(user, MOVE_BUTTON);
        expectText(user, "online at " + expectedNode);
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

    /** Alice acquires the document, and one or two others wait for it in this order. */
    void queueBehindAlice(String... waiters) {
        click("alice", "Acquire");
        expectText("alice", "Holds document");
        for (int place = 1; place <= waiters.length; place++) {
            click(waiters[place - 1], "Wait in line");
            expectText(waiters[place - 1], "%s of %s in line".formatted(ORDINALS.get(place - 1), place));
        }
    }

    /** A lock with a queue, one kept for an offline owner, a free one, a refusal, and open code. */
    void showEveryLockState() {
        queueBehindAlice("bob");
        page.getByLabel("Buttons act on").fill("printer");
        click("carol", "Set");
        click("carol", "Acquire");
        expectText("carol", "Holds printer");
        click("alice", "Acquire");
        expectText("alice", "(-14007)");
        click("carol", "Pull the plug");
        expectLockText("printer", "Offline: kept");
    }

    void tabTo(String text) {
        for (int i = 0; i < 60; i++) {
            page.keyboard().press("Tab");
            if (text.equals(page.evaluate("document.activeElement.textContent"))) {
                return;
            }
        }
        throw new AssertionError(text + " is not reached by Tab");
    }
}
