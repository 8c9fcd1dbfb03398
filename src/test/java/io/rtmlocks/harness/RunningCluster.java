// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import static io.rtmlocks.harness.Futures.await;

import io.rtmlocks.node.Node;
import io.rtmlocks.node.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The nodes n0, n1 and so on of one cluster in this process, and the clients of a test. {@link #close} ends all of them. */
public final class RunningCluster implements AutoCloseable {

    private final Vertx vertx = Vertx.vertx();
    private final WebSocketClient webSockets = vertx.createWebSocketClient();
    private final HttpClient http = HttpLink.newHttpClient(vertx);
    private final List<Integer> ports;
    private final Map<String, String> settings;
    private final List<Node> nodes;

    /** @param settings of every node, keys and values in turn; each node gets a folder of its own in {@code data.dir} */
    public static RunningCluster of(int size, String... settings) {
        Map<String, String> all =
                new HashMap<>(Map.of("http.port", "0", "management.port", "0", "http.threads", NodeShape.THREADS));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return new RunningCluster(size, all);
    }

    private RunningCluster(int size, Map<String, String> settings) {
        this.ports = new ArrayList<>(FreePorts.some(size));
        this.settings = settings;
        List<Future<Node>> starting =
                IntStream.range(0, size).mapToObj(this::start).toList();
        nodes = new ArrayList<>(await(Future.all(starting)).<Node>list());
    }

    private Future<Node> start(int number) {
        Map<String, String> own = new HashMap<>(settings);
        own.put("node.name", "n" + number);
        own.computeIfPresent("data.dir", (key, folder) -> folder + "/n" + number);
        own.put("cluster.port", String.valueOf(ports.get(number)));
        own.put("cluster.size", String.valueOf(ports.size()));
        own.put(
                "cluster.members",
                ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
        return TestNodes.start(NodeShape.vertxOptions(), TestSettings.config(own));
    }

    /** Starts a new node, which gets the next number and knows only the address of this one. */
    public void join(int knownNode) {
        int number = nodes.size();
        int port = FreePorts.one();
        ports.add(port);
        Map<String, String> own = new HashMap<>(settings);
        own.put("node.name", "n" + number);
        own.computeIfPresent("data.dir", (key, folder) -> folder + "/n" + number);
        own.put("cluster.port", String.valueOf(port));
        own.put("cluster.members", "127.0.0.1:" + ports.get(knownNode));
        nodes.add(await(TestNodes.start(NodeShape.vertxOptions(), TestSettings.config(own))));
    }

    public Node node(int number) {
        return nodes.get(number);
    }

    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    /** Stops a node without draining it. */
    public void stop(int number) {
        await(nodes.get(number).vertx().close());
    }

    /** Starts the stopped nodes again, with their names and data folders. */
    public void restart(int... numbers) {
        List<Future<Node>> starting =
                IntStream.of(numbers).mapToObj(this::start).toList();
        List<Node> started = await(Future.all(starting)).list();
        for (int i = 0; i < numbers.length; i++) {
            nodes.set(numbers[i], started.get(i));
        }
    }

    /** A client that is connected to a node, and not logged in. */
    public TestClient connect(int number) {
        return TestClient.connect(
                        vertx,
                        webSockets,
                        new WebSocketConnectOptions()
                                .setHost("127.0.0.1")
                                .setPort(nodes.get(number).httpPort())
                                .setURI("/rtm")
                                .setAllowOriginHeader(false))
                .allowingElections();
    }

    /** A client over HTTP whose requests go to these nodes in turn, as those behind a load balancer. */
    public TestClient connectOverHttp(int... numbers) {
        List<Integer> turns = IntStream.of(numbers)
                .mapToObj(number -> nodes.get(number).httpPort())
                .toList();
        HttpLink link = new HttpLink(vertx, http, turns, null, true);
        TestClient client = new TestClient(link).allowingElections();
        await(link.opened());
        return client;
    }

    /** See {@link HttpRequests#start}. */
    public CompletableFuture<HttpRequests.Response> send(int number, HttpRequests.Request request) {
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.valueOf(request.method()))
                .setHost("127.0.0.1")
                .setPort(nodes.get(number).httpPort())
                .setURI(request.target());
        request.headers().forEach(options::putHeader);
        Future<HttpClientRequest> opened = http.request(options);
        CompletableFuture<HttpRequests.Response> result = opened.compose(each -> each.send(request.body())
                        .compose(response -> response.body()
                                .map(body -> new HttpRequests.Response(response.statusCode(), body.toString()))))
                .toCompletionStage()
                .toCompletableFuture();
        var _ = result.whenComplete((response, failure) -> {
            if (result.isCancelled()) {
                opened.onSuccess(HttpClientRequest::reset);
            }
        });
        return result;
    }

    /** A client that is logged in at a node. */
    public TestClient login(int number, String userId) {
        TestClient client = connect(number);
        client.login(userId);
        return client;
    }

    @Override
    public void close() {
        await(vertx.close());
        await(Future.join(nodes.stream().map(node -> node.vertx().close()).toList()));
    }
}
