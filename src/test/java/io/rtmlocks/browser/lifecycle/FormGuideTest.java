// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.remote.RemoteWebDriver;

/** Runs the Django app of lock-a-form.md, as it is printed there, in each browser. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tags.BROWSER)
class FormGuideTest {

    /** Only a test that fails waits for so long. */
    private static final Duration STEP_MAX = Duration.ofSeconds(90);

    /** A listing whose first line names its file. */
    private static final Pattern LISTING = Pattern.compile("(?s)```(diff|python)\n ?\\{?# (\\S+)[^\n]*\n(.*?)```");

    private static final String REFUSAL = "Not saved: you do not have the lock";
    private static final String ELEMENT = "document.querySelector('rtm-lock')";

    private RunningNode node;
    private Process django;
    private int port;

    private static List<MatchResult> listings() throws IOException {
        return LISTING.matcher(Files.readString(Path.of("src/docs/guides/lock-a-form.md")))
                .results()
                .toList();
    }

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        node = RunningNode.with(
                "auth.mode", "jwt",
                "auth.hmacSecret", AppSite.SECRET,
                "http.allowedOrigins", "loopback",
                "session.leaveGraceMs", "30000",
                "lock.ttlDefaultSeconds", "120");
        Path app = folder.resolve("documents");
        Files.createDirectories(app.resolve("templates"));
        Files.createFile(app.resolve("__init__.py"));
        for (MatchResult listing : listings()) {
            String code = listing.group(3).replace("localhost:8080", "127.0.0.1:" + node.port());
            String file = listing.group(1).equals("diff") ? code.replaceAll("(?m)^(-.*\n|[+ ])", "") : code;
            Files.writeString(
                    app.resolve(listing.group(2)), file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        try (InputStream project = Objects.requireNonNull(getClass().getResourceAsStream("/forms/project.py"))) {
            Files.copy(project, folder.resolve("project.py"));
        }
        ProcessBuilder builder = new ProcessBuilder("/usr/bin/python3", "project.py")
                .directory(folder.toFile())
                .redirectError(Path.of("target", "django.log").toFile());
        builder.environment().put("RTM_AUTH_HMAC_SECRET", AppSite.SECRET);
        builder.environment().put("no_proxy", "127.0.0.1");
        django = builder.start();
        String line = django.inputReader(StandardCharsets.UTF_8).readLine();
        assertThat(line)
                .as("Django's port; see target/django.log, and .ci/run for the packages")
                .isNotNull();
        port = Integer.parseInt(line);
    }

    @AfterAll
    void stop() throws InterruptedException {
        if (django != null) {
            django.destroyForcibly().waitFor();
        }
        node.close();
    }

    @Test
    void example_addsFewerThan25Lines() throws IOException {
        long added = listings().stream()
                .flatMap(listing -> listing.group(3)
                        .lines()
                        .filter(line -> listing.group(1).equals("diff") ? line.startsWith("+") : !line.isBlank()))
                .count();

        assertThat(added).isBetween(1L, 24L);
    }

    @ParameterizedTest
    @EnumSource
    void nobodyErasesAnothersWork(WebBrowser kind) throws IOException {
        RemoteWebDriver browser = kind.start();
        try {
            // Each host name has its own cookies.
            Window alice = new Window(browser, "http://localhost:" + port + "/sign-in/alice/" + kind.ordinal());
            alice.awaitState("editing");
            browser.switchTo().newWindow(WindowType.WINDOW);
            Window bob = new Window(browser, "http://127.0.0.1:" + port + "/sign-in/bob/" + kind.ordinal());
            bob.awaitBar("alice is editing. You are number 1 in line.");
            assertThat(bob.run("return document.forms[0].body.readOnly")).isEqualTo("true");
            assertThat(bob.post("")).contains(REFUSAL);

            keepsTheLockWhileSaving(alice);
            refusesTheStaleForm(alice, bob);
            refusesTheFormerOwner(bob, alice);
            restoresNoOldText(alice);
        } finally {
            browser.quit();
        }
    }

    private static void keepsTheLockWhileSaving(Window alice) {
        alice.type("title", " ");
        alice.save();
        assertThat(alice.text()).contains("This field is required").doesNotContain(REFUSAL);
        alice.awaitState("editing");
        alice.type("title", "By Alice");
        alice.save();
        assertThat(alice.text()).doesNotContain("This field is required", REFUSAL);
        alice.awaitState("editing");
        alice.awaitBar("bob is waiting.");
    }

    private static void refusesTheStaleForm(Window alice, Window bob) {
        alice.type("body", "Typed by Alice");
        String oldVersion = bob.value("lock_version");
        alice.press("hand-over");
        bob.awaitState("editing");
        assertThat(bob.value("title")).isEqualTo("By Alice");

        String response = bob.post("data.set('lock_ticket', await %s.ticket()); data.set('lock_version', '%s');"
                .formatted(ELEMENT, oldVersion));
        assertThat(response).contains(REFUSAL, oldVersion);

        bob.type("title", "By Bob");
        bob.save();
        bob.awaitState("editing");
    }

    private static void refusesTheFormerOwner(Window bob, Window alice) {
        String ticket = bob.run("return await %s.ticket()".formatted(ELEMENT));
        alice.run(ELEMENT + ".setAttribute('take-over', '0')");
        alice.press("take-over");
        alice.awaitState("stale");
        assertThat(bob.post("data.set('lock_ticket', '%s');".formatted(ticket))).contains(REFUSAL);

        assertThat(alice.value("body")).isEqualTo("Typed by Alice");
        alice.loadLatest();
        assertThat(alice.value("body")).isEqualTo("First draft");
        alice.press("use-draft");
        alice.await("document.forms[0].body.value === 'Typed by Alice'");
        alice.save();
        assertThat(alice.text()).doesNotContain(REFUSAL);
        assertThat(List.of(alice.value("title"), alice.value("body"))).containsExactly("By Bob", "Typed by Alice");
    }

    /** Firefox fills a form with its previous values after a reload. */
    private static void restoresNoOldText(Window alice) {
        alice.awaitState("editing");
        alice.type("title", "Old text");
        alice.post("data.set('title', 'Newer'); data.set('lock_ticket', await %s.ticket());".formatted(ELEMENT));

        alice.leavePage(() -> alice.run("setTimeout(() => location.reload())"));

        alice.awaitState("editing");
        alice.awaitBar("Old text");
        assertThat(alice.value("title")).isEqualTo("Newer");
    }

    /** One user's window. */
    private static final class Window {
        private final RemoteWebDriver browser;
        private final String handle;

        Window(RemoteWebDriver browser, String url) {
            this.browser = browser;
            handle = browser.getWindowHandle();
            browser.manage().timeouts().scriptTimeout(STEP_MAX.dividedBy(2));
            browser.get(url);
        }

        String run(String script) {
            browser.switchTo().window(handle);
            return String.valueOf(browser.executeScript("return (async () => { %s })()".formatted(script)));
        }

        void await(String condition) {
            browser.switchTo().window(handle);
            Awaitility.await(condition)
                    .atMost(STEP_MAX)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(WebBrowser.POLL_INTERVAL)
                    .pollInSameThread()
                    .ignoreExceptions()
                    .until(() -> Boolean.TRUE.equals(browser.executeScript("return " + condition)));
        }

        void awaitState(String state) {
            await("%s.state === '%s'".formatted(ELEMENT, state));
        }

        void awaitBar(String text) {
            await("%s.shadowRoot.textContent.includes('%s')".formatted(ELEMENT, text));
        }

        String text() {
            return run("return document.body.innerText");
        }

        String value(String field) {
            return run("return document.forms[0].elements.%s.value".formatted(field));
        }

        void type(String field, String text) {
            run("const field = document.forms[0].elements.%s; field.focus(); field.select()".formatted(field));
            new Actions(browser).sendKeys(text).perform();
        }

        void press(String part) {
            String button = "%s.shadowRoot.querySelector('[part~=%s]:not([hidden])')".formatted(ELEMENT, part);
            await("!!" + button);
            run("setTimeout(() => %s.click())".formatted(button));
        }

        void save() {
            leavePage(() -> run("setTimeout(() => document.querySelector('form button').click())"));
        }

        void loadLatest() {
            leavePage(() -> press("reload"));
            awaitState("editing");
        }

        void leavePage(Runnable action) {
            run("document.body.id = 'left'");
            action.run();
            await("document.body.id === '' && document.readyState === 'complete'");
        }

        /** Posts the form without the element's consent, as a frozen or modified page would. Returns the response. */
        String post(String changeData) {
            return run("""
                    const data = new FormData(document.forms[0]);
                    data.set('title', 'Erased');
                    %s
                    return (await fetch(location.href, { method: 'POST', body: data })).text();
                    """.formatted(changeData));
        }
    }
}
