// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Keyboard;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.js.ExampleApp;
import io.vertx.core.Vertx;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The examples for React in the manual, on a real node, as users see them in browser windows of their own. */
@Tag(Tags.BROWSER)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HookExamplesTest {

    private static final int ROUND_TRIP_MILLIS = 300;

    private final DemoPages pages = new DemoPages("http.allowedOrigins", "loopback");
    private final int port = URI.create(pages.url("")).getPort();
    private final Vertx vertx = Vertx.vertx();
    private Map<String, String> app = Map.of();

    @BeforeAll
    void compile(@TempDir Path directory) throws Exception {
        app = ExampleApp.compiledInto(directory);
    }

    @AfterEach
    void closeWindows() {
        pages.closeWindows();
    }

    @AfterAll
    void close() {
        pages.close();
        vertx.close().await();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Editor.jsx", "Profile.jsx", "Field.jsx", "Card.jsx"})
    void example_isShort(String name) throws Exception {
        Assertions.assertThat(ExampleApp.examples().get(name).lines()).hasSizeLessThan(25);
    }

    @Test
    void form_losesNoCharacterOnASlowLine() {
        NetworkLine line = NetworkLine.open(vertx, port, ROUND_TRIP_MILLIS);
        Page alice = open("alice", line.port(), "form", Map.of("form", "address"));
        Page bob = open("bob", port, "form", Map.of("form", "address"));

        alice.getByLabel("street").click();
        alice.keyboard().type("12 High Street", new Keyboard.TypeOptions().setDelay(ROUND_TRIP_MILLIS / 4.0));
        alice.keyboard().press("Tab");
        alice.keyboard().type("Oxford");
        alice.keyboard().press("Tab");
        alice.keyboard().type("England");

        assertThat(bob.getByLabel("street")).hasValue("12 High Street");
        assertThat(bob.getByLabel("city")).hasValue("Oxford");
        assertThat(bob.locator("label").last()).containsText("alice is editing");
        assertThat(bob.getByLabel("country")).not().isEditable();
        assertThat(bob.getByLabel("street")).isEditable();
        alice.keyboard().type(", UK");
        alice.keyboard().press("Shift+Tab");
        alice.keyboard().press("End");
        alice.keyboard().type("shire");
        alice.getByLabel("city").blur();
        assertThat(bob.getByLabel("country")).hasValue("England, UK");
        assertThat(bob.getByLabel("city")).hasValue("Oxfordshire");
        assertThat(alice.getByLabel("city")).hasValue("Oxfordshire");
    }

    @Test
    void form_keepsWhatIsTypedDuringAnOutage_andSavesItInFull() {
        NetworkLine line = NetworkLine.open(vertx, port, 0);
        Page alice = open("alice", line.port(), "form", Map.of("form", "delivery"));
        Page bob = open("bob", port, "form", Map.of("form", "delivery"));
        alice.getByLabel("street").fill("Room 1");
        assertThat(bob.locator("em")).hasText("alice is editing");

        line.fallSilent();
        alice.keyboard().type("234");
        assertThat(bob.locator("em")).hasCount(0);
        alice.keyboard().type(" upstairs");

        assertThat(alice.getByLabel("street")).hasValue("Room 1234 upstairs");
        line.restore();
        assertThat(bob.locator("em")).hasText("alice is editing");
        alice.getByLabel("street").blur();
        assertThat(bob.getByLabel("street")).hasValue("Room 1234 upstairs");
    }

    @Test
    void form_keepsADraftOfAnOldValue_andDoesNotSaveIt() {
        Page alice = open("alice", port, "form", Map.of("form", "invoice"));
        Page bob = open("bob", port, "form", Map.of("form", "invoice"));
        assertThat(alice.getByLabel("city")).isEditable();
        alice.evaluate("async () => void await (await import('/app/locks.js')).rtm.unsubscribe('invoice')");
        bob.getByLabel("city").fill("Leeds");
        assertThat(alice.locator("em")).hasText("bob is editing");
        bob.getByLabel("city").blur();
        assertThat(alice.locator("em")).hasCount(0);

        alice.getByLabel("city")
                .evaluate("(input) => (input.focus(), document.execCommand('insertText', false, 'York'))");

        assertThat(alice.locator("span")).containsText("Not saved: York");
        assertThat(alice.locator("input").nth(1)).hasValue("Leeds");
        assertThat(bob.getByLabel("city")).hasValue("Leeds");
    }

    @Test
    void profile_isStoredOnlyByItsButton_andKeepsADraft() {
        Page alice = open("alice", port, "profile", Map.of("id", "alice"));
        for (String text : List.of("First", "Second")) {
            alice.locator("textarea").fill(text);
            alice.locator("form > button").click();
            assertThat(alice.locator("form > button")).isDisabled();
            assertEditing(alice, text);
        }
        alice.locator("textarea").press("x");
        alice.locator("textarea").press("Backspace");
        alice.locator("textarea").fill("Never saved");
        Page bob = open("bob", port, "profile", Map.of("id", "alice"));
        assertThat(bob.getByRole(AriaRole.STATUS)).containsText("alice is editing.");
        assertThat(bob.locator("textarea")).hasValue("Second");

        revoke(alice, "profiles", "alice");
        assertEditing(bob, "Second");
        bob.locator("textarea").fill("By Bob");
        bob.locator("form > button").click();
        assertThat(bob.locator("form > button")).isDisabled();
        revoke(bob, "profiles", "alice");

        assertThat(alice.locator("[part=draft-text]")).hasText("Never saved");
        assertEditing(alice, "By Bob");
    }

    private static void revoke(Page page, String channel, String lockName) {
        page.evaluate(
                "async (lock) => void await (await import('/app/locks.js')).rtm.lock.revokeLock(lock)",
                Map.of("channel", channel, "lockName", lockName));
    }

    @Test
    void card_isLockedWhileItIsDragged() {
        Page alice = open("alice", port, "board", Map.of());
        Page bob = open("bob", port, "board", Map.of());

        alice.locator("article").hover();
        alice.mouse().down();
        assertThat(bob.locator("article")).containsText("alice is moving it");
        bob.locator("article").dragTo(bob.locator("[data-column=done]"));
        assertThat(bob.locator("[data-column=todo] article")).containsText("alice is moving it");
        alice.locator("[data-column=done]").hover();
        alice.mouse().up();

        assertThat(bob.locator("[data-column=done] article")).hasText("task");
    }

    @Test
    void editor_savesBeforeATakeOver_andMovesToAnotherTab() {
        Page alice = open("alice", port, "editor", Map.of("id", "minutes"));
        alice.locator("textarea").fill("First line.");
        Page bob = open("bob", port, "editor", Map.of("id", "minutes"));
        assertThat(bob.locator("section")).containsText("alice is editing.");
        assertThat(bob.locator("li")).hasText("minutes: alice is editing");

        alice.locator("textarea").fill("Last words.");
        bob.getByText("Take over").click();
        assertEditing(bob, "Last words.");
        assertThat(alice.locator("section")).containsText("bob is editing.");

        Page phone = open("bob", port, "editor", Map.of("id", "minutes"));
        assertThat(phone.locator("section")).containsText("You are editing this in another tab");
        assertThat(phone.locator("textarea")).hasValue("Last words.");
        bob.locator("textarea").fill("To be continued.");
        phone.getByText("Edit here").click();
        assertEditing(phone, "To be continued.");
    }

    @Test
    void noteOfTheReadme_passesItsTextToTheNextUser() {
        Page alice = open("alice", port, "note", Map.of("id", "note"));
        alice.locator("textarea").fill("Hello.");
        // Bob's page loads its preview only once, so the text must have been saved by then.
        String storedText =
                "async () => (await (await import('/app/texts.js')).load({ channel: 'documents', lockName: 'note' })).value";
        alice.waitForCondition(() -> "Hello.".equals(alice.evaluate(storedText)));
        Page bob = open("bob", port, "note", Map.of("id", "note"));
        assertThat(bob.locator("rtm-lock-bar")).containsText("alice is editing.");
        assertThat(bob.locator("textarea")).hasValue("Hello.");

        alice.close();

        assertEditing(bob, "Hello.");
    }

    @Test
    void editor_showsTheTextThatItCouldNotSave() {
        Page alice = open("alice", port, "editor", Map.of("id", "report"));
        assertEditing(alice, "");
        Page bob = open("bob", port, "editor", Map.of("id", "report"));
        assertThat(bob.locator("section")).containsText("alice is editing.");
        alice.evaluate("""
                async () => {
                  const { rtm } = await import("/app/locks.js");
                  rtm.lock.revokeLock({ channel: "documents", lockName: "report" });
                  document.querySelector("textarea").focus();
                  document.execCommand("insertText", false, "Too late.");
                }""");
        bob.locator("textarea").fill("In time.");

        alice.getByText("Take over").click();
        assertThat(alice.locator("[part=draft-text]")).containsText("Too late.");

        assertEditing(alice, "In time.");
    }

    @Test
    void editor_savesByItself_andGivesWayWhenIdle() {
        Page alice = open("alice", port, "editor", Map.of("id", "budget", "idleMs", 4_000));
        alice.evaluate("""
                () => new MutationObserver(() => (window.warning ??= document.querySelector("[role=alert]")?.textContent))
                  .observe(document.body, { childList: true, subtree: true })""");
        alice.locator("textarea").fill("Draft");
        alice.evaluate("""
                async () => {
                  const { loadText } = await import("/app/texts.js");
                  const budget = { channel: "documents", lockName: "budget" };
                  while (await loadText(budget) !== "Draft") await new Promise((go) => setTimeout(go, 200));
                }""");
        assertEditing(alice, "Draft");

        assertEditing(open("bob", port, "editor", Map.of("id", "budget")), "Draft");

        Assertions.assertThat(alice.evaluate("window.warning")).asString().startsWith("You have been inactive");
        assertThat(alice.getByRole(AriaRole.BUTTON)).hasText("Edit");
    }

    @Test
    void app_hasAClientForItsUser() {
        assertThat(open("nobody", port, "app", Map.of("user", "carol")).getByRole(AriaRole.BUTTON))
                .hasText("carol");
    }

    private static void assertEditing(Page page, String text) {
        Locator textarea = page.locator("textarea");
        assertThat(textarea).isEditable();
        assertThat(textarea).hasValue(text);
    }

    private Page open(String userId, int servicePort, String name, Map<String, Object> props) {
        Page page = FrameworkPage.open(
                pages,
                module -> app.get(module)
                        .replace("localhost:8080", "127.0.0.1:" + servicePort)
                        .replace("\"alice\"", '"' + userId + '"'));
        page.evaluate(
                "async ({ name, props }) => (await import('/app/examples.js')).show(name, props)",
                Map.of("name", name, "props", props));
        return page;
    }
}
