// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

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
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * One account takes and ends 500 leases a second in one channel, with an idempotency key on each request, on a durable node with 512 MiB of
 * heap and default settings. Prints each minute what was done and what the keys take, and exits with 1 if a request has failed.
 */
public final class KeyedLeasesBenchmark {

    private static final int LEASES_PER_SECOND = 500;
    private static final int LOCKS = 2_000;
    private static final int CONNECTIONS = 64;
    private static final int TICK_MILLIS = 10;
    private static final int REPORT_MILLIS = 60_000;

    private final Vertx vertx;
    private final HttpClient http;
    private final Servers node;
    private final String token = ApiClient.token("shop", "*=*");

    // Confined to the event loop
    private final Map<String, Integer> failures = new TreeMap<>();
    private long started;
    private long finished;
    private long slowestMillis;

    private KeyedLeasesBenchmark(Vertx vertx, Servers node) {
        this.vertx = vertx;
        this.node = node;
        this.http = vertx.createHttpClient(new HttpClientOptions(), new PoolOptions().setHttp1MaxSize(CONNECTIONS));
    }

    /** @param arguments the jar of the service, and the number of seconds */
    public static void main(String[] arguments) throws IOException {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        Map<String, String> settings = Map.of("RTM_AUTH_MODE", "jwt", "RTM_AUTH_HMAC_SECRET", ApiClient.SECRET);
        Map<String, Integer> failures;
        try (Servers servers = new Program.Cluster("own-1-disk", arguments[0], 1, true, settings).launch()) {
            failures = new KeyedLeasesBenchmark(vertx, servers)
                    .run(Long.parseLong(arguments[1]) * LEASES_PER_SECOND)
                    .await();
        } finally {
            vertx.close();
        }
        System.out.println("failures: " + failures);
        System.exit(failures.isEmpty() ? 0 : 1);
    }

    private Future<Map<String, Integer>> run(long leases) {
        Promise<Map<String, Integer>> done = Promise.promise();
        long startNanos = System.nanoTime();
        vertx.setPeriodic(REPORT_MILLIS, timer -> report());
        vertx.setPeriodic(TICK_MILLIS, timer -> {
            long due = Math.min(leases, (System.nanoTime() - startNanos) * LEASES_PER_SECOND / 1_000_000_000);
            while (started < due) {
                leaseAndEnd("l" + started++ % LOCKS);
            }
            if (finished == leases) {
                vertx.cancelTimer(timer);
                report().onComplete(any -> done.complete(failures));
            }
        });
        return done.future();
    }

    private void leaseAndEnd(String lockName) {
        long startNanos = System.nanoTime();
        String path = "/v1/channels/hall/leases";
        send(
                        HttpMethod.POST,
                        path,
                        JsonObject.of("lockName", lockName, "seconds", 60, "create", true, "waitMs", 30_000))
                .compose(lease ->
                        send(HttpMethod.DELETE, path + "/" + new JsonObject(lease).getString("id"), new JsonObject()))
                .onFailure(failure -> failures.merge(String.valueOf(failure.getMessage()), 1, Integer::sum))
                .onComplete(any -> {
                    finished++;
                    slowestMillis = Math.max(slowestMillis, (System.nanoTime() - startNanos) / 1_000_000);
                });
    }

    private Future<String> send(HttpMethod method, String path, JsonObject body) {
        return http.request(method, node.endpoints().get(0).port(), "127.0.0.1", path)
                .compose(request -> request.putHeader("Authorization", "Bearer " + token)
                        .putHeader("Idempotency-Key", UUID.randomUUID().toString())
                        .send(body.toBuffer())
                        .compose(response -> response.body()
                                .compose(bytes -> response.statusCode() < 300
                                        ? Future.succeededFuture(bytes.toString())
                                        : Future.failedFuture(bytes.toString().strip()))));
    }

    private Future<?> report() {
        String progress = finished + " leases, the slowest in " + slowestMillis + " ms; ";
        slowestMillis = 0;
        return http.request(HttpMethod.GET, node.managementPorts().get(0), "127.0.0.1", "/metrics")
                .compose(request -> request.send().compose(response -> response.body()))
                .onSuccess(metrics -> System.out.println(metrics.toString()
                        .lines()
                        .filter(line -> line.startsWith("rtm_idempotency_key") || line.startsWith("rtm_state_bytes"))
                        .collect(Collectors.joining(", ", progress, ""))));
    }
}
