// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import static io.rtmlocks.bench.FloodScripts.request;

import ch.qos.logback.classic.Level;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows that no single client can stop the service. Three durable nodes run with 256 MiB of heap and default limits, while one signed-in
 * user and one client without a login go through the {@link FloodScripts} against all of them. Other users each own a lock, and take and
 * release another one.
 *
 * <p>It ends with status 0 if no node has died, and the other users have lost no lock and had no failure. It also reports their latency
 * beside that of the quiet periods before and after. The arguments are the seconds of the flood and of a quiet period. It needs Linux.
 */
public final class FloodBenchmark {

    private static final int USERS = 20;
    private static final int SEATS_PER_USER = 100;
    private static final int PAIR_INTERVAL_MILLIS = 400;
    private static final int PHASE_MILLIS_MAX = 10_000;
    private static final String SECRET = "the benchmark signs its login tokens with this text";

    private final Vertx vertx =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true));
    private final NetClient net = vertx.createNetClient();
    private final ExecutorService floods = Executors.newFixedThreadPool(2, new DefaultThreadFactory("flood", true));
    private final Recorder latencies = new Recorder(3);
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Servers nodes;

    private FloodBenchmark(Servers nodes) {
        this.nodes = nodes;
    }

    public static void main(String[] arguments) throws Exception {
        long millis = TimeUnit.SECONDS.toMillis(arguments.length > 0 ? Long.parseLong(arguments[0]) : 600);
        long quietMillis = TimeUnit.SECONDS.toMillis(arguments.length > 1 ? Long.parseLong(arguments[1]) : 30);
        ((ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
        boolean hasPassed;
        try (Servers nodes = Servers.start(commands())) {
            hasPassed = new FloodBenchmark(nodes).run(millis, quietMillis);
        }
        System.exit(hasPassed ? 0 : 1);
    }

    private static List<Program.Command> commands() throws IOException {
        Map<String, String> login = Map.of("RTM_AUTH_MODE", "jwt", "RTM_AUTH_HMAC_SECRET", SECRET);
        List<Program.Command> commands = new ArrayList<>();
        for (Program.Command each :
                new Program.Cluster("", System.getProperty("java.class.path"), 3, login).commands()) {
            List<String> arguments = new ArrayList<>(each.arguments());
            arguments.addAll(
                    1 + Program.JAVA_OPTIONS.size(),
                    List.of("-Xmx256m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"));
            Map<String, String> settings = new HashMap<>(each.environment());
            settings.keySet().removeIf(name -> name.startsWith("RTM_LIMITS_"));
            commands.add(new Program.Command(arguments, settings));
        }
        return commands;
    }

    private static String tokenOf(String userId) {
        return new TokenBuilder(userId, Instant.now().plus(Duration.ofHours(2))).sign(TokenKey.ofSecret(SECRET));
    }

    private boolean run(long millis, long quietMillis) throws Exception {
        List<OtherUser> users = new ArrayList<>();
        for (int i = 0; i < USERS; i++) {
            users.add(new OtherUser(i));
            await(users.get(i).start());
        }
        measure(2 * quietMillis);
        // Leaders move while a cluster is new.
        failures.clear();
        Histogram quiet = report("quiet", measure(quietMillis));
        Histogram flooded = flood(millis);
        measure(quietMillis / 3);
        quiet.add(report("quiet", measure(quietMillis)));
        List<String> deaths = nodes.deaths();
        if (!deaths.isEmpty()) {
            deaths.forEach(System.out::println);
            return false;
        }
        long lost = 0;
        for (OtherUser user : users) {
            lost += await(user.finish()) ? 0 : 1;
        }
        printCounters();
        failures.stream().limit(10).forEach(System.out::println);
        double ratio = (double) report("all floods", flooded).getValueAtPercentile(99)
                / report("all quiet", quiet).getValueAtPercentile(99);
        System.out.printf(
                "No node died, %d users lost a lock, %d requests failed; p99 is %.2f times that of the quiet periods%n",
                lost, failures.size(), ratio);
        return lost == 0 && failures.isEmpty();
    }

    private Histogram measure(long millis) throws Exception {
        latencies.reset();
        await(vertx.timer(millis));
        return latencies.getIntervalHistogram();
    }

    /** Each round pairs the scripts differently. */
    private Histogram flood(long millis) throws Exception {
        var ofUser =
                List.copyOf(FloodScripts.ofUser("mallory", tokenOf("mallory")).entrySet());
        var ofStranger = List.copyOf(FloodScripts.ofStranger().entrySet());
        Flood user = new Flood("127.0.0.2", nodes.endpoints());
        Flood stranger = new Flood("127.0.0.3", nodes.endpoints());
        long phaseMillis = Math.min(PHASE_MILLIS_MAX, millis / ofUser.size());
        Histogram all = new Histogram(3);
        for (int phase = 0; phase < millis / phaseMillis && nodes.areAlive(); phase++) {
            var first = ofUser.get(phase % ofUser.size());
            var second = ofStranger.get((phase + phase / ofUser.size()) % ofStranger.size());
            List<Callable<Flood>> both = List.of(
                    () -> run(user, first.getValue(), phaseMillis),
                    () -> run(stranger, second.getValue(), phaseMillis));
            long nodesBefore = ProcessStatistics.cpuMillis(nodes.pids());
            long ownBefore = ProcessStatistics.ownCpuMillis();
            for (var done : floods.invokeAll(both)) {
                done.get();
            }
            all.add(report(first.getKey() + " + " + second.getKey(), latencies.getIntervalHistogram()));
            System.out.printf(
                    "    the nodes used %.2f cores without their compilers, and the load %.2f%n",
                    (double) (ProcessStatistics.cpuMillis(nodes.pids()) - nodesBefore) / phaseMillis,
                    (double) (ProcessStatistics.ownCpuMillis() - ownBefore) / phaseMillis);
        }
        return all;
    }

    private static Flood run(Flood flood, Flood.Script script, long millis) throws IOException {
        flood.run(script, millis);
        return flood;
    }

    private static Histogram report(String name, Histogram nanos) {
        System.out.printf(
                "%-40s %6d requests, p50 %7.1f ms, p99 %7.1f ms, max %7.1f ms%n",
                name,
                nanos.getTotalCount(),
                nanos.getValueAtPercentile(50) / 1e6,
                nanos.getValueAtPercentile(99) / 1e6,
                nanos.getMaxValue() / 1e6);
        return nanos;
    }

    /** Shows that the floods have reached the nodes. */
    private void printCounters() throws IOException {
        Pattern series = Pattern.compile(
                "rtm_(?:(?:refusals|delays)_total\\{limit|commands_total\\{code=\"0\",op)=\"(\\w+)\"} (\\S+)");
        Map<String, Long> served = new TreeMap<>();
        Map<String, Long> refused = new TreeMap<>();
        Map<String, Long> delayed = new TreeMap<>();
        for (int port : nodes.managementPorts()) {
            try (InputStream metrics =
                    URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
                Matcher each = series.matcher(new String(metrics.readAllBytes(), StandardCharsets.UTF_8));
                while (each.find()) {
                    Map<String, Long> limited = each.group().startsWith("rtm_delays") ? delayed : refused;
                    (each.group().startsWith("rtm_commands") ? served : limited)
                            .merge(each.group(1), (long) Double.parseDouble(each.group(2)), Long::sum);
                }
            }
        }
        refused.values().removeIf(count -> count == 0);
        System.out.println("served: " + served + "\nrefused: " + refused + "\ndelayed: " + delayed);
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(5, TimeUnit.MINUTES);
    }

    /** Owns a row of the hall with the default ttl, and takes and releases a lock of its own. Confined to the event loop. */
    private final class OtherUser {
        private final int number;
        private final String lock;
        private final String seats;
        private final Promise<Boolean> keptSeats = Promise.promise();
        private LoadSocket socket;
        private Promise<String> reply = Promise.promise();
        private long lastId;
        private volatile boolean isFinishing;

        OtherUser(int number) {
            this.number = number;
            this.seats = FloodScripts.HALL + ",\"lockNames\":"
                    + FloodScripts.list(SEATS_PER_USER, i -> "\"s" + (number * SEATS_PER_USER + i) + '"');
            this.lock = "\"channel\":\"document-" + number + "\",\"lockName\":\"text\"";
        }

        Future<?> start() {
            String userId = "user-" + number;
            Endpoint node = nodes.endpoints().get(number % nodes.endpoints().size());
            return LoadSocket.connect(net, node, this::onText, this::onLost)
                    .compose(connected -> {
                        socket = connected;
                        return call("login", "\"userId\":\"" + userId + "\",\"token\":\"" + tokenOf(userId) + '"');
                    })
                    .compose(loggedIn -> takeSeats())
                    .onSuccess(taken -> takeAndRelease());
        }

        /** A cluster that has just started may still move its leaders. */
        private Future<String> takeSeats() {
            return call("acquireLock", seats + ",\"create\":true")
                    .compose(text -> text.contains("\"retryable\":true") ? takeSeats() : Future.succeededFuture(text));
        }

        private void takeAndRelease() {
            if (isFinishing) {
                call("releaseLock", seats).onSuccess(text -> keptSeats.tryComplete(text.contains("\"errorCode\":0,")));
                return;
            }
            call("acquireLock", lock + ",\"create\":true")
                    .compose(acquired -> call("releaseLock", lock))
                    .onSuccess(released -> vertx.setTimer(PAIR_INTERVAL_MILLIS, id -> takeAndRelease()));
        }

        private Future<String> call(String op, String fields) {
            long sentNanos = System.nanoTime();
            reply = Promise.promise();
            socket.send(request(++lastId, op, fields));
            return reply.future().andThen(done -> latencies.recordValue(System.nanoTime() - sentNanos));
        }

        private void onText(String text) {
            if (text.startsWith("{\"id\"")) {
                if (!text.contains("\"errorCode\":0,")) {
                    failures.add(text);
                }
                reply.complete(text);
            } else if (text.startsWith("{\"event\":\"heartbeat\"")) {
                socket.send("{\"op\":\"heartbeat\",\"n\":" + new JsonObject(text).getLong("n") + '}');
            } else if (text.contains("LOCK_LOST")) {
                onLost(text);
            }
        }

        private void onLost(String reason) {
            keptSeats.tryComplete(false);
            failures.add("user-" + number + ": " + reason);
        }

        /** Completes with whether the user still owned all its seats. */
        Future<Boolean> finish() {
            isFinishing = true;
            return keptSeats.future();
        }
    }
}
