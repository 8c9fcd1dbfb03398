// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Response;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.support.tls.TestCertificate;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpServer;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages and the SDK work through the proxies as the examples in {@code conf/} configure them: with TLS, and under a path. */
@Tag(Tags.BROWSER)
@Tag(Tags.EXTERNAL)
class ProxyTest {
    /** One owner for each transport. Each takes the lock of its name, and keeps it. */
    private static final String START_OWNERS = """
            async (note) => {
              const { RTM } = await import(new URL("rtm-locks.js", location));
              const { HttpSocket } = await import(new URL("http.js", location));
              window.owners = await Promise.all(Object.entries({ WebSocket, HttpSocket }).map(async ([name, WebSocket]) => {
                const owner = { rtm: new RTM({ userId: name, WebSocket }), logins: 0 };
                owner.rtm.addEventListener("linkState", ({ currentState }) => currentState === "CONNECTED" && owner.logins++);
                await owner.rtm.login();
                owner.grant = await new Promise((resolve, reject) => {
                  const work = (grant) => new Promise(() => resolve(grant));
                  owner.rtm.lock.withLock({ channel: "c", lockName: name, create: true, note }, work).catch(reject);
                });
                return owner;
              }));
            }""";

    private static final List<String> TRANSPORTS = List.of("WebSocket", "HttpSocket");

    @TempDir
    private Path directory;

    private final BrowserContext window =
            Browsers.chromium().newContext(new NewContextOptions().setIgnoreHTTPSErrors(true));
    private final RunningNode node =
            RunningNode.with("lock.ttlDefaultSeconds", "300", "http.allowedOrigins", "loopback");
    private ReverseProxy proxy;

    @AfterEach
    void stop() throws InterruptedException {
        window.close();
        if (proxy != null) {
            proxy.close();
        }
        node.close();
    }

    private Page pageBehind(ReverseProxy.Kind kind) throws Exception {
        proxy = new ReverseProxy(kind, node, directory);
        window.setDefaultTimeout(Browsers.TIMEOUT_MS);
        Page page = window.newPage();
        page.navigate(proxy.url() + "/sdk/package.json");
        return page;
    }

