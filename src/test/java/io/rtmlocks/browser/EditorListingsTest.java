// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Dialog;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.Tags;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the files of {@code src/examples/editors} and the Vue listing of lock-a-document.md, with the real libraries. A round trip to the
 * node or the backend takes 200 ms.
 */
@Tag(Tags.BROWSER)
@Tag(Tags.EXTERNAL)
class EditorListingsTest {

    private static final int ROUND_TRIP_MILLIS = 200;

    /** Tiptap rewrites this description: it renames the tag {@code b}, and adds a paragraph after the list. */
    private static final String PRODUCT = """
            {"name": "%1$s", "description": "<ul><li><b>%1$s</b></li></ul>", "variants": []}""";

    enum Listing {
        TIPTAP,
        CODEMIRROR,
        REACT_HOOK_FORM,
        VUE,
        SVELTE
    }

    private final Vertx vertx = Vertx.vertx();
    private final DemoPages pages = new DemoPages("http.allowedOrigins", "loopback", "lock.ttlDefaultSeconds", "120");
    private final RecordBackend backend = new RecordBackend(NpmPackages.EDITORS.resolve("dist/page.js"));
    private final String url = "http://127.0.0.1:%s/?port=%s"
            .formatted(
                    delayed(backend.start(vertx)),
                    delayed(URI.create(pages.url("")).getPort()));
    private final List<String> complaints = new ArrayList<>();

    @BeforeAll
    static void bundle() throws Exception {
        NpmPackages.bundleEditors(Path.of("src/docs/guides/lock-a-document.md"));
    }

    @AfterEach
    void close() {
        pages.close();
        vertx.close().await();
        Assertions.assertThat(complaints).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void listing_storesWhatItsUsersType_andNothingElse(Listing listing) {
        String template = listing == Listing.CODEMIRROR ? "%s" : PRODUCT;
        backend.add("chair", template.formatted("Chair"));
        backend.add("table", template.formatted("Table"));

        User alice = new User(listing, "alice");
        alice.enter("Chair");
        User bob = new User(listing, "bob");
        assertThat(bob.bar).containsText("alice is editing.");
        bob.assertShows("Chair");
        bob.editor.click();
        bob.page.keyboard().type("ignored");
        alice.assertNothingUnsaved();
        bob.assertNothingUnsaved();
        Assertions.assertThat(backend.saves()).isZero();

        // A save leaves the focus and the caret alone.
        alice.type("-oak");
        alice.awaitStored("chair", "Chair-oak");
        int saves = backend.saves();
        Promise<Void> delay = backend.delaySaves();
        alice.type("-oil");
        alice.page.waitForCondition(() -> backend.saves() > saves);
        alice.type("ed");
        alice.open("table");
        alice.assertShows("Table");
        delay.complete();

        alice.enter("Table");
        alice.page.keyboard().press("Control+z");
        alice.assertShows("Table");
        bob.enter("Chair-oak-oiled");
        bob.page.keyboard().press("Control+z");
        bob.type("!");
        bob.awaitStored("chair", "Chair-oak-oiled!");
        alice.page.waitForFunction("!unsavedEdits().length");
        Assertions.assertThat(backend.bodyOf("table")).isEqualTo(template.formatted("Table"));

        keepsARefusedTextAcrossAReload(bob, "Chair-oak-oiled!");
    }

    private void keepsARefusedTextAcrossAReload(User user, String stored) {
        String refused = stored + RecordBackend.INVALID;
        user.page.keyboard().insertText(RecordBackend.INVALID);
        user.submit();
        assertThat(user.bar).containsText("Your changes could not be saved.");
        user.assertShows(refused);

        user.open("table");
        assertThat(user.page.locator("rtm-lock-notice")).containsText("were not saved");
        user.open("chair");
        user.assertShows(stored);
        assertThat(user.bar.locator("[part=draft-text]")).hasText(refused);
        user.bar.getByText("Restore").click();
        user.assertShows(refused);

        // The next page continues with the text, offers it as a draft, or both.
        user.page.reload();
        assertThat(user.bar).containsText("You are editing.");
        user.bar.getByText("Restore").all().forEach(Locator::click);
        user.enter(refused);
        user.page.keyboard().press("Backspace");
        user.type("?");
        user.awaitStored("chair", refused.replaceAll(".$", "?"));
        user.assertNothingUnsaved();
    }

    @Test
    void reactHookForm_showsAValidationError_untilTheUserCancels() {
        backend.add("chair", PRODUCT.formatted("Chair"));
        User alice = new User(Listing.REACT_HOOK_FORM, "alice");
        alice.enter("Chair");
        alice.type(RecordBackend.INVALID);
        assertThat(alice.page.getByText("Choose another name.")).isVisible();

        alice.page.getByText("Cancel").last().click();

        alice.assertShows("Chair");
        assertThat(alice.page.getByText("Choose another name.")).isHidden();
        alice.assertNothingUnsaved();
    }

    @Test
    void vue_savesANewRowWithOneId() {
        backend.add("chair", PRODUCT.formatted("Chair"));
        User alice = new User(Listing.VUE, "alice");
        alice.page.getByText("Add a variant").click();
        alice.page.getByLabel("Variant").fill("Blue");
        alice.awaitStored("chair", "Blue");
        String first = backend.bodyOf("chair");

        alice.type("-green");

        alice.awaitStored("chair", first.replace("Blue", "Blue-green"));
        Assertions.assertThat(first).containsOnlyOnce("\"id\":");
    }

    private int delayed(int port) {
        return NetworkLine.open(vertx, port, ROUND_TRIP_MILLIS).port();
    }

    /** A window that shows the chair at first. */
    private final class User {
        private final Page page = pages.newWindow(new NewContextOptions()).newPage();
        private final Locator bar = page.locator("rtm-lock-bar");
        private final Locator editor = page.locator("input, [role=textbox]").first();
        private final Listing listing;

        User(Listing listing, String name) {
            this.listing = listing;
            page.onDialog(Dialog::accept);
            page.onPageError(complaints::add);
            page.onConsoleMessage(message -> {
                if (message.type().equals("error") && !message.text().startsWith("Failed to load resource")) {
                    complaints.add(message.text());
                }
            });
            page.navigate("%s&listing=%s&user=%s#chair".formatted(url, listing, name));
        }

        void open(String id) {
            page.evaluate("(id) => (location.hash = id)", id);
        }

        void assertShows(String text) {
            if (listing == Listing.TIPTAP || listing == Listing.CODEMIRROR) {
                assertThat(editor).hasText(text);
            } else {
                assertThat(editor).hasValue(text);
            }
        }

        /** Waits until the user can edit this text, and puts the caret at its end. */
        void enter(String text) {
            assertShows(text);
            assertThat(bar).containsText("You are editing.");
            (listing == Listing.TIPTAP ? editor.locator("li p") : editor).click();
            page.keyboard().press("End");
        }

        void type(String text) {
            page.keyboard().type(text);
            submit();
        }

        /** Presses Save, if the listing has that button. */
        void submit() {
            page.evaluate("document.querySelector('form')?.requestSubmit()");
        }

        void awaitStored(String id, String text) {
            page.waitForCondition(() -> backend.bodyOf(id).contains(text));
            assertThat(bar).containsText("All changes are saved.");
        }

        void assertNothingUnsaved() {
            Assertions.assertThat(page.evaluate("JSON.stringify(unsavedEdits())"))
                    .isEqualTo("[]");
        }
    }
}
