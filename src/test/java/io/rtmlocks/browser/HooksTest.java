// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.rtmlocks.Tags;
import io.rtmlocks.js.ExampleApp;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example for React in react-and-vue.md, and the composables for Vue, as users see them in browser windows of their own. */
@Tag(Tags.BROWSER)
class HooksTest {
    private static final String PAGE = """
            <!doctype html><div id="app"></div>
            <script type="importmap">
              {"imports": {
                "react": "/npm/react.js", "react/jsx-runtime": "/npm/react.js", "react-dom/client": "/npm/react.js", "vue": "/npm/vue.js",
                "rtm-locks": "/sdk/rtm-locks.js", "rtm-locks/react": "/sdk/react.js", "rtm-locks/vue": "/sdk/vue.js"
              }}
            </script>
            <script type="module" src="/app/%s.js"></script>
            """;

    private static final String REACT = """
            import { StrictMode } from "react";
            import { jsx } from "react/jsx-runtime";
            import { createRoot } from "react-dom/client";
            import { Documents } from "./Documents.js";
            createRoot(document.getElementById("app")).render(jsx(StrictMode, { children: jsx(Documents, {}) }));
            """;

    private static final String VUE = """
            import { createApp, h } from "vue";
            import { useLock, useOnline, useOwners, useViewers } from "rtm-locks/vue";
            import { rtm } from "./locks.js";
            const setup = () => {
              const letter = useLock(rtm, { channel: "vue", lockName: "letter" });
              const [owners, online] = [useOwners(rtm, "vue"), useOnline(rtm)];
              const viewers = useViewers(rtm, { channel: "vue", lockName: "viewers" });
              return () => h("p", [letter.value.mine, letter.value.position, owners.value.letter, viewers.value, online.value].join(" "));
            };
            createApp({ setup }).mount("#app");
            """;

    @TempDir
    private Path directory;

    @Test
    void documents_showWhoIsEditing_andCanBeTakenOver() throws Exception {
        try (DemoPages pages = new DemoPages()) {
            Map<String, String> app = ExampleApp.compiledInto(directory, "Documents.jsx");
            Page alice = open(pages, "alice", app, "react", REACT);
            Page bob = open(pages, "bob", app, "react", REACT);
            alice.getByText("Minutes").first().click();
            assertThat(alice.locator("textarea")).isEnabled();
            assertThat(bob.locator("li").first()).containsText("alice is editing");

            bob.getByText("Minutes").first().click();
            assertThat(bob.locator("section")).containsText("alice is editing. You are number 1 in line.");
            assertThat(bob.locator("textarea")).isDisabled();
            bob.getByText("Take over").click();
            assertThat(bob.locator("textarea")).isEnabled();
            assertThat(alice.locator("section")).containsText("bob is editing. You are number 1 in line.");

            pages.stopNodeNow();
            assertThat(alice.getByRole(AriaRole.ALERT)).hasText("You are offline.");
        }
    }

    @Test
    void composables_showTheSame() throws Exception {
        try (DemoPages pages = new DemoPages()) {
            Map<String, String> app = ExampleApp.compiledInto(directory, "locks.js");
            Page alice = open(pages, "alice", app, "vue", VUE);
            assertThat(alice.locator("p")).hasText("true 0 alice alice true");
            Page bob = open(pages, "bob", app, "vue", VUE);
            assertThat(bob.locator("p")).hasText("false 1 alice alice,bob true");
            alice.close();
            assertThat(bob.locator("p")).hasText("true 0 bob bob true");
        }
    }

    /**
     * The page itself comes from the node: from one that a test made up, Chromium allows no connection to this machine.
     *
     * @param app the modules of the app by name; each user has a client of the node
     */
    private static Page open(DemoPages pages, String userId, Map<String, String> app, String main, String script) {
        BrowserContext window = pages.newWindow(new NewContextOptions().setBypassCSP(true));
        window.route("**/app/*", route -> {
            String name = nameIn(route);
            fulfill(route, name.equals(main + ".js") ? script : app.get(name));
        });
        window.route("**/app/locks.js", route -> {
            String locks = app.get("locks.js").replace("alice", userId);
            fulfill(route, locks.replace("ws://localhost:8080", pages.url("")));
        });
        window.route("**/npm/*", route -> fulfill(route, ExampleApp.library(nameIn(route))));
        Page page = pages.openPage(window, "/sdk/package.json");
        page.setContent(PAGE.formatted(main));
        return page;
    }

    private static String nameIn(Route route) {
        return Path.of(route.request().url()).getFileName().toString();
    }

    private static void fulfill(Route route, String module) {
        route.fulfill(new Route.FulfillOptions().setBody(module).setContentType("text/javascript"));
    }
}
