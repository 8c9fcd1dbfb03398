// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.rtmlocks.js.ExampleApp;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** An empty page that can import React, Vue and the SDK by their names, and the modules of an app from {@code /app}. */
final class FrameworkPage {

    private static final String CONTENT = """
            <!doctype html><div id="app"></div>
            <script type="importmap">
              {"imports": {
                "react": "/npm/react.js", "react/jsx-runtime": "/npm/react.js", "vue": "/npm/vue.js",
                "react-dom": "/npm/react.js", "react-dom/client": "/npm/react.js", "react-dom/server": "/npm/react.js",
                "rtm-locks": "/sdk/rtm-locks.js", "rtm-locks/testing": "/sdk/testing/index.js",
                "rtm-locks/bar": "/sdk/bar.js", "rtm-locks/react-bar": "/sdk/react-bar.js", "rtm-locks/vue-bar": "/sdk/vue-bar.js",
                "rtm-locks/handle": "/sdk/handle.js", "rtm-locks/react": "/sdk/react.js", "rtm-locks/vue": "/sdk/vue.js"
              }}
            </script>
            """;

    private FrameworkPage() {}

    /**
     * The page itself comes from the node: from one that a test made up, Chromium allows no connection to this machine.
     *
     * @param app gives the text of a module for its name
     */
    static Page open(DemoPages pages, UnaryOperator<String> app) {
        BrowserContext window = pages.newWindow(new NewContextOptions().setBypassCSP(true));
        window.route("**/app/*", route -> fulfill(route, app));
        Page page = pages.openPage(window, "/sdk/package.json");
        fill(page);
        return page;
    }

    /** Replaces the content of a page that came from a node, in a window that ignores the Content Security Policy. */
    static void fill(Page page) {
        page.context().route("**/npm/*", route -> fulfill(route, ExampleApp::library));
        page.setContent(CONTENT);
    }

    private static void fulfill(Route route, UnaryOperator<String> modules) {
        String name = Path.of(route.request().url()).getFileName().toString();
        route.fulfill(new Route.FulfillOptions().setBody(modules.apply(name)).setContentType("text/javascript"));
    }
}
