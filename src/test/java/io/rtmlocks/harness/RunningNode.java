// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import static io.rtmlocks.harness.Futures.await;

import io.rtmlocks.config.Config;
import io.rtmlocks.node.Node;
import io.rtmlocks.node.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** A node in this process, on free ports, and the clients of a test. {@link #close} ends all of them. */
public final class RunningNode implements AutoCloseable {

    private static final int FRAME_BYTES_MAX = 8 << 20;
    private static final int BLOCKED_CHECK_MILLIS = 200;
    private static final int CONNECTIONS_MAX = 1_000;

    /** Logs when an event loop is blocked for longer than a second. */
    private final Vertx vertx = Vertx.vertx(NodeShape.vertxOptions()
            .setMaxEventLoopExecuteTime(1)
            .setMaxEventLoopExecuteTimeUnit(TimeUnit.SECONDS)
            .setBlockedThreadCheckInterval(BLOCKED_CHECK_MILLIS)
            .setBlockedThreadCheckIntervalUnit(TimeUnit.MILLISECONDS));

    /** Vert.x closes a client that is garbage collected, so the test keeps a reference. */
    private final WebSocketClient webSockets = vertx.createWebSocketClient(new WebSocketClientOptions()
            .setMaxFrameSize(FRAME_BYTES_MAX)
            .setMaxMessageSize(FRAME_BYTES_MAX)
            .setMaxConnections(CONNECTIONS_MAX));

    private final HttpClient http = HttpLink.newHttpClient(vertx);
    private boolean isOverHttp;

    private final Node node;
    private final List<TestClient> clients = new ArrayList<>();

    /** @param settings keys and values in turn, such as {@code "session.heartbeatMs", "200"} */
    public static RunningNode with(String... settings) {
        return startedBy(TestNodes::start, settings);
    }

    /** A node that is started in another way. */
    public static RunningNode startedBy(BiFunction<Vertx, Config, Future<Node>> starter, String... settings) {
        Map<String, String> all =
                new HashMap<>(Map.of("http.port", "0", "management.port", "0", "http.threads", NodeShape.THREADS));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return new RunningNode(all, starter);
    }

    private RunningNode(Map<String, String> settings, BiFunction<Vertx, Config, Future<Node>> starter) {
        try {
            node = await(starter.apply(vertx, TestSettings.config(settings)));
        } catch (IllegalStateException e) {
            await(vertx.close());
            throw e;
        }
    }

    public Vertx vertx() {
        return vertx;
    }

    public Node node() {
        return node;
    }

    public int port() {
        return node.httpPort();
    }

    /** A client that connects to another path. */
    public TestClient connectTo(String uri) {
        return connect(new WebSocketConnectOptions(), uri);
    }

    /** From now on, clients connect over HTTP in place of a WebSocket. */
    public RunningNode overHttp() {
        isOverHttp = true;
        return this;
    }

    private TestClient connectOverHttp(String origin) {
        HttpLink link = new HttpLink(vertx, http, List.of(port()), origin, true);
        TestClient client = new TestClient(link);
        clients.add(client);
        await(link.opened());
        return client;
    }

    /** A client that connects as a page of this origin. */
    public TestClient connectFrom(String origin) {
        if (isOverHttp) {
            return connectOverHttp(origin);
        }
        return connect(
                new WebSocketConnectOptions().setHeaders(HttpHeaders.headers().set("Origin", origin)));
    }

    /** A client that is connected, and not logged in. */
    public TestClient connect() {
        if (isOverHttp) {
            return connectOverHttp(null);
        }
        return connect(new WebSocketConnectOptions().setAllowOriginHeader(false));
    }

    /** A client that connects with these options. */
    public TestClient connect(WebSocketConnectOptions options) {
        return connect(options, "/rtm");
    }

    private TestClient connect(WebSocketConnectOptions options, String uri) {
        options.setHost("127.0.0.1").setPort(port()).setURI(uri);
        TestClient client = TestClient.connect(vertx, webSockets, options);
        clients.add(client);
        return client;
    }

    /** A node without rate limits. */
    public static RunningNode withoutRateLimits(String... settings) {
        List<String> all = new ArrayList<>(List.of(
                "limits.acquirePerSecond", "0",
                "limits.opsPerSecond", "0",
                "limits.bytesPerSecond", "0",
                "limits.handshakesPerSecond", "0",
                "limits.handshakesPerSecondPerAddress", "0"));
        all.addAll(List.of(settings));
        return with(all.toArray(String[]::new));
    }

    /** A client that resumes the session of another one, whose connection may still be open. */
    public TestClient resume(String userId, TestClient previous) {
        TestClient client = connect();
        client.continueRequestIdsOf(previous);
        JsonObject reply = client.login(userId, previous.resumeToken);
        if (!reply.getBoolean("resumed")) {
            throw new AssertionError("not resumed: " + reply);
        }
        return client;
    }

    /** Closes a client that the test does not need any more. */
    public void release(TestClient client) {
        clients.remove(client);
    }

    /** A client that is logged in. */
    public TestClient login(String userId) {
        TestClient client = connect();
        client.login(userId);
        return client;
    }

    @Override
    public void close() {
        clients.forEach(TestClient::disconnect);
        await(vertx.close());
    }
}
