// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A page gets some files of the SDK from the previous release, as from its cache or during a rolling upgrade. Needs the Git history. */
@Tag(Tags.BROWSER)
class MixedSdkSuite {
    private static final String USE_THE_SDK = """
            async () => {
              const names = ["rtm-locks", "handle", "http", "using", "elements"];
              const sdk = Object.assign({}, ...await Promise.all(names.map((name) => import(`/sdk/${name}.js`))));
              const alice = new sdk.RTM({ userId: "alice" });
              const bob = new sdk.RTM({ userId: "bob", WebSocket: sdk.HttpSocket });
              let stored = "first";
              const save = (grant, { value }) => void (stored = value);
              const options = { channel: "c", lockName: "l", load: () => ({ value: stored }), save };
              window.edit = (user) => sdk.lockHandle({ alice, bob }[user], options);
              await sdk.holdLock(bob, { channel: "c", lockName: "other", create: true });
              sdk.setClient(alice);
              document.body.innerHTML = '<rtm-lock channel="c" name="form"><form><input name="title"></form></rtm-lock>';
            }""";

    private static final String REVERSE_ROWS_IN_VUE = """
            async () => {
              const modules = await Promise.all(["rtm-locks", "rtm-locks/vue", "vue"].map((name) => import(name)));
              const { RTM, useLock, effectScope } = Object.assign({}, ...modules);
              const saved = [];
              const load = () => ({ value: { rows: [1, 2, 3] } });
              const save = (grant, { value }) => void saved.push(value.rows.join());
              const options = { channel: "c", lockName: "l", autosave: false, load, save };
              const lock = effectScope().run(() => useLock(new RTM({ userId: "alice" }), options));
              while (!lock.value.editable) await new Promise((resolve) => setTimeout(resolve, 10));
              lock.value.model.rows.reverse();
              await lock.value.save();
              return saved;
            }""";

    private static final int PREVIOUS_PORT = FreePorts.one();
    private static Process previous;

    @BeforeAll
    static void startPreviousRelease() throws Exception {
        List<String> command = new ArrayList<>(PackagedJar.javaCommand(PackagedJar.previousRelease(), List.of()));
        command.addAll(List.of("dev", "--port", "" + PREVIOUS_PORT));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.DISCARD);
        builder.environment().put("RTM_MANAGEMENT_PORT", "0");
        previous = builder.start();
        assertThat(previous.inputReader(StandardCharsets.UTF_8).readLine()).startsWith("ready");
    }

    @AfterAll
    static void stop() {
        previous.destroyForcibly();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rtm-locks", "handle", "rtm-locks|handle", "http|using", "\\w+/.*"})
    void page_editsAndHandsOver_withTheseFilesOfThePreviousRelease(String files) {
        try (RunningNode node = RunningNode.with();
                BrowserContext window = Browsers.chromium().newContext()) {
            window.setDefaultTimeout(Browsers.TIMEOUT_MS);
            window.route(Pattern.compile("/sdk/(" + files + ")\\.js"), MixedSdkSuite::serveFromPreviousRelease);
            Page page = window.newPage();
            List<String> errors = new ArrayList<>();
            page.onPageError(errors::add);
            page.navigate("http://127.0.0.1:" + node.port() + "/sdk/package.json");

            page.evaluate(USE_THE_SDK);
            page.waitForFunction("() => (window.first ??= edit('alice')).state.editable");
            page.waitForFunction("() => (window.second ??= edit('bob')).status === 'waiting'");
            page.evaluate("() => { first.edit('second'); first.update(null); }");

            page.waitForFunction("() => second.state.editable && second.state.value === 'second'");
            page.waitForFunction("() => document.querySelector('rtm-lock').state === 'editing'");
            assertThat(errors).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"handle", "vue"})
    void modelOfVue_savesAllItsWrites_withThisFileOfThePreviousRelease(String file) {
        try (RunningNode node = RunningNode.with();
                BrowserContext window = Browsers.chromium().newContext(new NewContextOptions().setBypassCSP(true))) {
            window.route("**/sdk/" + file + ".js", MixedSdkSuite::serveFromPreviousRelease);
            Page page = window.newPage();
            page.navigate("http://127.0.0.1:" + node.port() + "/sdk/package.json");
            FrameworkPage.fill(page);

            assertThat(page.evaluate(REVERSE_ROWS_IN_VUE)).isEqualTo(List.of("3,2,1"));
        }
    }

    private static void serveFromPreviousRelease(Route route) {
        String url = "http://127.0.0.1:" + PREVIOUS_PORT
                + URI.create(route.request().url()).getPath();
        route.fulfill(new Route.FulfillOptions().setResponse(route.fetch(new Route.FetchOptions().setUrl(url))));
    }
}
