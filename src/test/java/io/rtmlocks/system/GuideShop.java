// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.FreePorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The examples in Python and PHP in a folder, with the Django shop running. They try the nodes in their order. */
final class GuideShop implements AutoCloseable {

    static final String GUIDE = "src/docs/guides/leases.md";
    static final String PYTHON = "/usr/bin/python3";

    private static final Path SOURCES = Path.of("src/test/resources/shop");
    private static final String WEBHOOK_SECRET = "whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIz";

    private final int port = FreePorts.one();
    private final String token = ApiClient.token(
            "backend", "hall=get,set,acquire,release,remove,delegate", "documents=*", "reports=*", "*=signOut");
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Process> programs = new ArrayList<>();
    private final Path folder;
    private final List<NodeAddresses> nodes;

    GuideShop(Path folder, List<NodeAddresses> nodes) throws IOException {
        this.folder = folder;
        this.nodes = nodes;
        for (String language : List.of("python", "php")) {
            try (Stream<Path> examples = Files.list(Path.of("src/examples", language))) {
                for (Path example : examples.filter(Files::isRegularFile).toList()) {
                    Files.copy(example, folder.resolve(example.getFileName()));
                }
            }
        }
        for (String file : List.of("stock.py", "server.py", "sale.py")) {
            Files.copy(SOURCES.resolve(file), folder.resolve(file));
        }
        Files.copy(
                SOURCES.resolve("models.py"),
                Files.createDirectory(folder.resolve("orders")).resolve("models.py"));
        start(PYTHON, "server.py", String.valueOf(port));
    }

    /** For durable nodes that ask for tokens, and tell the shop of the holds in its hall. */
    Map<String, String> nodeSettings() {
        return Map.of(
                "RTM_DATA_DIR",
                folder.resolve("data").toString(),
                "RTM_AUTH_MODE",
                "jwt",
                "RTM_AUTH_HMAC_SECRET",
                ApiClient.SECRET,
                "RTM_WEBHOOKS_SHOP_URL",
                url("hold-ended"),
                "RTM_WEBHOOKS_SHOP_SECRET",
                WEBHOOK_SECRET,
                "RTM_WEBHOOKS_SHOP_CHANNELS",
                "hall");
    }

    String url(String path) {
        return "http://127.0.0.1:" + port + "/" + path;
    }

    int checkout(String order, String user, String form, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.addAll(List.of("user", user));
        return post("checkout/" + order, form, all.toArray(String[]::new)).statusCode();
    }

    /** The state of each order. */
    Map<String, Object> orders() {
        return new JsonObject(post("orders", "").body()).getMap();
    }

    HttpResponse<String> post(String path, String body, String... headers) {
        return send(path, body, headers).join();
    }

    CompletableFuture<HttpResponse<String>> send(String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url(path)))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        return http.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Starts a program with the variables that the guide names. {@code LOCK_NODE} is the second node. */
    Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("programs.log").toFile()));
        List<String> urls =
                nodes.stream().map(node -> "http://127.0.0.1:" + node.webPort()).toList();
        builder.environment().keySet().removeIf(name -> name.matches("(?i).*_proxy"));
        builder.environment()
                .putAll(Map.of(
                        "LOCK_NODES",
                        String.join(" ", urls),
                        "LOCK_NODE",
                        urls.get(1),
                        "LOCK_TOKEN",
                        token,
                        "WEBHOOK_SECRET",
                        WEBHOOK_SECRET));
        programs.add(builder.start());
        return programs.get(programs.size() - 1);
    }

    void python(String code) throws IOException, InterruptedException {
        assertThat(output(start(PYTHON, "-c", code))).isEmpty();
    }

    /** Waits until the program has succeeded. */
    String output(Process program) throws IOException, InterruptedException {
        String text = program.inputReader(StandardCharsets.UTF_8).lines().collect(Collectors.joining("\n"));
        assertThat(program.waitFor()).as(text + log()).isZero();
        return text;
    }

    String log() throws IOException {
        return Files.readString(folder.resolve("programs.log"));
    }

    @Override
    public void close() {
        programs.forEach(program -> program.destroyForcibly().onExit().join());
    }
}
