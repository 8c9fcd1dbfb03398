// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.js.ExampleApp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code that the front page shows works: one user runs the samples for React, one those for Vue, and one those for plain HTML. */
@Tag(Tags.BROWSER)
class DemoSamplesTest {

    private static final Path SAMPLES = Path.of("web-demo/samples");
    private static final List<String> NAMES = List.of("field", "text", "editor", "seat", "stage");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*$");
    private static final Pattern CONSTANT = Pattern.compile("(?m)^const (\\w+)");

    /** Mounts the named components whose modules have the given ending. */
    private static final String MOUNT = """
            async ([ending, ...names]) => {
              const props = {
                field: { name: "title" }, text: { name: "title", value: "" }, editor: { id: "minutes" }, seat: { name: "B2" },
              };
              const { createRoot, createElement, createApp } = await import(ending === "js" ? "react" : "vue");
              const { LockBar } = createApp ? await import("rtm-locks/vue-bar") : {};
              for (const name of names) {
                const { default: component } = await import(`/app/${name}.${ending}`);
                const root = document.body.appendChild(Object.assign(document.createElement("div"), { id: name }));
                if (createApp) createApp(component, props[name]).component("LockBar", LockBar).mount(root);
                else createRoot(root).render(createElement(component, props[name]));
              }
            }""";

    @Test
    void samples_workTogether(@TempDir Path directory) throws Exception {
        List<Path> jsx =
                NAMES.stream().map(name -> SAMPLES.resolve(name + ".jsx")).toList();
        Map<String, String> app = new HashMap<>(ExampleApp.compiledInto(directory, jsx));
        for (String name : NAMES) {
            app.put(name + ".vue", moduleOf(Files.readString(SAMPLES.resolve(name + ".vue"))));
        }
        try (DemoPages pages = new DemoPages()) {
            Page react = open(pages, app, "alice");
            react.evaluate(MOUNT, List.of("js", "text", "editor", "seat"));
            react.locator("textarea").fill("From React");
            Page vue = open(pages, app, "bob");
            vue.evaluate(MOUNT, List.of("vue", "text", "editor", "seat"));
            assertThat(vue.locator("#editor")).containsText("alice is editing. You are number 1 in line.");
            Page html = open(pages, app, "carol");
            addHtml(pages, html, "text");
            addHtml(pages, html, "seat");
            Page form = openForm(pages);
            assertThat(form.locator("rtm-lock")).hasAttribute("state", "waiting");
            vue.getByText("Take over").click();

            for (Page typist : List.of(react, vue, html)) {
                Page reader = typist.equals(react) ? vue : react;
                typist.locator("label input").fill("Typed");
                assertThat(reader.locator("label input")).not().isEditable();
                typist.locator("label input").blur();
                assertThat(reader.locator("label input")).isEditable();
            }
            react.locator("label input").fill("For all");
            assertThat(html.locator("label input")).hasValue("For all");
            assertThat(html.locator("label b")).hasText("alice");

            react.getByText("B2: free").click();
            vue.getByText("B2: alice").click();
            react.getByText("B2: yours").click();
            assertThat(vue.locator("#seat")).hasText("B2: yours");
            html.getByText("B2: idle").click();
            assertThat(html.locator("#seat")).hasText("B2: waiting");

            assertThat(vue.locator("textarea")).hasValue("From React");
            assertThat(react.locator("#editor")).containsText("bob is editing.");

            react.locator("label input").blur();
            react.evaluate(MOUNT, List.of("js", "field"));
            vue.evaluate(MOUNT, List.of("vue", "field"));
            html.evaluate("document.body.replaceChildren()");
            addHtml(pages, html, "field");
            assertTakeTurns(html.locator("input"), react.locator("#field input"), vue.locator("#field input"));

            assertStageIsModerated(pages, html, react, vue);
        }
    }

    private static void assertStageIsModerated(DemoPages pages, Page html, Page react, Page vue) throws IOException {
        html.evaluate("""
                async () => {
                  const { rtm } = await import("/app/locks.js");
                  await rtm.lock.setLock({ channel: "room-7", lockName: "stage", moderated: true, maxHolders: 3 });
                }""");
        addHtml(pages, html, "stage");
        react.evaluate(MOUNT, List.of("js", "stage"));
        vue.evaluate(MOUNT, List.of("vue", "stage"));
        for (Page page : List.of(html, react, vue)) {
            page.getByText("Stage: idle").click();
            assertThat(page.getByText("Stage: waiting")).isVisible();
        }
        assertThat(html.locator("#hands")).hasText("carol,alice,bob");
        react.getByText("Admit carol").click();
        vue.getByText("Admit alice").click();
        assertThat(html.getByText("Stage: held")).isVisible();
        assertThat(react.getByText("Stage: held")).isVisible();
        assertThat(html.locator("#hands")).hasText("bob");
    }

    private static void assertTakeTurns(Locator... inputs) {
        assertThat(inputs[0]).not().isEditable();
        inputs[0].focus();
        for (int i = 0; i < inputs.length; i++) {
            Locator next = inputs[(i + 1) % inputs.length];
            assertThat(inputs[i]).isEditable();
            next.focus();
            assertThat(next).not().isEditable();
            inputs[i].blur();
            assertThat(next).isEditable();
        }
    }

    private static Page open(DemoPages pages, Map<String, String> app, String userId) {
        String host = pages.url("").replace("http://", "");
        return FrameworkPage.open(
                pages, name -> app.get(name).replace("localhost:8080", host).replace("\"alice\"", '"' + userId + '"'));
    }

    /**
     * Chromium does not upgrade custom elements in a {@link FrameworkPage}, so the sample goes into an ordinary page. A node that requires
     * no login token accepts any, and the element reads only the user's name from it.
     */
    private static Page openForm(DemoPages pages) throws IOException {
        Page page = pages.openPage(pages.newWindow(new NewContextOptions()), "/manual/README.md");
        String claims = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString("{\"sub\":\"dave\"}".getBytes(StandardCharsets.UTF_8));
        page.route("**/lock-token", route -> route.fulfill(new Route.FulfillOptions().setBody("e30." + claims + ".x")));
        addHtml(pages, page, "editor");
        return page;
    }

    private static void addHtml(DemoPages pages, Page page, String name) throws IOException {
        String sample = Files.readString(SAMPLES.resolve(name + ".html"));
        page.evaluate(
                "(html) => document.body.append(document.createRange().createContextualFragment(html))",
                sample.replace("\"./", "\"/app/").replace("http://localhost:8080", pages.url("")));
    }

    /** What Vue's compiler makes of {@code <script setup>}: the constants are what the template can use. */
    private static String moduleOf(String component) {
        String script = component.substring(component.indexOf('\n'), component.indexOf("</script>"));
        String template = component.substring(component.indexOf("<template>")).replaceAll("</?template>", "");
        return "%s%nexport default { props: %s, template: `%s`, setup(given) { const defineProps = () => given; %s return { %s }; } };"
                .formatted(
                        IMPORT.matcher(script)
                                .results()
                                .map(line -> line.group())
                                .collect(Collectors.joining("\n")),
                        script.contains("defineProps")
                                ? script.replaceAll("(?s).*defineProps\\((.*?)\\).*", "$1")
                                : "[]",
                        template,
                        IMPORT.matcher(script).replaceAll(""),
                        CONSTANT.matcher(script)
                                .results()
                                .map(name -> name.group(1))
                                .collect(Collectors.joining(", ")));
    }
}
