// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.WaitUntilState;
import io.rtmlocks.browser.StoredRecord.Outcome;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code <rtm-lock>} observes in Chromium, and what it does to the form. ledger.test.js has the rules themselves. */
@Tag(Tags.BROWSER)
class FormDraftsTest extends FormTests {

    private static final String TITLE = "[name=title]";
    private static final String BODY = "[name=body]";

    @BeforeEach
    void allowInlineScripts() {
        site.hasPolicy = false;
    }

    @Test
    void onlyTheUsersChanges_takeTheLock_andAreOffered() throws IOException {
        site.lockAttributes = "lock-on-edit";
        site.record.fields = StoredRecord.SCRIPTED_FIELDS + """
                <button type="button" id="add">Add a note</button>
                <template><textarea name="note" aria-label="Note" oninput="this.textContent = this.value"></textarea></template>
                <script>add.onclick = () => form.append(document.querySelector("template").content)</script>""";
        Page alice = openRecord("alice", "reading");
        alice.click(TITLE);
        alice.click("#add");
        alice.click(BODY);
        expectState(alice, "reading");
        alice.fill("[name=note]", "A note");
        alice.fill(TITLE, "A long title. ".repeat(500));
        expectState(alice, "editing");

        site.record.set("title", "By Bob");
        site.record.set("body", "By Bob");
        makeStale(alice);
        assertThat(part(alice, "message")).containsText("will be kept");
        part(alice, "reload").click();

        assertThat(part(alice, "draft-label")).hasText(new String[] {"Title", "Note"});
        assertThat(part(alice, "draft-note")).containsText("has changed since");
        alice.setViewportSize(360, 640);
        PageChecks.takeScreenshot(alice, "element-long-draft");
        assertThat(PageChecks.allAxeViolations(alice)).isEqualTo(List.of());
        assertThat(alice.locator(TITLE).boundingBox().y).isLessThan(640);
        alice.click("#add");
        part(alice, "use-draft").click();
        assertThat(alice.locator("[name=note]")).hasValue("A note");
    }

    @Test
    void combinationOfALongText_showsItsFirstDifferenceAndItsButton() {
        String agenda = "An item.\n".repeat(50);
        site.record.set("body", agenda + "The end.");
        Page alice = openRecord("alice", "editing");
        alice.fill(BODY, agenda + "By Alice.\nThe end.");
        site.record.set("body", agenda + "The end.\nBy Bob.");
        makeStale(alice);
        part(alice, "reload").click();

        assertThat(part(alice, "draft-combined")).containsText("By Alice. The end. By Bob.");
        part(alice, "drafts").evaluate("list => list.scrollIntoView()");
        assertThat(part(alice, "draft-combined").locator("ins").first()).isInViewport();
        assertThat(part(alice, "combine-draft")).isInViewport();
    }

    @Test
    void draftOfAChangedField_isCombinedOrChosen_andThatCanBeUndone() throws IOException {
        site.record.set("body", "Made of oak.\nShips in May.");
        Page alice = openRecord("alice", "editing");
        alice.fill(TITLE, "By Alice");
        alice.fill(BODY, "Made of solid oak.\nShips in May.");
        site.record.set("title", "By Bob");
        site.record.set("body", "Made of oak.\nShips in June.");
        makeStale(alice);
        part(alice, "reload").click();

        assertThat(part(alice, "draft-combined")).hasText("Made of solid oak. Ships in June.");
        assertThat(part(alice, "use-draft")).hasCount(0);
        PageChecks.takeScreenshot(alice, "element-draft-versions");
        part(alice, "combine-draft").click();
        part(alice, "undo-restore").click();
        assertThat(alice.locator(BODY)).hasValue("Made of oak.\nShips in June.");
        part(alice, "combine-draft").click();
        assertThat(alice.locator(BODY)).hasValue("Made of solid oak.\nShips in June.");
        assertThat(part(alice, "draft-changes").locator("del")).containsText("Bob");
        assertThat(PageChecks.allAxeViolations(alice)).isEqualTo(List.of());

        part(alice, "discard-draft").click();
        assertThat(part(alice, "draft")).hasCount(0);
        part(alice, "undo-discard").click();
        assertThat(part(alice, "undo-discard")).isHidden();
        part(alice, "overwrite-draft").click();
        assertThat(part(alice, "draft")).hasCount(0);
        alice.click("#save");

        alice.waitForCondition(() -> site.record.get("title").equals("By Alice"));
        assertThat(site.record.get("body")).isEqualToNormalizingNewlines("Made of solid oak.\nShips in June.");
    }

