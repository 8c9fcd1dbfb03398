// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.Cookie;
import io.rtmlocks.browser.lifecycle.AppSite;
import io.rtmlocks.harness.RunningNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** A node, a {@link FormSite} and the windows of its users. An error or a violation of the page's policy fails a test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FormTests {

    static final String VERSION = "<input type='hidden' name='lock_version' value='%s'>";

    private static final int NO_CONTENT = 204;
    private static final String RECORD_EVENTS = """
            window.events = [];
            for (const type of ["input", "change", "focusin", "invalid", "submit"]) {
              addEventListener(type, ({ target, isTrusted }) => {
                const name = target.getAttribute("name");
                if (isTrusted && (name || type === "submit")) events.push(`${type} ${name}`);
              }, type === "invalid");
            }""";

    private final List<BrowserContext> windows = new ArrayList<>();
    private final List<String> pageErrors = new ArrayList<>();
    private RunningNode node;
    FormSite site;

    @BeforeAll
    void startNode() {
        node = newNode();
    }

    static RunningNode newNode() {
        return RunningNode.with(
                "auth.mode", "jwt",
                "auth.hmacSecret", AppSite.SECRET,
                "http.allowedOrigins", "loopback",
                "session.leaveGraceMs", "30000",
                "lock.ttlDefaultSeconds", "120");
    }

    @AfterAll
    void stopNode() {
        node.close();
    }

    @BeforeEach
    void startSite() {
        site = new FormSite(node);
        pageErrors.clear();
    }

    /** A route's handler that runs while its window closes can make {@code close} throw, and a second {@code close} then never returns. */
    @AfterEach
    void closeWindows() {
        while (!windows.isEmpty()) {
            BrowserContext window = windows.remove(0);
            window.pages().forEach(Page::unrouteAll);
            window.close();
        }
        assertThat(pageErrors).isEmpty();
    }

    Page newPage(String user) {
        BrowserContext window = Browsers.chromium().newContext(new NewContextOptions());
        window.setDefaultTimeout(Browsers.TIMEOUT_MS);
        signIn(window, user);
        windows.add(window);
        Page page = window.newPage();
        page.onPageError(pageErrors::add);
        page.onConsoleMessage(message -> {
            // Turbo adds a style for its progress bar.
            if (message.text().matches("(?s).*(Content Security Policy|Trusted|cannot check).*")
                    && !site.head.contains("turbo")) {
                pageErrors.add(message.text());
            }
        });
        return page;
    }

    void signIn(BrowserContext window, String user) {
        window.addCookies(List.of(new Cookie("user", user).setUrl(site.url("/"))));
    }

    /** Somebody else takes the page's lock for a moment. The site must render another version by now. */
    void makeStale(Page page) {
        page.evaluate("""
                async (token) => {
                  const { src } = document.querySelector("script[type=module]");
                  const { RTM } = await import(new URL("../rtm-locks.js", src));
                  const rtm = new RTM({ url: new URL("/rtm", src).href, userId: "dave", token });
                  const channel = document.querySelector("rtm-lock").getAttribute("channel");
                  await rtm.lock.withLock({ channel, lockName: "7", takeOver: {} }, () => {});
                  await rtm.logout();
                }""", AppSite.loginToken("dave"));
        expectState(page, "stale");
    }

    /** Keeps the page's requests of this kind from being sent until the returned action has run. */
    static Runnable holdRequests(Page page, String urls, String resourceType) {
        List<Route> held = new ArrayList<>();
        AtomicBoolean isHolding = new AtomicBoolean(true);
        // However slow the machine is, the page must not give up on them.
        page.addInitScript("""
                AbortSignal.timeout = () => new AbortController().signal;
                Object.defineProperty(XMLHttpRequest.prototype, "timeout", { set() {} });""");
        page.route(urls, route -> {
            if (isHolding.get() && route.request().resourceType().equals(resourceType)) {
                held.add(route);
            } else {
                route.fallback();
            }
        });
        return () -> {
            isHolding.set(false);
            List.copyOf(held).forEach(Route::fallback);
        };
    }

    /**
     * A user who is alone makes the same input four times: without the element, once it has the lock, and on a line so slow that the login
     * token or the second rendering arrives only after the click on {@code #save}. The app must see no difference.
     *
     * @return the submission
     */
    String assertSameWithoutTheElement(String path, Consumer<Page> input) {
        List<String> expected = submitAlone(path, null, input);
        for (String state : List.of("editing", "connecting", "checking")) {
            assertThat(submitAlone(path, state, input)).as(state).isEqualTo(expected);
        }
        return expected.get(0);
    }

    /** Returns the submission, and then the events of the app's fields. Without a state, the page has no element. */
    private List<String> submitAlone(String path, @Nullable String state, Consumer<Page> input) {
        Page page = newPage("alice");
        List<String> seen = new ArrayList<>();
        page.route("**" + path, route -> {
            if (route.request().method().equals("POST")) {
                seen.add(route.request().postData().replaceAll("csrf=\\d+&|&lock_ticket=[\\w.-]+", ""));
                route.fulfill(new Route.FulfillOptions().setStatus(NO_CONTENT));
            } else {
                route.fallback();
            }
        });
        if (state == null) {
            page.route(
                    "**/elements.min.js",
                    route -> route.fulfill(new Route.FulfillOptions()
                            .setContentType("text/javascript")
                            .setBody("export const addWidget = () => {};")));
        }
        Runnable answer = "connecting".equals(state)
                ? holdRequests(page, "**/lock-token", "fetch")
                : holdRequests(page, "**" + path, "checking".equals(state) ? "xhr" : "none");
        page.addInitScript(RECORD_EVENTS);
        page.navigate(site.url(path));
        if (state != null) {
            expectState(page, state);
        }
        input.accept(page);
        page.click("#save");
        answer.run();
        page.waitForCondition(() -> !seen.isEmpty());
        seen.add((String) page.evaluate("events.join()"));
        if (state != null) {
            // Unlike closing the page, this frees the lock at once.
            page.locator("rtm-lock")
                    .evaluate(
                            "(lock) => void (lock.outerHTML = lock.cloneNode().outerHTML.replaceAll('rtm-lock', '$&-owner'))");
            assertThat(page.locator("rtm-lock-owner")).hasAttribute("state", "free");
        }
        page.close();
        return seen;
    }

    Page openRecord(String user, String state) {
        return open("/record", user, state);
    }

    Page open(String user, String state) {
        return open("/edit", user, state);
    }

    private Page open(String path, String user, String state) {
        Page page = newPage(user);
        page.navigate(site.url(path));
        expectState(page, state);
        return page;
    }

    static void expectState(Page page, String state) {
        assertThat(page.locator("rtm-lock")).hasAttribute("state", state);
    }

    static Locator part(Page page, String name) {
        return page.locator("[part~=" + name + "]");
    }
}
