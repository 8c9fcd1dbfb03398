// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Mouse;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.FilePayload;
import io.rtmlocks.harness.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user who is alone does not notice {@code <rtm-lock>}. {@link WidgetsTest} and {@link BundledWidgetsSuite} compare more editors. */
@Tag(Tags.BROWSER)
@Tag(Tags.EXTERNAL)
class LoneUserTest extends FormTests {

    @BeforeAll
    void download() {
        NpmPackages.download();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachKindOfField_behavesTheSameWithoutTheElement(boolean hasVersion) {
        site.hasPolicy = false;
        site.form = FormSite.resource("forms/kinds.html");
        site.versionField = hasVersion ? VERSION.formatted(1) : "";

        assertThat(assertSameWithoutTheElement("/edit", LoneUserTest::useAllFields))
                .contains("zone=Europe%2FBerlin", "text=12&area=12&pin=12&number=12", "radio=b&one=b&many=a&many=b")
                .contains("added=12", "tom=red", "green", "blue", "then=list", "outside=12");
    }

    private static void useAllFields(Page page) {
        // The browser refuses this submission, because a field is required.
        page.click("#save");
        page.click("#add");
        for (String name : List.of("text", "area", "pin", "number", "fixed", "added", "outside")) {
            page.locator("[name=" + name + "]").pressSequentially("12");
        }
        page.fill("[name=date]", "2027-01-05");
        page.fill("[name=colour]", "#112233");
        page.press("[name=range]", "ArrowRight");
        page.setInputFiles("[name=file]", new FilePayload("note.txt", "text/plain", "Hello".getBytes(UTF_8)));
        page.click("[name=box]");
        page.click("[name=radio][value=b]");
        page.press("[name=one]", "ArrowDown");
        page.press("[name=many]", "Control+a");
        page.locator(".ts-control input").pressSequentially("red,");
        page.keyboard().press("Escape");
        page.locator(".tagify__input").pressSequentially("green,");
        assertThat(page.locator(".tagify__tag")).hasCount(1);
        page.locator(".jodit-wysiwyg").pressSequentially("blue");
        page.waitForFunction("form.tagify.value && form.jodit.value.includes('blue')");
    }

    @Test
    void lockOnEdit_asksForTheLockAfterTypingThatCameFirst() {
        site.lockAttributes = "lock-on-edit";
        Page alice = newPage("alice");
        Runnable answer = holdRequests(alice, "**/lock-token", "fetch");
        alice.navigate(site.url("/record"));
        expectState(alice, "connecting");
        alice.locator("[name=body]").pressSequentially("Early ");

        answer.run();

        expectState(alice, "editing");
    }

    @Test
    void secondRendering_leavesThePageWithTheLatestTokens_andIsLeftOutAfterASave() {
        site.versionField = VERSION.formatted("POSTS")
                + "<input type='hidden' name='once' value='CSRF' data-rtm-token>"
                + "<input type='hidden' name='form_key' value='CSRF' data-rtm-token='keep'>"
                + "<input type='hidden' name='upload_id' value='CSRF'><input type='hidden' name='draft' value='CSRF'>";
        site.form += "<form action='/sign-out'><input type='hidden' name='csrf' value='CSRF'></form>";
        Page alice = open("alice", "editing");
        String latest = site.renderings.toString();
        assertThat(alice.locator("[action] [name=csrf]")).hasValue(latest);

        site.renderings.set(0);
        alice.click("[value=continue]");
        assertThat(alice.locator("#form")).hasAttribute("data-posts", "1");
        expectState(alice, "editing");

        assertThat(List.of(site.posts.get(0).get("csrf"), site.posts.get(0).get("once")))
                .containsOnly(latest);
        List<String> kept = List.of("upload_id", "draft", "form_key");
        assertThat(kept.stream().map(site.posts.get(0)::get)).containsOnly("1");
        assertThat(site.renderings).hasValue(1);
    }

    @Test
    void hiddenValueThatLooksLikeAToken_isKeptWithAWarning() {
        site.record.fields += StoredRecord.RESTLESS_FIELDS;
        Page alice = newPage("alice");
        List<String> messages = new ArrayList<>();
        alice.onConsoleMessage(message -> messages.add(message.text()));

        String html =
                Objects.requireNonNull(alice.navigate(site.url("/record"))).text();
        expectState(alice, "editing");

        assertThat(html).contains(alice.inputValue("[name=attachments]"));
        assertThat(messages.toString()).contains("'attachments'").doesNotContain("'once'", "'kept'");
    }

    @Test
    void newSignIn_renewsTheTokens() {
        site.versionField = VERSION.formatted("POSTS");
        Page alice = open("alice", "editing");
        site.tokenStatus = 403;
        alice.click("[value=continue]");
        expectState(alice, "error");

        site.renderings.set(100);
        site.tokenStatus = 200;

        assertThat(alice.locator("[name=csrf]")).hasValue("101");
    }

    @Test
    void doubleClick_postsOnce_butEachOtherSubmissionIsSent() {
        Page alice = openRecord("alice", "editing");
        List<String> posts = new ArrayList<>();
        // After an answer without content, the page is in the same state as while it waits.
        alice.route("**/record", route -> {
            posts.add(route.request().postData());
            route.fulfill(new Route.FulfillOptions().setStatus(204));
        });
        alice.fill("[name=body]", "Once");
        alice.click("#save");
        alice.waitForCondition(() -> !posts.isEmpty());

        alice.mouse().down(new Mouse.DownOptions().setClickCount(2));
        alice.mouse().up(new Mouse.UpOptions().setClickCount(2));
        alice.locator("rtm-lock").evaluate("(lock) => lock.ticket()");
        alice.fill("[name=body]", "Changed");
        alice.click("#save");

        alice.waitForCondition(() -> posts.toString().contains("Changed"));
        assertThat(posts).hasSize(2);

        alice.click("#save");
        alice.waitForCondition(() -> posts.size() == 3);
        alice.press("[name=title]", "Enter");
        alice.waitForCondition(() -> posts.size() == 4);
    }

    @Test
    void twoButtonsWhileTheFormWaits_andADoubleClickOnAToolbar_postOnceEach() {
        site.record.fields +=
                "<button id='close'>Save and close</button>" + "<button id='tool' type='button'>Save</button>";
        Page alice = newPage("alice");
        Runnable answer = holdRequests(alice, "**/lock-token", "fetch");
        alice.addInitScript("window.posts = 0; addEventListener('submit', () => posts++);");
        alice.route("**/record", route -> {
            if (route.request().method().equals("POST")) {
                route.fulfill(new Route.FulfillOptions().setStatus(204));
            } else {
                route.fallback();
            }
        });
        alice.navigate(site.url("/record"));
        expectState(alice, "connecting");
        String postsSoFar =
                "(lock) => lock.ticket().then(() => new Promise((done) => setTimeout(() => done(posts), 50)))";

        alice.evaluate("tool.addEventListener('click', () => save.click())");
        List.of("#save", "#close").forEach(alice::click);
        answer.run();
        alice.waitForCondition(() -> !alice.evaluate("posts").equals(0));
        assertThat(alice.locator("rtm-lock").evaluate(postsSoFar)).isEqualTo(1);

        alice.click("#tool");
        alice.waitForCondition(() -> alice.evaluate("posts").equals(2));
        alice.mouse().down(new Mouse.DownOptions().setClickCount(2));
        alice.mouse().up(new Mouse.UpOptions().setClickCount(2));
        assertThat(alice.locator("rtm-lock").evaluate(postsSoFar)).isEqualTo(2);
    }

    @Test
    void buttonWithItsOwnTarget_doesNotDropASaveWhileItWaitsForTheLock() {
        site.record.fields += "<button id='preview' formtarget='_blank'>Preview</button>";
        Page alice = newPage("alice");
        Runnable answer = holdRequests(alice, "**/lock-token", "fetch");
        alice.addInitScript("""
                window.buttons = [];
                addEventListener("submit", (event) => (event.preventDefault(), buttons.push(event.submitter.id)));""");
        alice.navigate(site.url("/record"));
        expectState(alice, "connecting");
        List.of("#preview", "#preview", "#save").forEach(alice::click);

        answer.run();

        alice.waitForCondition(() -> alice.evaluate("buttons.sort().join()").equals("preview,save"));
    }
}
