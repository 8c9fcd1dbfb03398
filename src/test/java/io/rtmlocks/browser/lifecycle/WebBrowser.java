// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import io.rtmlocks.browser.Browsers;
import io.rtmlocks.harness.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.openqa.selenium.MutableCapabilities;
import org.openqa.selenium.remote.RemoteWebDriver;

/** The browsers that WebDriver controls. None needs a screen. */
public enum WebBrowser {
    CHROMIUM(
            "chromedriver",
            Map.of("browserName", "chrome", "goog:chromeOptions", Map.of("args", Browsers.headlessArguments()))),

    FIREFOX(
            "geckodriver",
            Map.of(
                    "browserName",
                    "firefox",
                    "moz:firefoxOptions",
                    Map.of("args", List.of("-headless", "-width=500", "-height=400"), "prefs", firefoxPreferences()))),

    /** The browser that comes with WebKitGTK. */
    WEBKIT("WebKitWebDriver", Map.of("browserName", "MiniBrowser"));

    /** Every look at a page costs processor time in the test, the driver and the browser. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    private static final Duration START_MAX = Duration.ofSeconds(60);

    private final String driverName;
    private final Map<String, Object> capabilities;

    WebBrowser(String driverName, Map<String, Object> capabilities) {
        this.driverName = driverName;
        this.capabilities = capabilities;
    }

    private static Map<String, Object> firefoxPreferences() {
        return Map.ofEntries(
                Map.entry("network.dns.forceResolve", "127.0.0.1"),
                // Otherwise it depends on the machine's load whether a pagehide listener runs to its end.
                Map.entry("dom.abort_script_on_child_shutdown", false),
                // The rest saves processor time: no spare processes, no animations, and no background services.
                Map.entry("dom.ipc.processPrelaunch.enabled", false),
                Map.entry("browser.newtab.preload", false),
                Map.entry("browser.tabs.remote.separatePrivilegedContentProcess", false),
                Map.entry("extensions.webextensions.remote", false),
                Map.entry("network.process.enabled", false),
                Map.entry("media.rdd-process.enabled", false),
                Map.entry("media.utility-process.enabled", false),
                Map.entry("ui.prefersReducedMotion", 1),
                Map.entry("ui.caretBlinkTime", 0),
                Map.entry("layout.frame_rate", 10),
                Map.entry("browser.pagethumbnails.capturing_disabled", true),
                Map.entry("browser.translations.enable", false),
                Map.entry("places.history.enabled", false));
    }

    /** Starts the browser and its driver; both end with {@link RemoteWebDriver#quit} and this JVM. */
    RemoteWebDriver start() throws IOException {
        Path driver = Browsers.required(driverName);
        int port = FreePorts.one();
        ProcessBuilder builder = new ProcessBuilder(driver.toString(), "--port=" + port)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", driverName + ".log").toFile());
        if (this == WEBKIT) {
            builder.environment().put("DISPLAY", VirtualDisplay.start());
            // Without a graphics card, compositing takes most of its processor time.
            builder.environment().put("WEBKIT_DISABLE_COMPOSITING_MODE", "1");
            builder.environment().put("WEBKIT_DISABLE_DMABUF_RENDERER", "1");
            builder.environment().put("WEBKIT_SKIA_ENABLE_CPU_RENDERING", "1");
        }
        Process process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
        }));
        URL url = URI.create("http://127.0.0.1:" + port).toURL();
        Awaitility.await(driverName).atMost(START_MAX).ignoreExceptions().until(() -> isReady(url));
        MutableCapabilities wanted = new MutableCapabilities(capabilities);
        wanted.setCapability("unhandledPromptBehavior", "ignore");
        return new RemoteWebDriver(url, wanted, false);
    }

    private static boolean isReady(URL driver) throws IOException {
        HttpURLConnection status =
                (HttpURLConnection) URI.create(driver + "/status").toURL().openConnection();
        return status.getResponseCode() == HttpURLConnection.HTTP_OK;
    }
}
