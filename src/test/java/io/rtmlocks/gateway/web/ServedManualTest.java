// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.rtmlocks.config.ConfigKey;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The manual as a node serves it. {@code manual.test.js} tests the code that writes it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServedManualTest {
    private static final Path DOCS = Path.of("src/docs");
    private static final String SETTINGS = "/manual/reference/settings.md";
    private static final List<String> GENERATED = Stream.of(
                    "settings", "http-api", "admin-api", "java", "sdk/rtm-locks", "sdk/react", "sdk/testing")
            .map(name -> "/manual/reference/" + name + ".md")
            .toList();
    private static final Pattern RELATIVE_LINK = Pattern.compile("<[^>]* (?:href|src)=\"(?!\\w+:)([^\"]*)\"");

    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<String, HttpResponse<String>> responses = new HashMap<>();

    @AutoClose
    private final RunningNode node = RunningNode.with();

    @Test
    void everyLinkAndImage_leadsToItsTarget() throws IOException {
        assertThat(pages()).allMatch(page -> get(page).body().contains("<h1 id="));
        assertThat(pages().stream().flatMap(this::deadLinksOn)).isEmpty();
    }

    @Test
    void everyPage_isMarkedInItsSidebar() throws IOException {
        assertThat(pages())
                .allMatch(
                        page -> get(page).body().contains("aria-current=\"page\""),
                        "is in a list of its book's README.md");
    }

    @Test
    void pageOfSettings_hasEverySettingWithItsVariable() {
        String page = get(SETTINGS).body();

        assertSoftly(softly -> {
            for (ConfigKey key : ConfigKey.values()) {
                softly.assertThat(List.of("<h3 id=\"" + key.path() + '"', "<code>" + key.environmentVariable() + '<'))
                        .allMatch(page::contains);
            }
        });
    }

    @Test
    void indexPage_isAlsoTheFolder_andLinksToTheSettings() {
        assertThat(get("/manual/").body())
                .isEqualTo(get("/manual/README.md").body())
                .containsPattern("(?s)<main.*href=\"reference/settings.md\"");
    }

    @Test
    void resultOfUseLock_listsItsInheritedMembers() {
        assertThat(get("/manual/reference/sdk/react.md").body())
                .contains("#handlestatevalue\"", "#handlestateeditable\"", "#handlestateerror\"", "#lockhandleedit\"");
    }

    @Test
    void httpReference_opensWithARequestThatWorks() throws Exception {
        String page = get("/manual/reference/http-api.md").body();
        String html = page.substring(page.indexOf("<h1"), page.indexOf("<h2"));
        String text = html.replaceAll("<[^>]*>", "").replace("&quot;", "\"").replace("&#x27;", "'");
        Pattern command = Pattern.compile("(?s)curl http://localhost:8080(\\S+).*-H \"(.*?): (.*?)\".*-d '(.*?)'");
        Matcher curl = command.matcher(text);
        assertThat(curl.find()).as(text).isTrue();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + curl.group(1)))
                .header(curl.group(2), curl.group(3))
                .POST(BodyPublishers.ofString(curl.group(4)))
                .build();

        HttpResponse<String> response = client.send(request, BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(201);
        assertThat(response.body()).contains("fencingToken");
    }

    private static List<String> pages() throws IOException {
        try (Stream<Path> files = Files.walk(DOCS)) {
            Stream<String> written = files.filter(file -> file.toString().endsWith(".md"))
                    .map(file -> "/manual/" + DOCS.toUri().relativize(file.toUri()));
            return Stream.concat(written, GENERATED.stream()).toList();
        }
    }

    private Stream<String> deadLinksOn(String page) {
        return RELATIVE_LINK
                .matcher(get(page).body())
                .results()
                .map(link -> URI.create(page).resolve(link.group(1)))
                .filter(target -> !exists(target))
                .map(target -> page + " links to " + target);
    }

    private boolean exists(URI target) {
        HttpResponse<String> response = get(target.getPath());
        return response.statusCode() == 200
                && (target.getFragment() == null || response.body().contains(" id=\"" + target.getFragment() + '"'));
    }

    private HttpResponse<String> get(String path) {
        return responses.computeIfAbsent(path, each -> {
            URI uri = URI.create("http://127.0.0.1:" + node.port() + each);
            return client.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                    .join();
        });
    }
}
