// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.Cookie;
import io.rtmlocks.browser.lifecycle.AppSite;
import io.rtmlocks.gateway.RunningNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** A node, a {@link FormSite} and the windows of its users. An error or a violation of the page's policy fails a test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FormTests {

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

    @AfterEach
    void closeWindows() {
        windows.forEach(BrowserContext::close);
        windows.clear();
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
