// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real editors inside {@code <rtm-lock>}, all in one form: for an owner, for a waiter, and with a draft. */
@Tag(Tags.BROWSER)
@Tag(Tags.EXTERNAL)
class WidgetsTest extends FormTests {

    /** Each is the class of an editor's section, and the name under which it is submitted. */
    private static final List<String> EDITORS =
            List.of("tinymce", "ckeditor4", "ckeditor5", "quill", "trix", "codemirror5", "codemirror6");

    private static final Locator.ClickOptions FORCED = new Locator.ClickOptions().setForce(true);

    @BeforeAll
    void download() {
        NpmPackages.download();
    }

    @Test
    void editors_areBlockedForAWaiter_andTheirDraftsAreRestored() {
        site.hasPolicy = false;
        site.form = FormSite.resource("forms/widgets.html");
        site.versionField = "<input type='hidden' name='lock_version' value='1'>";
        Page alice = ready(open("alice", "editing"));
        Page bob = ready(open("bob", "waiting"));

        Object rendered = contents(bob);
        EDITORS.forEach(name -> typeInto(bob, name));
        useOtherWidgets(bob);
        assertThat(contents(bob)).isEqualTo(rendered);
        bob.getByText("Help").click();
        assertThat(bob.locator("#help")).hasAttribute("data-open", "true");

        part(alice, "hand-over").click();
        expectState(bob, "editing");
        EDITORS.forEach(name -> typeUntilShown(ready(bob), name));
        useOtherWidgets(bob);
        Object typed = contents(bob);
        alice.close();

        site.versionField = "<input type='hidden' name='lock_version' value='2'>";
        bob.navigate(site.url("/edit?again"));
        expectState(ready(bob), "editing");
        assertThat(part(bob, "draft-label")).hasText(new String[] {
            "TinyMCE",
            "CKEditor 4",
            "CKEditor 5",
            "Quill",
            "Trix",
            "CodeMirror 5",
            "CodeMirror 6",
            "Author",
            "Stars",
            "Other text"
        });
        assertThat(part(bob, "draft-text").filter(new Locator.FilterOptions().setHasText("typed")))
                .hasCount(EDITORS.size() + 1);
        assertThat(part(bob, "use-draft")).hasCount(EDITORS.size() + 2);
        for (int left = EDITORS.size() + 2; left > 0; left--) {
            part(bob, "use-draft").first().click();
            assertThat(part(bob, "use-draft")).hasCount(left - 1);
        }
        assertThat(bob.locator(".select2-selection")).containsText("Ada");
        assertThat(contents(bob)).isEqualTo(typed);

        bob.waitForResponse(response -> response.request().method().equals("POST"), () -> bob.click("#save"));
        assertThat(EDITORS)
                .allSatisfy(name -> assertThat(site.posts.get(0).get(name)).contains("typed"));
        assertThat(site.posts.get(0).get("author")).isEqualTo("7");
    }

    @Test
    void editors_behaveTheSameWithoutTheElement() {
        site.hasPolicy = false;
        site.form = FormSite.resource("forms/widgets.html");
        site.versionField = VERSION.formatted(1);

        String submission = assertSameWithoutTheElement("/edit", page -> {
            for (String name : EDITORS) {
                editor(ready(page), name).click();
                page.keyboard().type("typed");
            }
            useControls(page);
        });

        assertThat(EDITORS).allSatisfy(name -> assertThat(submission).containsPattern(name + "=[^&]*typed"));
    }

    @Test
    void typingInAFrameOrOutsideTheElement_countsAsActivity() {
        site.hasPolicy = false;
        site.versionField = "<iframe title='Notes' srcdoc='<body contenteditable>Notes</body>'></iframe>";
        site.lockAttributes = "idle-seconds='60'";
        Page alice = newPage("alice");
        // The warning begins after 30 s. A jump of the clock does not run the timers that wait for the service.
        alice.addInitScript("{ const { now } = Date; window.aheadMs = 0; Date.now = () => now() + aheadMs; }");
        alice.navigate(site.url("/edit"));
        expectState(alice, "editing");
        open("bob", "waiting");
        assertThat(part(alice, "note")).hasText("bob is waiting.");

        for (Locator field : List.of(alice.frameLocator("iframe").locator("body"), alice.locator("[name=tags]"))) {
            field.focus();
            alice.evaluate("aheadMs += 31_000");
            // The jump can also make the page warn of a lost connection, until the service has answered.
            assertThat(part(alice, "warning").getByText("You have been inactive"))
                    .isVisible();
            alice.keyboard().press("x");
            assertThat(part(alice, "warning")).hasCount(0);
            expectState(alice, "editing");
        }
    }

    private static Page ready(Page page) {
        assertThat(page.locator("form")).hasAttribute("data-ready", "true");
        return page;
    }

    private static Object contents(Page page) {
        return page.evaluate("contents()");
    }

    /** As far as the page lets the user. */
    private static void typeInto(Page page, String name) {
        editor(page, name).click(FORCED);
        page.keyboard().press("Control+a");
        page.keyboard().type("typed");
        page.keyboard().press("Control+a");
    }

    /** A forced click waits for nothing, so on a busy machine the keys that follow it can miss the editor. */
    private static void typeUntilShown(Page page, String name) {
        page.waitForCondition(() -> {
            typeInto(page, name);
            List<?> shown = (List<?>) contents(page);
            return shown.get(EDITORS.indexOf(name)).toString().contains("typed");
        });
    }

    private static void useOtherWidgets(Page page) {
        for (String bold : List.of(".ql-bold", "[data-trix-attribute=bold]", ".cke_button__bold", ".tox-tbtn")) {
            page.locator(bold).first().click(FORCED);
        }
        page.locator(".unknown iframe").click(FORCED);
        page.keyboard().type("typed");
        useControls(page);
    }

    private static Locator editor(Page page, String name) {
        return page.locator("." + name + " :is(iframe, [contenteditable], .CodeMirror)")
                .first();
    }

    private static void useControls(Page page) {
        for (String control : List.of(".stars span", ".counter button", "#more", ".select2-selection")) {
            page.locator(control).click(FORCED);
        }
        if (page.locator(".select2-dropdown").count() > 0) {
            page.getByText("Ada").click();
        }
    }
}