    @Test
    void comparisonThatFailsToLoad_leavesTheChoice_andIsLoadedAgain() {
        Page alice = openRecord("alice", "editing");
        alice.fill(TITLE, "By Alice");
        site.record.set("title", "By Bob");
        makeStale(alice);
        alice.route("**/draft-comparison.min.mjs", route -> route.abort());
        part(alice, "reload").click();

        assertThat(part(alice, "overwrite-draft")).isVisible();
        assertThat(part(alice, "draft-text")).hasText("By Alice");
        assertThat(part(alice, "draft-stored")).hasCount(0);

        alice.unroute("**/draft-comparison.min.mjs");
        alice.waitForCondition(() -> {
            alice.locator(BODY).press("x");
            return part(alice, "draft-stored").isVisible();
        });
        assertThat(part(alice, "draft-stored")).hasText("By Bob");
    }

    @Test
    void back_neverPutsOldTextIntoANewVersion() {
        site.lockAttributes = "warn-only";
        Page alice = openRecord("alice", "editing");
        alice.fill(BODY, "Old text");
        alice.navigate(site.url("/list"));
        site.record.set("body", "By Bob");

        alice.goBack(new Page.GoBackOptions().setWaitUntil(WaitUntilState.COMMIT));

        expectState(alice, "editing");
        assertThat(alice.locator(BODY)).hasValue("By Bob");
        assertThat(part(alice, "draft-text")).hasText("Old text");
        assertThat(part(alice, "use-draft")).hasCount(0);
    }

    @Test
    void waiter_getsTheCurrentForm_unlessAReloadWouldCostText() {
        Page alice = openRecord("alice", "editing");
        Page bob = openRecord("bob", "waiting");
        site.record.set("body", "Newer");
        alice.fill("#search", "Outside the form");

        part(alice, "hand-over").click();
        expectState(bob, "editing");
        assertThat(bob.locator(BODY)).hasValue("Newer");

        part(bob, "hand-over").click();
        expectState(alice, "stale");
    }

