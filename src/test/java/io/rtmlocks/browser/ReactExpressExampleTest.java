// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.js.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The app in {@code src/examples/react-express}, installed and started with the commands of its README, and used by two people. */
@Tag(Tags.BROWSER)
@Tag(Tags.EXTERNAL)
class ReactExpressExampleTest {

    private static final String SECRET = "0123456789012345678901234567890123456789";
    private static final String TEXTAREA = "document.querySelector('textarea')";

    /** The page's next save is on its way when the tab freezes, and arrives after the tab has resumed. */
    private static final String DELAY_NEXT_SAVE = """
            const realFetch = fetch;
            window.fetch = async (url, options) => {
              if (options?.method !== "PUT") return realFetch(url, options);
              window.fetch = realFetch;
              window.isSaving = true;
              await new Promise((resolve) => document.addEventListener("resume", resolve));
              const response = await realFetch(url, { ...options, signal: undefined });
              window.lateStatus = response.status;
              return response;
            };""";

    private final int nodePort = FreePorts.one();
    private final int appPort = FreePorts.one();
    private final String appUrl = "http://127.0.0.1:" + appPort;

    @TempDir
    private Path directory;

    private RunningNode node;
    private Process app;

    @AfterEach
    void stop() {
        if (app != null) {
            List<ProcessHandle> processes =
                    Stream.concat(app.descendants(), Stream.of(app.toHandle())).toList();
            processes.forEach(ProcessHandle::destroyForcibly);
            app.onExit().join();
        }
        if (node != null) {
            node.close();
        }
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void twoUsers_loseNoText_despiteAFrozenTabAndARestartOfTheNode() throws Exception {
        startNode();
        startApp();
        try (BrowserContext window = Browsers.chromium().newContext();
                FreezablePage alice = new FreezablePage(appUrl)) {
            alice.evaluate(
                    "fetch('/sign-in', { method: 'POST', body: new URLSearchParams({ name: 'alice' }) }).then(() => 0)");
            try (FreezablePage editor = new FreezablePage(appUrl + "/#minutes")) {
                editor.awaitCondition(TEXTAREA + "?.readOnly === false");
                type(editor, "By Alice.");
                awaitStored(alice, "By Alice.");
                Page bob = signIn(window, "bob");
                assertThat(bob.locator("li")).hasText(new String[] {
                    "budget: free", "minutes: alice is editing", "roadmap: free", "chair: free", "table: free"
                });
                bob.getByText("minutes").click();
                assertThat(bob.locator("textarea")).hasValue("By Alice.");
                assertThat(bob.locator("textarea")).not().isEditable();

                takeOverDuringASave(editor, bob);
                Assertions.assertThat(bob.evaluate("fetch('/documents/minutes').then((response) => response.text())"))
                        .isEqualTo("By Alice.");
                bob.locator("textarea").fill("By Bob.");
                awaitStored(alice, "By Bob.");

                node.close();
                assertThat(bob.getByText("The lock service cannot be reached.")).isVisible();
                startNode();
                assertThat(bob.getByText("The lock service cannot be reached.")).isHidden();
                bob.locator("textarea").fill("By Bob, after the restart.");
                bob.getByText("Sign out").click();
                assertThat(bob.getByText("Sign in")).isVisible();

                editor.awaitCondition(
                        "!%s.readOnly && %1$s.value === 'By Bob, after the restart.'".formatted(TEXTAREA));
                editor.awaitCondition("document.querySelector('[part=draft-text]')?.textContent === 'Too late.'");
                Page carol = signIn(window, "carol");
                keepsEachTextInItsDocument(carol);
                editsAProduct(carol);
                keepsSpaceAndFocus(carol);
                keepsFocusAfterACancelledTakeOver(carol);
                signsOutOfAllTabs(carol, alice);
                signsOutDespiteAHangingBackend(signIn(window, "dave"));
                asksAboutTheTextOfAnotherTab(window);
            }
        }
    }

    /** Undo does not reach into the previous document, and a sign-out asks before it loses a refused save. */
    private static void keepsEachTextInItsDocument(Page page) {
        for (String id : List.of("budget", "roadmap")) {
            page.getByText(id).click();
            assertThat(page.locator("h2")).hasText(id);
            assertThat(page.locator("textarea")).isEditable();
            page.locator("textarea").press("Control+z");
            assertThat(page.locator("textarea")).hasValue("");
            page.locator("textarea").pressSequentially("Salary");
            page.keyboard().press("Control+a");
            page.keyboard().press("Delete");
        }
        assertThat(page.getByText("All changes are saved.")).isVisible();
        AtomicBoolean hasAsked = new AtomicBoolean();
        page.route("**/documents/roadmap", route -> {
            if (hasAsked.get()) {
                route.resume();
            } else {
                route.fulfill(new Route.FulfillOptions().setStatus(403).setBody("It is closed."));
            }
        });
        page.locator("textarea").fill("Refused.");
        assertThat(page.getByText("Your changes could not be saved. It is closed."))
                .isVisible();
        page.onceDialog(dialog -> {
            hasAsked.set(true);
            dialog.dismiss();
        });
        page.getByText("Sign out").click();
        assertThat(page.getByText("All changes are saved.")).isVisible();
        assertThat(page.locator("textarea")).hasValue("Refused.");
    }

    /** The backend refuses a product without a name, and the user restores the other fields of the draft. */
    private static void editsAProduct(Page page) {
        page.getByText("chair").click();
        page.getByLabel("Name").fill("");
        page.getByLabel("Description").fill("Made of <ash>.");
        page.getByText("Add a variant").click();
        page.getByLabel("Variant 2").fill("Waxed");
        assertThat(page.getByText("Enter a name.")).isVisible();
        page.getByText("Close").click();
        assertThat(page.locator("rtm-lock-notice")).containsText("were not saved");
        page.locator("nav").getByText("chair").click();
        assertThat(page.locator("[part~=use-draft]")).hasCount(3);
        assertThat(page.locator("[part=draft-text]"))
                .hasText(new String[] {"(empty)", "Made of <ash>.", "Oiled Waxed"});
        PageChecks.takeScreenshot(page, "example-product");

        page.locator("[part~=discard-draft]").first().dblclick();
        assertThat(page.locator("[part=draft]")).hasCount(2);
        page.getByText("Restore all").click();

        assertThat(page.locator(".tiptap")).hasText("Made of <ash>.");
        assertThat(page.getByText("All changes are saved.")).isVisible();
        Assertions.assertThat(page.evaluate("fetch('/products/chair').then((response) => response.text())"))
                .asString()
                .contains("Chair", "&lt;ash&gt;", "Oiled", "Waxed");
    }

    /** The user goes on typing after a reload, and after her editor was read-only for a moment. */
    private void keepsSpaceAndFocus(Page page) {
        page.getByText("Remove").first().dblclick();
        assertThat(page.getByText("Remove")).hasCount(1);
        Locator description = page.locator(".tiptap");
        description.fill("");
        description.pressSequentially("made of ");
        assertThat(page.getByText("All changes are saved.")).isVisible();
        page.reload();
        assertThat(description).hasAttribute("contenteditable", "true");
        description.click();
        page.keyboard().press("Control+End");
        page.keyboard().type("oak");

        node.close();
        assertThat(description).hasAttribute("contenteditable", "false");
        startNode();
        assertThat(description).hasAttribute("contenteditable", "true");
        page.keyboard().type(" wood");

        assertThat(description).hasText("made of oak wood");
    }

    /** The editor turns read-only for the last seconds of a notice. */
    private void keepsFocusAfterACancelledTakeOver(Page page) throws Exception {
        Locator description = page.locator(".tiptap");
        try (FreezablePage rival = new FreezablePage(appUrl + "/#chair")) {
            rival.awaitCondition("document.querySelector('[part~=take-over]')?.hidden === false");
            rival.evaluate("document.querySelector('[part~=take-over]').click()");
            page.waitForFunction("document.querySelector('.tiptap').contentEditable === 'false'");
            rival.evaluate("document.querySelector('[part~=cancel-take-over]').click()");

            assertThat(description).hasAttribute("contenteditable", "true");
            page.keyboard().type(" only");
            assertThat(description).hasText("made of oak wood only");
        }
    }

    /** A sign-out just after typing saves the text without a question, and ends the other tab's editing. */
    private void signsOutOfAllTabs(Page page, FreezablePage observer) {
        Page otherTab = page.context().newPage();
        otherTab.navigate(appUrl + "/#budget");
        assertThat(otherTab.locator("textarea")).isEditable();
        List<String> questions = new ArrayList<>();
        page.onDialog(dialog -> {
            questions.add(dialog.type());
            dialog.dismiss();
        });
        page.bringToFront();
        page.getByLabel("Name").fill("Stool");

        page.getByText("Sign out").click();

        assertThat(page.getByLabel("Your name")).isVisible();
        assertThat(otherTab.getByText("You are signed out.")).isVisible();
        Assertions.assertThat(questions).isEmpty();
        Assertions.assertThat(observer.evaluate("fetch('/products/chair').then((response) => response.text())")
                        .getAsString())
                .contains("Stool");
    }

    /** The previous user's other tab has freed its lock. The page also says so if it cannot start. */
    private void signsOutDespiteAHangingBackend(Page page) {
        assertThat(page.getByText("budget: free")).isVisible();
        page.route("**/me", Route::abort, new Page.RouteOptions().setTimes(1));
        page.reload();
        assertThat(page.getByText("The app could not start.")).isVisible();
        page.reload();
        page.getByText("budget").click();
        assertThat(page.locator("textarea")).isEditable();
        page.route("**/documents/budget", route -> {});
        List<String> questions = new ArrayList<>();
        page.onDialog(dialog -> {
            questions.add(dialog.type());
            dialog.accept();
        });
        page.locator("textarea").fill("Never stored.");

        page.getByText("Sign out").click();

        assertThat(page.getByText("Saving and signing out…")).isVisible();
        assertThat(page.getByLabel("Your name")).isVisible();
        Assertions.assertThat(questions).containsExactly("confirm");
    }

    /** A link to a document outlasts the sign-in, and a text that the database cannot store stays unsaved. */
    private void asksAboutTheTextOfAnotherTab(BrowserContext window) {
        Page page = window.newPage();
        page.navigate(appUrl + "/#budget");
        page.getByLabel("Your name").fill("José");
        page.getByText("Sign in").click();
        assertThat(page.locator("textarea")).isEditable();
        page.locator("textarea").fill("A\0B");
        assertThat(page.getByText("cannot store a NUL character")).isVisible();
        Page otherTab = window.newPage();
        otherTab.navigate(appUrl);
        List<String> questions = new ArrayList<>();
        otherTab.onDialog(dialog -> {
            questions.add(dialog.message());
            dialog.accept();
        });

        otherTab.getByText("Sign out").click();

        assertThat(page.getByText("You are signed out.")).isVisible();
        assertThat(page.locator("rtm-lock-notice")).hasCount(0);
        Assertions.assertThat(questions).singleElement().asString().contains("budget");
    }

    /** Bob has only opened the document when Alice's save arrives, so nothing but the fencing token refuses it. */
    private static void takeOverDuringASave(FreezablePage alice, Page bob) {
        alice.evaluate(DELAY_NEXT_SAVE);
        type(alice, "Too late.");
        alice.awaitCondition("window.isSaving");
        alice.freeze();
        bob.getByText("Take over").click();
        assertThat(bob.locator("textarea")).isEditable();
        alice.unfreeze();
        alice.awaitCondition("window.lateStatus");
        Assertions.assertThat(alice.evaluate("lateStatus").getAsInt()).isEqualTo(409);
    }

    private static void type(FreezablePage page, String text) {
        page.evaluate(
                "%s.focus(), %1$s.select(), document.execCommand('insertText', false, '%s')".formatted(TEXTAREA, text));
    }

    private static void awaitStored(FreezablePage page, String text) {
        Awaitility.await()
                .pollInSameThread()
                .until(() -> page.evaluate("fetch('/documents/minutes').then((response) => response.text())")
                        .getAsString()
                        .equals(text));
    }

    private Page signIn(BrowserContext window, String name) {
        window.setDefaultTimeout(Browsers.TIMEOUT_MS);
        Page page = window.newPage();
        page.navigate(appUrl);
        page.getByLabel("Your name").fill(name);
        page.getByText("Sign in").click();
        return page;
    }

    private void startNode() {
        node = RunningNode.with(
                "http.port",
                String.valueOf(nodePort),
                "http.allowedOrigins",
                appUrl,
                "data.dir",
                directory.resolve("node").toString(),
                "auth.mode",
                "jwt",
                "auth.hmacSecret",
                SECRET);
    }

    private void startApp() throws IOException, InterruptedException {
        Path folder = Files.createDirectory(directory.resolve("app"));
        Programs.run(
                "sh",
                "-c",
                "cd src/examples/react-express && cp -r *.json *.env page public server \"$0\"",
                folder.toString());
        Programs.run(npm(folder, "run", "setup"));
        Path log = directory.resolve("app.log");
        app = npm(folder, "start")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Awaitility.await()
                .atMost(Duration.ofMinutes(3))
                .until(() -> !app.isAlive() || Files.readString(log).contains("Open http"));
        Assertions.assertThat(app.isAlive()).as(Files.readString(log)).isTrue();
    }

    private ProcessBuilder npm(Path folder, String... arguments) {
        ProcessBuilder npm = new ProcessBuilder(
                Stream.concat(Stream.of("npm"), Stream.of(arguments)).toList());
        npm.environment()
                .putAll(Map.of(
                        "PATH",
                        NodeRuntime.executable().getParent() + ":" + System.getenv("PATH"),
                        "npm_config_audit",
                        "false",
                        "npm_config_prefer_offline",
                        "true",
                        "PORT",
                        String.valueOf(appPort),
                        "LOCKS_URL",
                        "http://127.0.0.1:" + nodePort,
                        "LOCKS_SECRET",
                        SECRET));
        return npm.directory(folder.toFile());
    }
}
