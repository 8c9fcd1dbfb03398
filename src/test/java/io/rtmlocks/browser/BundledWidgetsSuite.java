// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tiptap, Lexical, Monaco, Alpine and React inside {@code <rtm-lock>}. They need a bundler, so only {@code .ci/deep forms} runs this. */
@Tag(Tags.BROWSER)
@Tag(Tags.EXTERNAL)
class BundledWidgetsSuite extends FormTests {

    private static final List<String> NAMES = List.of("tiptap", "lexical", "monaco", "alpine", "hooked", "controlled");
    private static final List<String> SELECTORS =
            List.of(".tiptap", ".lexical", ".view-lines", "[name=alpine]", "[name=hooked]", "[name=controlled]");
    private static final Locator.ClickOptions FORCED = new Locator.ClickOptions().setForce(true);

    @BeforeAll
    void bundle() throws IOException, InterruptedException {
        NpmPackages.bundle();
    }

    @BeforeEach
    void useWidgets() {
        site.hasPolicy = false;
        site.record.fields = FormSite.resource("forms/bundled/fields.html");
        NAMES.forEach(name -> site.record.set(name, "first"));
    }

    @Test
    void widgets_areBlockedForAWaiter_andTheirDraftsAreRestoredAndSaved() {
        Page alice = ready(openRecord("alice", "editing"));
        Page bob = ready(openRecord("bob", "waiting"));
        assertBlocked(bob);

        part(alice, "hand-over").click();
        expectState(bob, "editing");
        alice.locator("rtm-lock").evaluate("(lock) => lock.remove()");
        SELECTORS.forEach(selector -> typeAndPaste(ready(bob), selector));
        bob.getByLabel("urgent").check();
        Object typed = bob.evaluate("contents()");
        site.record.set("title", "Newer");
        makeStale(bob);
        assertThat(part(bob, "message")).containsText("will be kept");
        part(bob, "reload").click();

        for (int left = NAMES.size() + 1; left > 0; left--) {
            assertThat(part(bob, "use-draft")).hasCount(left);
            part(bob, "use-draft").first().click();
        }
        assertThat(bob.evaluate("contents()")).isEqualTo(typed);
        bob.getByLabel("urgent").uncheck();
        bob.click("#save");
        bob.waitForFunction("!JSON.stringify(sessionStorage).includes('drafts')");
        assertThat(NAMES).allSatisfy(name -> assertThat(site.record.get(name)).contains("first typed pasted"));
    }

    @Test
    void widgets_behaveTheSameWithoutTheElement() {
        String submission = assertSameWithoutTheElement(
                "/record", page -> SELECTORS.forEach(selector -> typeAndPaste(ready(page), selector)));

        assertThat(NAMES).allSatisfy(name -> assertThat(submission).containsPattern(name + "=[^&]*typed\\+pasted"));
    }

    @ParameterizedTest
    @ValueSource(strings = {".tiptap", ".lexical", ".view-lines"})
    void lockOnEdit_ignoresClicks_andNoticesAPaste(String editor) {
        site.lockAttributes = "lock-on-edit";
        site.record.set("tiptap", "<h2>A final heading</h2>");
        Page alice = ready(openRecord("alice", "reading"));
        SELECTORS.forEach(alice::click);
        alice.click(editor);
        expectState(alice, "reading");

        paste(alice);

        expectState(alice, "editing");
        alice.reload();
        assertThat(part(alice, "draft-text")).containsText("pasted");
    }

    @Test
    void monacoWithoutItsGlobal_isBlocked_andNotPromised() {
        site.head = "<script>window.hidesMonaco = true</script>";
        Page alice = ready(openRecord("alice", "editing"));
        typeAndPaste(alice, ".view-lines");
        site.record.set("title", "Newer");

        makeStale(alice);

        assertThat(part(alice, "message")).containsText("Copy what you entered");
        assertBlocked(alice);
    }

    private static void assertBlocked(Page page) {
        Object before = page.evaluate("contents()");
        for (String selector : SELECTORS) {
            typeAndPaste(page, selector);
            page.locator(selector).focus();
            for (String key : List.of("Control+a", "Control+b", "Control+Alt+1", "Control+Backspace", "Control+z")) {
                page.keyboard().press(key);
            }
        }
        page.click("#rule");
        assertThat(page.evaluate("contents()")).isEqualTo(before);
    }

    private static void typeAndPaste(Page page, String selector) {
        page.locator(selector).click(FORCED);
        page.keyboard().press("End");
        page.keyboard().type(" typed ");
        paste(page);
    }

    private static void paste(Page page) {
        page.context().grantPermissions(List.of("clipboard-write", "clipboard-read"));
        page.evaluate("navigator.clipboard.writeText('pasted')");
        page.keyboard().press("Control+v");
    }

    private static Page ready(Page page) {
        assertThat(page.locator("form")).hasAttribute("data-ready", "true");
        return page;
    }
}
