// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import io.rtmlocks.FreePorts;
import io.rtmlocks.Tags;
import io.rtmlocks.gateway.RunningNode;
import io.rtmlocks.tls.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages and the SDK work through nginx as {@code conf/nginx.conf} configures it: with TLS, and under a path of their own. */
@Tag(Tags.BROWSER)
@Tag(Tags.EXTERNAL)
class ProxyTest {
    private static final Path NGINX = Path.of("/usr/sbin/nginx");
    private static final String AROUND = """
            daemon off; pid %1$s/pid; error_log stderr warn;
            events {}
            http {
              access_log off;
              client_body_temp_path %1$s; proxy_temp_path %1$s; fastcgi_temp_path %1$s; uwsgi_temp_path %1$s; scgi_temp_path %1$s;
              %2$s
            }
            """;

    @TempDir
    private Path directory;

    private final int port = FreePorts.one();
    private final int http1Port = FreePorts.one();
    private RunningNode node;
    private Process nginx;
    private BrowserContext window;

    @BeforeEach
    void start() throws Exception {
        if (!Files.isExecutable(NGINX)) {
            throw new AssertionError("This test needs " + NGINX + ". Install nginx.");
        }
        window = Browsers.chromium().newContext(new NewContextOptions().setIgnoreHTTPSErrors(true));
        node = RunningNode.with();
        TestCertificate certificate = new TestCertificate(directory, "example");
        String example = Files.readString(Path.of("conf/nginx.conf"))
                .replace("listen 443 ", "listen 127.0.0.1:" + http1Port + " ssl; listen 127.0.0.1:" + port + " ")
                .replace("127.0.0.1:8080", "127.0.0.1:" + node.port())
                .replace("127.0.0.1:9080", "127.0.0.1:" + node.node().managementPort())
                .replace(
                        "/etc/ssl/certs/example.com.pem",
                        certificate.certificate().toString())
                .replace(
                        "/etc/ssl/private/example.com.key",
                        certificate.privateKey().toString());
        Path configuration = Files.writeString(directory.resolve("nginx.conf"), AROUND.formatted(directory, example));
        nginx = new ProcessBuilder(NGINX.toString(), "-e", "stderr", "-c", configuration.toString())
                .inheritIO()
                .start();
        Awaitility.await().until(this::isListening);
    }

    private boolean isListening() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (node != null) {
            window.close();
            nginx.destroy();
            nginx.waitFor();
            node.close();
        }
    }

    @Test
    void demoAndAdministration_workUnderTheirPaths() {
        Page demo = window.newPage();
        demo.navigate("https://localhost:" + port + "/locks/");
        demo.waitForSelector("html[data-ready=true]");
        demo.locator("#everybody").click();
        assertThat(demo.locator("#story")).containsText("has B2.");

        Page administration = window.newPage();
        administration.navigate("https://localhost:" + port + "/locks-admin/admin");
        assertThat(administration.locator("#locks")).containsText("B2");
    }

    /** Nothing answers at {@code /rtm} of this host: the module and the plain script connect under the path that they come from. */
    @Test
    void sdkWithoutUrl_findsItsNode() {
        Page page = window.newPage();
        page.navigate("https://localhost:" + port + "/locks/sdk/package.json");
        page.addScriptTag(new Page.AddScriptTagOptions().setUrl("/locks/sdk/dist/rtm-locks.min.js"));

        Object states = page.evaluate("""
                async () => {
                  const module = await import("/locks/sdk/rtm-locks.js");
                  const clients = [module.RTM, window.RTM].map((RTM, i) => new RTM({ userId: `user ${i}` }));
                  await Promise.all(clients.map((client) => client.login()));
                  return clients.map(({ linkState }) => linkState).join();
                }""");

        Assertions.assertThat(states).isEqualTo("CONNECTED,CONNECTED");
    }

    /** Over HTTP/1.1 the clients of a browser have six connections together. */
    @ParameterizedTest
    @ValueSource(strings = {"h2", "http/1.1"})
    void tenClientsOverHttp_getTheLockInTurnAndStayConnected(String protocol) {
        Page page = window.newPage();
        page.navigate("https://localhost:" + (protocol.equals("h2") ? port : http1Port) + "/locks/sdk/package.json");

        Object result = page.evaluate("""
                async () => {
                  const { RTM } = await import("/locks/sdk/rtm-locks.js");
                  const { HttpSocket } = await import("/locks/sdk/http.js");
                  const clients = Array.from({ length: 10 }, (_, i) => new RTM({ userId: `user ${i}`, WebSocket: HttpSocket }));
                  let [turns, interruptions] = [0, 0];
                  await Promise.all(clients.map(async (rtm) => {
                    await rtm.login();
                    rtm.addEventListener("linkState", ({ currentState }) => currentState === "CONNECTED" || interruptions++);
                    await rtm.lock.withLock({ channel: "room", lockName: "seat", create: true }, () => turns++);
                  }));
                  const { nextHopProtocol } = performance.getEntriesByType("resource").find(({ name }) => name.endsWith("/rtm"));
                  return `${turns} turns, ${interruptions} interruptions, ${nextHopProtocol}`;
                }""");

        Assertions.assertThat(result).isEqualTo("10 turns, 0 interruptions, " + protocol);
    }
}