    @ParameterizedTest
    @EnumSource(names = {"NGINX", "CADDY", "HAPROXY"})
    void reloadAndRestart_releaseNoLock_overEitherTransport(ReverseProxy.Kind kind) throws Exception {
        Page page = pageBehind(kind);
        page.evaluate(START_OWNERS, "editing");
        TestClient bob = node.login("bob");
        TRANSPORTS.forEach(bob::queueFor);

        proxy.reload();
        assertOwnersAreBack(page, bob, 2);
        proxy.restart();
        assertOwnersAreBack(page, bob, 3);
    }

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "TRAEFIK"})
    void restart_releasesNoLock_overEitherTransport(ReverseProxy.Kind kind) throws Exception {
        Page page = pageBehind(kind);
        page.evaluate(START_OWNERS, "editing");
        TestClient bob = node.login("bob");
        TRANSPORTS.forEach(bob::queueFor);

        proxy.restart();

        assertOwnersAreBack(page, bob, 2);
    }

    /** @param logins how often the owner with a WebSocket has logged in by then */
    private static void assertOwnersAreBack(Page page, TestClient waiter, int logins) {
        page.waitForFunction("(logins) => owners[0].logins >= logins", logins);
        Object lost = page.evaluate("""
                async () => {
                  for (const { rtm } of owners) await rtm.lock.withLock({ channel: "c", lockName: "probe", create: true }, () => {});
                  return owners.filter(({ grant }) => grant.signal.aborted).length;
                }""");
        Assertions.assertThat(lost).isEqualTo(0);
        TRANSPORTS.forEach(name ->
                Assertions.assertThat(waiter.lockView(name).getString("owner")).isEqualTo(name));
    }

    @Test
    void coreRuleSet_refusesPlainText_butLetsClientsThrough() throws Exception {
        Page page = pageBehind(ReverseProxy.Kind.NGINX_WITH_FIREWALL);
        String note = "checking <script> tags in ../docs; id 7";

        page.evaluate(START_OWNERS, note);

        TestClient bob = node.login("bob");
        TRANSPORTS.forEach(name ->
                Assertions.assertThat(bob.lockView(name).getString("note")).isEqualTo(note));
        Assertions.assertThat(
                        page.evaluate("async () => (await fetch('/locks/rtm', { method: 'POST', body: '{}' })).status"))
                .isEqualTo(403);
    }

    @Test
    void demoAndAdministration_workUnderTheirPaths() throws Exception {
        Page demo = pageBehind(ReverseProxy.Kind.NGINX);
        demo.navigate("https://localhost:" + proxy.port + "/locks/");
        demo.waitForSelector("html[data-ready=true]");
        SeatsPageTest.keepPeopleSeated(demo);
        demo.locator("#everybody").click();
        assertThat(demo.locator("#story")).containsText("has B2.");

        Page administration = window.newPage();
        administration.navigate("https://localhost:" + proxy.port + "/locks-admin/admin");
        assertThat(administration.locator("#locks")).containsText("B2");
    }

    @Test
    void unreachableManagementPort_isExplained() throws Exception {
        List<String> nodes = List.of("127.0.0.1:" + node.port());
        TestCertificate certificate = new TestCertificate(directory, "localhost");
        proxy = new ReverseProxy(ReverseProxy.Kind.NGINX, nodes, FreePorts.one(), certificate, directory);

        Response response = window.newPage().navigate("https://localhost:" + proxy.port + "/locks-admin/admin/");

        Assertions.assertThat(response.status()).isEqualTo(502);
        Assertions.assertThat(response.text()).contains("location /locks-admin/", "management.host");
    }

    @Test
    void administration_getsNamesUnchanged() throws Exception {
        Page page = pageBehind(ReverseProxy.Kind.NGINX);
        node.login("bob").callLock("setLock", "/a");

        Assertions.assertThat(page.navigate(
                                "https://localhost:" + proxy.port + "/locks-admin/admin/api/v1/locks/MESSAGE/c/%2Fa")
                        .text())
                .contains("\"lockName\":\"/a\"");
    }

    /** The gate refuses WebSockets and every request without its cookie, and passes the responses on unchanged. */
    @Test
    void signInGateOnAnotherOrigin_getsItsCookieOverHttp() {
        HttpClient upstream = node.vertx().createHttpClient();
        HttpServer gate = Futures.await(node.vertx()
                .createHttpServer()
                .requestHandler(request -> {
                    if (request.getCookie("gate") == null || request.headers().contains("Upgrade")) {
                        request.response().setStatusCode(401).end();
                        return;
                    }
                    request.body()
                            .onSuccess(body -> upstream.request(
                                            request.method(), node.port(), "127.0.0.1", request.uri())
                                    .compose(passed -> passed.putHeader("Origin", request.getHeader("Origin"))
                                            .send(body))
                                    .onSuccess(answer -> {
                                        request.response()
                                                .setStatusCode(answer.statusCode())
                                                .headers()
                                                .setAll(answer.headers());
                                        request.response().send(answer);
                                    }));
                })
                .listen(0, "127.0.0.1"));
        window.setDefaultTimeout(Browsers.TIMEOUT_MS);
        Page page = window.newPage();
        page.navigate("http://127.0.0.1:" + node.port() + "/sdk/package.json");

        page.evaluate("""
                async (url) => {
                  document.cookie = "gate=signed-in; path=/";
                  const { RTM } = await import("/sdk/rtm-locks.js");
                  new RTM({ url, userId: "alice" }).lock.keepLock({ channel: "c", lockName: "seat" }, (grant) => (window.grant = grant));
                }""", "ws://127.0.0.1:" + gate.actualPort() + "/rtm");

        page.waitForFunction("() => !!window.grant");
    }

    /** Nothing answers at {@code /rtm} of this host: the module and the plain script connect under the path that they come from. */
    @Test
    void sdkWithoutUrl_findsItsNode() throws Exception {
        Page page = pageBehind(ReverseProxy.Kind.NGINX);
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
    void tenClientsOverHttp_getTheLockInTurnAndStayConnected(String protocol) throws Exception {
        Page page = pageBehind(ReverseProxy.Kind.NGINX);
        page.navigate("https://localhost:" + (protocol.equals("h2") ? proxy.port : proxy.http1Port)
                + "/locks/sdk/package.json");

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
