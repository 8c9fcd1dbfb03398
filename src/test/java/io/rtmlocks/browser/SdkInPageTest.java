// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.util.List;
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

    /** A browser does not let such a script import a file beside it. */
    @Test
    void plainScriptFromAnotherOrigin_fallsBackToHttp_alsoInAClassicWorker() {
        try (DemoPages pages = new DemoPages()) {
            Page page =
                    pages.openPage(pages.newWindow(new NewContextOptions().setBypassCSP(true)), "/sdk/package.json");
            String script = pages.url("/sdk/dist/rtm-locks.min.js").replace("127.0.0.1", "localhost");
            String takeLock = """
                    (async () => {
                      globalThis.WebSocket = class { constructor() { setTimeout(() => this.onclose?.({})); } close() {} };
                      %s
                      return result;
                    })()""".formatted(TAKE_LOCK);
            page.addScriptTag(new Page.AddScriptTagOptions().setUrl(script));

            assertThat(script).doesNotStartWith(pages.url("/"));
            assertThat(page.evaluate(takeLock)).isEqualTo("mine");
            assertThat(runWorker(
                            page,
                            "classic",
                            "importScripts('%s'); %s.then(postMessage, (e) => postMessage(`${e}`));"
                                    .formatted(script, takeLock)))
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

            assertThat(runWorker(page, "module", worker)).isEqualTo("mine");
        }
    }

    /** Returns the worker's first message. */
    private static Object runWorker(Page page, String type, String program) {
        return page.evaluate("""
                ([type, program]) => new Promise((resolve, reject) => {
                  const url = URL.createObjectURL(new Blob([program], { type: "text/javascript" }));
                  const worker = new Worker(url, { type });
                  worker.onmessage = ({ data }) => resolve(data);
                  worker.onerror = ({ message }) => reject(new Error(message));
                })""", List.of(type, program));
    }
}
