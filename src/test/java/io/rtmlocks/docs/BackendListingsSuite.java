// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import io.rtmlocks.browser.Browsers;
import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.RunningNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends the same HTTP requests to each {@link ExampleBackend}, behind its real framework and on PostgreSQL, and uses the Next.js
 * example in a browser. {@code .ci/deep editors} runs it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class BackendListingsSuite {
    private static final String SECRET = "0123456789012345678901234567890123456789";
    private static final String TEXT = "<b>Grüße</b> & 100 % + 日本語";
    private static final String VERSION = "Document-Version";
    private static final String SAVE_ID = "Save-Id";
    private static final String TICKET = "Lock-Ticket";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<ExampleBackend, String> urls = new EnumMap<>(ExampleBackend.class);
    private final List<Process> processes = new ArrayList<>();
    private Path directory;
    private PostgresServer postgres;
    private RunningNode node;

    @BeforeAll
    void start(@TempDir Path apps, @TempDir Path data) throws Exception {
        directory = apps;
        postgres = new PostgresServer(data);
        node = RunningNode.with("http.allowedOrigins", "loopback", "lock.ttlDefaultSeconds", "120");
        for (String schema : List.of("react-express/server/schema.sql", "next-js/schema.sql")) {
            Programs.run("psql", databaseUrl("postgresql"), "-v", "ON_ERROR_STOP=1", "-f", "src/examples/" + schema);
        }
        Programs.run("psql", databaseUrl("postgresql"), "-c", "insert into document (id) values ('notes')");
    }

    @AfterAll
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
        node.close();
        postgres.close();
    }

    @ParameterizedTest
    @EnumSource
    void document_isSavedOnlyByItsLatestOwner_andIsNeitherHtmlNorCached(ExampleBackend backend) throws Exception {
        User alice = new User(backend, "alice");
        User bob = new User(backend, "bob");
        String first = alice.takeTurn();
        String second = bob.takeTurn();

        assertThat(alice.get(TICKET, first).headers().firstValue(SAVE_ID)).hasValue("none");
        assertThat(alice.put("no version", TICKET, first).statusCode()).isIn(400, 428);
        assertThat(alice.put(TEXT, TICKET, first, VERSION, "1", SAVE_ID, "a1")
                        .headers()
                        .firstValue(VERSION))
                .hasValue("2");
        assertThat(bob.put("another user's ticket", TICKET, first, VERSION, "2").statusCode())
                .isEqualTo(403);
        assertThat(alice.put("an invalid ticket", TICKET, "invalid", VERSION, "2")
                        .statusCode())
                .isEqualTo(403);
        assertThat(alice.put("no ticket", VERSION, "2").statusCode()).isEqualTo(403);

        for (HttpResponse<String> response :
                List.of(bob.get("Accept", "text/html,*/*;q=0.8"), bob.get(TICKET, second))) {
            assertThat(response.body()).isEqualTo(backend.bodyOf(TEXT));
            assertThat(response.headers().firstValue(VERSION)).hasValue("2");
            assertThat(response.headers().firstValue(SAVE_ID)).hasValue("a1");
            assertThat(response.headers().firstValue("X-Content-Type-Options")).hasValue("nosniff");
            assertUncached(response, backend.contentType);
        }

        assertThat(alice.put("a former owner", TICKET, first, VERSION, "2").statusCode())
                .isEqualTo(409);
        assertThat(alice.get(TICKET, first).statusCode()).isEqualTo(409);
        assertThat(bob.put("an old version", TICKET, second, VERSION, "1").statusCode())
                .isEqualTo(409);
        int version = 2;
        for (String text : List.of("long ".repeat(50_000), "")) {
            assertThat(bob.put(text, TICKET, second, VERSION, String.valueOf(version++))
                            .statusCode())
                    .isBetween(200, 204);
            assertThat(bob.get(TICKET, second).body()).isEqualTo(backend.bodyOf(text));
        }
        assertThat(bob.get(TICKET, second).headers().firstValue(SAVE_ID)).hasValue("none");
    }

    @ParameterizedTest
    @EnumSource(names = {"EXPRESS", "NEXT_JS"})
    void loginToken_needsASignIn_andIsNotCached(ExampleBackend backend) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(urlOf(backend) + "/lock-token"));

        assertThat(send(request).statusCode()).isEqualTo(401);
        assertUncached(send(request.header("Cookie", new User(backend, "alice").cookie)), "text/plain");
    }

    @Test
    void helpDesk_sharesOutItsRequests_andKeepsWhatItCannotSave() throws Exception {
        String url = urlOf(ExampleBackend.NEXT_JS);
        try (BrowserContext first = Browsers.chromium().newContext();
                BrowserContext second = Browsers.chromium().newContext()) {
            Page carol = signIn(first, url, "carol");
            Page dave = signIn(second, url, "dave");
            takeNext(carol, "Request 1");
            takeNext(dave, "Request 2");

            carol.locator("select").selectOption("closed");
            save(carol, "Reply before you close it.");
            carol.locator("textarea").fill("Solved.");
            first.clearCookies();
            save(carol, "Sign in again in another tab");
            signIn(first, url, "carol").close();
            save(carol, "All changes are saved.");

            dave.locator("textarea").fill("Half an answer");
            dave.getByText("#1").click();
            assertThat(dave.locator("textarea")).hasValue("Solved.");
            assertThat(dave.locator("rtm-lock-notice")).containsText("“Request 2” were not saved");
            dave.getByText("#2").click();
            dave.locator("[part~=use-draft]").click();
            save(dave, "All changes are saved.");
            assertThat(dave.locator("textarea")).hasValue("Half an answer");
        }
    }

    private static Page signIn(BrowserContext window, String url, String name) {
        Page page = window.newPage();
        page.navigate(url);
        page.getByLabel("Your name").fill(name);
        page.getByText("Sign in").click();
        assertThat(page.locator("nav")).isVisible();
        return page;
    }

    private static void takeNext(Page page, String title) {
        List<String> frames = new ArrayList<>();
        page.onWebSocket(socket -> socket.onFrameSent(frame -> frames.add(frame.text())));
        page.getByText("Take the next free request").click();
        assertThat(page.locator("h2")).hasText(title);
        assertThat(page.locator("textarea")).isEditable();
        assertThat(String.join("", frames)).contains("acquireLock").doesNotContain("releaseLock");
    }

    private static void save(Page page, String answer) {
        page.locator("form > button").click();
        assertThat(page.getByText(answer)).isVisible();
    }

    private static void assertUncached(HttpResponse<String> response, String contentType) {
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type").orElse("")).startsWith(contentType);
        assertThat(response.headers().firstValue("Cache-Control")).hasValue("no-store");
    }

    private String databaseUrl(String scheme) {
        return postgres.url(scheme) + "?user=" + PostgresServer.USER;
    }

    /** Starts the backend if it is not running yet. */
    private String urlOf(ExampleBackend backend) throws IOException, InterruptedException {
        String known = urls.get(backend);
        if (known != null) {
            return known;
        }
        int port = FreePorts.one();
        String url = "http://127.0.0.1:" + port;
        String nodeUrl = "http://127.0.0.1:" + node.port();
        Map<String, String> variables = Map.of(
                "PORT",
                String.valueOf(port),
                "LOCKS_URL",
                nodeUrl,
                "LOCKS_SECRET",
                SECRET,
                "SESSION_SECRET",
                SECRET,
                "DATABASE_URL",
                databaseUrl("postgresql"),
                "SPRING_DATASOURCE_URL",
                databaseUrl("jdbc:postgresql"));
        Path log = Path.of("target", backend + ".log");
        Process process = backend.install(Files.createDirectory(directory.resolve(backend.name())), nodeUrl, variables)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        processes.add(process);
        Awaitility.await()
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofMinutes(10))
                .ignoreExceptions()
                .until(() -> !process.isAlive()
                        || send(HttpRequest.newBuilder(URI.create(url))).statusCode() > 0);
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
        urls.put(backend, url);
        return url;
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), BodyHandlers.ofString());
    }

    /** A user who has signed in to a backend. */
    private final class User {
        private final ExampleBackend backend;
        private final String name;
        private final URI document;
        private final String cookie;

        User(ExampleBackend backend, String name) throws IOException, InterruptedException {
            this.backend = backend;
            this.name = name;
            document = URI.create(urlOf(backend) + "/" + backend.channel + "/" + backend.documentId);
            cookie = backend == ExampleBackend.EXPRESS ? sessionCookie() : "user=" + name;
        }

        private String sessionCookie() throws IOException, InterruptedException {
            HttpResponse<String> response = send(HttpRequest.newBuilder(document.resolve("/sign-in"))
                    .header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(BodyPublishers.ofString("name=" + name)));
            return response.headers().allValues("Set-Cookie").stream()
                    .map(line -> line.replaceFirst(";.*", ""))
                    .collect(joining("; "));
        }

        /** Takes the lock, releases it, and returns a ticket for that grant. */
        String takeTurn() throws InterruptedException {
            try (LocksClient client = LocksClient.connect("ws://127.0.0.1:" + node.port(), name, null);
                    Grant grant = client.acquire(backend.channel, backend.documentId, AcquireOptions.CREATE)) {
                return grant.ticket();
            }
        }

        HttpResponse<String> get(String... headers) throws IOException, InterruptedException {
            return send(request(headers));
        }

        HttpResponse<String> put(String text, String... headers) throws IOException, InterruptedException {
            return send(request(headers)
                    .header("Content-Type", backend.contentType + ";charset=UTF-8")
                    .PUT(BodyPublishers.ofString(backend.bodyOf(text))));
        }

        private HttpRequest.Builder request(String... headers) {
            return HttpRequest.newBuilder(document).header("Cookie", cookie).headers(headers);
        }
    }
}