    @Test
    void waiter_isNotReloaded_afterTypingInAFrameOutsideTheForm() {
        Page alice = openRecord("alice", "editing");
        Page bob = openRecord("bob", "waiting");
        bob.evaluate("document.body.insertAdjacentHTML('beforeend', '<iframe srcdoc=\"<input>\"></iframe>')");
        bob.frameLocator("iframe").locator("input").click();
        bob.keyboard().type("A comment");
        site.record.set("body", "Newer");

        part(alice, "hand-over").click();

        expectState(bob, "stale");
        assertThat(bob.frameLocator("iframe").locator("input")).hasValue("A comment");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waiterInAShadowRoot_isNotReloaded_afterTypingElsewhere(boolean isInFrame) {
        site.head = """
                <script>
                  document.addEventListener("readystatechange", () => {
                    const component = document.body.appendChild(document.createElement("div"));
                    const root = component.attachShadow({ mode: "open" });
                    root.innerHTML = "<iframe srcdoc='<input>'></iframe>";
                    root.append(document.querySelector("rtm-lock"));
                  }, { once: true });
                </script>""";
        Page alice = openRecord("alice", "editing");
        Page bob = openRecord("bob", "waiting");
        Locator comment = isInFrame ? bob.frameLocator("iframe").locator("input") : bob.locator("#search");
        comment.click();
        bob.keyboard().type("A comment");
        site.record.set("body", "Newer");

        part(alice, "hand-over").click();

        expectState(bob, "stale");
        assertThat(comment).hasValue("A comment");
    }

    @Test
    void failedSave_isKept_andNeitherUseNorAMorphDestroysText() {
        site.head = "<script src='/turbo.js'></script><meta name='turbo-refresh-method' content='morph'>";
        site.record.outcome = Outcome.FAILED;
        Page alice = openRecord("alice", "editing");
        alice.fill(BODY, "Failed");
        alice.click("#save");
        assertThat(alice.locator("form")).hasCount(0);
        site.record.outcome = Outcome.SAVED;
        site.record.set("title", "By a job");
        alice.navigate(site.url("/record"));

        expectState(alice, "editing");
        alice.fill(BODY, "Newer");
        part(alice, "use-draft").click();
        assertThat(alice.locator(BODY)).hasValue("Failed");
        assertThat(part(alice, "draft-text")).hasText("Newer");
        morph(alice);
        assertThat(part(alice, "draft-text")).hasText(new String[] {"Newer", "Failed"});

        part(alice, "discard-draft").first().click();
        part(alice, "use-draft").click();
        alice.click("#save");
        alice.waitForCondition(() -> !storageOf(alice).contains("Failed"));
        assertThat(site.record.get("body")).isEqualTo("Failed");
    }

    @Test
    void fieldThatAMorphLeavesOut_makesTheFormStale() {
        site.head = "<script src='/turbo.js'></script><meta name='turbo-refresh-method' content='morph'>";
        site.record.fields = "<textarea name='body' id='body' data-turbo-permanent>{body}</textarea>";
        site.lockAttributes = "warn-only";
        Page alice = openRecord("alice", "editing");
        alice.fill(BODY, "Old text");
        site.record.set("body", "By Bob");

        morph(alice);

        part(alice, "reload").click();
        assertThat(part(alice, "draft-text")).hasText("Old text");
    }

    private static void morph(Page page) {
        page.evaluate("document.activeElement.blur(), Turbo.visit(location.href, { action: 'replace' })");
    }

    @Test
    void storage_hasNoSecrets_andNothingAfterAConfirmationOrASignOut() {
        site.record.fields += """
                <input type="password" name="a"><input name="b"><input name="cvc"><p data-rtm-no-draft><input name="c"></p>
                <input type="hidden" name="keys-0-token" value="private"><input name="keys-0-label">
                <button type="button" id="show" onclick="form.a.type = 'text'">Show</button>""";
        Page alice = openRecord("alice", "editing");
        alice.click("#show");
        for (String name : List.of("a", "cvc", "c")) {
            alice.fill("[name=" + name + "]", "private");
        }
        alice.locator("[name=b]").pressSequentially("4111 1111 1111 1111");
        alice.fill("[name=keys-0-label]", "public");
        alice.fill(BODY, "public");
        assertThat(storageOf(alice)).contains("public").doesNotContain("private", "4111 ");

        alice.locator("rtm-lock").evaluate("async (lock) => (await lock.ticket(), lock.confirmSave())");
        assertThat(storageOf(alice)).doesNotContain("public");

        alice.fill(BODY, "at sign-out");
        alice.evaluate("import(document.querySelector('script[type=module]').src).then((sdk) => sdk.clearDrafts())");
        alice.fill(TITLE, "Posted title");
        assertThat(storageOf(alice)).doesNotContain("at sign-out");
        alice.locator("rtm-lock").evaluate("(lock) => lock.ticket()");
        alice.navigate(site.url("/list"));
        assertThat(storageOf(alice)).contains("Posted title");
        alice.locator("rtm-lock-owner[name='7']")
                .evaluate("(owner) => (owner.setAttribute('saved', ''), owner.after(owner.cloneNode()))");
        alice.waitForCondition(() -> !storageOf(alice).contains("Posted title"));
    }

    @Test
    void textFromBeforeTheScript_isKept_andThatOfAnUnreadableWidgetIsNotPromised() {
        site.record.fields += "<div><template shadowrootmode='open'><input id='inner'></template></div>";
        Page alice = newPage("alice");
        List<Route> scripts = new ArrayList<>();
        alice.route("**/elements.min.js", scripts::add);
        alice.navigate(site.url("/record"), new Page.NavigateOptions().setWaitUntil(WaitUntilState.COMMIT));
        alice.fill(TITLE, "Early title");
        alice.fill(BODY, "Early body");
        alice.waitForCondition(() -> !scripts.isEmpty());
        scripts.get(0).resume();
        expectState(alice, "editing");
        assertThat(storageOf(alice)).contains("Early title", "Early body");

        alice.fill("#inner", "Out of reach");
        site.record.set("title", "By Bob");
        makeStale(alice);

        assertThat(part(alice, "message")).containsText("Copy what you entered");
        part(alice, "reload").click();
        assertThat(part(alice, "warning")).containsText("cannot be kept");
    }

    @Test
    void failOpen_savesDuringAnOutage_butNotWithARefusedToken() {
        site.lockAttributes = "fail-open url='/rtm'";
        Page alice = openRecord("alice", "unlocked");
        alice.fill(BODY, "Unlocked");
        alice.click("#save");
        alice.waitForCondition(() -> site.record.get("body").equals("Unlocked"));

        site.lockAttributes = "fail-open";
        site.tokenSuffix = "x";
        Page bob = openRecord("bob", "error");
        bob.fill(BODY, "Refused");
        bob.click("#save");

        assertThat(part(bob, "warning")).containsText("Nothing was saved");
        assertThat(part(bob, "message")).containsText("has refused");
        assertThat(site.record.get("body")).isEqualTo("Unlocked");
    }

    @Test
    void failOpen_waitsForASilentServiceOnlyOnce() {
        site.lockAttributes = "fail-open url='/rtm'";
        Page alice = openRecord("alice", "unlocked");

        // A socket that never answers, and no timeout that would end the wait.
        alice.addInitScript("window.WebSocket = class extends EventTarget { close() {} }; window.setTimeout = () => 0");
        alice.reload();

        expectState(alice, "unlocked");
    }

    @Test
    void textTypedBeforeTheOwnerIsKnown_isADraft() {
        Page alice = openRecord("alice", "editing");
        Page bob = newPage("bob");
        Runnable answer = holdRequests(bob, "**/lock-token", "fetch");
        bob.navigate(site.url("/record"));
        expectState(bob, "connecting");
        bob.fill(BODY, "Early");
        bob.click("#save");

        answer.run();

        assertThat(part(bob, "warning")).containsText("Nothing was saved");
        assertThat(bob.locator(BODY)).not().isEditable();
        site.record.set("title", "By Alice");
        part(alice, "hand-over").click();
        part(bob, "reload").click();
        assertThat(part(bob, "draft-text")).hasText("Early");
        assertThat(site.record.get("body")).isEqualTo("First");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lock-on-edit", "warn-only"})
    void valueThatTheVersionMisses_isNotOverwritten(String mode) {
        site.lockAttributes = mode;
        site.record.isBodyInVersion = false;
        Page alice = openRecord("alice", mode.equals("lock-on-edit") ? "reading" : "editing");
        alice.fill(BODY, "By Alice");
        expectState(alice, "editing");
        Page bob = newPage("bob");
        Runnable open = () -> bob.navigate(site.url("/record"));
        if (mode.isEmpty()) {
            // In a new tab the form cannot be the answer to a submission, so it is not fetched again before its turn.
            open.run();
            expectState(bob, "waiting");
        } else {
            bob.waitForResponse(response -> response.request().resourceType().equals("xhr"), open);
        }
        alice.click("#save");
        alice.waitForFunction("document.querySelector('[name=body]')?.defaultValue === 'By Alice'");
        expectState(alice, "editing");

        if (mode.equals("warn-only")) {
            bob.click("#save");
        } else {
            alice.locator("rtm-lock").evaluate("(lock) => lock.remove()");
        }

        if (!mode.isEmpty()) {
            part(bob, "reload").click();
        }
        assertThat(bob.locator(BODY)).hasValue("By Alice");
        assertThat(site.record.get("body")).isEqualTo("By Alice");
    }

    @Test
    void valueThatTheVersionMisses_isComparedAfterTheUsersOtherTab() {
        site.lockAttributes = "lock-on-edit";
        site.record.isBodyInVersion = false;
        Page first = openRecord("alice", "reading");
        first.fill(BODY, "In the first tab");
        expectState(first, "editing");
        Page second = openRecord("alice", "reading");
        assertThat(part(second, "message")).containsText("another tab");
        first.click("#save");
        first.waitForFunction("document.querySelector('[name=body]')?.defaultValue === 'In the first tab'");
        expectState(first, "editing");
        first.locator("rtm-lock").evaluate("(lock) => lock.remove()");

        second.fill(TITLE, "In the second tab");

        expectState(second, "stale");
    }

    @Test
    void visibleValueThatChangesWithEachRendering_cannotHideAColleaguesChange() {
        site.record.isBodyInVersion = false;
        site.record.fields = site.record.fields.replace("{body}", "{body} RANDOM");
        Page alice = openRecord("alice", "editing");
        Page bob = openRecord("bob", "waiting");
        alice.fill(BODY, "By Alice");

        alice.click("#save");
        alice.waitForFunction("document.querySelector('[name=body]')?.defaultValue.startsWith('By Alice')");
        expectState(alice, "editing");
        alice.locator("rtm-lock").evaluate("(lock) => lock.remove()");

        assertThat(bob.locator(BODY)).hasValue(Pattern.compile("By Alice.*"));
    }

    @Test
    void hiddenValuesThatChangeWithoutASave_doNotMakeTheFormStale() {
        site.lockAttributes = "warn-only";
        site.record.fields += StoredRecord.RESTLESS_FIELDS;
        Page alice = openRecord("alice", "editing");
        alice.fill(BODY, "By Alice");
        openRecord("bob", "editing");
        assertThat(part(alice, "warning")).containsText("bob");

        alice.click("#save");

        alice.waitForCondition(() -> site.record.get("body").equals("By Alice"));
    }

    @Test
    void hiddenTimeThatFirstChangesDuringTheCheck_doesNotMakeTheFormStale() {
        site.record.fields += StoredRecord.RESTLESS_FIELDS.replace("SECONDS", "1700000000");
        Page alice = openRecord("alice", "editing");
        Page bob = openRecord("bob", "waiting");
        String key = bob.inputValue("[name=attachments]");
        bob.route("**/record*", route -> {
            var response = route.fetch();
            site.record.fields = site.record.fields.replace("1700000000", "SECONDS");
            route.fulfill(new Route.FulfillOptions().setResponse(response));
        });

        alice.locator("rtm-lock").evaluate("(lock) => lock.remove()");

        expectState(bob, "editing");
        bob.locator("rtm-lock").evaluate("(lock) => lock.ticket()");
        assertThat(bob.inputValue("[name=attachments]")).isEqualTo(key);
    }

    @Test
    void hiddenValuesThatComeAndGoInTurn_doNotKeepTheCheckRunning() {
        site.record.fields += "<input type=hidden name=a value=KEY0><input type=hidden name=b value=KEY1>";
        Page alice = openRecord("alice", "editing");
        Page bob = openRecord("bob", "waiting");
        var fetches = new AtomicInteger();
        bob.route("**/record*", route -> {
            var response = route.fetch();
            int turn = fetches.incrementAndGet();
            String body =
                    response.text().replace("KEY" + turn % 2, "key" + turn).replaceAll("KEY.", "''");
            route.fulfill(new Route.FulfillOptions().setResponse(response).setBody(body));
        });

        bob.waitForConsoleMessage(
                new Page.WaitForConsoleMessageOptions()
                        .setPredicate(message -> message.text().contains("without a new lock_version")),
                () -> alice.locator("rtm-lock").evaluate("(lock) => lock.remove()"));
    }

    @Test
    void fieldNamedMatches_doesNotPreventDrafts() {
        // A field hides the method of its form that has the same name.
        site.record.fields += """
                <input name="matches"><input name="lines-0-count"><button type="button" id="help">Help</button>""";
        Page alice = openRecord("alice", "editing");
        alice.click("#help");
        alice.fill("[name=lines-0-count]", "50");

        alice.navigate(site.url("/record?again"));

        assertThat(part(alice, "draft-text")).hasText("50");
    }

    @Test
    void confirmationThatAMorphAddsToAnOwnerElement_removesTheDraft() {
        Page alice = openRecord("alice", "editing");
        alice.fill(TITLE, "Posted title");
        alice.locator("rtm-lock").evaluate("(lock) => lock.ticket()");
        alice.navigate(site.url("/list"));
        assertThat(alice.locator("rtm-lock-owner[name='8']")).hasAttribute("state", "free");
        assertThat(storageOf(alice)).contains("Posted title");

        alice.locator("rtm-lock-owner[name='7']").evaluate("(owner) => owner.setAttribute('saved', '')");

        assertThat(storageOf(alice)).doesNotContain("Posted title");
    }

    @Test
    void severalDrafts_nameTheirRows_andAreRestoredTogether() throws IOException {
        String row = """
                <tr><th>%s</th><td><input type="hidden" name="lines-N-id" value="N">
                <input name="lines-N-count" value="1" size="4" aria-label="Quantity"></td></tr>""";
        site.record.fields += """
                <label><input type="checkbox" name="public" checked> Public</label>
                <p><input name="maker" aria-label="Maker"> <a href="#maker" id="choose">Choose</a></p>
                <table><thead><tr><th>Item</th><th>Quantity</th></tr></thead>%s%s</table>""".formatted(
                row.formatted("Lamp").replace("N", "0"), row.formatted("Desk").replace("N", "1"));
        Page alice = openRecord("alice", "editing");
        alice.fill(BODY, "A new body");
        alice.uncheck("[name=public]");
        alice.click("#choose");
        alice.fill("[name=lines-1-count]", "50");
        // As a pop-up window does it: later, and without an event.
        alice.evaluate("new Promise((resolve) => setTimeout(() => resolve((form.maker.value = '777'))))");
        Object typed = alice.evaluate("`${new URLSearchParams(new FormData(form))}`");

        alice.navigate(site.url("/record?again"));

        assertThat(part(alice, "draft-label"))
                .hasText(new String[] {"Body", "Public", "Maker", "Quantity, row 2 – Desk"});
        assertThat(part(alice, "draft-text")).hasText(new String[] {"A new body", "Not selected", "777", "50"});
        PageChecks.takeScreenshot(alice, "element-several-drafts");
        assertThat(PageChecks.allAxeViolations(alice)).isEqualTo(List.of());
        part(alice, "use-all-drafts").click();
        assertThat(part(alice, "draft")).hasCount(0);
        assertThat(alice.evaluate("`${new URLSearchParams(new FormData(form))}`"))
                .isEqualTo(typed);
    }

    private static String storageOf(Page page) {
        return (String) page.evaluate("JSON.stringify(sessionStorage)");
    }
}
