// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Page;
import io.rtmlocks.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The SDK in a page without a build: as a plain script, and as a module in a worker. */
@Tag(Tags.BROWSER)
class SdkInPageTest {
    private static final String TAKE_LOCK = """
            const rtm = new RTM({ url: new URL("/rtm", location.origin).href.replace("http", "ws"), userId: "alice" });
            await rtm.login();
            const result = await rtm.lock.withLock({ channel: "c", lockName: "l", create: true }, () => "mine");
            await rtm.logout();
            """;

    @Test
    void plainScript_setsWindowRtm() {
        try (DemoPages pages = new DemoPages()) {
            Page page = pages.openBlankPage();
            page.addScriptTag(new Page.AddScriptTagOptions().setUrl(pages.url("/sdk/dist/rtm-locks.min.js")));

            assertThat(page.evaluate("async () => { %s return result; }".formatted(TAKE_LOCK)))
                    .isEqualTo("mine");
        }
    }

    @Test
    void moduleWorker_takesALock() {
        try (DemoPages pages = new DemoPages()) {
            Page page =
                    pages.openPage(pages.newWindow(new NewContextOptions().setBypassCSP(true)), "/sdk/package.json");
            String worker = "import RTM from '%s'; %s postMessage(result);"
                    .formatted(pages.url("/sdk/rtm-locks.js"), TAKE_LOCK);

            Object answer = page.evaluate("""
                    (program) => new Promise((resolve, reject) => {
                      const url = URL.createObjectURL(new Blob([program], { type: "text/javascript" }));
                      const worker = new Worker(url, { type: "module" });
                      worker.onmessage = ({ data }) => resolve(data);
                      worker.onerror = ({ message }) => reject(new Error(message));
                    })""", worker);

            assertThat(answer).isEqualTo("mine");
        }
    }
}
