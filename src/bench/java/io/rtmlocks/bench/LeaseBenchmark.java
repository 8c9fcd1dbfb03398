// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.FreePorts;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * The time of a lease and its release over the HTTP API, compared with a lock and its unlock over etcd's. Both run as three nodes that sync
 * each change, and take turns with the same HTTP client. etcd's clients reuse one of its leases, which saves them two more requests.
 *
 * <p>The JVM's compilers work for minutes, and would slow down both systems. So the nodes are warmed up until they have little left to do,
 * and each window starts only when the nodes are idle. It needs Linux.
 */
public final class LeaseBenchmark {

    private static final int NODES = 3;
    private static final int ROUNDS = 5;
    private static final int CLIENTS_MAX = 16;
    private static final int WARM_UP_SECONDS = 15;
    private static final int WARM_UPS_MAX = 16;
    private static final int WINDOW_SECONDS = 2;

    /** Of one core, for all nodes together. */
    private static final int IDLE_PERCENT = 20;

    private static final int IDLE_CHECK_MILLIS = 500;

    private final HttpClient http;
    private final Servers servers;

    /** A user for each client. */
    private final List<String> tokens = IntStream.range(0, CLIENTS_MAX)
            .mapToObj(client -> ApiClient.token("backend-" + client, "*=*"))
            .toList();

    private LeaseBenchmark(Vertx vertx, Servers servers) {
        this.servers = servers;
        http = vertx.createHttpClient(
                new HttpClientOptions().setTcpNoDelay(true), new PoolOptions().setHttp1MaxSize(CLIENTS_MAX));
    }

    /** @param arguments the unpacked archive of the service, its jar, or its class path */
    public static void main(String[] arguments) throws Exception {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        Map<String, String> settings = Map.of("RTM_AUTH_MODE", "jwt", "RTM_AUTH_HMAC_SECRET", ApiClient.SECRET);
        Path folder = Files.createTempDirectory("bench-etcd");
        List<Process> etcd = new ArrayList<>();
        try (Servers servers = new Program.Cluster("own-3-disk", arguments[0], NODES, settings).launch()) {
            List<Integer> ports = FreePorts.some(2 * NODES);
            for (int i = 0; i < NODES; i++) {
                etcd.add(startEtcd(i, ports, folder));
            }
            new LeaseBenchmark(vertx, servers).compare(ports);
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

    private void compare(List<Integer> etcdPorts) throws Exception {
        String etcdLease = Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(
                        () -> send(
                                        etcdPorts.get(0),
                                        "",
                                        HttpMethod.POST,
                                        "/v3/lease/grant",
                                        JsonObject.of("TTL", 3_600))
                                .await()
                                .getString("ID"),
                        id -> id != null);
        Pair own = this::leaseAndRelease;
        Pair etcd = (client, turn) -> lockAndUnlock(etcdPorts.get(turn % NODES), etcdLease, client);
        new CompilerWarmUp(WARM_UP_SECONDS, WARM_UPS_MAX, IDLE_PERCENT / 100.0)
                .run("rtm-locks", servers::pids, i -> window(own, i % 2 == 0 ? CLIENTS_MAX : 1, WARM_UP_SECONDS));
        window(etcd, CLIENTS_MAX, WINDOW_SECONDS);
        System.out.println(
                "| clients | p50 of a pair, µs | etcd | ratio | pairs/s | etcd | ratio |\n|---|---|---|---|---|---|---|");
        for (int clients : List.of(1, CLIENTS_MAX)) {
            for (int round = 0; round < ROUNDS; round++) {
                Window ours = window(own, clients, WINDOW_SECONDS);
                Window theirs = window(etcd, clients, WINDOW_SECONDS);
                System.out.printf(
                        "| %d | %.0f | %.0f | %.2f | %.0f | %.0f | %.2f |%n",
                        clients,
                        ours.medianMicros,
                        theirs.medianMicros,
                        ours.medianMicros / theirs.medianMicros,
                        ours.perSecond,
                        theirs.perSecond,
                        ours.perSecond / theirs.perSecond);
            }
        }
    }

    private Future<?> leaseAndRelease(int client, int turn) {
        int port = servers.endpoints().get(turn % NODES).port();
        String path = "/v1/channels/c" + client + "/leases";
        String token = tokens.get(client);
        return send(port, token, HttpMethod.POST, path, JsonObject.of("lockName", "l", "seconds", 60, "create", true))
                .compose(lease ->
                        send(port, token, HttpMethod.DELETE, path + "/" + lease.getString("id"), new JsonObject()));
    }

    private Future<?> lockAndUnlock(int port, String lease, int client) {
        String name = Base64.getEncoder().encodeToString(("c" + client).getBytes(StandardCharsets.UTF_8));
        return send(port, "", HttpMethod.POST, "/v3/lock/lock", JsonObject.of("name", name, "lease", lease))
                .compose(lock -> send(
                        port, "", HttpMethod.POST, "/v3/lock/unlock", JsonObject.of("key", lock.getString("key"))));
    }

    private void awaitIdleNodes() {
        AtomicLong lastMillis = new AtomicLong();
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(IDLE_CHECK_MILLIS))
                .until(() -> {
                    long millis = ProcessStatistics.cpuMillisWithCompiler(servers.pids());
                    return 100 * (millis - lastMillis.getAndSet(millis)) < IDLE_PERCENT * IDLE_CHECK_MILLIS;
                });
    }

    /** Takes the lock of a client, and gives it back. The nodes take turns, as behind a load balancer. */
    private interface Pair {
        Future<?> run(int client, int turn);
    }

    private record Window(double medianMicros, double perSecond) {}

    private Window window(Pair pair, int clients, int seconds) {
        awaitIdleNodes();
        List<Long> nanos = Collections.synchronizedList(new ArrayList<>());
        long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        Future.all(IntStream.range(0, clients)
                        .mapToObj(client ->
                                Future.<Void>future(done -> loop(pair, client, client, endNanos, nanos, done)))
                        .toList())
                .await();
        Collections.sort(nanos);
        return new Window(nanos.get(nanos.size() / 2) / 1e3, (double) nanos.size() / seconds);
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

    private Future<JsonObject> send(int port, String token, HttpMethod method, String path, JsonObject body) {
        return http.request(method, port, "127.0.0.1", path).compose(request -> {
            if (!token.isEmpty()) {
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
