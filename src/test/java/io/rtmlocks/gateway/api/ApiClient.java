// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.SocketFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Calls the HTTP API of a node on this machine, and fails on a response that its description does not allow. Paths are below /v1/. */
public final class ApiClient {

    public static final String SECRET = "0123456789012345678901234567890123456789";

    private static final HttpClient PLAIN = http().build();

    private final HttpClient http;

    /** Ends with /v1/. */
    private final URI root;

    private final Map<String, String> headers;

    /** A response. */
    public record Answer(URI root, int status, HttpHeaders headers, String body) {

        public Answer expect(int expected) {
            assertThat(status).as(body).isEqualTo(expected);
            return this;
        }

        public JsonObject json() {
            return new JsonObject(body);
        }

        public String header(String name) {
            return headers.firstValue(name).orElse("");
        }

        public String location() {
            assertThat(header("Location")).startsWith(root.getPath());
            return header("Location").substring(root.getPath().length());
        }
    }

    public ApiClient(int port, @Nullable String token) {
        this.http = PLAIN;
        this.root = URI.create("http://127.0.0.1:" + port + Route.ROOT);
        this.headers = token == null ? Map.of() : Map.of("Authorization", "Bearer " + token);
    }

    /** @param url without /v1/ */
    public ApiClient(String url, SSLContext tls) {
        this.http = http().sslContext(tls).build();
        this.root = URI.create(url + Route.ROOT);
        this.headers = Map.of();
    }

    private ApiClient(ApiClient other, String name, String value) {
        this.http = other.http;
        this.root = other.root;
        this.headers = new HashMap<>(other.headers);
        headers.put(name, value);
    }

    private static HttpClient.Builder http() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    }

    /** A token that is signed with {@link #SECRET}. */
    public static String token(String userId, String... rights) {
        return new TokenBuilder(userId, Instant.now().plus(Duration.ofHours(1)))
                .allow(List.of(rights))
                .sign(TokenKey.ofSecret(SECRET));
    }

    public ApiClient withHeader(String name, String value) {
        return new ApiClient(this, name, value);
    }

    ApiClient withToken(String token) {
        return withHeader("Authorization", "Bearer " + token);
    }

    public ApiClient withKey(String key) {
        return withHeader("Idempotency-Key", key);
    }

    public Answer get(String path) {
        return send("GET", path, null);
    }

    public Answer post(String path, @Nullable JsonObject body) {
        return send("POST", path, body);
    }

    public Answer send(String method, String path, @Nullable JsonObject body) {
        return start(method, path, body == null ? "" : body.encode()).join();
    }

    public CompletableFuture<Answer> start(String method, String path, String body) {
        return startUnchecked(method, path, body).thenApply(answer -> {
            ApiDescription.check(method, path, body, answer);
            return answer;
        });
    }

    /** For a request or a response that the description need not allow. */
    CompletableFuture<Answer> startUnchecked(String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(root + path))
                .timeout(Duration.ofMinutes(2))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        headers.forEach(request::header);
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Answer(root, response.statusCode(), response.headers(), response.body()));
    }

    /** Sends a request on a connection that the caller can close. */
    public Socket sendRaw(String method, String path, String body) throws IOException {
        StringBuilder head =
                new StringBuilder(method + " " + root.getPath() + path + " HTTP/1.1\r\nHost: localhost\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        Socket socket = (root.getScheme().equals("https")
                        ? http.sslContext().getSocketFactory()
                        : SocketFactory.getDefault())
                .createSocket(InetAddress.getLoopbackAddress(), root.getPort());
        if (socket instanceof SSLSocket tls) {
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(root.getHost())));
            tls.setSSLParameters(parameters);
        }
        socket.getOutputStream()
                .write((head + "Content-Length: " + body.getBytes(UTF_8).length + "\r\n\r\n" + body).getBytes(UTF_8));
        return socket;
    }
}
