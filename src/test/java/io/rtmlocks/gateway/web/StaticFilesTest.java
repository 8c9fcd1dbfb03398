// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that the client port serves. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StaticFilesTest {
    private final HttpClient client = HttpClient.newHttpClient();
    private RunningNode node;

    @BeforeAll
    void start() {
        node = RunningNode.with();
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private HttpResponse<String> request(String method, String path, String... headers)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.port() + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    @ParameterizedTest
    @CsvSource({
        "/,                 text/html; charset=utf-8",
        "/nodes.json,       application/json",
        "/js/seats.js,      text/javascript; charset=utf-8",
        "/sdk/rtm-locks.js, text/javascript; charset=utf-8",
    })
    void knownFile_isServedForGetAndHead(String path, String type) throws IOException, InterruptedException {
        HttpResponse<String> whole = request("GET", path);
        HttpResponse<String> head = request("HEAD", path);

        assertThat(whole.statusCode()).isEqualTo(200);
        assertThat(whole.headers().firstValue("content-type")).hasValue(type);
        assertThat(whole.headers().firstValue("x-content-type-options")).hasValue("nosniff");
        assertThat(whole.body()).isNotEmpty();
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(head.headers()).isEqualTo(whole.headers());
        assertThat(head.body()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/js", "/js/", "/nothing.html", "/..%2fpom.xml", "/META-INF/MANIFEST.MF", "/sdk/"})
    void unknownPath_is404(String path) throws IOException, InterruptedException {
        assertThat(request("GET", path).statusCode()).isEqualTo(404);
        assertThat(request("HEAD", path).statusCode()).isEqualTo(404);
    }

    @Test
    void packageOfAnotherRelease_namesThatOfThisNode() throws IOException, InterruptedException {
        HttpResponse<String> missing = request("GET", "/sdk/rtm-locks-0.0.1-0123456789ab.tgz");
        String latest = request("HEAD", "/sdk/rtm-locks.tgz")
                .headers()
                .firstValue("content-location")
                .orElseThrow();

        assertThat(missing.statusCode()).isEqualTo(404);
        assertThat(new JsonObject(missing.body()).getString("error")).contains("this node has the release " + latest);
        assertThat(request("GET", latest).statusCode()).isEqualTo(200);
    }

    @Test
    void handle_isOneFile() throws IOException, InterruptedException {
        assertThat(request("GET", "/sdk/handle.js").body())
                .doesNotContain("from \"./")
                .contains("export const { lockHandle, documentAt,", "clearDrafts }");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "using", "react", "vue", "elements", "testing/index"})
    void entryPoint_importsNoFileButTheClientAndTheHandle(String name) throws IOException, InterruptedException {
        assertThat(request("GET", "/sdk/" + name + ".js").body())
                .contains("export const {")
                .doesNotContainPattern("from \"\\.+/(?!(rtm-locks|handle)\\.js)");
    }

    @Test
    void sdk_isOneCompressedFile_thatABrowserLoadsOnce() throws IOException, InterruptedException {
        HttpResponse<String> plain = request("GET", "/sdk/rtm-locks.js");
        HttpResponse<String> compressed = request("GET", "/sdk/rtm-locks.js", "Accept-Encoding", "deflate, gzip");
        String entityTag = plain.headers().firstValue("etag").orElseThrow();
        HttpResponse<String> known = request("GET", "/sdk/rtm-locks.js", "If-None-Match", "\"other\", W/" + entityTag);

        assertThat(plain.body()).doesNotContain("from \"./").contains("export { RTM as default");
        assertThat(plain.headers().firstValue("cache-control"))
                .hasValueSatisfying(value -> assertThat(value).startsWith("max-age="));
        assertThat(compressed.headers().firstValue("content-encoding")).hasValue("gzip");
        assertThat(compressed.headers().firstValueAsLong("content-length").orElseThrow())
                .isLessThan(plain.body().length() / 2);
        assertThat(known.statusCode()).isEqualTo(304);
        assertThat(known.body()).isEmpty();
        assertThat(request("GET", "/sdk/rtm-locks.js", "Accept-Encoding", "gzip;q=0")
                        .headers()
                        .map())
                .doesNotContainKey("content-encoding");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rtm-locks.js", "handle.js", "bar.js", "dist/rtm-locks.min.js", "dist/elements.min.js"})
    void sdk_isSmallerForABrowserThatAcceptsBrotli(String name) throws IOException, InterruptedException {
        var brotli = request("GET", "/sdk/" + name, "Accept-Encoding", "gzip, deflate, br, zstd")
                .headers();
        var gzip = request("GET", "/sdk/" + name, "Accept-Encoding", "gzip, br;q=0")
                .headers();

        assertThat(brotli.firstValue("content-encoding")).hasValue("br");
        assertThat(gzip.firstValue("content-encoding")).hasValue("gzip");
        assertThat(brotli.firstValueAsLong("content-length").orElseThrow())
                .isLessThan(gzip.firstValueAsLong("content-length").orElseThrow());
    }

    @Test
    void writeMethod_is405() throws IOException, InterruptedException {
        assertThat(request("POST", "/").statusCode()).isEqualTo(405);
        assertThat(request("PUT", "/sdk/rtm-locks.js").statusCode()).isEqualTo(405);
    }

    @Test
    void nodeWithoutTheDemo_servesOnlyWhatProgramsNeed() throws IOException, InterruptedException {
        try (RunningNode plain = RunningNode.with("http.demo", "false")) {
            for (String path : List.of("/", "/developers.html", "/nodes.json", "/js/seats.js", "/manual/README.md")) {
                assertThat(statusOf(node, path)).as(path).isEqualTo(200);
                assertThat(statusOf(plain, path)).as(path).isEqualTo(404);
            }
            for (String path :
                    List.of("/sdk/rtm-locks.js", "/health/serving", "/.well-known/jwks.json", "/v1/openapi.yaml")) {
                assertThat(statusOf(plain, path)).as(path).isEqualTo(200);
            }
        }
    }

    private int statusOf(RunningNode server, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + server.port() + path);
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                .statusCode();
    }
}
