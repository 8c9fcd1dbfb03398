// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import java.util.ArrayList;
import java.util.List;

/** The browser windows in which a test uses the admin page. {@link #close} fails if a page has had an uncaught error. */
final class AdminPages implements AutoCloseable {
    static final int PHONE_WIDTH = 360;

    private final List<BrowserContext> windows = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    static String url(int managementPort) {
        return "http://127.0.0.1:" + managementPort + "/admin/";
    }

    static NewContextOptions phone() {
        return new NewContextOptions().setViewportSize(PHONE_WIDTH, 740);
    }

    /** An empty page in a new window. */
    Page newPage(NewContextOptions options) {
        BrowserContext window = Browsers.chromium().newContext(options);
        window.setDefaultTimeout(Browsers.TIMEOUT_MS);
        windows.add(window);
        Page page = window.newPage();
        page.onPageError(errors::add);
        page.onConsoleMessage(message -> {
            if (message.text().contains("Content Security Policy")) {
                errors.add(message.text());
            }
        });
        return page;
    }

    /** @param view what follows {@code #/} in the address */
    Page open(int managementPort, String view) {
        Page page = newPage(new NewContextOptions());
        page.navigate(url(managementPort) + "#/" + view);
        return page;
    }

    /** Answers the open confirmation with yes. */
    static void confirm(Page page) {
        page.locator("#confirm-yes").click();
    }

    /** Overrides the refusal that the open dialog shows. */
    static void force(Page page) {
        page.getByLabel("I accept this risk").check();
        confirm(page);
    }

    @Override
    public void close() {
        windows.forEach(BrowserContext::close);
        assertThat(errors).isEmpty();
    }
}
