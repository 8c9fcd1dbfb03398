// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.RealTime;
import io.rtmlocks.gateway.TestClient;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What clients over HTTP cost beside those with a WebSocket, measured in turn on one node: how long one waits for a lock, and the processor
 * time of the node while many are connected and do nothing.
 */
public final class OverHttpBenchmark {

    private static final int ROUNDS = 3;
    private static final int IDLE_CLIENTS = 1_000;
    private static final int LOCKS = 10_000;
    private static final int SETTLE_SECONDS = 5;

    /** Each client over HTTP renews its response once in this time. */
    private static final int IDLE_SECONDS = 25;

    private OverHttpBenchmark() {}

    /** The median time of a grant in µs, and the processor time of idle clients in ms a second. */
    private record Cost(double grantMicros, double idleMillis) {}

    /** @param arguments the jar of the service, or its class path */
    public static void main(String[] arguments) throws Exception {
        Vertx vertx = Vertx.vertx();
        HttpClient http = vertx.createHttpClient(
                new HttpClientOptions(), new PoolOptions().setHttp1MaxSize(2 * IDLE_CLIENTS + 10));
        WebSocketClient webSockets =
                vertx.createWebSocketClient(new WebSocketClientOptions().setMaxConnections(IDLE_CLIENTS + 10));
        try (Servers servers = new Program.Node("own", arguments[0], false, Map.of()).launch()) {
            int port = servers.endpoints().get(0).port();
            WebSocketConnectOptions options = new WebSocketConnectOptions()
                    .setHost("127.0.0.1")
                    .setPort(port)
                    .setURI("/rtm");
            System.out.println("| | WebSocket | HTTP | ratio |\n|---|---|---|---|");
            for (int round = 0; round < ROUNDS; round++) {
                Cost webSocket = measure(servers, () -> TestClient.connect(vertx, webSockets, options));
                Cost overHttp = measure(servers, () -> TestClient.connectOverHttp(vertx, http, port));
                print("grant of a free lock, p50, µs", webSocket.grantMicros, overHttp.grantMicros);
                print("processor time of 1,000 idle clients, ms/s", webSocket.idleMillis, overHttp.idleMillis);
            }
        }
        vertx.close();
    }

    private static void print(String what, double webSocket, double overHttp) {
        System.out.printf("| %s | %.0f | %.0f | %.1f |%n", what, webSocket, overHttp, overHttp / webSocket);
    }

    private static Cost measure(Servers servers, Supplier<TestClient> connect)
            throws IOException, InterruptedException {
        TestClient client = connect.get();
        client.login("alice");
        List<Long> nanos = new ArrayList<>();
        for (int i = 0; i < 2 * LOCKS; i++) {
            long start = System.nanoTime();
            client.callLock("acquireLock", "l", "create", true);
            nanos.add(System.nanoTime() - start);
            client.callLock("releaseLock", "l");
        }
        List<Long> warm = nanos.subList(LOCKS, nanos.size()).stream().sorted().toList();
        client.call("logout");

        List<TestClient> idle = new ArrayList<>();
        for (int i = 0; i < IDLE_CLIENTS; i++) {
            idle.add(connect.get());
            idle.get(i).login("u" + i);
        }
        RealTime.sleepMillis(TimeUnit.SECONDS.toMillis(SETTLE_SECONDS));
        long before = ProcessStatistics.cpuMillis(servers.pids());
        RealTime.sleepMillis(TimeUnit.SECONDS.toMillis(IDLE_SECONDS));
        double idleMillis = (ProcessStatistics.cpuMillis(servers.pids()) - before) / (double) IDLE_SECONDS;
        idle.forEach(each -> each.call("logout"));
        return new Cost(warm.get(LOCKS / 2) / 1e3, idleMillis);
    }
}
