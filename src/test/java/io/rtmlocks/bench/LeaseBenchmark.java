// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.FreePorts;
import io.rtmlocks.api.ApiClient;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * The time of a lease and its release over the HTTP API, compared with a lock and its unlock over etcd's. Both run as three nodes that sync
 * each change, and take turns with the same HTTP client. etcd's clients reuse one of its leases, which saves them two more requests.
 */
public final class LeaseBenchmark {

    private static final int NODES = 3;
    private static final int ROUNDS = 3;
    private static final int CLIENTS_MAX = 16;
    private static final int WARM_UP_SECONDS = Integer.getInteger("warm", 120);
    private static final int WINDOW_SECONDS = 2;

    private final HttpClient http;
    private final String token = ApiClient.token("backend", "*=*");

    private LeaseBenchmark(Vertx vertx) {
        http = vertx.createHttpClient(
                new HttpClientOptions().setTcpNoDelay(true), new PoolOptions().setHttp1MaxSize(CLIENTS_MAX));
    }

    /** @param arguments the jar of the service, or its class path */
    public static void main(String[] arguments) throws IOException {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        Map<String, String> settings = Map.of("RTM_AUTH_MODE", "jwt", "RTM_AUTH_HMAC_SECRET", ApiClient.SECRET);
        Path folder = Files.createTempDirectory("bench-etcd");
        List<Process> etcd = new ArrayList<>();
        try (Servers servers = new Program.Cluster("own-3-disk", arguments[0], NODES, true, settings).launch()) {
            List<Integer> ports = FreePorts.some(2 * NODES);
            for (int i = 0; i < NODES; i++) {
                etcd.add(startEtcd(i, ports, folder));
            }
            new LeaseBenchmark(vertx).compare(servers.endpoints(), ports);
        } finally {
            etcd.forEach(process -> process.destroyForcibly().onExit().join());
            vertx.close();
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    /** @param ports those for clients, then those for peers */
    private static Process startEtcd(int node, List<Integer> ports, Path folder) throws IOException {
        IntFunction<String> url = i -> "http://127.0.0.1:" + ports.get(i);
        return new ProcessBuilder(
                        "etcd",
                        "--name=n" + node,
                        "--data-dir=" + folder.resolve("n" + node),
                        "--listen-client-urls=" + url.apply(node),
                        "--advertise-client-urls=" + url.apply(node),
                        "--listen-peer-urls=" + url.apply(NODES + node),
                        "--initial-advertise-peer-urls=" + url.apply(NODES + node),
                        "--initial-cluster="
                                + IntStream.range(0, NODES)
                                        .mapToObj(i -> "n" + i + "=" + url.apply(NODES + i))
                                        .collect(Collectors.joining(",")))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private void compare(List<Endpoint> nodes, List<Integer> etcdPorts) {
        String etcdLease = Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(
                        () -> send(etcdPorts.get(0), HttpMethod.POST, "/v3/lease/grant", JsonObject.of("TTL", 3_600))
                                .await()
                                .getString("ID"),
                        id -> id != null);
        Map<String, Pair> pairs = new LinkedHashMap<>();
        pairs.put("rtm-locks", (client, turn) -> {
            int port = nodes.get(turn % NODES).port();
            String path = "/v1/channels/c" + client + "/leases";
            return send(port, HttpMethod.POST, path, JsonObject.of("lockName", "l", "seconds", 60, "create", true))
                    .compose(lease ->
                            send(port, HttpMethod.DELETE, path + "/" + lease.getString("id"), new JsonObject()));
        });
        pairs.put("etcd", (client, turn) -> {
            int port = etcdPorts.get(turn % NODES);
            String name = Base64.getEncoder().encodeToString(("c" + client).getBytes(StandardCharsets.UTF_8));
            return send(port, HttpMethod.POST, "/v3/lock/lock", JsonObject.of("name", name, "lease", etcdLease))
                    .compose(lock -> send(
                            port, HttpMethod.POST, "/v3/lock/unlock", JsonObject.of("key", lock.getString("key"))));
        });
        pairs.forEach(
                (name, pair) -> window(pair, CLIENTS_MAX, name.equals("etcd") ? WINDOW_SECONDS : WARM_UP_SECONDS));
        System.out.println("| clients | rtm-locks, p50 of a pair, µs | etcd | ratio |\n|---|---|---|---|");
        for (int clients : List.of(1, CLIENTS_MAX)) {
            for (int round = 0; round < ROUNDS; round++) {
                double[] micros = pairs.values().stream()
                        .mapToDouble(pair -> window(pair, clients, WINDOW_SECONDS))
                        .toArray();
                System.out.printf(
                        "| %d | %.0f | %.0f | %.2f |%n", clients, micros[0], micros[1], micros[0] / micros[1]);
            }
        }
    }

    /** Takes the lock of a client, and gives it back. The nodes take turns, as behind a load balancer. */
    private interface Pair {
        Future<?> run(int client, int turn);
    }

    /** @return the median time of a pair, in µs */
    private static double window(Pair pair, int clients, int seconds) {
        List<Long> nanos = Collections.synchronizedList(new ArrayList<>());
        long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        Future.all(IntStream.range(0, clients)
                        .mapToObj(client ->
                                Future.<Void>future(done -> loop(pair, client, client, endNanos, nanos, done)))
                        .toList())
                .await();
        Collections.sort(nanos);
        return nanos.get(nanos.size() / 2) / 1e3;
    }

    private static void loop(Pair pair, int client, int turn, long endNanos, List<Long> nanos, Promise<Void> done) {
        long startNanos = System.nanoTime();
        if (startNanos >= endNanos) {
            done.complete();
            return;
        }
        pair.run(client, turn).onFailure(done::fail).onSuccess(any -> {
            nanos.add(System.nanoTime() - startNanos);
            loop(pair, client, turn + 1, endNanos, nanos, done);
        });
    }

    private Future<JsonObject> send(int port, HttpMethod method, String path, JsonObject body) {
        return http.request(method, port, "127.0.0.1", path).compose(request -> {
            if (path.startsWith("/v1/")) {
                request.putHeader("Authorization", "Bearer " + token);
            }
            return request.send(body.toBuffer())
                    .compose(response -> response.body().map(bytes -> {
                        if (response.statusCode() >= 300) {
                            throw new IllegalStateException(path + " answers " + bytes);
                        }
                        return bytes.length() == 0 ? new JsonObject() : bytes.toJsonObject();
                    }));
        });
    }
}
